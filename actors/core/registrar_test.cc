#include "actors/core/registrar.h"

#include <gtest/gtest.h>

#include "actors/core/candidacy.h"
#include "actors/core/member_change.h"

namespace troupe::core {
namespace {

constexpr node_id first_node(1), second_node(2);

constexpr log_id entry_at(uint64_t index) { return {{term(1), first_node}, log_index(index)}; }

// The second node's directory is 22, and has the entry `acknowledged`.
membership pair_with(const log_id& acknowledged) {
  return {{quorum::majority({first_node, second_node})},
          {{first_node, member{"a", 11}}, {second_node, member{"b", 22, 0, acknowledged}}}};
}

TEST(registrar_test, a_start_is_registered_with_a_later_entry_and_only_once) {
  registrar r;
  const auto members = pair_with(entry_at(3));
  EXPECT_TRUE(r.on_start(members, second_node, entry_at(7)));
  EXPECT_FALSE(r.on_start(members, second_node, entry_at(7)));
  EXPECT_FALSE(r.take_starts(members, [](node_id) { return entry_at(7); })) << "a copy has that";
  const auto next = r.take_starts(members, [](node_id) { return entry_at(8); });
  EXPECT_EQ(next, pair_with(entry_at(8)));
  EXPECT_FALSE(r.on_start(*next, second_node, entry_at(7))) << "a reply that was under way";
  EXPECT_FALSE(r.has_news());
}

TEST(registrar_test, the_start_of_a_node_that_was_removed_is_forgotten) {
  registrar r;
  r.on_start(pair_with({}), second_node, entry_at(7));
  const auto rest = membership::of_majority({{first_node, "a"}});
  EXPECT_FALSE(r.take_starts(rest, [](node_id) { return entry_at(8); }));
  EXPECT_FALSE(r.has_news());
}

TEST(registrar_test, the_vote_of_a_directory_without_the_registered_entry_does_not_count) {
  for (const uint64_t last : {7, 8}) {
    candidacy c(1, first_node, {}, pair_with(entry_at(8)), entry_at(9), 0, vote_mode::advanced);
    const vote_reply grant{second_node, 1, true, c.wanted(), entry_at(last), 22};
    EXPECT_EQ(c.on_vote_reply(grant) == candidacy::result::won, last == 8);
  }
}

TEST(registrar_test, operators_neither_set_nor_clear_what_is_registered) {
  const auto members = pair_with(entry_at(8));
  const member forged{"c", 99, 0, entry_at(100), log_time(5)};
  const member_change change{member_change::kind::set_nodes,
                             {{second_node, forged}, {node_id(3), {"d", 99, 0, entry_at(100)}}}};
  const auto goal = goal_of(members, {&change, 1}, false, vote_mode::advanced);
  ASSERT_TRUE(goal.ok());
  EXPECT_EQ(goal->directory_of(second_node), members.directory_of(second_node));
  EXPECT_EQ(goal->directory_of(node_id(3)), known_directory{});
}

TEST(registrar_test, a_sole_member_is_the_founder_at_each_address_where_it_is_found) {
  const auto alone = membership::of_majority({{first_node, "a"}});
  const auto grown = with_founder(alone, pair_with({}), log_time(5));
  EXPECT_EQ(grown.directory_of(first_node).founded, log_time(5));
  EXPECT_FALSE(grown.directory_of(second_node).founded);
  EXPECT_EQ(with_founder(grown, grown, log_time(6)), grown);
  auto nodes = grown.nodes();
  nodes[first_node].address = "c";
  const auto moved = with_founder(grown, {grown.configs(), nodes}, log_time(6));
  EXPECT_EQ(moved.directory_of(first_node).founded, member::moved);
  nodes = moved.nodes();
  nodes[first_node].acknowledged.index = log_index(9);
  const auto found = with_founder(moved, {moved.configs(), nodes}, log_time(7));
  EXPECT_EQ(found.directory_of(first_node).founded, log_time(7));
}

TEST(registrar_test, only_the_first_directory_of_a_member_without_one_is_registered) {
  const membership members({quorum::majority({first_node})},
                           {{first_node, member{"a", 11}}, {second_node, member{"b"}}});
  registrar r;
  r.on_incarnation(members, first_node, 12);
  r.on_incarnation(members, second_node, 0);
  r.on_incarnation(members, node_id(3), 33);
  EXPECT_FALSE(r.has_news());
  r.on_incarnation(members, second_node, 22);
  r.on_incarnation(members, second_node, 23);
  EXPECT_TRUE(r.has_news());
  EXPECT_EQ(r.unregistered(), std::set{second_node});
  EXPECT_EQ(r.take_incarnations(members).incarnation_of(second_node), 22);
  EXPECT_FALSE(r.has_news());
}

TEST(registrar_test, a_directory_does_not_bring_back_a_node_that_was_removed) {
  registrar r;
  r.on_incarnation(membership::of_majority({{first_node, "a"}, {second_node, "b"}}), second_node,
                   22);
  const auto rest = membership::of_majority({{first_node, "a"}});
  EXPECT_EQ(r.known(rest), rest);
}

TEST(registrar_test, a_start_waits_until_its_own_node_has_written) {
  registrar r;
  const auto members = pair_with({});
  EXPECT_FALSE(r.on_start(members, node_id(3), entry_at(7))) << "no member";
  r.on_start(members, first_node, entry_at(8));
  r.on_start(members, second_node, entry_at(7));
  EXPECT_EQ(r.take_starts(members, [](node_id) { return entry_at(8); }), pair_with(entry_at(8)));
  EXPECT_TRUE(r.has_news());
}

}  // namespace
}  // namespace troupe::core
