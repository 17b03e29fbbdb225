#include "actors/protocol/context/replica_policy.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "caf/send.hpp"

namespace troupe {
namespace {

class replica_policy final : public node_policy {
 public:
  replica_policy(const replica_context& replica, node_id id, std::shared_ptr<const observed> board)
      : host_(replica.host), name_(replica.name), id_(id), board_(std::move(board)) {
    group = replica.group;
    identity = replica.identity;
    absent_founders = replica.absent;
    book = {host_->addresses, host_->last_address, host_->relocated};
    disk_threads = host_->disk_threads;
    program_threads = host_->program_threads;
    deadline_thread = host_->deadline_thread;
    journal = host_->journal;
    is_hosted = true;
  }

  // Emptying the host's directory, or restoring an older copy of it, would harm its other groups.
  std::string advice(problem what, std::string usual) const override {
    const auto replica = absl::StrCat("-replica ", name_, " ", id_.value, "`");
    auto replace =
        absl::StrCat("To replace this replica while the others have a quorum: ", "`ctl remove",
                     replica, ", then `ctl add", replica);
    switch (what) {
      case problem::replaced:
        return replace;
      case problem::no_state:
        return "remove the group, and restore its backup with `ctl restore`";
      case problem::removed:
        return absl::StrCat("if the replica stays, `ctl remove", replica, " deletes it");
      case problem::copy:
        return "If the original host runs, just stop this one. " + replace;
      case problem::another_cluster:
        return absl::StrCat("Two groups have this name. To keep that of the leader, shut this ",
                            "host down, delete groups/", name_, " and start it again. ", replace);
    }
    return usual;
  }

  byte_count memory_share() const override { return host_->memory_share(); }
  std::optional<byte_count> log_share() const override { return host_->log_share(); }
  // The replicas share one rate of scrubbing.
  duration scrub_pause(duration alone) const override {
    return alone * std::max<int64_t>(static_cast<int64_t>(host_->replicas), 1);
  }
  bool is_disk_full() const override { return host_->disk_full; }

  bool is_busy() const override { return host_->is_busy(); }
  duration busy_heartbeat_interval() const override { return host_->busy_heartbeat_interval(); }
  duration stall_timeout() const override { return host_->stall_timeout(); }
  bool ask_for_turn(const caf::actor_addr& leader, byte_count bytes, instant now) const override {
    return host_->turns.ask(leader, bytes, now);
  }
  void end_turn(caf::actor_id leader, instant now) const override { host_->turns.end(leader, now); }
  duration commit_note_interval() const override {
    return std::max<duration>(std::chrono::milliseconds(100), 8 * busy_heartbeat_interval());
  }

  instant last_alive(node_id id) const override { return host_->pulses.last(id); }
  bool is_up(node_id id) const override { return host_->pulses.is_up(id); }
  bool may_reach_quorum(const core::membership& members) const override {
    return host_->pulses.has_quorum(members, core::quorum_kind::read, id_);
  }
  bool limits_elections() const override { return host_->awake > 256; }
  void report(leader_state state) const override { tell_coordinator(std::move(state)); }
  void report(follower_state state) const override { tell_coordinator(std::move(state)); }
  void count_awake(bool is_awake) const override { host_->awake += is_awake ? 1 : -1; }

 private:
  template <class State>
  void tell_coordinator(State state) const {
    state.of.group = group;
    state.of.board = board_;
    caf::anon_send(host_->coordinator, std::move(state));
  }

  const std::shared_ptr<host_context> host_;
  const std::string name_;
  const node_id id_;
  const std::shared_ptr<const observed> board_;
};

}  // namespace

policy_ptr policy_for(const replica_context& replica, node_id id,
                      std::shared_ptr<const observed> board) {
  if (!replica.host) return std::make_shared<node_policy>();
  return std::make_shared<replica_policy>(replica, id, std::move(board));
}

}  // namespace troupe
