// What nodes need in order to use CAF's OpenSSL module.
#pragma once

#include <string>
#include <string_view>

namespace troupe {

// The first bytes of a TLS client. Empty if OpenSSL cannot make them.
std::string tls_client_hello();
// Whether these first bytes of a connection begin a TLS handshake, or refuse one.
bool begins_tls_record(std::string_view bytes);

// CAF leaves the error of a lost connection in the error queue of its thread. OpenSSL then reports
// it for every other connection that has no bytes to read, and CAF closes these too. After this
// call, the calling thread's queue is cleared whenever that thread frees a TLS session, and the
// TLS contexts that it makes queue no error when a peer just closes its connection.
void isolate_errors_of_tls_sessions();

}  // namespace troupe
