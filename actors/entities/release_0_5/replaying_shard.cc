#include "actors/entities/release_0_5/replaying_shard.h"

#include <utility>

#include "actors/entities/release_0_5/request_state.h"
#include "actors/replicated/actor_machine.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

bool begins_outcomes(std::string_view command) {
  const auto decision = agreed_types::in(command);
  return decision && decision->cluster >= cluster_version::outcomes;
}

}  // namespace

// A replicated actor whose state is that of the shard.
class replaying_shard::request_machine final : public actor_machine {
 public:
  request_machine(shard_store& store, library_machine& shard)
      : actor_machine(std::make_unique<request_state>(store), borrowed{shard}) {}

  bool has_seen_requests() const {
    return static_cast<const request_state&>(state()).has_seen_requests();
  }
};

replaying_shard::replaying_shard(const shard_program& program, const std::string& group,
                                 const std::shared_ptr<shard_accounting>& host)
    : shard_machine(program, group, host) {}

replaying_shard::~replaying_shard() = default;

std::unique_ptr<replaying_shard::request_machine> replaying_shard::make_request_machine() {
  return std::make_unique<request_machine>(store_, *this);
}

void replaying_shard::apply(log_index first, frames_view commands, frames& results) {
  for (; !store_.has_outcomes() && !commands.empty(); first = first.next()) {
    if (begins_outcomes(*commands.begin())) {
      if (requests_) end_requests(first);
      break;
    }
    if (!requests_) requests_ = make_request_machine();
    requests_->apply(first, take_front(commands, 1), results);
  }
  shard_machine::apply(first, commands, results);
  TROUPE_CHECK(!requests_ || !store_.has_outcomes(), "no request follows an outcome");
}

void replaying_shard::end_requests(log_index decision) {
  TROUPE_CHECK(requests_ && !store_.has_outcomes(), "the requests end once");
  auto& content = store_.content();
  if (requests_->has_seen_requests()) content.requests_up_to = decision.value;
  // Which empty tables a replica has depends on its program and its snapshots.
  std::erase_if(content.tables, [](const auto& t) { return t.second.size() == 0; });
  content.index.large_calls.clear();
  content.index.extra_calls.clear();
  requests_ = nullptr;
  on_new_state();
}

// Among requests, each replica fires the timers by itself.
void replaying_shard::set_time(log_time now) {
  if (!requests_) return shard_machine::set_time(now);
  requests_->set_time(now);
  update_account();
}

log_time replaying_shard::due() const {
  return requests_ ? requests_->due() : shard_machine::due();
}

void replaying_shard::migrate(machine_version to) {
  if (requests_) requests_->migrate(to);
}

absl::Status replaying_shard::load(snapshot_parts snapshot) {
  if (!snapshot.state) {
    TROUPE_TRY(shard_machine::load(std::move(snapshot)));
    requests_ = nullptr;
    return absl::OkStatus();
  }
  auto requests = make_request_machine();
  TROUPE_TRY(requests->load(std::move(snapshot)));
  requests_ = std::move(requests);
  on_new_state();
  return absl::OkStatus();
}

// A long log, or a full disk, may need a snapshot before the first leader has decided.
std::unique_ptr<snapshot_source> replaying_shard::begin_snapshot() {
  return requests_ ? requests_->begin_snapshot() : shard_machine::begin_snapshot();
}

std::unique_ptr<digest_source> replaying_shard::begin_digest() {
  return requests_ ? requests_->begin_digest() : shard_machine::begin_digest();
}

}  // namespace troupe::entity_detail
