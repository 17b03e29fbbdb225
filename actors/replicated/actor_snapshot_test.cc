#include "actors/programs/actor_snapshot.h"

#include <gtest/gtest.h>

#include "absl/strings/escaping.h"
#include "actors/programs/description/own_request.h"
#include "actors/protocol/state/bytes_source.h"
#include "actors/replicated_actor.h"

// Debian 13's Abseil deprecates the only HexStringToBytes that Debian 12's has.
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

// The program that has written the bytes of release 0.3.0 below.
namespace stored {

struct add {
  std::string key;
  int64_t n = 0;
};
struct remind {
  std::string key;
};
auto inspect(auto& f, add& m) { return troupe::fields(f, m.key, m.n); }
auto inspect(auto& f, remind& m) { return troupe::fields(f, m.key); }

template <class Map>
struct tally {
  static constexpr std::string_view log_name = "tally";
  using messages = troupe::types<add>;
  using timers = troupe::types<remind>;
  using outputs = troupe::types<remind>;
  Map sums;
  int64_t limit = 100;

  int64_t on(const add& m) { return (sums[m.key] += m.n) + limit; }
  void on(const remind& m) { sums[m.key] *= 2; }
  friend auto inspect(auto& f, tally& t) { return troupe::fields(f, t.sums, t.limit); }
};
using small_tally = tally<std::map<std::string, int64_t>>;
using large_tally = tally<troupe::cow_map<std::string, int64_t>>;

struct chain {
  using messages = troupe::types<add>;
  std::vector<chain> next;

  void on(const add& m) {
    auto* last = this;
    for (auto left = m.n; left > 0; --left) last = &last->next.emplace_back();
  }
  friend auto inspect(auto& f, chain& c) { return TROUPE_FIELDS(f, c.next); }
};

struct visit : remind {
  friend auto inspect(auto& f, visit& m) { return troupe::fields(f, m.key); }
};
// Its fields are those of a tally.
struct stranger {
  using messages = troupe::types<visit>;
  std::map<std::string, int64_t> seen;

  void on(const visit& m) { ++seen[m.key]; }
  friend auto inspect(auto& f, stranger& s) { return troupe::fields(f, s.seen); }
};

struct positive {
  int64_t n = 0;

  int64_t operator+=(int64_t more) { return n += more; }
  void operator*=(int64_t factor) { n *= factor; }
  friend bool inspect(auto& f, positive& p) {
    return f.object(p).fields(f.field("n", p.n).invariant([](int64_t n) { return n >= 0; }));
  }
};

}  // namespace stored

TROUPE_MESSAGE_TYPES(230, stored::add, stored::remind, stored::visit);

namespace troupe {
namespace {

std::optional<int64_t> add_to(machine& m, const std::string& key, int64_t n) {
  frames one, results;
  one.add(entry_of(stored::add{key, n}));
  m.apply(log_index(1), one, results);
  return value_in_result<int64_t>(*results.begin());
}

TEST(actor_snapshot_test, a_snapshot_of_release_0_3_0_loads_with_its_timer_and_its_output) {
  const auto bytes = absl::HexStringToBytes(
      "54524f55504541311900000000000000882702010207e7d784f00b01610101f02e07e7d784f00b0161"
      "54524f555045563104000000000000000101610e");
  for (const auto& m : {machine_of<stored::small_tally>(), machine_of<stored::large_tally>()}) {
    bytes_source old(bytes);
    ASSERT_EQ(m->restore(old), absl::OkStatus());
    EXPECT_EQ(m->due(), log_time(6000));
    m->set_time(m->due());
    EXPECT_EQ(add_to(*m, "a", 0), 2 * 7 + 100);
    frames outputs;
    m->query(bytes_of({own_request::outputs{}}), outputs);
    EXPECT_EQ(value_in_result<output_batch>(*outputs.begin()).value().outputs,
              (numbered_entries{{2, entry_of(stored::remind{"a"})}}));
  }
}

TEST(actor_snapshot_test, another_programs_snapshot_is_refused_although_its_fields_fit) {
  const auto status =
      machine_of<stored::stranger>()->restore(*machine_of<stored::small_tally>()->begin_snapshot());
  EXPECT_TRUE(std::string(status.message())
                  .starts_with("this program cannot read the snapshot: it is of another program: "
                               "tally has no message in common with stored::stranger. If `"))
      << status;
}

TEST(actor_snapshot_test, a_state_that_is_too_deep_to_load_gets_no_snapshot) {
  const auto deep = machine_of<stored::chain>(), too_deep = machine_of<stored::chain>();
  add_to(*deep, "", 900);
  EXPECT_EQ(machine_of<stored::chain>()->restore(*deep->begin_snapshot()), absl::OkStatus());
  add_to(*too_deep, "", 1100);
  EXPECT_THROW(too_deep->begin_snapshot(), std::runtime_error);
}

TEST(actor_snapshot_test, an_entry_of_a_cow_map_that_would_not_load_fails_the_snapshot) {
  const auto m = machine_of<stored::tally<cow_map<std::string, stored::positive>>>();
  add_to(*m, "a", -1);
  const auto source = m->begin_snapshot();
  auto piece = source->next();
  while (piece.ok() && !piece->empty()) piece = source->next();
  EXPECT_EQ(piece.status().message(), "an entry of a cow_map would not load");
}

TEST(actor_snapshot_test, a_cow_map_is_read_in_small_steps_as_it_was_at_the_start) {
  const auto m = machine_of<stored::large_tally>(), copy = machine_of<stored::small_tally>();
  for (int key = 0; key < 30'000; ++key) add_to(*m, std::to_string(key), key);
  const auto source = m->begin_snapshot();
  const auto digest = m->begin_digest();
  std::string bytes;
  int steps = 0;
  for (std::string piece; !(piece = source->next().value()).empty(); bytes += piece) {
    EXPECT_LT(piece.size(), 64U << 10);
    add_to(*m, "9999", 1);
  }
  auto value = digest->next();
  for (; !value; value = digest->next()) {
    ++steps;
    add_to(*m, "9998", 1);
  }
  EXPECT_GT(steps, 3);
  bytes_source whole(bytes);
  ASSERT_EQ(copy->restore(whole), absl::OkStatus());
  const auto of_copy = copy->begin_digest()->next().value_or(state_digest());
  EXPECT_EQ(std::pair(of_copy.value, of_copy.scheme), std::pair(value->value, value->scheme));
  EXPECT_EQ(add_to(*copy, "9999", 0), 9999 + 100);
}

}  // namespace
}  // namespace troupe
