#include "actors/programs/description/value_size.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

struct first_reminder {
  uint32_t days = 100;
  std::string text = "soon";

  friend auto inspect(auto& f, first_reminder& r) { return TROUPE_FIELDS(f, r.days, r.text); }
};
struct second_reminder {
  int64_t days = 0;
  std::string text, language = "en";

  friend auto inspect(auto& f, second_reminder& r) {
    return TROUPE_FIELDS(f, r.days, r.text, r.language);
  }
};

TEST(value_size_test,
     an_entry_costs_the_same_with_wider_numbers_new_fields_and_other_initial_values) {
  constexpr type_hash id = 7;
  const program_types first{{{id, {"reminder", codec::description_of<first_reminder>().schema}}}};
  const program_types second{{{id, {"reminder", codec::description_of<second_reminder>().schema}}}};
  const auto older = entry_of(first_reminder{}, id),
             newer = entry_of(second_reminder{100, "soon"}, id);
  EXPECT_NE(entry_cost()(older), entry_cost()(newer));
  EXPECT_EQ(entry_cost(first, first)(older), entry_cost(second, first)(newer));
  const entry_cost widened(second, second);
  EXPECT_EQ(widened(newer), widened(newer.substr(0, newer.size() - 3))) << "without its last field";
}

}  // namespace
}  // namespace troupe
