#include "actors/operations/join/new_cluster.h"

#include <gtest/gtest.h>

#include "actors/protocol/messages/membership_codec.h"

namespace troupe {
namespace {

constexpr absl::Time today = absl::FromUnixSeconds(1'800'000'000);

TEST(new_cluster_test, a_later_restore_begins_above_all_that_an_earlier_one_can_have_written) {
  const auto first = index_for_new_cluster(log_index(70), {}, today).value();
  for (const auto backup : {log_index(70), first + 5}) {
    const auto second = index_for_new_cluster(backup, {}, today + absl::Seconds(1)).value();
    EXPECT_GE(second, first + 1'000'000);
    EXPECT_GE(term_for_new_cluster(second), term_for_new_cluster(first) + 1000);
    EXPECT_LT(second.value, uint64_t{1} << 53);
  }
}

TEST(new_cluster_test, a_wrong_clock_is_refused_unless_the_operator_names_an_index) {
  const auto last = index_for_new_cluster(log_index(70), {}, today).value();
  for (const auto wrong :
       {absl::FromUnixSeconds(-1), today - absl::Hours(1), today + absl::Hours(300 * 365 * 24)}) {
    EXPECT_TRUE(absl::IsFailedPrecondition(index_for_new_cluster(last, {}, wrong).status()));
    EXPECT_EQ(index_for_new_cluster(last, last + 9, wrong).value(), last + 10);
    EXPECT_EQ(index_for_new_cluster(last, log_index(1), wrong).value(), last + 1);
  }
  EXPECT_FALSE(index_for_new_cluster(log_index(70), {}, absl::FromUnixSeconds(600)).ok());
}

TEST(new_cluster_test, the_operators_index_only_raises_the_start_and_must_fit_a_double) {
  const auto usual = index_for_new_cluster({}, {}, today).value();
  EXPECT_EQ(index_for_new_cluster({}, log_index(9), today).value(), usual);
  EXPECT_GT(index_for_new_cluster({}, usual + 9, today).value(), usual + 9);
  EXPECT_FALSE(index_for_new_cluster({}, log_index(uint64_t{1} << 53), today).ok());
}

TEST(new_cluster_test, it_keeps_the_cluster_version_of_its_backup) {
  auto members = core::membership::of_majority({{node_id(1), "a"}});
  members.set_version(cluster_version::envelopes);
  const auto plan = plan_restore(node_id(2), "b", {.membership = encode_membership(members)},
                                 "file", log_index(1), 7);
  EXPECT_EQ(cluster_version_in(*plan.value().first->entries().begin()), members.version());
}

}  // namespace
}  // namespace troupe
