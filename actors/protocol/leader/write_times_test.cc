// How long writes take, as a leader measures it.
#include "actors/protocol/leader/write_times.h"

#include <numeric>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe {
namespace {

using namespace std::chrono_literals;

constexpr auto ms = [](int n) { return instant(std::chrono::milliseconds(n)); };

// A batch of two commands behind the entry `before`.
batch_ptr batch_behind(uint64_t before, batch_kind kind = batch_kind::commands) {
  batch_builder b;
  b.add("one");
  b.add("two");
  return b.seal(kind, {term(1), node_id(1)}, {{{}, log_index(before)}, 0}, {}, {});
}

class write_times_test : public testing::Test {
 protected:
  uint64_t count(write_stage s) const {
    const auto counts = of(s).read().counts;
    return std::accumulate(counts.begin(), counts.end(), uint64_t{0});
  }
  duration sum(write_stage s) const { return duration(of(s).read().sum); }
  const histogram& of(write_stage s) const { return seen_.writes[static_cast<size_t>(s)]; }

  measurements seen_;
  write_times times_{seen_};
};

TEST_F(write_times_test, each_stage_is_measured_from_the_arrival) {
  times_.on_arrived(ms(0));
  times_.on_appended(*batch_behind(0), ms(1));
  times_.on_arrived(ms(10));
  times_.on_appended(*batch_behind(2), ms(11));
  times_.reach(write_stage::committed, log_index(2), ms(12));
  EXPECT_EQ(count(write_stage::appended), 2u);
  EXPECT_EQ(sum(write_stage::appended), 2ms);
  EXPECT_EQ(count(write_stage::committed), 1u) << "not yet the second batch";
  EXPECT_EQ(sum(write_stage::committed), 12ms);
  times_.reach(write_stage::committed, log_index(4), ms(12));
  EXPECT_EQ(sum(write_stage::committed), 14ms);
}

// A quorum of others may be faster than this node's disk.
TEST_F(write_times_test, a_write_may_be_applied_before_it_is_durable_here) {
  times_.on_arrived(ms(0));
  const auto b = batch_behind(0);
  times_.on_appended(*b, ms(1));
  times_.reach(write_stage::committed, log_index(2), ms(2));
  times_.reach(write_stage::applied, log_index(2), ms(3));
  EXPECT_EQ(seen_.bytes_under_way, b->size().value);
  times_.reach(write_stage::durable, log_index(2), ms(9));
  EXPECT_EQ(sum(write_stage::durable), 9ms);
  EXPECT_EQ(seen_.bytes_under_way, 0u);
}

TEST_F(write_times_test, a_leaders_own_batches_are_not_measured) {
  times_.on_appended(*batch_behind(0, batch_kind::blank), ms(1));
  times_.on_arrived(ms(2));  // and then refused
  times_.on_appended(*batch_behind(2, batch_kind::blank), ms(9));
  EXPECT_EQ(count(write_stage::appended), 0u);
}

}  // namespace
}  // namespace troupe
