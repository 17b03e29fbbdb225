// Bounds what a stranger can make a server hold. A client's first message, the ClientHello, starts
// with its length, and OpenSSL at once makes room for it: nine bytes are enough to take 170 KiB.
// The guard looks at the records before OpenSSL does, and refuses a ClientHello that is not exactly
// one record, of at most 16 KiB. Those of real clients have less than 2 KiB.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

#include <absl/status/status.h>

namespace troupe {

class hello_guard {
 public:
  // Takes all that comes from a client, in pieces of any size, until the handshake is done.
  absl::Status look(std::string_view bytes);

 private:
  absl::Status on_head();

  std::array<unsigned char, 9> head_{};  // of a record, and of the message that it starts with
  size_t known_ = 0;                     // how much of `head_` has come
  size_t skip_ = 0;                      // the rest of the record
  bool over_ = false;                    // no ClientHello can come any more
};

}  // namespace troupe
