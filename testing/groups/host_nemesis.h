// Causes the faults of hosts, their disks and their links, at random times.
#pragma once

#include <functional>
#include <set>
#include <vector>

#include "testing/groups/fleet.h"
#include "testing/scenario.h"

namespace troupe::sim {

// Things that happen again and again.
class agenda {
 public:
  explicit agenda(fleet& all) : fleet_(all) {}

  // `mean` is the time between two calls; zero: there are none.
  void every(duration mean, std::function<void()> what) {
    if (mean != duration(0)) items_.push_back({after(mean), mean, std::move(what)});
  }
  instant due() const {
    auto first = instant::max();
    for (const auto& i : items_) first = std::min(first, i.due);
    return first;
  }
  void act() {
    for (auto& i : items_)
      if (i.due <= fleet_.now()) i.what(), i.due = after(i.mean);
  }
  void clear() { items_.clear(); }

 private:
  struct item {
    instant due;
    duration mean;
    std::function<void()> what;
  };

  instant after(duration mean) {
    return fleet_.now() + fleet_.chance().between(mean / 10, 2 * mean);
  }

  fleet& fleet_;
  std::vector<item> items_;
};

class host_nemesis {
 public:
  host_nemesis(const scenario& s, fleet& all) : scenario_(s), fleet_(all) {}

  void plan(agenda& events);
  // All links, disks and clocks work again; hosts that are down stay down.
  void heal();

 private:
  host& any_host() { return fleet_.at(chance_.one_of(fleet_.ids())); }
  void partition();
  void crash();
  void fault_disk();
  void pause();
  void restart();
  void rot(host& victim);
  void rot_journal(host& victim);

  const scenario& scenario_;
  fleet& fleet_;
  dice& chance_ = fleet_.chance();
  std::set<node_id> rotten_;  // since their last start
};

}  // namespace troupe::sim
