// A cluster to explore, and the bounds of the exploration.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/membership.h"
#include "actors/core/timing.h"

namespace troupe::explore {

enum class damage : uint8_t {
  none,
  wipe,       // one node comes back with an empty disk, and bootstraps again
  corruption  // one node loses the last entry of its log, and notices
};

struct setup {
  uint64_t nodes = 3;
  std::string quorum = "majority(1,2,3)";
  std::string goal = {};  // of a change of the quorum; empty: there is none
  core::vote_mode mode = core::vote_mode::standard;
  explore::damage damage = damage::none;

  uint64_t candidates = 4;  // nodes with a greater id never campaign
  uint64_t terms = 2;
  uint64_t entries = 0;  // in a log, beside the first one of each leader
  uint64_t leases = 0;   // the time ends after so many; 0: there are no leases and no transfers
  bool uses_symmetry = true;

  bool followers_flush_later = false;  // else what a follower appends is durable at once
  bool has_snapshots = false;          // nodes purge their logs, and leaders send snapshots
  // The search begins after these steps, given by their texts.
  std::vector<std::string> first_steps = {};

  // Node N has incarnation N.
  core::membership membership_with(const std::string& voters) const;
  core::timing timing() const;
};

struct named_setup {
  std::string name;
  setup small;  // for CI
  setup large;
};
std::vector<named_setup> all_setups();

}  // namespace troupe::explore
