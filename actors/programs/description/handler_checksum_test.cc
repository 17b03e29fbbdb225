#include "actors/programs/description/handler_checksum.h"

#include <gtest/gtest.h>

#include "actors/programs/description/own_entries.h"
#include "actors/protocol/messages/errors.h"

namespace troupe {
namespace {

template <class Own, class Agreed>
handler_checksum checksum_for() {
  const auto program = [](const std::string& schema) {
    return program_types{.messages = {{9, {"m", schema, schema}}}};
  };
  handler_checksum made;
  made.follow(program(codec::description_of<Own>().schema),
              program(codec::description_of<Agreed>().schema));
  return made;
}

template <class Agreed, class Own = Agreed>
uint64_t checksum_as(const Own& value) {
  auto sum = checksum_for<Own, Agreed>();
  sum.add_result(9, result_with(value));
  return sum.take();
}

TEST(handler_checksum_test, a_result_counts_alike_in_every_type_that_it_may_change_to) {
  using line = std::tuple<uint32_t, float>;
  using lines = std::vector<line>;
  using wider = std::vector<std::tuple<int64_t, double, std::string>>;
  const auto before = checksum_as<lines>({{5, 0.1F}, {6, 1}});
  EXPECT_EQ(checksum_as<lines>(wider{{5, 0.1, "new"}, {6, 1, ""}}), before);
  EXPECT_NE(checksum_as<lines>(wider{{5, 0.1, "new"}, {7, 1, ""}}), before);
  EXPECT_NE(checksum_as<lines>({{6, 1}, {5, 0.1F}}), before);
  EXPECT_EQ(checksum_as<std::monostate>(wider(2)), checksum_as<std::monostate>({}));
}

TEST(handler_checksum_test, the_order_of_a_set_does_not_count) {
  using numbers = std::set<int>;
  EXPECT_EQ(checksum_as<numbers>(std::set<int, std::greater<>>{1, 4}),
            checksum_as<numbers>({1, 4}));
  EXPECT_NE(checksum_as<numbers>({2, 3}), checksum_as<numbers>({1, 4}));
}

TEST(handler_checksum_test, an_error_counts_but_not_its_text) {
  const auto of_error = [](const char* text) {
    auto sum = checksum_for<int, int>();
    sum.add_result(9, error_result(make_error(raft_errc::invalid, text)));
    return sum.take();
  };
  EXPECT_EQ(of_error("declined"), of_error("Declined."));
  EXPECT_NE(of_error("declined"), checksum_as<int>(0));
}

TEST(handler_checksum_test, an_effect_counts_with_its_kind_detail_and_message) {
  using effect = handler_checksum::effect;
  const auto of = [](effect what, uint64_t detail, int message) {
    auto sum = checksum_for<int, int>();
    sum.add_effect(what, detail, entry_of(message, 9));
    return sum.take();
  };
  const std::set all{of(effect::timer, 1, 1), of(effect::call, 1, 1), of(effect::timer, 2, 1),
                     of(effect::timer, 1, 2)};
  EXPECT_EQ(all.size(), 4);
}

// Nodes store and compare these numbers.
TEST(handler_checksum_test, the_checksums_never_change) {
  using all = std::tuple<int, double, std::optional<bool>, std::map<std::string, uint8_t>>;
  EXPECT_EQ(checksum_as<all>({-3, 1.5, true, {{"a", 1}}}), 10483755875037780692U);
}

}  // namespace
}  // namespace troupe
