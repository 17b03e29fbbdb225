#include "actors/programs/description/renames.h"

#include <array>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::renaming {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

struct rebate {
  int32_t percent = 5;
  std::string note;
  friend auto inspect(auto& f, rebate& m) { return TROUPE_FIELDS(f, m.percent, m.note); }
};
template <bool IsDeclared>
struct renamed {
  int32_t amount = 5;
  std::string note;
  friend auto inspect(auto& f, renamed& m) {
    if (IsDeclared) former_name(f, m.amount, "percent");
    return TROUPE_FIELDS(f, m.amount, m.note);
  }
};
template <int32_t Initial>
struct shortened {
  std::string note;
  friend auto inspect(auto& f, shortened& m) {
    int32_t percent = Initial;
    removed_field(f, percent);
    return TROUPE_FIELDS(f, percent, m.note);
  }
};

enum class speed { normal, fast };
enum class careless_speed { normal, express };
enum class declared_speed { normal, express };
std::map<std::string, declared_speed> former_names(declared_speed /*any*/) {
  return {{"fast", declared_speed::express}};
}

struct card {};
struct voucher {};
struct credit_card {
  static constexpr std::array former_names{"card"};
};

template <class Before, class Now>
std::vector<std::string> findings() {
  const auto with_state = [](const codec::description& state) {
    return program_types{.state_name = "order", .state = state.schema};
  };
  return undeclared_renames(with_state(codec::description_of<std::vector<Before>>()),
                            with_state(codec::description_of<std::vector<Now>>()));
}

TEST(renames_test, a_field_with_another_name_needs_a_declaration_in_either_release) {
  EXPECT_THAT((findings<rebate, renamed<false>>()),
              ElementsAre(HasSubstr(R"(write `troupe::former_name(f, x.amount, "percent");`)")));
  EXPECT_THAT((findings<rebate, renamed<true>>()), ElementsAre());
  EXPECT_THAT((findings<renamed<true>, rebate>()), ElementsAre());
  EXPECT_THAT((findings<renamed<true>, renamed<false>>()), ElementsAre());
}

TEST(renames_test, so_does_an_enumerator_and_an_alternative) {
  EXPECT_THAT((findings<speed, careless_speed>()),
              ElementsAre(HasSubstr(R"({{"fast", E::express}})")));
  EXPECT_THAT((findings<speed, declared_speed>()), ElementsAre());
  EXPECT_THAT((findings<std::optional<card>, std::optional<voucher>>()), ElementsAre());
  using payment = std::variant<int, card>;
  EXPECT_THAT((findings<payment, std::variant<int, voucher>>()),
              ElementsAre(HasSubstr("former_names{")));
  EXPECT_THAT((findings<payment, std::variant<int, credit_card>>()), ElementsAre());
}

TEST(renames_test, a_removed_field_keeps_its_initial_value_and_no_other_takes_its_place) {
  EXPECT_THAT((findings<rebate, shortened<5>>()), ElementsAre());
  EXPECT_THAT((findings<rebate, shortened<0>>()),
              ElementsAre("order: give the removed field `percent` the initial value that it had"));
  EXPECT_THAT((findings<shortened<5>, renamed<false>>()),
              ElementsAre(HasSubstr("`amount` has the place")));
}

TEST(renames_test, a_removed_field_is_read_and_forgotten_and_gives_the_state_another_shape) {
  const auto loaded = codec::decode<shortened<5>>(codec::encode(rebate{30, "ann"})).value();
  EXPECT_EQ(codec::encode(loaded), codec::encode(rebate{5, "ann"}));
  const auto shape_of = [](const codec::description& d) {
    return codec::schema::parse(d.schema).value().shape();
  };
  EXPECT_NE(shape_of(codec::description_of<shortened<5>>()),
            shape_of(codec::description_of<rebate>()));
  EXPECT_EQ(shape_of(codec::description_of<renamed<true>>()),
            shape_of(codec::description_of<rebate>()));
}

TEST(renames_test, a_member_that_is_called_former_names_declares_nothing) {
  struct person {
    std::vector<std::string> former_names;
  };
  EXPECT_THAT(names_of<person>(), ElementsAre(log_name_of<person>()));
  EXPECT_EQ(log_name_of<credit_card>(), "card");
}

}  // namespace
}  // namespace troupe::renaming
