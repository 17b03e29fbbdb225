// How a call to an entity has failed, for a caller that does not use CAF.
#pragma once

#include <expected>
#include <string>
#include <utility>

#include "../../protocol/messages/errors.h"

namespace troupe {

struct call_error {
  // `none` if the handler has refused the call. Only after `outcome_unknown` may it have an effect.
  raft_errc code = raft_errc::none;
  int http_status = 0;  // of an http_error or a failed run; otherwise 0
  std::string text;
};

namespace entity_detail {
call_error plain_error_of(const caf::error& why);
}

}  // namespace troupe

// What `value()` of a failed call throws. The standard's own `what()` would lose the text.
template <>
class std::bad_expected_access<troupe::call_error> : public std::bad_expected_access<void> {
 public:
  explicit bad_expected_access(troupe::call_error why) : why_(std::move(why)) {}

  const troupe::call_error& error() const noexcept { return why_; }
  const char* what() const noexcept override { return why_.text.c_str(); }

 private:
  troupe::call_error why_;
};
