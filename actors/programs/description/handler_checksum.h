// A checksum of what a program's handlers return and ask for (machine::take_checksum).
//
// It must be equal in all programs that may apply one log. So a value counts only with the fields
// of its agreed type, a set or map counts without its order, and an error without its code and
// text. Nodes store and compare the checksums, so these rules never change.
#pragma once

#include <memory>
#include <string_view>
#include <utility>

#include "program_types.h"

namespace troupe {

class handler_checksum {
 public:
  enum class effect : uint8_t {
    output = 1,
    timer = 2,
    cancel = 3,
    call = 4,
    notice = 5,
    monitor = 6,
    demonitor = 7
  };

  // Until the first call, values do not count.
  void follow(const program_types& own, const program_types& agreed);
  void add_result(type_hash of, std::string_view result);
  // `detail` is a time, an id, or a hash of the receiver.
  void add_effect(effect what, uint64_t detail, std::string_view entry = {});
  uint64_t take() { return std::exchange(hash_, 0); }

 private:
  struct schemas;

  std::shared_ptr<const schemas> results_, messages_;
  uint64_t hash_ = 0;
};

}  // namespace troupe
