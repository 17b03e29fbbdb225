// A struct with public messages. The variable AS makes it an "actor", "groups", "entities", or
// "more_shards" of entities.
#include <array>
#include <cstdlib>
#include <iostream>
#include <map>
#include <set>

#include "actors/entities.h"

namespace store {

enum class unit : uint8_t { piece, box };
template <class Inspector>
concept caf_1_inspector = requires(Inspector f) {
  f.has_human_readable_format();
};
// CAF 1.x needs it, and 0.17 refuses it.
auto inspect(auto& f, unit& u) requires caf_1_inspector<decltype(f)> {
  return troupe::fields(f, reinterpret_cast<uint8_t&>(u));
}

struct parcel {
  unit in = unit::piece;
  std::map<std::string, int64_t> counts;
  std::optional<double> weight;
  std::variant<std::string, int32_t> label;
  std::pair<bool, std::chrono::seconds> cooling;
  std::vector<parcel> inner;
};
auto inspect(auto& f, parcel& m) {
  return TROUPE_FIELDS(f, m.in, m.counts, m.weight, m.label, m.cooling, m.inner);
}

enum class speed : uint8_t { slow = 1, express = 100 };
auto inspect(auto& f, speed& s) requires caf_1_inspector<decltype(f)> {
  return troupe::fields(f, reinterpret_cast<uint8_t&>(s));
}

struct part {
  std::string name;
  std::vector<part> parts;
};
auto inspect(auto& f, part& p) { return TROUPE_FIELDS(f, p.name, p.parts); }

// It has each form of JSON, and the operationId that the GET of `look` would have.
struct look_get {
  bool flag = false;
  int8_t small = 0;
  std::optional<uint64_t> large;
  double real = 0;
  std::string text;
  std::optional<speed> pace;
  std::chrono::system_clock::time_point at;
  std::optional<std::chrono::milliseconds> wait;
  std::vector<std::string> words;
  std::set<int16_t> numbers;
  std::array<bool, 2> both{};
  std::map<std::string, std::optional<part>> parts;
  std::variant<int32_t, part, unit> choice;
};
auto inspect(auto& f, look_get& m) {
  return TROUPE_FIELDS(f, m.flag, m.small, m.large, m.real, m.text, m.pace, m.at, m.wait, m.words,
                       m.numbers, m.both, m.parts, m.choice);
}

struct put {
  int32_t count = 1;
};
auto inspect(auto& f, put& m) { return TROUPE_FIELDS(f, m.count); }

struct tag {
  std::map<int32_t, bool> marks;
};
auto inspect(auto& f, tag& m) { return TROUPE_FIELDS(f, m.marks); }

struct look {};
struct clear {};
struct restock {
  static constexpr uint64_t since_version = 1;
};

struct shelf {
  static constexpr size_t shard_count = 2;
  using messages = troupe::types<put, look, parcel, tag, restock, clear, look_get>;
  using public_messages = troupe::types<put, look, parcel, tag, restock, look_get>;
  int64_t count = 0;

  caf::expected<int64_t> on(const put& m) {
    count += m.count;
    if (count < 0) return caf::make_error(caf::sec::invalid_argument, std::string("too few"));
    return count;
  }
  int64_t on(const look& /*m*/) const { return count; }
  parcel on(const parcel& m) { return m; }            // NOLINT: a static handler would be a read
  look_get on(const look_get& m) const { return m; }  // NOLINT: only a const handler is a read
  void on(const tag& m) { count += std::ssize(m.marks); }
  void on(const restock& /*m*/) { count = 100; }
  void on(const clear& /*m*/) { count = 0; }
};
auto inspect(auto& f, shelf& s) { return TROUPE_FIELDS(f, s.count); }

struct wide_shelf : shelf {
  static constexpr const char* log_name = "store::shelf";
  static constexpr size_t shard_count = 4;
};
auto inspect(auto& f, wide_shelf& s) { return TROUPE_FIELDS(f, s.count); }

// It takes the same messages, and none is public.
struct vault {
  using messages = troupe::types<look>;
  static int64_t on(const look& /*m*/) { return 1; }
};

}  // namespace store

TROUPE_MESSAGE_TYPES(200, store::put, store::look, store::parcel, store::tag, store::restock,
                     store::clear, store::look_get, store::part, store::unit);

void caf_main(caf::actor_system& system, const troupe::host_config& config) {
  using namespace troupe;
  using store::shelf, store::vault;
  const char* variable = std::getenv("AS");  // NOLINT(concurrency-mt-unsafe): no thread sets one
  const std::string as = variable != nullptr ? variable : "";
  if (as == "actor") return run_until_stopped(value_or_exit(spawn_replicated<shelf>(system)));
  if (as == "slow_to_stop")
    return run_until_stopped(value_or_exit(spawn_replicated<shelf>(system)),
                             {.on_stop = [] { std::cin.get(); }});
  if (as == "entities")
    return run_until_stopped(std::get<0>(value_or_exit(spawn_entities<shelf>(system))));
  if (as == "more_shards")
    return run_until_stopped(std::get<0>(value_or_exit(spawn_entities<store::wide_shelf>(system))));
  if (as != "groups") return run_until_stopped(value_or_exit(spawn_replicated<vault>(system)));
  run_until_stopped(value_or_exit(start_group_host(system, value_or_exit(options_of(config)),
                                                   {kind_of<shelf>(), kind_of<vault>()})));
}
CAF_MAIN()
