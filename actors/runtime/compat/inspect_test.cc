// CAF 0.17's own optional and variant in the state of a replicated actor.
#include <gtest/gtest.h>

#include "actors/types/conversion.h"
#include "actors/types/describe.h"
#include "caf/optional.hpp"
#include "caf/variant.hpp"

namespace troupe::codec {
namespace {

template <class From, class To>
bool fits() {
  return conversion::between(description_of<From>().schema, description_of<To>().schema, "").ok();
}

TEST(inspect_test, the_value_in_an_optional_of_caf_is_described) {
  EXPECT_FALSE((fits<caf::optional<uint64_t>, caf::optional<int64_t>>()));
  EXPECT_TRUE((fits<caf::optional<int32_t>, std::optional<int64_t>>()));
  EXPECT_EQ(encode(caf::optional<int>(5)), encode(std::optional(5)));
}

TEST(inspect_test, all_alternatives_of_a_variant_of_caf_are_described) {
  using choice = caf::variant<bool, int32_t>;
  EXPECT_FALSE((fits<choice, caf::variant<bool, uint32_t>>()));
  EXPECT_TRUE((fits<choice, std::variant<bool, int32_t>>()));
  EXPECT_EQ(encode(choice(5)), encode(std::variant<bool, int32_t>(5)));
}

}  // namespace
}  // namespace troupe::codec
