// What OpenSSL has to say, as lines for the log.
#pragma once

#include <string>

#include <openssl/x509.h>

namespace troupe {

// Why the chain of the peer's certificate is refused. Called while OpenSSL verifies it.
std::string chain_fault(X509_STORE_CTX* chain);

// Why the last operation of a session failed. Empties the thread's queue of errors.
std::string session_fault();

// Whether that operation failed since the server has neither a certificate nor the client's secret.
bool is_failure_to_agree();

// Why a PEM file could not be used; `what` should be in it. Empties the thread's queue of errors.
std::string file_fault(const std::string& what);

}  // namespace troupe
