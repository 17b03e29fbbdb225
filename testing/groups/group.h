// One group of a simulation, with its own judge and oracle. A name that is used again is another
// group.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>

#include "actors/groups/routing.h"
#include "testing/cluster.h"

namespace troupe::sim {

struct group {
  // Commands of an earlier generation may arrive late, so each has numbers of its own.
  static constexpr uint64_t commands_per_generation = 100'000;

  group(std::string called, uint64_t number, core::membership founders, const cluster_options& o)
      : name(std::move(called)),
        generation(number),
        first(std::move(founders)),
        rules(o.mode, o.nodes, first, /*harm_only=*/false),
        truth(
            [this](const std::string& what) {
              if (!replaced) rules.complain(what);
            },
            generation * commands_per_generation) {}

  const std::string name;
  const group_id id = id_of_group(name);
  const uint64_t generation;
  const core::membership first;
  judge rules;
  oracle truth;
  bool replaced = false;  // by the next generation, which may answer this one's late requests
};

// In the order of their creation.
using group_list = std::deque<group>;

}  // namespace troupe::sim
