// What hosts have beside the main group in a simulation: further groups, whose clients come in
// bursts, and an operator.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "testing/groups/host_operator.h"
#include "testing/simulator/cluster/scenario.h"

namespace troupe::sim {

class other_groups {
 public:
  // A replica that has failed often waits 30 s for its restart, and 30 s more for a sweep.
  static constexpr duration time_to_rest = std::chrono::seconds(120);

  // The hosts have been started.
  other_groups(const scenario& s, cluster& c);
  other_groups(const other_groups&) = delete;
  other_groups& operator=(const other_groups&) = delete;

  instant due() const;
  // Call it after every step.
  void act();
  // The clients stop, and the operator only finishes what is begun.
  void stop();

  // From now on each group must sleep for three seconds on end, and then serve a client. Managed
  // hosts rest again after each further change of their operator.
  void begin_to_rest();
  uint64_t changes_at_rest() const { return changes_at_rest_; }
  bool are_done() const { return is_done_; }
  const std::string& obstacle() const { return obstacle_; }
  uint64_t placements() const { return operator_->moves(); }

 private:
  struct recurring {
    instant due;
    duration mean{0};  // the time between two calls
    void (other_groups::*call)() = nullptr;
  };

  void every(duration mean, void (other_groups::*call)());
  instant after(duration mean);
  node_id any_host() { return chance_.one_of(hosts_); }
  further_group any_group() {
    const auto all = operator_->groups();
    return chance_.one_of(all);
  }

  void pursue_plans();
  void change_a_plan();
  void transfer_a_leadership();
  void begin_a_burst();
  void end_some_bursts();
  void start_client(group& g, duration slowest_sync);
  std::vector<group*> live_groups() const;
  std::string why_restless() const;
  void await_rest();
  void await_service();

  const scenario& scenario_;
  cluster& cluster_;
  dice& chance_ = cluster_.chance();
  const std::vector<node_id> hosts_ = cluster_.ids();
  const std::unique_ptr<host_operator> operator_;
  std::vector<recurring> agenda_;
  std::deque<bool> stopped_;  // for each client
  std::string obstacle_;
  instant restless_at_;
  std::map<const group*, oracle::totals> at_rest_;  // what its clients had done by then
  uint64_t changes_at_rest_ = 0;
  bool is_done_ = false;
};

}  // namespace troupe::sim
