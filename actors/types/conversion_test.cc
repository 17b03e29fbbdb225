#include "actors/types/conversion.h"

#include <map>
#include <set>
#include <unordered_map>

#include <gtest/gtest.h>

#include "actors/types/describe.h"

namespace troupe::codec {
namespace {

template <class To, class From>
absl::StatusOr<To> read_as(const From& value) {
  const auto how =
      conversion::between(description_of<From>().schema, description_of<To>().schema, "order");
  const auto bytes = how.ok() ? (*how)(encode(value)) : how.status();
  if (!bytes.ok()) return bytes.status();
  return decode_stored<To>(*bytes).value();
}

template <class To, class From>
std::string refusal(const From& value) {
  return std::string(read_as<To>(value).status().message());
}

template <class Count>
struct line {
  std::string item;
  Count count = 0;

  friend auto inspect(auto& f, line& l) { return TROUPE_FIELDS(f, l.item, l.count); }
};
struct line_with_price {
  std::string item;
  int32_t count = 0;
  int64_t price = 99;

  friend auto inspect(auto& f, line_with_price& l) {
    return TROUPE_FIELDS(f, l.item, l.count, l.price);
  }
};
template <class Line>
struct order {
  std::vector<Line> lines;
  int64_t total = 0;

  friend auto inspect(auto& f, order& o) { return TROUPE_FIELDS(f, o.lines, o.total); }
};

TEST(conversion_test, numbers_may_be_widened) {
  EXPECT_EQ(read_as<int64_t>(uint32_t{1001}).value(), 1001);
  EXPECT_EQ(read_as<int64_t>(int8_t{-128}).value(), -128);
  EXPECT_EQ(read_as<double>(0.5F).value(), 0.5);
}

TEST(conversion_test, an_older_type_reads_a_wider_number_while_its_value_fits) {
  EXPECT_EQ(read_as<int32_t>(int64_t{INT32_MIN}).value(), INT32_MIN);
  EXPECT_EQ(read_as<uint32_t>(int64_t{UINT32_MAX}).value(), UINT32_MAX);
  EXPECT_EQ(read_as<float>(0.5).value(), 0.5F);
  EXPECT_EQ(refusal<order<line<int32_t>>>(order<line<int64_t>>{{{"tea", INT32_MAX + 1L}}}),
            "order: field 1 (lines): field 2 (count): its value does not fit the reader's int32");
  EXPECT_NE(refusal<int32_t>(INT32_MIN - 1L), "");
  EXPECT_NE(refusal<uint32_t>(int64_t{-1}), "");
  EXPECT_NE(refusal<uint32_t>(UINT32_MAX + 1L), "");
  EXPECT_NE(refusal<float>(0.1), "");
  EXPECT_EQ(refusal<line_with_price>(line<int64_t>()),
            "order: field 2 (count): written as int64, read as int32")
      << "no older version has more fields";
}

TEST(conversion_test, only_a_client_gets_a_result_without_the_fields_that_it_lacks) {
  const auto convert = [](conversion::purpose use) {
    return conversion::between(description_of<order<line_with_price>>().schema,
                               description_of<order<line<int32_t>>>().schema, "order", use)
        .value()(encode(order<line_with_price>{{{"tea", 2, 500}}, 7}));
  };
  EXPECT_EQ(convert(conversion::purpose::client_reply).value(),
            encode(order<line<int32_t>>{{{"tea", 2}}, 7}));
  EXPECT_FALSE(convert(conversion::purpose::reply).ok());
}

TEST(conversion_test, a_refusal_names_the_type_and_the_path_of_the_field) {
  EXPECT_EQ(refusal<order<line<uint32_t>>>(order<line<int32_t>>()),
            "order: field 1 (lines): field 2 (count): written as int32, read as uint32");
  EXPECT_EQ(refusal<int32_t>(uint32_t{1}), "order: written as uint32, read as int32");
  EXPECT_NE(refusal<std::chrono::seconds>(std::chrono::milliseconds(1)), "");
}

TEST(conversion_test, a_field_that_was_appended_to_a_nested_struct_has_its_initial_value) {
  const auto got = read_as<order<line_with_price>>(order<line<int32_t>>{{{"tea", 2}}, 7}).value();
  EXPECT_EQ(std::tuple(got.lines.at(0).count, got.lines.at(0).price, got.total),
            std::tuple(2, 99, 7));
}

TEST(conversion_test, an_older_type_reads_a_value_until_a_new_field_is_used) {
  order<line_with_price> newer{{{"tea", 2}}, 7};
  EXPECT_EQ(read_as<order<line<int32_t>>>(newer).value().total, 7);
  newer.lines[0].price = 0;
  EXPECT_EQ(refusal<order<line<int32_t>>>(newer),
            "order: field 1 (lines): field 3 (price) is used, and the reader does not have it");
}

template <bool Swapped, bool Named>
struct range {
  int low = 0, high = 0;

  friend auto inspect(auto& f, range& r) {
    if constexpr (Named)
      return Swapped ? TROUPE_FIELDS(f, r.high, r.low) : TROUPE_FIELDS(f, r.low, r.high);
    else
      return Swapped ? fields(f, r.high, r.low) : fields(f, r.low, r.high);
  }
};

TEST(conversion_test, swapped_fields_are_refused_with_and_without_names) {
  EXPECT_EQ((refusal<range<true, true>>(range<false, true>())),
            "order: field 1 (high): written at position 2");
  EXPECT_TRUE((refusal<range<true, false>>(range<false, false>()))
                  .starts_with("order: field 1 has changed places with field 2"));
  EXPECT_EQ((read_as<range<false, true>>(range<false, false>{1, 2}).value().high), 2);
}

TEST(conversion_test, a_container_may_become_another_of_its_kind) {
  using ordered = std::map<int, int>;
  EXPECT_EQ(read_as<ordered>(std::unordered_map<int, int>{{1, 2}}).value(), (ordered{{1, 2}}));
  EXPECT_EQ(refusal<std::set<int>>(std::vector{1, 1}),
            "order: written as a sequence, read as a set");
}

TEST(conversion_test, an_alternative_may_be_appended_and_is_refused_where_it_is_unknown) {
  using two = std::variant<int, std::string>;
  using three = std::variant<int, std::string, bool>;
  EXPECT_EQ(read_as<three>(two("x")).value(), three("x"));
  EXPECT_EQ(read_as<two>(three(5)).value(), two(5));
  EXPECT_EQ(refusal<two>(three(true)),
            "order: alternative 3 is used, and the reader does not have it");
}

struct placed {};
struct shipped {};
struct cancelled {};

TEST(conversion_test, an_alternative_without_fields_must_keep_its_position) {
  const std::variant<placed, shipped> value = shipped{};
  EXPECT_EQ((read_as<std::variant<placed, shipped, cancelled>>(value).value().index()), 1U);
  EXPECT_TRUE((refusal<std::variant<placed, cancelled, shipped>>(value))
                  .ends_with("shipped): written at position 2"));
}

enum class stage { placed, shipped };
enum class appended_stage : int { placed, shipped, cancelled };
enum class inserted_stage { placed, cancelled, shipped };

TEST(conversion_test, an_enumerator_must_keep_its_value_and_is_refused_where_it_is_unknown) {
  EXPECT_EQ(read_as<appended_stage>(stage::shipped).value(), appended_stage::shipped);
  EXPECT_EQ(refusal<inserted_stage>(stage::shipped),
            "order: shipped is written as 1, and read as 2");
  EXPECT_EQ(read_as<stage>(appended_stage::shipped).value(), stage::shipped);
  EXPECT_EQ(refusal<stage>(appended_stage::cancelled),
            "order: cancelled is used, and the reader does not have it");
}

template <class Wanted, class Written>
std::string why_not_covered() {
  return std::string(conversion::check_covers(description_of<Written>().schema,
                                              description_of<Wanted>().schema, "order")
                         .message());
}

TEST(conversion_test, a_type_covers_another_only_with_all_its_fields_and_enumerators) {
  EXPECT_EQ((why_not_covered<order<line_with_price>, order<line<int32_t>>>()), "");
  EXPECT_EQ((why_not_covered<order<line<int32_t>>, order<line_with_price>>()),
            "order: field 1 (lines): field 3 (price) is missing");
  EXPECT_EQ((why_not_covered<int32_t, int64_t>()), "order: written as int64, read as int32");
  EXPECT_EQ((why_not_covered<stage, appended_stage>()), "order: cancelled is missing");
}

TEST(conversion_test, a_logged_message_gets_every_field_also_if_it_was_stored_without_its_last) {
  const auto& wanted = description_of<line_with_price>().schema;
  const auto how = conversion::between(description_of<line<int32_t>>().schema, wanted, "line",
                                       conversion::purpose::logged);
  EXPECT_EQ(how.value()(encode(line<int32_t>{"tea", 2})).value(),
            encode(line_with_price{"tea", 2, 99}));
  EXPECT_EQ(how.value()(encode(std::string("tea"))).value(), encode(line_with_price{"tea", 0, 99}));
}

}  // namespace
}  // namespace troupe::codec
