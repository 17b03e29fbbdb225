#include "actors/types/json/json.h"

#include <array>
#include <chrono>
#include <limits>
#include <map>
#include <random>
#include <set>

#include <gmock/gmock.h>
#include <google/protobuf/type.pb.h>
#include <gtest/gtest.h>

#include "actors/operations/status/json_text.h"
#include "actors/types/describe.h"
#include "actors/types/json/json_document.h"
#include "actors/types/json/json_parser.h"
#include "actors/types/request_rules.h"
#include "actors/types/value_hash.h"

namespace troupe::codec {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

enum class colour : uint8_t { red, green };
struct item {
  std::string name = "none";
  int8_t count = 1;
  friend auto inspect(auto& f, item& i) { return TROUPE_FIELDS(f, i.name, i.count); }
};
struct basket {
  std::vector<item> items;
  std::vector<basket> inner;
  friend auto inspect(auto& f, basket& b) { return TROUPE_FIELDS(f, b.items, b.inner); }
};
struct padded {
  std::string padding = std::string(10'000, 'x');
  friend auto inspect(auto& f, padded& p) { return TROUPE_FIELDS(f, p.padding); }
};

template <class T>
schema type_of() {
  return schema::parse(description_of<T>().schema).value();
}

std::string text_or_error(const absl::StatusOr<std::string>& made) {
  return made.ok() ? *made : std::string(made.status().message());
}

template <class T>
std::string read_as(const std::string& text) {
  return text_or_error(from_json(type_of<T>(), text));
}

template <class T>
void expect_form(const T& value, const std::string& text) {
  EXPECT_EQ(text_or_error(to_json(type_of<T>(), encode(value))), text);
  EXPECT_EQ(read_as<T>(text), encode(value)) << text;
}

enum class pace : uint8_t { normal, express };
std::map<std::string, pace> former_names(pace /*any*/) { return {{"fast", pace::express}}; }
struct card {
  static constexpr std::array former_names{"shop::credit_card"};
};
struct changed {
  int32_t amount = 0;
  pace speed = pace::normal;
  std::variant<int, card> payment = {};
  std::vector<changed> inner = {};
  friend auto inspect(auto& f, changed& c) {
    std::string note;
    former_name(f, c.amount, "percent");
    former_name(f, c.inner, "parts");
    removed_field(f, note);
    required_field(f, c.amount);
    return TROUPE_FIELDS(f, c.amount, note, c.speed, c.payment, c.inner);
  }
};

TEST(json_test, former_names_and_removed_fields_are_read) {
  EXPECT_EQ(
      read_as<changed>(R"({"percent":3,"note":"","speed":"fast","payment":{"credit_card":{}}})"),
      encode(changed{3, pace::express, card{}}));
  EXPECT_EQ(text_or_error(from_query(type_of<changed>(), {{"percent", "3"}})), encode(changed{3}));
  EXPECT_EQ(read_as<changed>(R"({"percent":3,"amount":3})"), encode(changed{3}));
  EXPECT_EQ(read_as<changed>(R"({"percent":3,"amount":4})"),
            "percent: it is the same field as amount, and has another value");
}

TEST(json_test, a_result_has_a_field_under_all_its_names_and_an_export_under_one) {
  const auto text = [](const changed& value, bool is_result) {
    return to_json(type_of<changed>(), encode(value), {.is_for_caller = is_result}).value();
  };
  EXPECT_EQ(text({3}, false), R"({"amount":3,"speed":"normal","payment":{"0":0},"inner":[]})");
  EXPECT_EQ(text({3}, true),
            R"({"amount":3,"percent":3,"speed":"normal","payment":{"0":0},"inner":[],"parts":[]})");
  changed deep;
  for (int depth = 0; depth < 40; ++depth) deep = {.inner = {deep}};
  EXPECT_LT(text(deep, true).size(), 20 * text(deep, false).size());
}

TEST(json_test, a_request_needs_a_required_field_and_an_import_does_not) {
  EXPECT_EQ(read_as<changed>(R"({"amount":0,"inner":[{}]})"), "inner[0].amount: it is required");
  EXPECT_EQ(from_parsed_json(type_of<changed>(), parse_json("{}")->root()).value(),
            encode(changed{}));
}

TEST(json_test, unknown_fields_are_ignored_on_request_at_any_depth) {
  const json_style lenient{.ignores_unknown_fields = true};
  EXPECT_EQ(
      text_or_error(from_json(type_of<basket>(), R"({"id":1,"items":[{"sku":[2]}]})", lenient)),
      encode(basket{{item()}, {}}));
  EXPECT_TRUE(from_json(type_of<google::protobuf::Field>(), R"({"sku":2})", lenient).ok());
}

template <class Time>
void expect_text(Time value, const std::string& text) {
  EXPECT_EQ(text_or_error(to_json(type_of<Time>(), encode(value), {.has_times_as_text = true})),
            text);
  EXPECT_EQ(read_as<Time>(text), encode(value)) << text;
}

TEST(json_test, a_time_is_written_as_text_on_request_if_that_is_exact) {
  namespace chrono = std::chrono;
  using date = chrono::sys_time<chrono::milliseconds>;
  expect_text(date(chrono::milliseconds(1'896'091'200'250)), R"("2030-01-31T12:00:00.25Z")");
  expect_text(date(chrono::milliseconds(-1)), R"("1969-12-31T23:59:59.999Z")");
  expect_text(date::max(), std::to_string(INT64_MAX));
  expect_text(chrono::hours(25), R"("PT90000S")");
  expect_text(chrono::microseconds(-1'000'010), R"("-PT1.00001S")");
  expect_text(chrono::seconds(), R"("PT0S")");
  expect_text(chrono::seconds::min(), R"("-PT9223372036854775808S")");
  expect_text(chrono::duration<int, std::ratio<1, 3>>(1), "1");
}

TEST(json_test, numbers_are_exact) {
  expect_form(UINT64_MAX, "18446744073709551615");
  expect_form(INT64_MIN, "-9223372036854775808");
  expect_form(0.1F, "0.1");
  expect_form(std::numeric_limits<float>::max(), "3.4028235e+38");
  expect_form(-0.0, "-0.0");
  EXPECT_EQ(read_as<double>("-0"), encode(0.0));
  expect_form(-std::numeric_limits<double>::infinity(), R"("-Infinity")");
  for (const auto* text : {R"("9007199254740993")", "9007199254740993.00"})
    EXPECT_EQ(read_as<int64_t>(text), encode(int64_t{9007199254740993}));
}

TEST(json_test, a_number_that_does_not_fit_is_refused) {
  for (const auto* text :
       {"128", "-129", "1.5", "1.0000000000000000001", "1e-1", "2e2", "\"1x\"", "null"})
    EXPECT_EQ(read_as<int8_t>(text), "expected an integer from -128 to 127") << text;
  for (const auto* text : {"-1", "18446744073709551616"})
    EXPECT_THAT(read_as<uint64_t>(text), StartsWith("expected an integer from 0 ")) << text;
  EXPECT_THAT(read_as<int64_t>("9223372036854775808"), StartsWith("expected"));
  EXPECT_EQ(read_as<float>("1e39"), "it is too large for a float");
}

TEST(json_test, a_whole_number_may_have_an_exponent_and_is_never_rounded) {
  for (const auto* text : {"1.0E7", "1e+7", "0.001e10", "100000000e-1"})
    EXPECT_EQ(read_as<int32_t>(text), encode(10'000'000)) << text;
  EXPECT_EQ(read_as<int64_t>("9.007199254740993E15"), encode(int64_t{9007199254740993}));
  EXPECT_EQ(read_as<int64_t>("-9.223372036854775808e18"), encode(INT64_MIN));
  EXPECT_EQ(read_as<uint64_t>("18446744073709551615.0"), encode(UINT64_MAX));
  EXPECT_EQ(read_as<int32_t>("-0.5e1"), encode(-5));
  EXPECT_EQ(read_as<int32_t>("0.0e9"), encode(0));
  for (const auto* text : {"1.00000000000000000001e7", "1e-400", "1e-99999999999", "1e19", "1e300"})
    EXPECT_THAT(read_as<int64_t>(text), StartsWith("expected an integer")) << text;
  EXPECT_EQ(read_as<double>("1e25"), encode(1e25));
}

TEST(json_test, null_is_an_empty_container_and_no_other_value) {
  EXPECT_EQ(read_as<basket>(R"({"items":null})"), encode(basket()));
  EXPECT_EQ(read_as<std::set<int>>("null"), encode(std::set<int>()));
  EXPECT_EQ((read_as<std::map<int, int>>("null")), encode(std::map<int, int>()));
  EXPECT_EQ(read_as<std::monostate>("null"), encode(std::monostate()));
  expect_form(std::optional<std::vector<int>>(), "null");
  EXPECT_EQ((read_as<std::array<int, 1>>("null")), "expected an array");
  EXPECT_EQ(read_as<item>("null"), "expected an object");
  EXPECT_EQ(read_as<item>(R"({"name":null})"), "name: expected a string");
}

TEST(json_test, each_kind_of_type_has_its_form) {
  expect_form(basket{{{"a\"\n", 2}}}, R"({"items":[{"name":"a\"\n","count":2}],"inner":[]})");
  expect_form(std::pair(true, std::chrono::seconds(5)), "[true,5]");
  expect_form(std::array{colour::green, colour{7}}, R"(["green",7])");
  expect_form(std::map<int, std::optional<int>>{{-1, {}}, {2, 3}}, R"({"-1":null,"2":3})");
  expect_form(std::map<bool, char>{{true, 'a'}}, "[[true,97]]");
  expect_form(std::vector<std::variant<int, colour>>{1, colour::red},
              R"([{"0":1},{"colour":"red"}])");
  expect_form(std::make_optional(std::optional<int>()), R"({"1":null})");
  expect_form(std::monostate(), "{}");
}

using std::chrono::milliseconds;
using std::chrono::nanoseconds;
using std::chrono::seconds;
using std::chrono::sys_days;
using std::chrono::sys_seconds;
using std::chrono::sys_time;

TEST(json_test, a_time_point_may_be_a_date_of_rfc_3339) {
  for (const auto* text : {R"("2030-01-01T00:00:00.250Z")", R"("2030-01-01t01:30:00.25+01:30")"}) {
    EXPECT_EQ(read_as<sys_time<nanoseconds>>(text), encode(int64_t{1893456000'250'000'000}));
    EXPECT_EQ(read_as<sys_seconds>(text), encode(int64_t{1893456000}));
    EXPECT_EQ(read_as<sys_days>(text), encode(int64_t{21915}));
    EXPECT_EQ(read_as<sys_time<std::chrono::duration<double>>>(text), encode(1893456000.25));
  }
  EXPECT_EQ(read_as<sys_time<milliseconds>>(R"("1969-12-31T23:59:59.9995Z")"), encode(int64_t{-1}));
  for (const auto* text : {R"("2030-01-01T00:00:00")", R"("2030-02-30T00:00:00Z")",
                           R"("infinite-future")", R"("PT0S")", R"("2030-01-01T00:00:00+01:00")"})
    EXPECT_THAT(read_as<sys_days>(text), HasSubstr("a date such as")) << text;
  EXPECT_EQ(read_as<sys_time<nanoseconds>>(R"("0001-01-01T00:00:00Z")"),
            "it is beyond the range of the field");
}

TEST(json_test, a_duration_may_be_one_of_iso_8601_and_is_never_rounded) {
  for (const auto& [text, count] : std::map<std::string, int64_t>{{"P1W1DT1H1M1.5S", 694'861'500},
                                                                  {"P0Y0M0DT0,5H", 1'800'000},
                                                                  {"-PT1M", -60'000},
                                                                  {"PT-1M-0.5S", -60'500},
                                                                  {"250", 250}})
    EXPECT_EQ(read_as<milliseconds>(json_of_text(text)), encode(count)) << text;
  for (const auto* text :
       {"P", "PT", "P1DT", "P1M", "P1Y", "PT1S1M", "PTS", "PT1", "PT0.5S", "1s", "PT1.2.3S"})
    EXPECT_THAT(read_as<seconds>(json_of_text(text)), HasSubstr("a duration such as")) << text;
  EXPECT_EQ(read_as<seconds>(R"("P999999999999999999999W")"),
            "it is beyond the range of the field");
}

TEST(json_test, a_timestamp_in_another_unit_is_refused_but_not_in_an_export) {
  for (const auto* text : {"1893456000000", "1.893456E12", R"("1893456000000")"}) {
    EXPECT_THAT(read_as<sys_time<nanoseconds>>(text), StartsWith("it looks like milliseconds"));
    EXPECT_THAT(read_as<sys_seconds>(text), StartsWith("it looks like milliseconds"));
    EXPECT_EQ(read_as<nanoseconds>(text), encode(int64_t{1893456000000}));
    EXPECT_EQ(text_or_error(from_parsed_json(type_of<sys_seconds>(), parse_json(text)->root())),
              encode(int64_t{1893456000000}));
  }
  EXPECT_THAT(read_as<sys_time<milliseconds>>("1893456000"), StartsWith("it looks like seconds"));
  for (const auto count : {int64_t{0}, int64_t{5000}, int64_t{1893456000000}, INT64_MIN, INT64_MAX})
    expect_form(sys_time<milliseconds>(milliseconds(count)), std::to_string(count));
}

TEST(json_test, bytes_that_are_no_text_stay_exact) {
  expect_form(std::string("a\0b", 3), R"("a\u0000b")");
  expect_form(std::map<std::string, int>{{"a", 1}, {"\xff", 2}},
              R"([["a",1],[{"base64":"/w=="},2]])");
}

TEST(json_test, a_protobuf_message_has_its_own_form) {
  google::protobuf::Field field;
  field.set_type_url("a");
  expect_form(field, R"({"typeUrl":"a"})");
  EXPECT_THAT(read_as<google::protobuf::Field>(R"({"typo":1})"), HasSubstr("typo"));
}

TEST(json_test, takes_any_order_a_bom_and_missing_fields) {
  EXPECT_EQ(read_as<item>("\xef\xbb\xbf {\"count\": 3,\r\n\"name\": \"a\"}\n"),
            encode(item{"a", 3}));
  EXPECT_EQ(read_as<basket>(R"({"items":[{}]})"), encode(basket{{item()}}));
}

TEST(json_test, a_result_of_an_older_program_gets_the_initial_fields) {
  EXPECT_EQ(text_or_error(to_json(type_of<item>(), encode(std::string("a")))),
            R"({"name":"a","count":1})");
}

TEST(json_test, an_error_names_the_field) {
  EXPECT_THAT(read_as<basket>(R"({"inner":[{"items":[{},{"count":300}]}]})"),
              StartsWith("inner[0].items[1].count: expected an integer"));
  EXPECT_EQ(read_as<basket>(R"({"items":[{"cuont":1}]})"),
            "items[0].cuont: there is no such field, only name, count");
  EXPECT_EQ(read_as<item>(R"({"count":1,"count":2})"), "count: it is there twice");
  EXPECT_THAT(read_as<item>(R"({"count":1e999})"), HasSubstr("count: number overflow"));
  EXPECT_EQ(read_as<std::set<int>>("[1,2,1]"), "[2]: it is there twice");
  EXPECT_THAT(read_as<colour>(R"("blue")"), StartsWith("expected red, green, or"));
}

// The rules are applied to the parsed schema, as a member does with those of another program.
template <class T>
schema request_type(request_rules::use how = request_rules::use::write) {
  const auto rules = request_rules::of(description_of<T>().with_cpp_names, 0, how);
  return decode<request_rules>(encode(rules)).value().applied_to(type_of<T>());
}

template <class T>
std::string error_of_write(const std::string& text) {
  return std::string(from_json(request_type<T>(), text).status().message());
}

template <class T>
struct box {
  T value{};
  friend auto inspect(auto& f, box& b) { return TROUPE_FIELDS(f, b.value); }
};
struct limits {
  uint32_t daily = 0, monthly = 0;
  friend auto inspect(auto& f, limits& l) { return TROUPE_FIELDS(f, l.daily, l.monthly); }
};
struct lenient_limits : limits {
  static constexpr bool allows_missing_fields = true;
};
struct declared_limits : limits {
  friend auto inspect(auto& f, declared_limits& l) {
    optional_field(f, l.monthly);
    return TROUPE_FIELDS(f, l.daily, l.monthly);
  }
};
template <class T>
struct lenient_box : box<T> {
  static constexpr bool allows_missing_fields = true;
};

template <class... Ts>
std::set<std::string> errors_without_value() {
  return {error_of_write<box<Ts>>("{}")...};
}

TEST(json_test, a_write_needs_each_field_that_would_be_zero) {
  EXPECT_THAT((errors_without_value<int64_t, bool, double, std::string, colour, seconds,
                                    sys_seconds, std::array<int, 2>, std::pair<int, int>,
                                    std::variant<int, item>, limits, google::protobuf::Field>()),
              ElementsAre("value: it is required"));
  EXPECT_EQ(error_of_write<limits>(R"({"daily":20})"), "monthly: it is required");
  EXPECT_EQ(error_of_write<limits>(R"({"daily":0,"monthly":0})"), "");
  EXPECT_THAT(error_of_write<limits>(R"({"daily":0,"monthly":null})"), StartsWith("monthly: "));
  EXPECT_EQ(text_or_error(from_query(request_type<limits>(), {})), "daily: it is required");
}

TEST(json_test, a_write_may_lack_an_optional_a_container_and_a_field_with_an_initial_value) {
  EXPECT_THAT((errors_without_value<std::optional<limits>, std::vector<limits>, std::map<int, int>,
                                    std::monostate, item, basket, lenient_limits>()),
              ElementsAre(""));
  EXPECT_EQ(error_of_write<google::protobuf::Field>("{}"), "");
}

TEST(json_test, a_write_needs_its_fields_at_any_depth) {
  EXPECT_EQ(error_of_write<box<limits>>(R"({"value":{"daily":1}})"),
            "value.monthly: it is required");
  EXPECT_EQ(error_of_write<std::optional<limits>>("{}"), "daily: it is required");
  EXPECT_EQ(error_of_write<std::vector<limits>>("[{}]"), "[0].daily: it is required");
  EXPECT_EQ((error_of_write<std::map<int, limits>>(R"({"7":{}})")), "7.daily: it is required");
  EXPECT_EQ((error_of_write<std::map<int, int>>("[[7]]")), "[0][1]: it is required");
  EXPECT_EQ((error_of_write<std::variant<int, limits>>(R"({"limits":{}})")),
            "limits.daily: it is required");
}

TEST(json_test, a_write_needs_no_removed_field_and_takes_a_former_name) {
  EXPECT_EQ(error_of_write<changed>(R"({"percent":1,"speed":"fast","payment":{"0":1}})"), "");
}

TEST(json_test, a_declaration_lets_fields_be_missing_and_changes_no_schema) {
  EXPECT_EQ(error_of_write<declared_limits>(R"({"daily":1})"), "");
  EXPECT_EQ(error_of_write<declared_limits>(R"({"monthly":1})"), "daily: it is required");
  EXPECT_EQ(error_of_write<lenient_limits>("{}"), "");
  EXPECT_EQ(error_of_write<lenient_box<std::vector<limits>>>(R"({"value":[{}]})"), "");
  EXPECT_EQ(error_of_write<lenient_box<changed>>(R"({"value":{}})"),
            "value.amount: it is required");
  EXPECT_EQ(description_of<declared_limits>().schema, description_of<limits>().schema);
  EXPECT_EQ(description_of<lenient_limits>().schema, description_of<limits>().schema);
}

TEST(json_test, a_read_and_an_import_may_lack_fields) {
  EXPECT_EQ(text_or_error(from_json(request_type<limits>(request_rules::use::read), "{}")),
            encode(limits()));
  EXPECT_EQ(text_or_error(from_parsed_json(request_type<limits>(), parse_json("{}")->root())),
            encode(limits()));
}

enum class shipping { unknown = -1, standard = 1, express = 100, freight = 1023 };
enum class grade : char { good = 'a' };
enum class customer_id : uint64_t {};
enum class rights : uint8_t { read = 1, write = 2 };
[[maybe_unused]] rights operator|(rights a, rights b) {
  return static_cast<rights>(static_cast<uint8_t>(a) | static_cast<uint8_t>(b));
}
enum class port : uint16_t { none = 0, raft = 7201 };
bool takes_any_number(port /*any*/) { return true; }

TEST(json_test, an_enum_takes_only_its_names) {
  EXPECT_EQ(error_of_write<colour>(R"("green")"), "");
  for (const auto* text : {"7", "1", R"("1")", "100", "-1", R"("blue")", "null"})
    EXPECT_EQ(error_of_write<colour>(text), "expected one of red, green") << text;
  EXPECT_EQ((error_of_write<std::map<colour, int>>(R"({"red":1,"7":1})")),
            "7: expected one of red, green");
  EXPECT_EQ(text_or_error(
                from_query(request_type<box<colour>>(request_rules::use::read), {{"value", "7"}})),
            "value: expected one of red, green");
}

TEST(json_test, an_enumerator_without_a_name_in_json_is_its_number) {
  for (const auto* text : {R"("standard")", "-1", "100", R"("1023")"})
    EXPECT_EQ(error_of_write<shipping>(text), "") << text;
  for (const auto* text : {"1", "99", "-2", "5000"})
    EXPECT_EQ(error_of_write<shipping>(text), "expected one of standard, -1, 100, 1023") << text;
  EXPECT_EQ(error_of_write<grade>("98"), "expected one of 97");
}

TEST(json_test, flags_ids_declared_enums_and_imports_take_any_number) {
  EXPECT_EQ(error_of_write<rights>("3"), "");
  EXPECT_EQ(error_of_write<customer_id>("12"), "");
  EXPECT_EQ(error_of_write<port>("7201"), "");
  EXPECT_EQ(text_or_error(from_parsed_json(request_type<colour>(), parse_json("7")->root())),
            encode(colour{7}));
}

TEST(json_test, an_enum_of_protobuf_takes_only_its_enumerators) {
  using google::protobuf::Type;
  const auto with_kind = [](const std::string& kind) {
    return R"({"fields":[{"kind":)" + kind + "}]}";
  };
  for (const auto* kind : {R"("TYPE_BOOL")", "8"})
    EXPECT_EQ(error_of_write<Type>(with_kind(kind)), "") << kind;
  for (const auto* kind : {R"("TYPE_TYPO")", "99", "4294967304"})
    EXPECT_EQ(text_or_error(
                  from_json(type_of<Type>(), with_kind(kind), {.ignores_unknown_fields = true})),
              "fields.kind: expected an enumerator of google.protobuf.Field.Kind")
        << kind;
  EXPECT_TRUE(from_parsed_json(type_of<Type>(), parse_json(with_kind("99"))->root()).ok());
}

TEST(json_test, a_struct_has_another_schema_in_a_write_than_in_a_read) {
  const auto schemas = [](request_rules::use how) {
    const auto& described = description_of<box<box<std::vector<limits>>>>().with_cpp_names;
    const auto message = request_rules::of(described, 0, how).applied_to(described);
    return nlohmann::json::parse(json_schemas(message, "m", type_of<int>(), "r", {}));
  };
  const auto of_read = schemas(request_rules::use::read);
  const auto of_write = schemas(request_rules::use::write);
  EXPECT_THAT(of_write.dump(), HasSubstr(R"("required":["daily","monthly"])"));
  EXPECT_THAT(of_read.dump(), Not(HasSubstr("required")));
  EXPECT_NE(of_read["m"]["properties"]["value"], of_write["m"]["properties"]["value"]);
}

TEST(json_test, a_date_is_text_and_a_caller_must_send_one_that_exists) {
  using namespace std::chrono;  // NOLINT(google-build-using-namespace)
  expect_form(2028y / 2 / 29, R"("2028-02-29")");
  expect_form(year(-44) / 3, R"("-0044-03")");
  expect_form(std::map<year_month, int>{{2030y / 1, 5}}, R"({"2030-01":5})");
  for (const auto* wrong : {R"("2030-02-29")", R"("2030-1-31")", R"("2030-01")", R"("2030-01-+1")",
                            R"("2030-01-31T00:00:00Z")", R"("2030-257-01")", R"("")", "20300131"})
    EXPECT_EQ(read_as<year_month_day>(wrong),
              R"(expected a calendar date that exists, such as "2030-01-31")");
  for (const auto stored : {year_month_day{}, 2030y / 1 / 31 + months(1)}) {
    const auto text = to_json(type_of<year_month_day>(), encode(stored)).value();
    EXPECT_EQ(from_parsed_json(type_of<year_month_day>(), parse_json(text)->root()).value(),
              encode(stored));
  }
  EXPECT_EQ(read_as<sys_days>(R"("2030-01-31")"), encode(sys_days(2030y / 1 / 31)));
}

TEST(json_test, bytes_are_base64_and_keep_the_stored_form_of_numbers) {
  using bytes = std::vector<std::byte>;
  const bytes some{std::byte(0xfb), std::byte(0x7f), std::byte(0x80), std::byte(0)};
  EXPECT_EQ(encode(some), encode(std::vector<uint8_t>{0xfb, 0x7f, 0x80, 0}));
  EXPECT_EQ(decode<bytes>(encode(some)), some);
  EXPECT_FALSE(decode<bytes>(encode(std::vector<uint16_t>{256})));
  EXPECT_FALSE(decode<bytes>("\1\x80"));
  expect_form(some, R"("+3+AAA==")");
  for (const auto* same : {R"("-3-AAA")", R"("+3+A\nAA==\n")", "[251,127,128,0]"})
    EXPECT_EQ(read_as<bytes>(same), encode(some));
  EXPECT_EQ(read_as<bytes>(R"(" 3 AAA==")"), "base64 has no spaces; in a query, write + as %2B");
  EXPECT_EQ((read_as<std::array<std::byte, 2>>(R"("AA==")")), "expected 2 bytes, not 1");
  EXPECT_THAT(breaks_in_result(type_of<std::vector<uint8_t>>(), type_of<bytes>()),
              ElementsAre("the value has another form"));
}

struct order_id {
  static constexpr bool is_strong_id = true;
  std::string value;
  auto operator<=>(const order_id&) const = default;
};

TEST(json_test, a_strong_id_is_its_value) {
  expect_form(std::map<order_id, order_id>{{{"a"}, {"b"}}}, R"({"a":"b"})");
  expect_form(std::variant<int, order_id>(order_id{"a"}), R"({"order_id":"a"})");
  EXPECT_EQ(description_of<order_id>().schema, description_of<std::string>().schema);
}

TEST(json_test, a_document_keeps_its_text_in_a_request_a_query_and_an_import) {
  const std::string text = R"({"z": [1.0, 12345678901234567890123, {}], "a": "\u00e9"})";
  const auto document = json_document::parse("\xef\xbb\xbf\r\n" + text + "\n").value();
  EXPECT_EQ(document.text(), text);
  EXPECT_EQ(json_document::parse("[\r\n1\r\n]")->text(), "[1]");
  EXPECT_THAT(json_document::parse("{").error(), StartsWith("no valid JSON"));
  expect_form(std::vector{document, {}, json_document::parse("5").value(), document},
              "[" + text + ",null,5," + text + "]");

  const auto type = type_of<box<json_document>>();
  EXPECT_EQ(from_query(type, {{"value", text}}).value(), encode(document));
  const auto line = parse_json(R"({"state": {"value":)" + text + "}}").value();
  EXPECT_EQ(from_parsed_json(type, line.root()["state"]).value(), encode(document));
}

TEST(json_test, a_document_that_is_a_number_keeps_its_digits) {
  std::vector<json_document> all;
  for (const std::string number : {"19.90", "1.0", "1e-999", "18446744073709551616", "-7"}) {
    for (const auto& text : {number, " " + number + "\n"})
      EXPECT_EQ(json_document::parse(text)->text(), number);
    all.push_back(json_document::parse(number).value());
    expect_form(box<json_document>{all.back()}, R"({"value":)" + number + "}");
  }
  expect_form(all, "[19.90,1.0,1e-999,18446744073709551616,-7]");
}

TEST(json_test, indenting_changes_only_the_layout) {
  const auto* text = R"({"a": [1,{},[ ],[true]],"b,{":{"c":"\"]:\\"}})";
  EXPECT_EQ(indented_json(text), nlohmann::json::parse(text).dump(2));
  EXPECT_EQ(indented_json("[1.10]"), "[\n  1.10\n]");
}

TEST(json_test, an_export_tells_the_document_null_from_none) {
  using maybe = std::optional<json_document>;
  for (const auto& value : {maybe(), maybe(json_document())}) {
    const auto text = to_json(type_of<maybe>(), encode(value)).value();
    EXPECT_EQ(from_parsed_json(type_of<maybe>(), parse_json(text)->root()).value(), encode(value));
    EXPECT_EQ(to_json(type_of<maybe>(), encode(value), {.is_for_caller = true}).value(), "null");
  }
  EXPECT_EQ(read_as<maybe>("[]"), encode(maybe(json_document::parse("[]").value())));
}

TEST(json_test, even_a_read_needs_a_date_that_has_no_initial_value) {
  const auto& described = description_of<box<std::chrono::year_month>>().with_cpp_names;
  const auto read = request_rules::of(described, 0, request_rules::use::read).applied_to(described);
  EXPECT_EQ(text_or_error(from_query(read, {})), "value: it is required");
}

TEST(json_test, two_documents_are_two_requests_for_an_idempotency_key) {
  const auto hash = [](const char* text) {
    return hash_of_value(type_of<json_document>(), encode(json_document::parse(text).value()));
  };
  EXPECT_NE(hash("[1]"), hash("[2]"));
  EXPECT_FALSE(type_of<json_document>().has_opaque_protobuf());
}

TEST(json_test, nothing_may_follow_the_value) {
  EXPECT_THAT(read_as<item>("{}{}"), StartsWith("no valid JSON"));
  EXPECT_THAT(read_as<item>(std::string("{}\0x", 4)), HasSubstr("zero byte"));
}

// nlohmann's parser is the judge. It differs only in taking a name twice, and in ending at a zero.
TEST(json_test, a_damaged_text_is_taken_exactly_if_it_is_json) {
  const auto seed = testing::UnitTest::GetInstance()->random_seed();
  SCOPED_TRACE(seed);
  std::mt19937 random(seed);
  const std::vector<std::string> samples{R"({"a": [1, -2.5e3, true, null, {}], "bcd": {"e": []}})",
                                         R"([ "\u00e9\ud83d\ude00\n", "é", false, [[0]] ])", " 10 ",
                                         R"("x")", "null"};
  const std::string_view letters = "[]{}\",:\\ \n\t-+.0129eEutrn\x01\x7f\xc3";
  for (int round = 0; round < 30'000; ++round) {
    auto text = samples[random() % samples.size()];
    for (auto edits = random() % 3; edits > 0; --edits)
      text.replace(random() % (text.size() + 1), random() % 3, random() % 2,
                   letters[random() % letters.size()]);
    const auto expected = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
    const auto parsed = parse_json(text);
    ASSERT_EQ(parsed.ok(), !expected.is_discarded()) << text;
    if (!parsed.ok()) continue;
    ASSERT_EQ(parsed->root().tree(), expected) << text;
    ASSERT_EQ(nlohmann::json::parse(parsed->root().on_one_line()), expected) << text;
  }
}

TEST(json_test, each_byte_is_written_as_earlier_releases_did_so_that_etags_stay) {
  for (int byte = 0; byte < 256; ++byte)
    for (const auto* around : {"", "é and a text that is longer than a vector register"}) {
      const auto text = around + std::string(1, static_cast<char>(byte)) + around;
      EXPECT_EQ(json_of_text(text), json_of_bytes(text).dump());
    }
}

TEST(json_test, a_name_that_is_there_twice_is_found_at_any_depth_and_in_a_large_object) {
  std::string many = "{";
  for (int i = 0; i < 100; ++i) many += '"' + std::to_string(i) + "\":0,";
  EXPECT_EQ(parse_json(R"({"a":[0,)" + many + R"("\u0037":1}]})").status().message(),
            "a[1].7: it is there twice");
}

TEST(json_test, a_value_in_a_query_cannot_set_another_field) {
  EXPECT_THAT(text_or_error(from_query(type_of<item>(), {{"count", R"(1,"name":"x")"}})),
              StartsWith("count: expected an integer"));
  EXPECT_THAT(text_or_error(from_query(type_of<basket>(), {{"items", R"([],"inner":[{}])"}})),
              StartsWith("items: no valid JSON"));
  EXPECT_EQ(from_query(type_of<item>(), {{"name", "\"\xff"}}).value(), encode(item{"\"\xff"}));
  EXPECT_THAT(text_or_error(from_query(type_of<item>(), {{"\xff", "1"}})),
              HasSubstr("there is no such field"));
  EXPECT_EQ(text_or_error(from_query(type_of<item>(), {{"é", "1"}})), read_as<item>(R"({"é":1})"));
}

TEST(json_test, an_optional_flag_in_a_query_is_true_false_or_missing) {
  const auto flag = [](const char* text) {
    return text_or_error(from_query(type_of<box<std::optional<bool>>>(), {{"value", text}}));
  };
  EXPECT_EQ(flag("false"), encode(std::optional(false)));
  for (const auto* wrong : {"", "yes", "1"})
    EXPECT_EQ(flag(wrong), "value: expected true or false");
}

TEST(json_test, depth_and_size_are_bounded) {
  EXPECT_EQ(read_as<basket>(std::string(1 << 20, '[')), "JSON nests at most 64 deep");
  std::string many = "[{}";
  while (many.size() < 100'000) many += ",{}";
  EXPECT_TRUE(
      absl::IsResourceExhausted(from_json(type_of<std::vector<padded>>(), many + "]").status()));
  EXPECT_EQ(read_as<std::vector<item>>(many + many.substr(3)), "JSON has at most 50000 values");
}

}  // namespace
}  // namespace troupe::codec
