// Random values of every supported type and style of `inspect` go through snapshots, digests and
// changes of their type. What comes back is compared by `meaning`, which does not use the codec.
#include <deque>
#include <list>
#include <random>
#include <sstream>
#include <unordered_map>
#include <unordered_set>

#include <gtest/gtest.h>

#include "actors/replicated_actor.h"

namespace property {

using troupe::codec::is_a;

enum class style { unnamed, named, object, accessors, locals };

template <char Name, class T, int Initial = 0>
struct slot {
  static constexpr char name = Name;
  static T initial() {
    if constexpr (Initial != 0) return Initial;
    return T();
  }
  T value = initial();
};

template <style Style, class... Slots>
struct record : Slots... {
  static void for_each(auto& r, auto visit) {
    (visit(Slots::name, r.Slots::value, Slots::initial()), ...);
  }

  friend auto inspect(auto& f, record& r) {
    if constexpr (Style == style::unnamed) {
      return troupe::fields(f, r.Slots::value...);
    } else if constexpr (Style == style::named) {
      return troupe::named_fields(f, (std::string{Slots::name, ','} + ...), r.Slots::value...);
    } else if constexpr (Style == style::object) {
      return f.object(r).fields(f.field({&Slots::name, 1}, r.Slots::value)...);
    } else if constexpr (Style == style::accessors) {
      return f.object(r).fields(accessors_of(f, static_cast<Slots&>(r))...);
    } else if constexpr (std::decay_t<decltype(f)>::is_loading) {
      std::tuple<decltype(Slots::value)...> loaded;
      auto result = std::apply(f, loaded);
      std::tie(r.Slots::value...) = std::move(loaded);
      return result;
    } else {
      return f(decltype(Slots::value)(r.Slots::value)...);
    }
  }
  static auto accessors_of(auto& f, auto& s) {
    return f.field(
        {&s.name, 1}, [&s] { return s.value; }, [&s](auto value) { s.value = std::move(value); });
  }
};
template <class T>
concept is_record = requires(T& r) {
  T::for_each(r, [](const auto&...) {});
};

// -- random values --------------------------------------------------------------------------------

using rng = std::mt19937_64;

template <class T>
T random(rng& r);

template <class... Ts>
std::variant<Ts...> random_alternative(rng& r, const std::variant<Ts...>& /*of*/) {
  const std::variant<Ts...> all[] = {random<Ts>(r)...};
  return all[r() % sizeof...(Ts)];
}

// Fields often keep their initial values, for which the codec has its own rules.
template <class T>
T random(rng& r) {
  T x{};
  const auto fill = [&r]<class Part>(Part& part) { part = random<Part>(r); };
  if constexpr (std::same_as<T, bool>)
    x = r() % 2 == 0;
  else if constexpr (std::floating_point<T>)
    x = static_cast<T>(random<int32_t>(r)) / 7;
  else if constexpr (std::integral<T> || std::is_enum_v<T>)
    x = static_cast<T>((r() >> r() % 64) ^ (r() % 2 - 1));
  else if constexpr (is_record<T>)
    T::for_each(x, [&](char, auto& field, const auto&) {
      if (!(r() % 3 == 0)) fill(field);
    });
  else if constexpr (is_a<T, std::chrono::duration>)
    x = T(random<typename T::rep>(r));
  else if constexpr (is_a<T, std::chrono::time_point>)
    x = T(random<typename T::duration>(r));
  else if constexpr (is_a<T, std::optional>) {
    if (!(r() % 2 == 0)) fill(x.emplace());
  } else if constexpr (is_a<T, std::variant>)
    x = random_alternative(r, x);
  else if constexpr (troupe::codec::tuple_like<T>)
    std::apply([&](auto&... parts) { (fill(parts), ...); }, x);
  else if constexpr (!std::is_empty_v<T>)
    for (auto n = r() % 4; n > 0; --n) x.insert(x.end(), random<troupe::codec::element_of<T>>(r));
  return x;
}

// -- what values mean -----------------------------------------------------------------------------

struct meaning {
  std::string text;
  std::map<std::string, meaning> parts = {};  // fields by their names, elements by their positions
  bool is_initial = false;                    // of a field

  bool operator==(const meaning& other) const { return text == other.text && parts == other.parts; }
};

template <class T>
meaning meaning_of(const T& x) {
  meaning m;
  const auto add = [&m](const auto& part) {
    m.parts.emplace(std::to_string(m.parts.size()), meaning_of(part));
  };
  if constexpr (std::is_arithmetic_v<T>) {
    m.text = (std::ostringstream() << std::hexfloat << static_cast<long double>(x)).str();
  } else if constexpr (std::is_enum_v<T>) {
    add(static_cast<int64_t>(x));
  } else if constexpr (is_record<T>) {
    T::for_each(x, [&m](char name, const auto& field, const auto& initial) {
      auto& part = m.parts[{name}] = meaning_of(field);
      part.is_initial = part == meaning_of(initial);
    });
  } else if constexpr (is_a<T, std::chrono::duration>) {
    add(x.count());
  } else if constexpr (is_a<T, std::chrono::time_point>) {
    add(x.time_since_epoch());
  } else if constexpr (is_a<T, std::optional>) {
    if (x) add(*x);
  } else if constexpr (is_a<T, std::variant>) {
    add(x.index());
    std::visit(add, x);
  } else if constexpr (troupe::codec::tuple_like<T>) {
    std::apply([&](const auto&... parts) { (add(parts), ...); }, x);
  } else if constexpr (is_a<T, std::unordered_map>) {
    return meaning_of(std::map(x.begin(), x.end()));
  } else if constexpr (is_a<T, std::unordered_set>) {
    return meaning_of(std::set(x.begin(), x.end()));
  } else if constexpr (!std::is_empty_v<T>) {
    for (const std::ranges::range_value_t<T>& element : x) add(element);
  }
  return m;
}

// A field that only one of them has must have its initial value there.
bool agree(const meaning& a, const meaning& b) {
  const auto is_in = [](const meaning& other) {
    return [&other](const auto& part) {
      const auto same = other.parts.find(part.first);
      return same == other.parts.end() ? part.second.is_initial : agree(part.second, same->second);
    };
  };
  return a.text == b.text && std::ranges::all_of(a.parts, is_in(b)) &&
         std::ranges::all_of(b.parts, is_in(a));
}

// -- a replicated actor for each type -------------------------------------------------------------

struct fill_with {
  uint64_t seed = 0;

  friend auto inspect(auto& f, fill_with& m) { return troupe::fields(f, m.seed); }
};
struct show {
  friend auto inspect(auto& f, show& /*m*/) { return troupe::fields(f); }
};
meaning shown;  // NOLINT(cppcoreguidelines-avoid-non-const-global-variables): not by the codec

template <class T>
struct cell {
  using messages = troupe::types<fill_with, show>;
  T value;

  void on(const fill_with& m) {
    rng r(m.seed);
    value = random<T>(r);
  }
  void on(const show& /*m*/) const { shown = meaning_of(value); }
  friend auto inspect(auto& f, cell& c) { return inspect(f, c.value); }
};

}  // namespace property

TROUPE_MESSAGE_TYPES(250, property::fill_with, property::show);

namespace property {
namespace {

// One version of a type, as the state of an actor and as a message.
struct version {
  std::shared_ptr<troupe::machine> (*machine)();
  const std::string& schema;
  std::pair<std::string, meaning> (*encode)(uint64_t seed);
  std::optional<meaning> (*decode)(std::string_view bytes);
};

template <class T>
version version_of() {
  return {troupe::machine_of<cell<T>>, troupe::codec::description_of<T>().schema,
          [](uint64_t seed) {
            rng r(seed);
            const auto value = random<T>(r);
            return std::pair(troupe::codec::encode(value), meaning_of(value));
          },
          [](std::string_view bytes) {
            const auto value = troupe::codec::decode_stored<T>(bytes);
            return value ? std::optional(meaning_of(*value)) : std::nullopt;
          }};
}

std::shared_ptr<troupe::machine> filled_machine(const version& of, uint64_t seed) {
  auto m = of.machine();
  troupe::frames command, results;
  command.add(troupe::entry_of(fill_with{seed}));
  m->apply(troupe::log_index(1), command, results);
  return m;
}

meaning state_of(troupe::machine& m) {
  troupe::frames results;
  m.query(troupe::entry_of(show{}), results);
  return std::exchange(shown, {});
}

std::pair<uint64_t, uint64_t> digest_of(troupe::machine& m) {
  for (const auto source = m.begin_digest();;)
    if (const auto digest = source->next()) return {digest->scheme, digest->value};
}

// TROUPE_SEED chooses a single one.
void for_seeds(uint64_t count, const std::function<void(uint64_t seed)>& check) {
  const char* chosen = std::getenv("TROUPE_SEED");
  const uint64_t first = chosen != nullptr ? std::stoull(chosen) : 1;
  for (auto seed = first; seed < first + (chosen != nullptr ? 1 : count); ++seed) {
    SCOPED_TRACE("replay: bazel test //actors/replicated:property_test --test_env=TROUPE_SEED=" +
                 std::to_string(seed));
    ASSERT_NO_FATAL_FAILURE(check(seed));
  }
}

enum class shade : int16_t {};
using numbers = std::tuple<bool, char, int8_t, uint8_t, int16_t, uint16_t, int32_t, uint32_t,
                           int64_t, uint64_t, float, double, shade>;
using sequences = std::tuple<std::string, std::vector<bool>, std::deque<int>, std::list<double>,
                             std::array<std::string, 2>>;
using sets_and_maps = std::tuple<std::set<int>, std::multiset<bool>, std::unordered_set<int>,
                                 std::multimap<bool, bool>, std::unordered_map<int, std::string>>;
using choices =
    std::pair<std::optional<std::optional<int>>, std::variant<std::monostate, int, std::string>>;
using times = std::pair<std::chrono::microseconds, std::chrono::system_clock::time_point>;

template <style Style>
using everything =
    record<Style, slot<'a', numbers>, slot<'b', sequences>, slot<'c', sets_and_maps>,
           slot<'d', choices>, slot<'e', times>,
           slot<'f', std::map<std::string, record<Style, slot<'x', int, 5>, slot<'y', bool>>>>,
           slot<'g', int64_t, 100>, slot<'h', uint8_t, 1>>;

void check_round_trip(const version& type, uint64_t seed) {
  const auto [bytes, value] = type.encode(seed);
  ASSERT_TRUE(type.decode(bytes) == value);
  const auto original = filled_machine(type, seed), copy = filled_machine(type, seed + 1);
  ASSERT_EQ(digest_of(*copy) == digest_of(*original), state_of(*copy) == value);
  ASSERT_EQ(copy->restore(*original->begin_snapshot()), absl::OkStatus());
  ASSERT_TRUE(state_of(*copy) == value);
  ASSERT_EQ(digest_of(*copy), digest_of(*original));
}

TEST(property_test, every_type_in_every_style_comes_back_with_an_equal_digest) {
  using cow = troupe::cow_map<int, troupe::cow_map<bool, std::string>>;
  for (const auto& type :
       {version_of<everything<style::unnamed>>(), version_of<everything<style::named>>(),
        version_of<everything<style::object>>(), version_of<everything<style::accessors>>(),
        version_of<everything<style::locals>>(),
        version_of<record<style::accessors, slot<'a', cow>, slot<'b', int, 3>, slot<'c', cow>>>()})
    for_seeds(100, [&](uint64_t seed) { check_round_trip(type, seed); });
}

// The first is the original. Those up to `last_readable` must read all of its values.
constexpr size_t last_readable = 5;
template <style Style>
std::vector<version> changed_types() {
  using x = slot<'x', uint16_t>;
  using a = slot<'a', uint32_t>;
  using b = slot<'b', std::unordered_map<int, record<Style, x>>>;
  using c = slot<'c', std::variant<float, bool>>;
  using d = slot<'d', std::string>;
  using grown = record<Style, x, slot<'y', int, 7>>;
  std::vector all{
      version_of<record<Style, a, b, c, d>>(),
      version_of<record<Style, a, b, c, d, slot<'e', int, 9>>>(),
      version_of<record<Style, slot<'a', int64_t>, b, c, d>>(),
      version_of<record<Style, a, slot<'b', std::map<int64_t, grown>>, c, d>>(),
      version_of<record<Style, a, slot<'b', troupe::cow_map<int, grown>>, c, d>>(),
      version_of<record<Style, a, b, slot<'c', std::variant<double, bool, std::string>>, d>>(),
      version_of<record<Style, slot<'a', int32_t>, b, c, d>>(),
      version_of<record<Style, slot<'a', uint8_t, 4>, b, c>>(),
      version_of<record<Style, a, c, d>>(),
      version_of<record<Style, a, b, d, c>>(),
      version_of<record<Style, a, b, slot<'c', std::variant<bool, float>>, d>>()};
  if constexpr (Style == style::named) {
    // Only names tell fields of one type apart.
    using z = slot<'z', std::string>;
    all.push_back(version_of<record<Style, a, b, c, d, z>>());
    all.push_back(version_of<record<Style, a, b, c, z, d>>());
  }
  return all;
}

void check_change(const version& from, const version& to, uint64_t seed, bool must_read) {
  const auto [bytes, value] = from.encode(seed);
  const auto writer = filled_machine(from, seed), reader = to.machine();
  const auto loaded = reader->restore(*writer->begin_snapshot());
  ASSERT_TRUE(loaded.ok() ? agree(value, state_of(*reader)) : !must_read) << loaded;
  const auto ours = digest_of(*reader), theirs = digest_of(*writer);
  ASSERT_TRUE(!loaded.ok() || ours.first != theirs.first || ours == theirs) << "it would halt";

  const auto how = troupe::codec::conversion::between(from.schema, to.schema, "message");
  const auto converted = how.ok() ? (*how)(bytes) : how.status();
  const auto got = converted.ok() ? to.decode(*converted) : std::nullopt;
  ASSERT_TRUE(got ? agree(value, *got) : !must_read) << converted.status();
}

TEST(property_test, a_changed_type_reads_the_right_value_or_refuses) {
  for (const auto& all : {changed_types<style::unnamed>(), changed_types<style::named>()}) {
    for (size_t from = 0; from < all.size(); ++from) {
      for (size_t to = 0; to < all.size(); ++to) {
        SCOPED_TRACE(testing::Message() << "from " << from << " to " << to << " of " << all.size());
        const bool must_read = from == to || (from == 0 && to <= last_readable);
        for_seeds(20, [&](uint64_t seed) { check_change(all[from], all[to], seed, must_read); });
      }
    }
  }
}

}  // namespace
}  // namespace property
