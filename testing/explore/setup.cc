#include "testing/explore/setup.h"

#include <map>

#include "actors/core/quorum_text.h"

namespace troupe::explore {
namespace {

using story = std::vector<std::string>;

story continued(story begun, const story& more) {
  begun.insert(begun.end(), more.begin(), more.end());
  return begun;
}

}  // namespace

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
  const story node_1_leads = {"node 1 campaigns in term 1", "node 3 is asked for the vote T1.N1?",
                              "node 1 gets the answer of node 3, and leads"};
  // Nodes 1 and 2 each have another entry at index 2, as in (b) of Figure 8 of the Raft paper.
  const auto two_have_led =
      continued(node_1_leads, {"node 1 steps down", "node 2 campaigns in term 2",
                               "node 3 is asked for the vote T2.N2?",
                               "node 2 gets the answer of node 3, and leads", "node 2 steps down"});
  const auto node_1_has_committed =
      continued(node_1_leads, {"node 1 flushes entry 2",
                               "node 3 hears from leader T1.N1 with 0 entries behind T0.N0/1",
                               "node 3 hears from leader T1.N1 with 1 entries behind T0.N0/1",
                               "node 1 hears that node 3 has T1.N1/2, and commits 2"});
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
      {"figure_8",
       {.candidates = 2, .terms = 4, .first_steps = two_have_led},
       {.terms = 4, .first_steps = two_have_led}},
      {"joint_failover",
       {.goal = "majority(3)", .candidates = 2, .entries = 2, .first_steps = node_1_has_committed},
       {.goal = "majority(3)", .entries = 2, .first_steps = node_1_has_committed}},
      {"late_flush",
       {.candidates = 2, .followers_flush_later = true, .first_steps = node_1_leads},
       {.entries = 1, .followers_flush_later = true}},
      {"snapshots",
       {.candidates = 2, .entries = 1, .has_snapshots = true, .first_steps = node_1_has_committed},
       {.entries = 1, .has_snapshots = true, .first_steps = node_1_leads}},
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
