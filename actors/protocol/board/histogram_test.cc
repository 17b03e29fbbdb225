// Rules of the histograms that actors fill.
#include "actors/protocol/board/histogram.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe {
namespace {

using testing::ElementsAre;

TEST(histogram_test, a_value_counts_in_the_first_range_that_reaches_it) {
  static constexpr uint64_t bounds[] = {10, 20};
  histogram h(bounds);
  for (const uint64_t value : {0, 10, 11, 20, 21, 1000}) h.add(value);
  h.add(duration(-5));  // a clock that was read late
  const auto r = h.read();
  EXPECT_THAT(r.counts, ElementsAre(3, 2, 2));
  EXPECT_EQ(r.sum, 1062u);
}

}  // namespace
}  // namespace troupe
