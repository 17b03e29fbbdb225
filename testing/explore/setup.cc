#include "testing/explore/setup.h"

#include <map>

#include "actors/core/quorum_text.h"

namespace troupe::explore {

core::membership setup::membership_with(const std::string& voters) const {
  std::map<node_id, core::member> members;
  for (uint64_t id = 1; id <= nodes; ++id)
    members[node_id(id)] = {"node-" + std::to_string(id), id};
  return {{core::parse_quorum(voters).value()}, members};
}

core::timing setup::timing() const {
  return leases > 0 ? core::timing() : core::timing{duration(), duration(), duration()};
}

std::vector<named_setup> all_setups() {
  constexpr auto advanced = core::vote_mode::advanced;
  const std::string four = "read 3 write 2 of (1,2,3,4)";
  return {
      {"standard", {}, {.terms = 3}},
      {"advanced", {.mode = advanced, .candidates = 2}, {.mode = advanced, .entries = 1}},
      {"joint",
       {.goal = "majority(3)", .terms = 1, .entries = 2},
       {.goal = "majority(3)", .entries = 2}},
      {"read_write",
       {.nodes = 4, .quorum = four, .terms = 1, .entries = 1},
       {.nodes = 4, .quorum = four}},
      {"transfer", {.candidates = 2, .leases = 1}, {.leases = 2}},
      {"wipe", {.damage = damage::wipe, .candidates = 2}, {.damage = damage::wipe}},
      {"corruption",
       {.damage = damage::corruption, .candidates = 2},
       {.damage = damage::corruption, .entries = 1}},
      // The advanced mode has no symmetry, so it has more states within the same bounds.
      {"joint_advanced",
       {.goal = "majority(3)", .mode = advanced, .terms = 1, .entries = 2},
       {.goal = "majority(3)", .mode = advanced, .candidates = 2, .entries = 2}},
      {"read_write_advanced",
       {.nodes = 4, .quorum = four, .mode = advanced, .candidates = 2, .terms = 1},
       {.nodes = 4, .quorum = four, .mode = advanced, .candidates = 2}},
      {"transfer_advanced",
       {.mode = advanced, .candidates = 2, .leases = 1},
       {.mode = advanced, .candidates = 2, .leases = 2}},
      {"wipe_advanced",
       {.mode = advanced, .damage = damage::wipe, .terms = 1},
       {.mode = advanced, .damage = damage::wipe}},
      {"corruption_advanced",
       {.mode = advanced, .damage = damage::corruption, .terms = 1, .entries = 1},
       {.mode = advanced, .damage = damage::corruption}},
  };
}

}  // namespace troupe::explore
