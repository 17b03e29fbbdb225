#include "tools/ctl/groups/call_pauses.h"

#include <chrono>
#include <utility>

#include "actors/hosts/routing.h"
#include "actors/replicated/types/own_request.h"
#include "tools/ctl/common/admin.h"

namespace troupe::tools {
namespace {

constexpr std::chrono::seconds pause_length(10), renewal_interval(1);

// Pauses the calls of `group` for `length`. The command is idempotent, so it may be sent again.
std::optional<outcome> pause_for(remote_node& host, group_id group, duration length,
                                 duration timeout) {
  const uint64_t ms = length / std::chrono::milliseconds(1);
  propose m{{}, only({own_request::pause_calls{ms}})};
  m.group = group;
  return host.ask<outcome>(std::move(m), timeout);
}

}  // namespace

call_pauses::call_pauses(const session& s)
    : session_(s), renewals_(std::async(std::launch::async, [this, ending = ending_.get_future()] {
        while (ending.wait_for(renewal_interval) == std::future_status::timeout) renew_all();
      })) {}

call_pauses::~call_pauses() {
  if (renewals_.valid()) end();
}

absl::Status call_pauses::add(const std::string& group, node_id host, const std::string& address) {
  if (!hosts_.contains(host)) {
    TROUPE_TRY_LET(auto node, session_.node.connect_to(address, session_.chosen.patience, host));
    hosts_.emplace(host, std::move(node));
  }
  pause added{&hosts_.at(host), id_of_group(group)};
  TROUPE_TRY_LET(added.began_at, pause_with_retries(added));
  const std::lock_guard lock(mutex_);
  pauses_.push_back(added);
  return absl::OkStatus();
}

// A renewal that fails is ignored here. If the pause runs out because of that, end() finds that the
// current pause began at another entry.
void call_pauses::renew_all() {
  std::unique_lock lock(mutex_);
  const auto all = pauses_;
  lock.unlock();
  for (const auto& p : all) pause_for(*p.host, p.group, pause_length, renewal_interval);
}

bool call_pauses::end() {
  ending_.set_value();
  renewals_.get();
  bool have_lasted = true;
  for (const auto& p : pauses_) {
    have_lasted = have_lasted && pause_with_retries(p).value_or(0) == p.began_at;
    pause_for(*p.host, p.group, duration(), renewal_interval);
  }
  return have_lasted;
}

// Begins or renews the pause, and returns the entry at which it began.
absl::StatusOr<uint64_t> call_pauses::pause_with_retries(const pause& p) const {
  const auto has_result = [](const auto& answer) { return answer && !answer->results.empty(); };
  const auto ask = [&] {
    return pause_for(*p.host, p.group, pause_length, session_.chosen.patience);
  };
  const auto answer = ask_until(session_, ask, has_result);
  if (!has_result(answer))
    return absl::UnavailableError("the calls cannot be paused, since the group takes no write");
  const auto began_at = value_in_result<uint64_t>(*answer->results.begin());
  if (!began_at) return absl::FailedPreconditionError(unknown_request);
  return *began_at;
}

}  // namespace troupe::tools
