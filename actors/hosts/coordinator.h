// The coordinator actor: does for all replicas of a host what each would need timers for.
//
// | it sees                                  | it wakes                                        |
// | a host is lost                           | that host's followers; leaders without a quorum |
// | a host comes, or was restarted           | leaders of its groups; replicas without a leader |
// | a leadership is not listed by its host   | the follower                                    |
// | the disk does not answer                 | all leaders, which then give way                |
//
// It also gives leaderships to hosts that have fewer, and paces the work of a busy host.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "actors/hosts/pulses.h"
#include "actors/hosts/wake_queue.h"
#include "actors/protocol/board/observed.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/as_actor.h"
#include "storage/groups/group_storage.h"

namespace troupe {

class coordinator {
 public:
  static constexpr const char* actor_name = "coordinator";
  static constexpr bool is_quick = true;
  using handle = coordinator_actor;
  struct options {
    pulses::options own;
    std::shared_ptr<host_context> host;
    std::shared_ptr<storage::group_storage> storage;
    journal_actor journal;
    node_config config;
    bool balance_leaders = true;
  };

  coordinator(handle::pointer self, options o);
  handle::behavior_type behavior();

 private:
  struct sleeper {
    replica_ref of;
    leader_id leader;
    instant since;
  };

  void on_leader(const leader_state& m);
  void on_follower(const follower_state& m);
  void on_host_came(node_id id);
  void on_host_lost(node_id id);
  void check_sleepers(node_id id, instant asked, bool has_new_list);
  bool has_quorum(const replica_ref& r, core::quorum_kind kind) const;
  void wake_leaders_if(const std::function<bool(const replica_ref&)>& wanted);
  void wake_next();
  void update_pace();
  void update_versions();

  void on_tick(const tick& t);
  void probe_disk();
  void on_probe_answered(duration took);
  bool has_slow_disk() const { return quick_probes_needed_ > 0; }
  void sweep();
  void balance();
  instant now() const { return self_->clock().now(); }

  handle::pointer self_;
  const options options_;
  host_context& host_ = *options_.host;
  pulses pulses_;
  std::map<group_id, leader_state> leaders_;
  std::map<group_id, sleeper> sleepers_;  // that do not lead, and rely on pulses
  std::set<node_id> unchecked_;  // hosts with sleepers that were not looked for in their lists
  wake_queue queue_;
  bool probing_ = false, disk_hangs_ = false;
  int quick_probes_needed_ = 1;  // in a row, until the disk counts as fast
  group_id balanced_;            // the next pass goes on after it
  instant next_sweep_, next_check_;
  alarm pulse_, probe_, balance_;
};

}  // namespace troupe
