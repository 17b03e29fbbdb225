// Carries out planned moves on a few threads, one at a time for each target. One thread calls it.
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <future>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "actors/hosts/admin_threads.h"
#include "actors/hosts/placement/planner.h"
#include "troupe/proto/host.pb.h"

namespace troupe::planning {

proto::Announcement::Move to_proto(const replica_move& m);

class move_runner {
 public:
  static constexpr size_t max_moves_at_once = 8;
  // Blocks, and returns soon once the flag is set.
  using mover =
      std::function<absl::Status(const replica_move&, const std::atomic<bool>& cancelled)>;

  move_runner(caf::actor_system& system, detail::admin_threads& threads, mover carry_out)
      : system_(system), threads_(threads), carry_out_(std::move(carry_out)) {}
  move_runner(const move_runner&) = delete;
  move_runner& operator=(const move_runner&) = delete;
  // Cancels the moves, and waits for their threads.
  ~move_runner();

  // Replaces the moves that wait. They and the running ones are of different groups.
  void set_waiting(const std::vector<replica_move>& moves);
  void cancel(const std::string& group);
  void cancel_all();

  struct failure {
    replica_move what;
    std::string why;
    duration rest{};  // it doubles with each failure in a row
    instant until;
  };
  struct state {
    std::map<std::string, replica_move> running;
    size_t waiting = 0;
    std::map<node_id, failure> resting;  // hosts that get no move for now
  };
  state get() const;

 private:
  struct running_move {
    replica_move what;
    std::atomic<bool> cancelled = false;
  };
  using running_moves = std::list<running_move>;

  std::optional<running_moves::iterator> begin_next();
  void work(running_moves::iterator move);
  void note_result(const running_move& move, const absl::Status& result);

  caf::actor_system& system_;
  detail::admin_threads& threads_;
  const mover carry_out_;
  mutable std::mutex mutex_;
  std::deque<replica_move> waiting_;
  running_moves running_;
  std::map<node_id, failure> failures_;
  std::set<std::string> failed_groups_;  // whose last move has failed
  std::vector<std::future<void>> workers_;
};

}  // namespace troupe::planning
