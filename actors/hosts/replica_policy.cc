#include "actors/hosts/replica_policy.h"

#include <functional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/hosts/host_context.h"
#include "actors/runtime/strands.h"
#include "caf/send.hpp"

namespace troupe {
namespace {

// Emptying the host's directory, or restoring an older copy of it, would harm its other groups.
std::string replica_advice(const std::string& group, node_id id, node_policy::problem what) {
  using problem = node_policy::problem;
  const auto replica = absl::StrCat("-replica ", group, " ", id.value, "`");
  auto replace =
      absl::StrCat("To replace this replica while the others have a quorum: ", "`ctl remove",
                   replica, ", then `ctl add", replica);
  switch (what) {
    case problem::replaced:
      break;
    case problem::no_state:
      return "remove the group, and restore its backup with `ctl restore`";
    case problem::removed:
      return absl::StrCat("if the replica stays, `ctl remove", replica, " deletes it");
    case problem::copy:
      return "If the original host runs, just stop this one. " + replace;
    case problem::another_cluster:
      return absl::StrCat("Two groups have this name. To keep that of the leader, shut this ",
                          "host down, delete groups/", group, " and start it again. ", replace);
  }
  return replace;
}

class coordinator_of_replica final : public sleep_coordinator {
 public:
  coordinator_of_replica(const replica_context& replica, std::shared_ptr<const observed> board)
      : host_(replica.host), group_(replica.group), board_(std::move(board)) {}

  void report(leader_state state) const override { tell(std::move(state)); }
  void report(follower_state state) const override { tell(std::move(state)); }
  void count_awake(bool is_awake) const override { host_->load.awake += is_awake ? 1 : -1; }
  bool limits_elections() const override { return host_->load.awake > 256; }

 private:
  template <class State>
  void tell(State state) const {
    state.of.group = group_;
    state.of.board = board_;
    caf::anon_send(host_->coordinator, std::move(state));
  }

  const std::shared_ptr<host_context> host_;
  const group_id group_;
  const std::shared_ptr<const observed> board_;
};

}  // namespace

policy_ptr make_replica_policy(const replica_context& replica, node_id id,
                               std::shared_ptr<const observed> board) {
  const auto& host = replica.host;
  return std::make_shared<node_policy>(node_policy{
      .group = replica.group,
      .identity = replica.identity,
      .absent_founders = replica.absent,
      .book = {{host->addresses, host->last_address, host->relocated}},
      .may_have_predecessor = true,
      .shares_links = true,
      .is_removal_routine = true,
      .own_advice = std::bind_front(replica_advice, replica.name, id),
      .disk_threads = host->disk_threads,
      .program_threads = host->program_threads.at(runtime::strand_scope::current()),
      .deadline_thread = host->deadline_thread,
      .journal = host->journal,
      .share = node_share(std::shared_ptr<const host_load>(host, &host->load)),
      .holds = {host, &host->holds},
      .admission = {host, &host->admission},
      .pulses = {host, &host->pulses},
      .sleep = std::make_shared<coordinator_of_replica>(replica, std::move(board)),
  });
}

}  // namespace troupe
