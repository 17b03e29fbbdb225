// The service that entity_store.py measures: counters with a state of 1 KB, and rooms with rows.
#include <algorithm>
#include <random>

#include <troupe/actors/entities_on_disk.h>
#include <troupe/actors/entity.h>

struct add {
  int32_t amount = 0;
};
struct total {};
struct counter {
  using messages = troupe::types<add, total>;
  using public_messages = messages;
  int64_t value = 0;
  std::string padding;  // random, so that nothing can compress it

  int64_t on(const add& m) {
    if (padding.empty()) {
      thread_local std::minstd_rand rng{std::random_device()()};
      padding.resize(1000);
      std::ranges::generate(padding, [] { return static_cast<char>(rng()); });
    }
    return value += m.amount;
  }
  int64_t on(const total& /*m*/) const { return value; }
};

struct post {
  uint32_t copies = 1;
};
struct close_room {};
struct line {
  using key = uint64_t;
  std::string text;
};
struct room {
  using messages = troupe::types<post, close_room>;
  using public_messages = messages;
  using rows = troupe::types<line>;
  uint64_t last = 0;

  uint64_t on(const post& m, troupe::entity_effects<room>& fx) {
    for (uint32_t i = 0; i < m.copies; ++i) fx.rows<line>().put(++last, {std::string(100, 'x')});
    return last;
  }
  static void on(const close_room& /*m*/, troupe::entity_effects<room>& fx) { fx.erase(); }
};

auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.amount); }
auto inspect(auto& f, counter& c) { return TROUPE_FIELDS(f, c.value, c.padding); }
auto inspect(auto& f, post& m) { return TROUPE_FIELDS(f, m.copies); }
auto inspect(auto& f, line& l) { return TROUPE_FIELDS(f, l.text); }
auto inspect(auto& f, room& r) { return TROUPE_FIELDS(f, r.last); }
TROUPE_MESSAGE_TYPES(200, add, total, post, close_room);

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto [host, counters, rooms] =
      troupe::value_or_exit(troupe::spawn_entities<counter, room>(system));
  troupe::run_until_stopped(host);
}
CAF_MAIN()
