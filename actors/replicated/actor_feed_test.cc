#include "actors/programs/actor_feed.h"

#include <algorithm>
#include <random>

#include "actors/programs/typed_front.h"
#include "actors/replicated/cluster_fixture.h"

namespace feeding {

struct item {
  int64_t id = 0;

  friend auto inspect(auto& f, item& m) { return TROUPE_FIELDS(f, m.id); }
};
struct coloured_item {
  int64_t id = 0, colour = 0;

  friend auto inspect(auto& f, coloured_item& m) { return TROUPE_FIELDS(f, m.id, m.colour); }
};
template <class Item>
struct order {
  static constexpr std::string_view log_name = "order";
  Item what;
  int64_t count = 0;

  friend auto inspect(auto& f, order& m) { return TROUPE_FIELDS(f, m.what, m.count); }
};
struct too_new {
  static constexpr int since_version = 1;
};
struct due {};

// An order of 3 leads to a timer, that to a call with an order of 2, and that to a response.
template <class Item>
struct shop {
  static constexpr std::string_view log_name = "shop";
  using messages = troupe::types<order<Item>, too_new>;
  using timers = troupe::types<due>;
  using responses = troupe::types<troupe::response<order<Item>, int64_t>>;

  static int64_t on(const order<Item>& m, troupe::effects<shop>& fx) {
    if (m.count == 3) fx.after(std::chrono::milliseconds(10), due{});
    return m.count;
  }
  static void on(const due& /*m*/, troupe::effects<shop>& fx) {
    fx.call("self", order<Item>{{7}, 2});
  }
  void on(const troupe::response<order<Item>, int64_t>& /*r*/) {}
  int64_t on(const too_new& /*m*/) { return 0; }
};

}  // namespace feeding

TROUPE_MESSAGE_TYPES(290, feeding::order<feeding::item>, feeding::order<feeding::coloured_item>,
                     feeding::too_new);

namespace troupe {
namespace {

class actor_feed_test : public actor_cluster_test {
 protected:
  using newer_order = feeding::order<feeding::coloured_item>;

  static std::string text_of(const std::string& command) {
    if (const auto m = message_in<newer_order>(command)) return "order " + std::to_string(m->count);
    if (message_in<feeding::due>(command)) return "timer";
    return message_in<response<newer_order, int64_t>>(command) ? "response" : "other";
  }
  // One entry at a time, so that most slices begin behind their envelope.
  std::vector<std::string> feed_of(const raft& node) {
    std::vector<std::string> all;
    for (log_index at(1); at <= node.metrics().applied; at = at.next())
      for (const auto& c : got(node.subscribe(at).next()).commands)
        if (c.id.index == at) all.push_back(text_of(c.command));
    return all;
  }
};

TEST_F(actor_feed_test, a_feed_has_each_message_that_a_handler_took_as_that_handler_read_it) {
  cluster c;
  const auto older = add_node<feeding::shop<feeding::item>>(c);
  add_nodes<feeding::shop<feeding::coloured_item>>(c);
  for (const auto& node : c.nodes)
    ASSERT_EQ(add_call_target(node, "self", older), absl::OkStatus());
  EXPECT_TRUE(ask(older, feeding::too_new{}).starts_with("raft: requires version 1"));
  EXPECT_EQ(ask(older, feeding::order<feeding::item>{{7}, 3}), "3");
  pass(std::chrono::seconds(1));
  EXPECT_EQ(feed_of(c.nodes[2]),
            (std::vector<std::string>{"order 3", "timer", "order 2", "response"}));
}

TEST_F(actor_feed_test, a_write_that_another_release_repeats_with_its_key_is_handled_and_fed_once) {
  cluster c;
  const auto older = add_node<feeding::shop<feeding::item>>(c);
  const auto newer = add_nodes<feeding::shop<feeding::coloured_item>>(c).front();
  EXPECT_EQ(ask(with_idempotency_key(older, "k"), feeding::order<feeding::item>{{7}, 1}), "1");
  EXPECT_EQ(ask(with_idempotency_key(newer, "k"), newer_order{{7}, 1}), "1");
  EXPECT_EQ(ask(with_idempotency_key(newer, "k"), newer_order{{7}, 2}),
            "raft: the idempotency key was used with another message");
  EXPECT_EQ(ask(with_idempotency_key(newer, ""), newer_order{{7}, 2}),
            to_text(make_error(raft_errc::invalid)));
  pass(std::chrono::seconds(1));
  EXPECT_EQ(feed_of(c.nodes[2]), std::vector<std::string>{"order 1"});
}

TEST(feed_notes_test, entries_whose_notes_are_dropped_count_as_purged) {
  std::string incompressible(feed_notes::max_bytes, 0);
  std::ranges::generate(incompressible, [rng = std::mt19937(1)]() mutable { return rng(); });
  feed_notes notes;
  notes.add_unlogged(log_index(5), incompressible);
  notes.add_exception(log_index(7));
  notes.add_unlogged(log_index(9), "timer");
  auto loaded = codec::decode<feed_notes>(codec::encode(notes)).value();
  loaded.adopt({});
  EXPECT_EQ(loaded.known_from(), log_index(6));
  EXPECT_TRUE(loaded.find(log_index(7))->handled);
  EXPECT_EQ(loaded.find(log_index(9))->unlogged, std::vector<std::string>{"timer"});
}

TEST(feed_notes_test, many_similar_notes_take_a_few_bytes_each_and_end_with_the_log) {
  constexpr uint64_t count = 10'000;
  const auto timer = [](uint64_t n) { return "the timer of account " + std::to_string(n % 7); };
  feed_notes notes;
  for (uint64_t n = 1; n <= count; ++n) notes.add_unlogged(log_index(2 * n), timer(n));
  EXPECT_LT(codec::encode(notes).size(), 10 * count);
  auto loaded = codec::decode<feed_notes>(codec::encode(notes)).value();
  loaded.adopt({});
  loaded.forget(log_index(count));
  for (uint64_t n = 1; n <= count; ++n) ASSERT_EQ(loaded.find(log_index(n)), nullptr);
  EXPECT_EQ(loaded.known_from(), log_index(count + 1));
  for (uint64_t n = count / 2 + 1; n <= count; ++n) {
    ASSERT_EQ(loaded.find(log_index(2 * n - 1)), nullptr);
    ASSERT_EQ(loaded.find(log_index(2 * n))->unlogged, std::vector{timer(n)});
  }
  loaded.forget(log_index(2 * count));
  EXPECT_EQ(loaded.find(log_index(2 * count)), nullptr);
}

}  // namespace
}  // namespace troupe
