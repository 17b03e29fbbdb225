#include "tools/ctl/groups/call_pause.h"

#include <chrono>

#include "actors/replicated/types/own_entries.h"
#include "tools/ctl/common/admin.h"

namespace troupe::tools {
namespace {

constexpr std::chrono::seconds pause_length(10), renewal_interval(2);

}  // namespace

absl::StatusOr<std::unique_ptr<call_pause>> call_pause::begin(session group) {
  auto pause = std::make_unique<call_pause>(std::move(group));
  TROUPE_TRY_LET(pause->began_at_, pause->pause_for(pause_length));
  pause->renewals_ =
      std::async(std::launch::async, [self = pause.get(), ending = pause->ending_.get_future()] {
        while (ending.wait_for(renewal_interval) == std::future_status::timeout)
          self->pause_for(pause_length).IgnoreError();  // end() notices a gap
      });
  return pause;
}

call_pause::~call_pause() {
  if (renewals_.valid()) end();
}

bool call_pause::end() {
  ending_.set_value();
  renewals_.get();
  const bool has_lasted = pause_for(pause_length).value_or(0) == began_at_;
  pause_for(duration()).IgnoreError();
  return has_lasted;
}

// Returns the entry at which the pause began. The command is idempotent.
absl::StatusOr<uint64_t> call_pause::pause_for(duration length) {
  const uint64_t ms = length / std::chrono::milliseconds(1);
  const propose m{{}, only({{own_request::kind::pause_calls, ms}})};
  const auto has_result = [](const auto& answer) { return answer && !answer->results.empty(); };
  const auto ask = [&] { return group_.node.ask<outcome>(m, group_.chosen.patience); };
  const auto answer = ask_until(group_, ask, has_result);
  if (!has_result(answer))
    return absl::UnavailableError("the calls cannot be paused, since the group takes no write");
  const auto began_at = value_in_result<uint64_t>(*answer->results.begin());
  if (!began_at) return absl::FailedPreconditionError(unknown_request);
  return *began_at;
}

}  // namespace troupe::tools
