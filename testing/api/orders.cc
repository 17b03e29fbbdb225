// Releases of one service, as entities and as a replicated actor. The variable AS chooses one.
#include <array>
#include <cstdlib>

#include "actors/entities.h"

namespace first {

struct view {};
struct add {
  int32_t cents = 0;
  friend auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.cents); }
};
struct rebate {
  std::string note = "none";
  int32_t percent = 0;
  friend auto inspect(auto& f, rebate& m) { return TROUPE_FIELDS(f, m.note, m.percent); }
};
struct receipt {
  int32_t cents = 0, percent = 0;
  friend auto inspect(auto& f, receipt& r) { return TROUPE_FIELDS(f, r.cents, r.percent); }
};

struct order {
  static constexpr size_t shard_count = 2;
  using messages = troupe::types<view, add, rebate>;
  using public_messages = messages;
  int32_t cents = 0;
  std::string note;
  int32_t percent = 0;

  receipt on(const view& /*m*/) const { return {cents, percent}; }
  int32_t on(const add& m) { return cents += m.cents; }
  void on(const rebate& m) { std::tie(note, percent) = std::tie(m.note, m.percent); }
  friend auto inspect(auto& f, order& o) { return TROUPE_FIELDS(f, o.cents, o.note, o.percent); }
};

}  // namespace first

// It has another field in the place of `percent`, and does not say so. A switch to its version
// would bar the first release.
struct careless_order {
  static constexpr const char* log_name = "first::order";
  static constexpr troupe::version_range versions{0, 1};
  static constexpr size_t shard_count = 2;
  using messages = first::order::messages;
  using public_messages = messages;
  int32_t cents = 0;
  std::string note;
  int32_t credit = 0;

  first::receipt on(const first::view& /*m*/) const { return {cents}; }
  int32_t on(const first::add& m) { return cents += m.cents; }
  void on(const first::rebate& m) { note = m.note; }
  friend auto inspect(auto& f, careless_order& o) {
    return TROUPE_FIELDS(f, o.cents, o.note, o.credit);
  }
};

// The entity, a message and a field have new names.
namespace renamed {

struct discount {
  static constexpr std::array former_names{"first::rebate"};
  std::string note = "none";
  int32_t rate = 0;
  friend auto inspect(auto& f, discount& m) {
    troupe::former_name(f, m.rate, "percent");
    return TROUPE_FIELDS(f, m.note, m.rate);
  }
};
template <class Cents>
struct receipt {
  Cents cents = 0;
  int32_t rate = 0;
  friend auto inspect(auto& f, receipt& r) {
    troupe::former_name(f, r.rate, "percent");
    return TROUPE_FIELDS(f, r.cents, r.rate);
  }
};

struct purchase {
  static constexpr std::array former_names{"first::order"};
  static constexpr size_t shard_count = 2;
  using messages = troupe::types<first::view, first::add, discount>;
  using public_messages = messages;
  int32_t cents = 0;
  std::string note;
  int32_t rate = 0;

  receipt<int32_t> on(const first::view& /*m*/) const { return {cents, rate}; }
  int32_t on(const first::add& m) { return cents += m.cents; }
  void on(const discount& m) { std::tie(note, rate) = std::tie(m.note, m.rate); }
  friend auto inspect(auto& f, purchase& p) {
    troupe::former_name(f, p.rate, "percent");
    return TROUPE_FIELDS(f, p.cents, p.note, p.rate);
  }
};

}  // namespace renamed

// The note is removed.
namespace shortened {

struct discount {
  static constexpr std::array former_names{"first::rebate"};
  int32_t rate = 0;
  friend auto inspect(auto& f, discount& m) {
    std::string note = "none";
    troupe::removed_field(f, note);
    troupe::former_name(f, m.rate, "percent");
    return TROUPE_FIELDS(f, note, m.rate);
  }
};

template <class Add>
struct state {
  static constexpr std::array former_names{"first::order"};
  static constexpr size_t shard_count = 2;
  decltype(Add::cents) cents = 0;
  int32_t rate = 0;

  auto on(const first::view& /*m*/) const { return renamed::receipt<decltype(cents)>{cents, rate}; }
  auto on(const Add& m) { return cents += m.cents; }
  void on(const discount& m) { rate = m.rate; }
  friend auto inspect(auto& f, state& s) {
    std::string note;
    troupe::removed_field(f, note);
    troupe::former_name(f, s.rate, "percent");
    return TROUPE_FIELDS(f, s.cents, note, s.rate);
  }
};

struct purchase : state<first::add> {
  using messages = troupe::types<first::view, first::add, discount>;
  using public_messages = messages;
};

}  // namespace shortened

// The cents are wider, and a message is new.
namespace widened {

struct add {
  static constexpr std::array former_names{"first::add"};
  int64_t cents = 0;
  friend auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.cents); }
};
struct due_date {
  static constexpr bool ignores_unknown_fields = true;
  std::chrono::system_clock::time_point from;
  friend auto inspect(auto& f, due_date& m) {
    troupe::required_field(f, m.from);
    return TROUPE_FIELDS(f, m.from);
  }
};

struct purchase : shortened::state<add> {
  static constexpr bool times_as_text = true;
  using messages = troupe::types<first::view, add, shortened::discount, due_date>;
  using public_messages = messages;

  using state::on;
  caf::expected<std::chrono::system_clock::time_point> on(const due_date& m) const {
    // NOLINTNEXTLINE(cppcoreguidelines-slicing): it is returned, not thrown
    if (cents == 0) return troupe::http_error(404, "there is no such purchase");
    return m.from + std::chrono::hours(24);
  }
};

}  // namespace widened

// A field is appended, and is not declared optional.
namespace extended {

struct add {
  static constexpr std::array former_names{"first::add"};
  int32_t cents = 0;
  std::string reason;
  friend auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.cents, m.reason); }
};

struct purchase : shortened::state<add> {
  using messages = troupe::types<first::view, add, shortened::discount>;
  using public_messages = messages;
};

}  // namespace extended

TROUPE_MESSAGE_TYPES(200, first::view, first::add, first::rebate, first::receipt, renamed::discount,
                     renamed::receipt<int32_t>, renamed::receipt<int64_t>, shortened::discount,
                     widened::add, widened::due_date, extended::add);

template <class T>
void run_entities(caf::actor_system& system) {
  troupe::run_until_stopped(std::get<0>(troupe::value_or_exit(troupe::spawn_entities<T>(system))));
}

template <class T>
void run_actor(caf::actor_system& system) {
  troupe::run_until_stopped(troupe::value_or_exit(troupe::spawn_replicated<T>(system)));
}

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const std::map<std::string, void (*)(caf::actor_system&)> releases{
      {"first", run_entities<first::order>},
      {"careless", run_entities<careless_order>},
      {"renamed", run_entities<renamed::purchase>},
      {"shortened", run_entities<shortened::purchase>},
      {"widened", run_entities<widened::purchase>},
      {"extended", run_entities<extended::purchase>},
      {"first_actor", run_actor<first::order>},
      {"careless_actor", run_actor<careless_order>},
      {"widened_actor", run_actor<widened::purchase>}};
  const char* chosen = std::getenv("AS");  // NOLINT(concurrency-mt-unsafe): no thread sets one
  releases.at(chosen != nullptr ? chosen : "first")(system);
}
CAF_MAIN()
