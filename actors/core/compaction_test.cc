#include "actors/core/compaction.h"

#include <vector>

#include <gtest/gtest.h>

namespace troupe::core {
namespace {

growth grown(uint64_t entries, uint64_t bytes, uint64_t size = 0) {
  return {entries, byte_count(bytes), byte_count(size)};
}

TEST(compaction_test, a_snapshot_is_due_by_entries_or_by_bytes) {
  const compaction both{100, byte_count(5000), 0};
  EXPECT_FALSE(snapshot_is_due(both, grown(99, 4999)));
  EXPECT_TRUE(snapshot_is_due(both, grown(100, 1)));
  EXPECT_TRUE(snapshot_is_due(both, grown(1, 5000)));
  EXPECT_FALSE(snapshot_is_due({100, byte_count(0), 0}, grown(99, 1'000'000)));
  EXPECT_FALSE(snapshot_is_due({0, byte_count(5000), 0}, grown(1'000'000, 4999)));
}

TEST(compaction_test, a_snapshot_is_due_when_a_replay_would_take_long_and_longer_than_it) {
  const auto after = [](int seconds, byte_count size, const compaction& policy = {}) {
    return snapshot_is_due(policy,
                           {.entries = 1, .size = size, .replay = std::chrono::seconds(seconds)});
  };
  EXPECT_FALSE(after(9, MiB(1)));
  EXPECT_TRUE(after(10, MiB(1)));
  EXPECT_FALSE(after(10, MiB(1024)));
  EXPECT_TRUE(after(16, MiB(1024)));
  EXPECT_FALSE(after(99, MiB(1), {0, byte_count(0)}));
}

TEST(compaction_test, never_is_a_policy) {
  const compaction never{0, byte_count(0), 0};
  EXPECT_FALSE(snapshot_is_due(never, grown(1'000'000'000, 1'000'000'000)));
  EXPECT_FALSE(snapshot_is_due(never, {1, byte_count(1), {}, byte_count(0)}));
}

TEST(compaction_test, a_snapshot_is_not_made_for_less_log_than_it_is_large) {
  const compaction policy{10, byte_count(0), 0};
  EXPECT_FALSE(snapshot_is_due(policy, grown(10, 999, 1000)));
  EXPECT_TRUE(snapshot_is_due(policy, grown(10, 1000, 1000)));
}

TEST(compaction_test, a_snapshot_comes_before_the_log_takes_its_room) {
  const auto beside = [](uint64_t room, growth since) {
    since.room = byte_count(room);
    return snapshot_is_due({}, since);
  };
  EXPECT_FALSE(beside(1001, grown(10, 300, 100)));
  EXPECT_TRUE(beside(1000, grown(10, 300, 100)));
  EXPECT_TRUE(beside(0, grown(1, 100, 800))) << "for less log than it is large";
  EXPECT_FALSE(beside(0, grown(1, 99, 800))) << "but not for next to nothing";
  EXPECT_FALSE(beside(0, grown(0, 0)));
}

log_index point(uint64_t keep, uint64_t snapshot, uint64_t before, std::vector<uint64_t> ends) {
  compaction policy;
  policy.keep_entries = keep;
  std::vector<log_index> needed;
  for (const auto end : ends) needed.emplace_back(end);
  return purge_point(policy, log_index(snapshot), log_index(before), {}, needed);
}

TEST(compaction_test, the_tail_stays) {
  EXPECT_EQ(point(10, 100, 50, {}), log_index(90));
  EXPECT_EQ(point(0, 100, 50, {}), log_index(100));
  EXPECT_EQ(point(1000, 100, 50, {}), log_index(0));
}

TEST(compaction_test, large_entries_stay_only_as_far_as_their_bytes_allow) {
  compaction policy;
  policy.keep_entries = 1000;
  policy.keep_bytes = byte_count(5000);
  const auto kept = [&](uint64_t entries, uint64_t bytes) {
    const growth since{entries, byte_count(bytes), {}};
    return 10'000 - purge_point(policy, log_index(10'000), log_index(1), since, {}).value;
  };
  EXPECT_EQ(kept(5000, 5000), 1000u);
  EXPECT_EQ(kept(5000, 50'000), 500u);
  EXPECT_EQ(kept(5, 5'000'000), 0u);
}

TEST(compaction_test, nothing_stays_that_the_disk_has_no_room_for) {
  const auto purged = [](uint64_t room) {
    const growth since{100, byte_count(1000), {}, byte_count(room)};
    return purge_point({}, log_index(500), log_index(400), since, {{log_index(401)}}).value;
  };
  EXPECT_EQ(purged(20'000), 0u) << "the policy keeps more entries than there are";
  EXPECT_EQ(purged(4000), 400u);
  EXPECT_EQ(purged(2000), 450u);
  EXPECT_EQ(purged(0), 500u);
}

TEST(compaction_test, what_a_follower_that_answers_lacks_stays_back_to_the_snapshot_before) {
  EXPECT_EQ(point(0, 100, 50, {99, 70, 200}), log_index(70));
  EXPECT_EQ(point(0, 100, 50, {99, 7}), log_index(50)) << "it gets the snapshot";
  EXPECT_EQ(point(10, 100, 50, {95}), log_index(90));
  EXPECT_EQ(point(0, 100, 0, {7}), log_index(7));
}

TEST(compaction_test, what_a_follower_lacks_also_stays_while_it_is_smaller_than_a_snapshot) {
  const growth since{100, byte_count(1000), /*size=*/byte_count(5000)};
  const auto purged = [&](uint64_t follower) {
    return purge_point({.keep_entries = 0}, log_index(900), log_index(800), since,
                       {{log_index(follower)}})
        .value;
  };
  EXPECT_EQ(purged(0), 400U) << "it is receiving an earlier snapshot";
  EXPECT_EQ(purged(500), 500U) << "it has installed that one";
  EXPECT_EQ(purged(900), 900U);
}

}  // namespace
}  // namespace troupe::core
