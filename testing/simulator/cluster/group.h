// One Raft group of a simulation, with its judge and oracle. A cluster of plain nodes is one group.
// A group that reuses the name of a removed group is a separate object, with a later generation.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <utility>

#include "actors/hosts/routing.h"
#include "testing/simulator/cluster/judge.h"
#include "testing/simulator/cluster/oracle.h"

namespace troupe::sim {

class group {
  // Declared first, because `rules` and `truth` may refer to them. Null for the main group.
  std::unique_ptr<judge> own_rules_;
  std::unique_ptr<oracle> own_truth_;

 public:
  // Commands of an earlier generation may arrive late, so each generation has its own range of
  // command numbers.
  static constexpr uint64_t commands_per_generation = 100'000;

  // The main group, with which a cluster starts. Its name is empty in a cluster of plain nodes.
  group(std::string called, core::membership founders, judge& observer, oracle& history)
      : name(std::move(called)), first(std::move(founders)), rules(observer), truth(history) {}
  // An additional group in a cluster of hosts. It has its own judge and oracle.
  group(std::string called, uint64_t number, core::membership founders, core::vote_mode mode,
        size_t hosts)
      : own_rules_(std::make_unique<judge>(mode, hosts, founders, /*harm_only=*/false)),
        own_truth_(std::make_unique<oracle>(
            [this](const std::string& what) {
              if (!replaced) rules.complain(what);
            },
            number * commands_per_generation)),
        name(std::move(called)),
        generation(number),
        first(std::move(founders)),
        rules(*own_rules_),
        truth(*own_truth_) {}
  group(const group&) = delete;
  group& operator=(const group&) = delete;

  bool is_main() const { return own_rules_ == nullptr; }

  const std::string name;
  const group_id id = name.empty() ? group_id() : id_of_group(name);
  const uint64_t generation = 1;
  const core::membership first;
  judge& rules;
  oracle& truth;
  bool replaced = false;  // by the next generation, which may answer this one's late requests
};

// In the order of their creation.
using group_list = std::deque<group>;

}  // namespace troupe::sim
