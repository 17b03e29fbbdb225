#include "actors/core/vote_times.h"

#include <gtest/gtest.h>

#include "testing/core/samples.h"

namespace troupe::core {
namespace {

constexpr node_id the_candidate(1);

vote_times times_of(std::initializer_list<int> times) {
  vote_times t;
  uint64_t id = 0;
  for (const int time : times) t.note(node_id(++id), ms(time), time_zero);
  return t;
}

duration election_of(const vote_times& t, uint64_t voters, instant now = time_zero) {
  return t.election(majority_of(voters), the_candidate, now);
}

TEST(vote_times_test, an_election_takes_as_long_as_the_slowest_of_its_quickest_quorum) {
  EXPECT_EQ(election_of(times_of({5, 600, 40}), 3), ms(40));
  EXPECT_EQ(election_of(times_of({5, 600, 40, 70, 9000}), 5), ms(70));
  EXPECT_EQ(election_of(times_of({5}), 1), ms(5));
}

TEST(vote_times_test, the_candidate_belongs_to_the_quorum) {
  EXPECT_EQ(election_of(times_of({600, 5, 5}), 3), ms(600));
}

TEST(vote_times_test, voters_that_are_not_known_or_do_not_answer_are_not_counted_on) {
  EXPECT_EQ(election_of({}, 3), ms(0));
  EXPECT_EQ(election_of(times_of({600}), 3), ms(600));
  EXPECT_EQ(times_of({600}).election({}, the_candidate, time_zero), ms(600)) << "no members yet";
  auto t = times_of({5, 10, 2000});
  t.forget(node_id(2));
  EXPECT_EQ(election_of(t, 3), ms(2000));
}

TEST(vote_times_test, one_late_answer_changes_nothing_and_two_do) {
  auto t = times_of({5, 10, 9000});
  t.note(node_id(2), ms(60'000), time_zero);
  EXPECT_EQ(election_of(t, 3), ms(10));
  t.note(node_id(2), ms(700), time_zero);
  EXPECT_EQ(election_of(t, 3), ms(700));
  t.note(node_id(2), ms(10), time_zero);
  EXPECT_EQ(election_of(t, 3), ms(10)) << "a quick one counts at once";
}

TEST(vote_times_test, what_was_slow_a_minute_ago_delays_no_election) {
  const auto t = times_of({600, 700, 800});
  EXPECT_EQ(election_of(t, 3, time_zero + ms(59'999)), ms(700));
  EXPECT_EQ(election_of(t, 3, time_zero + ms(60'000)), ms(0));
}

}  // namespace
}  // namespace troupe::core
