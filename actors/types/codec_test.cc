#include "actors/types/codec.h"

#include <array>
#include <limits>
#include <map>
#include <set>
#include <stdexcept>
#include <vector>

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"

// Debian 13's Abseil deprecates the only HexStringToBytes that Debian 12's has.
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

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
// As a program for CAF 0.17 declares it.
template <class F>
typename F::result_type inspect(F& f, tree& t) {
  return fields(f, t.children);
}

// As a program for CAF 1.x writes it.
struct account {
  std::string name;
  int64_t cents = 0;
  std::optional<int> limit;
  bool loaded = false;
};
template <class Inspector>
bool inspect(Inspector& f, account& a) {
  const auto set_cents = [&a](int64_t cents) {
    a.cents = cents;
    return cents >= 0;
  };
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

struct positive {
  int n = 1;
};
auto inspect(auto& f, positive& p) {
  auto result = f(p.n);
  if (p.n <= 0) throw std::invalid_argument("not positive");
  return result;
}

// Structs that have no `inspect` of their own.
struct tag {};
template <class Derived>
struct mixin {  // NOLINT(bugprone-crtp-constructor-accessibility): its user is an aggregate
  friend auto inspect(auto& f, mixin& m) { return f(static_cast<Derived&>(m).n); }
};
struct with_mixin : mixin<with_mixin> {
  int n = 0;
};
struct with_tag : positive, tag {};
struct with_field : positive, tag {
  int more = 0;
};
struct with_constructor : positive {
  explicit with_constructor(int value = 0) : more(value) {}
  int more;
};
struct generic : tag {
  static constexpr bool is_generic = true;
  int n = 0;
};
template <class T>
requires std::decay_t<T>::is_generic auto inspect(auto& f, T&& x) { return f(x.n); }

TEST(codec_test, only_an_inherited_inspect_that_leaves_out_fields_is_refused) {
  EXPECT_TRUE((sliced<with_field, reader>));
  EXPECT_TRUE((sliced<with_constructor, reader>));
  EXPECT_EQ(encode(with_mixin{{}, 5}), encode(5));
  EXPECT_EQ(encode(with_tag{{5}, {}}), encode(5));
  EXPECT_EQ(encode(generic{{}, 5}), encode(5));
}

TEST(codec_test, an_inspect_function_may_refuse_a_value_with_an_exception) {
  EXPECT_TRUE(decode<positive>(encode(1)));
  EXPECT_FALSE(decode<positive>(encode(0)));
}

TEST(codec_test, an_inspect_function_for_caf_1_gives_the_bytes_of_its_fields) {
  const auto bytes = encode(std::tuple(std::string("ann"), 5, std::optional(7)));
  EXPECT_EQ(encode(account{"ann", 5, 7}), bytes);
  const auto back = decode<account>(bytes).value_or(account());
  EXPECT_EQ(std::tuple(back.name, back.cents, back.limit, back.loaded),
            std::tuple("ann", 5, 7, true));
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

TEST(codec_test, bytes_of_a_newer_type_or_of_none_are_refused) {
  EXPECT_FALSE(decode<sample>(encode(filled()) + "x"));
  EXPECT_FALSE(decode<sample>(encode(filled()).substr(0, 4)));
  EXPECT_FALSE(decode<std::set<int>>(encode(uint64_t{1} << 60)));
  EXPECT_FALSE((decode<std::variant<int, bool>>(encode(std::pair<uint8_t, int>(2, 0)))));
  EXPECT_FALSE(decode<tree>(std::string(1 << 20, '\1')));
}

}  // namespace
}  // namespace troupe::codec
