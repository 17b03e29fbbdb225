#include "actors/replicated/codec.h"

#include <array>
#include <limits>
#include <map>
#include <set>
#include <unordered_set>
#include <vector>

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"

namespace troupe::codec {
namespace {

enum class color : uint8_t { red, green };

struct sample {
  int32_t number = 0;
  std::string text;
  std::optional<color> shade;
  std::map<std::string, std::vector<bool>> flags;
  std::variant<uint16_t, float> either;
  std::chrono::milliseconds time{0};
  std::array<char, 2> letters{};

  bool operator==(const sample&) const = default;
};
auto inspect(auto& f, sample& s) {
  return f(s.number, s.text, s.shade, s.flags, s.either, s.time, s.letters);
}

sample filled() {
  return {
      -200,         "ab", color::green, {{"k", {true, false}}}, 1.0F, std::chrono::milliseconds(3),
      {'x', '\xff'}};
}

struct tree {
  std::vector<tree> children;
};
auto inspect(auto& f, tree& t) { return f(t.children); }

// As a program for CAF 1.x writes it.
struct account {
  std::string name;
  int64_t cents = 0;
  std::optional<int> limit;
  bool loaded = false;
};
template <class Inspector>
bool inspect(Inspector& f, account& a) {
  const auto set_cents = [&a](int64_t cents) { return a.cents = cents, cents >= 0; };
  return f.object(a)
      .pretty_name("account")
      .on_load([&a] { return a.loaded = true; })
      .fields(
          f.field("name", a.name).invariant([](const auto& name) { return !name.empty(); }),
          f.field(
               "cents", [&a] { return a.cents; }, set_cents)
              .fallback(0),
          f.field(
              "limit", [&a] { return a.limit.has_value(); }, [&a] { return a.limit.value_or(0); },
              [&a] { a.limit.reset(); }, [&a](int limit) { a.limit = limit; }));
}

TEST(codec_test, an_inspect_function_for_caf_1_gives_the_bytes_of_its_fields) {
  const auto bytes = encode(std::tuple(std::string("ann"), 5, std::optional(7)));
  EXPECT_EQ(encode(account{"ann", 5, 7}), bytes);
  const auto back = decode<account>(bytes).value_or(account());
  EXPECT_EQ(std::tuple(back.name, back.cents, back.limit, back.loaded),
            std::tuple("ann", 5, 7, true));
  account without_limit{"ann", 5, {}};
  EXPECT_EQ(encode_without_defaults(without_limit), encode(std::pair(std::string("ann"), 5)));
  EXPECT_TRUE(decode<account>(encode_without_defaults(without_limit)));
}

TEST(codec_test, an_invariant_or_a_setter_may_refuse_a_value) {
  EXPECT_FALSE(decode<account>(encode(account{"", 5, {}})));
  EXPECT_FALSE(decode<account>(encode(account{"ann", -1, {}})));
}

// Logs and snapshots hold these bytes, so they must never change.
TEST(codec_test, the_bytes_are_those_of_the_readme) {
  const auto bytes = absl::HexStringToBytes(
      "8f03"
      "026162"
      "0101"
      "01016b020100"
      "01808080fc03"
      "06"
      "78ff01");
  EXPECT_EQ(encode(filled()), bytes);
  EXPECT_EQ(decode<sample>(bytes), filled());
}

TEST(codec_test, the_limits_of_numbers_come_back) {
  for (const auto n : {std::numeric_limits<int64_t>::min(), std::numeric_limits<int64_t>::max()})
    EXPECT_EQ(decode<int64_t>(encode(n)), n);
  EXPECT_EQ(decode<uint64_t>(encode(UINT64_MAX)), UINT64_MAX);
  EXPECT_EQ(decode<double>(encode(-0.1)), -0.1);
}

TEST(codec_test, fields_that_were_appended_later_keep_their_defaults) {
  const auto older = decode<sample>(encode(std::pair<int32_t, std::string>(7, "x")));
  EXPECT_EQ(older, (sample{.number = 7, .text = "x"}));
}

TEST(codec_test, an_older_type_reads_a_state_until_a_new_field_is_used) {
  using older = std::pair<int32_t, std::string>;
  sample state{.number = 7, .text = "x"};
  EXPECT_EQ(decode<older>(encode_without_defaults(state)), older(7, "x"));
  state.time = std::chrono::milliseconds(1);
  EXPECT_FALSE(decode<older>(encode_without_defaults(state)));
  EXPECT_EQ(decode<sample>(encode_without_defaults(state)), state);
}

TEST(codec_test, equal_unordered_containers_have_equal_canonical_bytes) {
  std::unordered_set<int> rising, falling;
  for (int n = 0; n < 100; ++n) rising.insert(n), falling.insert(99 - n);
  ASSERT_NE(encode(rising), encode(falling));
  EXPECT_EQ(encode_canonically(rising), encode_canonically(falling));
  falling.erase(5), falling.insert(100);
  EXPECT_NE(encode_canonically(rising), encode_canonically(falling));
}

TEST(codec_test, bytes_of_a_newer_type_or_of_none_are_refused) {
  EXPECT_FALSE(decode<sample>(encode(filled()) + "x"));
  EXPECT_FALSE(decode<sample>(encode(filled()).substr(0, 4)));
  EXPECT_FALSE(decode<std::set<int>>(encode(uint64_t{1} << 60)));
  EXPECT_FALSE((decode<std::variant<int, bool>>(encode(std::pair<uint8_t, int>(2, 0)))));
  EXPECT_FALSE(decode<tree>(std::string(1 << 20, '\1')));
}

}  // namespace
}  // namespace troupe::codec
