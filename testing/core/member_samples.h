// For tests that change the members.
#pragma once

#include <initializer_list>
#include <map>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "actors/core/member_change.h"
#include "testing/core/samples.h"

namespace troupe::core {

// `ids` with the addresses that samples.h gives them.
inline std::map<node_id, member> known(std::initializer_list<uint64_t> ids) {
  std::map<node_id, member> nodes;
  for (uint64_t id : ids) nodes[node_id(id)].address = "host:" + std::to_string(id);
  return nodes;
}

inline membership goal_after(const membership& current, const std::vector<member_change>& changes,
                             bool retain = false) {
  auto goal = goal_of(current, changes, retain, vote_mode::standard);
  EXPECT_TRUE(goal.ok()) << goal.status();
  return goal.ok() ? *goal : current;
}

}  // namespace troupe::core
