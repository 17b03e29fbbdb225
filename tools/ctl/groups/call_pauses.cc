#include "tools/ctl/groups/call_pauses.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "actors/hosts/routing.h"
#include "actors/programs/description/own_request.h"
#include "tools/ctl/common/admin.h"

namespace troupe::tools {
namespace {

constexpr std::chrono::seconds min_length(10), renewal_interval(1);

// Pauses the calls of `group` for `length`. The command is idempotent, so it may be sent again.
propose pause_for(group_id group, duration length) {
  const uint64_t ms = length / std::chrono::milliseconds(1);
  propose m{{}, only({own_request::pause_calls{ms}})};
  m.group = group;
  return m;
}

}  // namespace

call_pauses::call_pauses(const session& s, const host_addresses& hosts)
    : session_(s),
      hosts_(s.node, hosts),
      hosts_for_renewals_(s.node, hosts),
      renewals_(std::async(std::launch::async, [this, ending = ending_.get_future()] {
        while (ending.wait_for(renewal_interval) == std::future_status::timeout) renew_all();
      })) {}

call_pauses::~call_pauses() {
  if (renewals_.valid()) end();
}

absl::Status call_pauses::add(const std::string& group) {
  pause added{id_of_group(group)};
  const auto began = std::chrono::steady_clock::now();
  TROUPE_TRY_LET(added.began_at, pause_with_retries(added.group));
  const std::lock_guard lock(mutex_);
  pauses_.push_back(added);
  time_of_adds_ += std::chrono::steady_clock::now() - began;
  return absl::OkStatus();
}

// A pause must last for the rest of one round and the whole next one. With many shards or a long
// link, a round takes seconds: about as long as it took to add the pauses.
duration call_pauses::length() {
  const std::lock_guard lock(mutex_);
  return min_length + 2 * std::max(time_of_adds_, longest_round_);
}

// A renewal that fails is ignored here. If the pause runs out because of that, end() finds that the
// current pause began at another entry.
void call_pauses::renew_all() {
  std::unique_lock lock(mutex_);
  const auto all = pauses_;
  lock.unlock();
  const auto began = std::chrono::steady_clock::now();
  for (const auto& p : all)
    hosts_for_renewals_.write(pause_for(p.group, length()), renewal_interval).IgnoreError();
  lock.lock();
  longest_round_ = std::max(longest_round_, std::chrono::steady_clock::now() - began);
}

bool call_pauses::end() {
  ending_.set_value();
  renewals_.get();
  const bool have_lasted = std::ranges::all_of(pauses_, [this](const pause& p) {
    return pause_with_retries(p.group).value_or(0) == p.began_at;
  });
  for (const auto& p : pauses_)
    hosts_.write(pause_for(p.group, duration()), renewal_interval).IgnoreError();
  return have_lasted;
}

// Begins or renews the pause, and returns the entry at which it began.
absl::StatusOr<uint64_t> call_pauses::pause_with_retries(group_id group) {
  // A host that hangs must not use up the pause.
  const auto timeout = std::min<duration>(session_.chosen.patience, min_length / 3);
  const auto answer = hosts_.write_with_retries(session_, pause_for(group, length()), timeout);
  if (!answer.ok())
    return absl::UnavailableError("the calls cannot be paused, since " +
                                  std::string(answer.status().message()));
  const auto began_at = value_in_result<uint64_t>(*answer);
  if (!began_at) return absl::FailedPreconditionError(unknown_request);
  return *began_at;
}

}  // namespace troupe::tools
