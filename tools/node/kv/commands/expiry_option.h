// The option of SET and GETEX that says when the key expires.
#pragma once

#include <optional>
#include <string_view>

#include "tools/node/kv/engine/call.h"

namespace troupe::kv {

// EX, PX, EXAT or PXAT with a number; or a word that stands alone.
class expiry_option {
 public:
  // `alone`: KEEPTTL or PERSIST.
  explicit expiry_option(std::string_view alone) : alone_(alone) {}

  // Whether the word at `i` is such an option, and the first. Moves `i` to its last word.
  bool take(call& c, size_t& i);
  bool given() const { return given_; }
  bool stands_alone() const { return given_ && number_ == 0; }
  // 0 without a number. Nothing: the reply is an error.
  std::optional<log_time> read(call& c) const;

 private:
  std::string_view alone_;
  bool given_ = false, is_date_ = false;
  int64_t unit_ = 1;
  size_t number_ = 0;  // its word
};

// The time that word `i` says, in units of so many milliseconds. Nothing: the reply is an error,
// as it is for a number below `least`.
std::optional<log_time> read_time(call& c, size_t i, int64_t unit, bool is_date, int64_t least);

}  // namespace troupe::kv
