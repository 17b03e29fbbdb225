// The reply that is being written, whose memory serves for many.
//
// One thread at a time.
#pragma once

#include <string>
#include <string_view>

#include "tools/kv/command.h"
#include "tools/kv/reply.h"

namespace troupe::kv {

// A query whose reply would be longer is refused (MGET) or stops early (SCAN).
inline constexpr size_t max_reply_bytes = 64 << 20;

// A page of SCAN or its kin ends when it has so many bytes or entries. More would hold up the apply
// queue. Larger scratch buffers are freed.
inline constexpr size_t page_bytes = 1 << 20;
inline constexpr int64_t max_page_entries = 100'000;

struct reply_text {
  std::string text;
  size_t most = max_reply_bytes;               // no answer to a query is longer
  size_t most_returned = max_old_value_bytes;  // nor what a write returns

  // Each of these is the whole reply.
  std::string_view integer(int64_t n) {
    text.clear();
    append_integer(text, n);
    return text;
  }
  std::string_view error(std::string_view why) {
    text.clear();
    append_error(text, why);
    return text;
  }
  std::string_view too_long() {
    return most == max_reply_bytes ? error("ERR reply is longer than 67108864 bytes")
                                   : too_long_in_log;
  }
};

}  // namespace troupe::kv
