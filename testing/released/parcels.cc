// What release 0.6.0 added to entities: outcomes in the log, tasks, a feed and idempotency keys.
//
//   parcels --troupe.data-dir=DIR --troupe.address=HOST:PORT MODE
//
// `write` leaves a host's directory as a crash does, and `open` checks all that it holds. `use`
// and `world` need no data.
#include <array>
#include <atomic>
#include <fstream>
#include <iostream>
#include <map>

#include <troupe/actors/entities.h>
#include <troupe/actors/entity.h>
#include <troupe/actors/tasks.h>

using namespace std::chrono_literals;

constexpr std::chrono::hours century{100 * 365 * 24};

// During a strike the fee differs, and all work that is marked `is_struck` fails.
std::atomic<bool> has_strike = false;

struct post {};
struct collect {};
struct discard {};
struct forward {
  std::string to;
};
struct scan {
  bool is_struck = false;
};
struct remind {
  bool is_struck = false;
};
struct print_label {
  using result = std::string;  // the task's id
  std::string key;
  bool is_struck = false;
};
struct note_attempt {
  std::string task_id;
};
struct history {};

struct parcel {
  using messages = troupe::types<post, collect, discard, forward, scan, note_attempt, history>;
  using timers = troupe::types<remind>;
  using tasks = troupe::types<print_label>;
  using effects = troupe::entity_effects<parcel>;
  static constexpr size_t shard_count = 2;
  static constexpr std::chrono::hours feed_retention = century, idempotency_window = century;

  std::map<std::string, int64_t> counts;
  uint64_t distant_timer = 0;
  std::string struck_task_id;

  int64_t on(const post& /*m*/, effects& fx) {
    distant_timer = fx.at(std::chrono::system_clock::now() + century, remind{});
    for (const bool is_struck : {false, true}) {
      fx.after(1ms, remind{is_struck});
      fx.call(fx.key(), scan{is_struck});
      fx.run(print_label{fx.key(), is_struck});
    }
    return counts["fee"] += has_strike ? 3 : 5;
  }
  bool on(const collect& /*m*/, effects& fx) { return fx.cancel(std::exchange(distant_timer, 0)); }
  void on(const discard& /*m*/, effects& fx) { fx.erase(); }
  void on(const forward& m, effects& fx) { fx.call(m.to, scan{}); }
  int64_t on(const scan& /*m*/) { return ++counts["scans"]; }
  void on(const remind& m) { count_unless_struck("timers", m.is_struck); }
  void on(const troupe::response<scan, int64_t>& r) {
    count_unless_struck(r.result ? "responses" : "errors", r.request.is_struck);
  }
  void on(const note_attempt& m) { struck_task_id = m.task_id; }
  void on(const troupe::response<print_label, std::string>& r, effects& fx) {
    const bool has_same_id =
        !r.request.is_struck || struck_task_id.empty() || struck_task_id == fx.sender();
    ++counts[r.result == fx.sender() && has_same_id ? "labels" : "errors"];
  }
  std::string on(const history& /*m*/, const troupe::entity_context& /*context*/) const {
    return text();
  }

  void count_unless_struck(const std::string& event, bool is_struck) {
    if (is_struck && has_strike) throw std::runtime_error("on strike");
    ++counts[event];
  }
  std::string text() const {
    std::string all = struck_task_id.empty() ? "" : "attempted ";
    for (const auto& [event, count] : counts) all += event + "=" + std::to_string(count) + " ";
    return all;
  }
};

auto inspect(auto& f, forward& m) { return TROUPE_FIELDS(f, m.to); }
auto inspect(auto& f, scan& m) { return TROUPE_FIELDS(f, m.is_struck); }
auto inspect(auto& f, remind& m) { return TROUPE_FIELDS(f, m.is_struck); }
auto inspect(auto& f, print_label& t) { return TROUPE_FIELDS(f, t.key, t.is_struck); }
auto inspect(auto& f, note_attempt& m) { return TROUPE_FIELDS(f, m.task_id); }
auto inspect(auto& f, parcel& p) {
  return TROUPE_FIELDS(f, p.counts, p.distant_timer, p.struck_task_id);
}
TROUPE_MESSAGE_TYPES(200, ::post, ::collect, ::discard, ::forward, ::scan, ::print_label,
                     ::note_attempt, ::history, troupe::changes<::parcel>);

using parcel_handle = troupe::entity_handle<parcel>;
using histories = std::map<std::string, std::string>;

// Of each pair, the first key is written before the snapshot of its shard, and the second after it.
const std::array<std::string, 2> posted_in_0{"ann", "bob"}, discarded_in_0{"cid", "fay"},
    posted_in_1{"dan", "eve"}, discarded_in_1{"gus", "hal"};
const std::string sender_in_0 = "joe", hub_in_1 = "ida";

void require(bool holds, const std::string& what) {
  if (holds) return;
  std::cerr << "not so: " << what << '\n';
  std::_Exit(1);
}

template <class... Result>
auto ask(const parcel_handle& to, const auto&... request) {
  const caf::scoped_actor self(to.home_system());
  std::tuple<Result...> answer;
  self->request(to, 60s, request...)
      .receive([&](const Result&... result) { answer = {result...}; },
               [](const caf::error& e) { require(false, troupe::to_text(e)); });
  if constexpr (sizeof...(Result) > 0) return std::get<0>(answer);
}

void await_history(const parcel_handle& parcels, const std::string& key, const std::string& text) {
  const caf::scoped_actor self(parcels.home_system());
  for (int tries = 0;; ++tries) {
    const auto found = ask<std::string>(parcels, key, history{});
    if (found == text) return;
    self->receive(caf::after(20ms) >> [&] { require(tries < 3000, key + " ends at " + found); });
  }
}

caf::behavior printer(caf::event_based_actor* self, const parcel_handle& parcels) {
  return {[=](const std::string& id, const print_label& t) -> caf::result<std::string> {
    if (!t.is_struck || !has_strike) return id;
    self->request(parcels, 60s, t.key, note_attempt{id}).then([] {}, [](const caf::error&) {});
    return caf::make_error(caf::sec::cannot_connect_to_node);
  }};
}

std::tuple<troupe::group_host, parcel_handle> start(caf::actor_system& system) {
  const auto [host, parcels] = troupe::value_or_exit(troupe::spawn_entities<parcel>(system));
  const troupe::task_options options{.timeout = 60s,
                                     .first_backoff = 100ms,
                                     .longest_backoff = 1s,
                                     .max_attempts = 0,
                                     .max_running = 4};
  const auto worker = system.spawn<caf::hidden>(printer, parcels);
  require(troupe::serve_tasks<print_label>(host, worker, options).ok(), "the worker");
  return {host, parcels};
}

int64_t post_once(const parcel_handle& parcels, const std::string& key) {
  return ask<int64_t>(troupe::with_idempotency_key(parcels, "post " + key), key, post{});
}

// Applies the changes after `cursor` to `copy`. Only an empty cursor may start over.
std::string follow(const parcel_handle& parcels, std::string cursor, histories& copy) {
  for (;;) {
    const auto page = ask<troupe::changes<parcel>>(parcels, troupe::read_changes{cursor, 10ms});
    require(page.starts_over == cursor.empty(), "the cursor is valid " + page.problem);
    for (const auto& [key, state] : page.all) {
      if (state)
        copy[key] = state->text();
      else
        copy.erase(key);
    }
    cursor = page.cursor;
    if (page.is_caught_up) return cursor;
  }
}

// Leaves an idempotency key, an erasure, a distant timer, and of timers, responses and tasks each a
// finished and a failing one.
void post_and_discard(const parcel_handle& parcels, const std::string& posted,
                      const std::string& discarded) {
  require(post_once(parcels, posted) == 3, "the fee");
  await_history(parcels, posted, "attempted fee=3 labels=1 responses=1 scans=2 timers=1 ");
  ask<>(parcels, discarded, discard{});
}

void take_snapshot(const troupe::group_host& host, const std::string& shard) {
  auto node = troupe::value_or_exit(host.find(shard));
  const auto done = node.order(troupe::snapshot_now{node.id()}, 60s).get();
  require(done.code == troupe::raft_errc::none, "a snapshot of " + shard);
}

void write_host(caf::actor_system& system, const troupe::member_options& o) {
  has_strike = true;
  const auto [host, parcels] = start(system);
  for (const auto& keys : {discarded_in_0, discarded_in_1})
    for (const auto& key : keys) ask<int64_t>(parcels, key, scan{});
  histories copy;
  std::ofstream(o.data_dir + "/cursor.txt") << follow(parcels, "", copy);

  post_and_discard(parcels, posted_in_1[0], discarded_in_1[0]);
  take_snapshot(host, "entities-1");
  post_and_discard(parcels, posted_in_1[1], discarded_in_1[1]);
  // The calls to a stopped shard stay pending. shutdown() would take another snapshot.
  auto stopped = troupe::value_or_exit(host.find("entities-1"));
  stopped.stop();
  stopped.wait([](const troupe::metrics& /*m*/) { return false; }, 60s).get();

  post_and_discard(parcels, posted_in_0[0], discarded_in_0[0]);
  ask<>(parcels, sender_in_0, forward{hub_in_1});
  take_snapshot(host, "entities-0");
  post_and_discard(parcels, posted_in_0[1], discarded_in_0[1]);
  ask<>(parcels, sender_in_0, forward{hub_in_1});
  require(ask<std::string>(parcels, sender_in_0, history{}).empty(), "the calls are pending");
  std::_Exit(0);
}

void open_host(caf::actor_system& system, const troupe::member_options& o) {
  auto [host, parcels] = start(system);
  histories expected{{sender_in_0, "responses=2 "}, {hub_in_1, "scans=2 "}}, copy;
  for (const auto& keys : {posted_in_0, posted_in_1}) {
    for (const auto& key : keys) {
      require(post_once(parcels, key) == 3, "the idempotency key of " + key);
      require(ask<bool>(parcels, key, collect{}), "the distant timer of " + key);
      expected[key] = "attempted fee=3 labels=2 responses=2 scans=2 timers=2 ";
    }
  }
  for (const auto& [key, text] : expected) await_history(parcels, key, text);

  for (const auto& keys : {discarded_in_0, discarded_in_1})
    for (const auto& key : keys) copy[key] = "scans=1 ";
  std::string cursor;
  require(bool(std::getline(std::ifstream(o.data_dir + "/cursor.txt"), cursor)), "the cursor");
  follow(parcels, cursor, copy);
  require(copy == expected, "the feed has all changes and erasures");
  require(host.shutdown(), "shutdown");
}

const std::string without_strike = "fee=5 labels=2 responses=2 scans=2 timers=2 ";

void use_a_client(caf::actor_system& system, const troupe::member_options& o) {
  auto host = std::get<troupe::group_host>(start(system));
  const auto parcels = troupe::value_or_exit(troupe::connect_entities<parcel>(system, {o.address}));
  require(post_once(parcels, "ann") == 5 && post_once(parcels, "ann") == 5, "one fee");
  await_history(parcels, "ann", without_strike);
  histories copy;
  follow(parcels, "", copy);
  require(copy == histories{{"ann", without_strike}}, "the feed");
  require(host.shutdown(), "shutdown");
}

void use_a_world(caf::actor_system& /*system*/, const troupe::member_options& /*o*/) {
  troupe::entity_world<parcel> world;
  const auto before = world.now();
  require(*world.ask<parcel>("ann", post{}) == 5, "the fee");
  world.advance(1s);
  const auto print = [](const std::string& id, const print_label& /*t*/) { return id; };
  require(world.run_tasks<print_label>(print) == 2 && world.now() > before, "tasks and time");
  require(*world.ask<parcel>("ann", history{}) == without_strike, "the history");
}

void caf_main(caf::actor_system& system, const troupe::host_config& config) {
  const std::map<std::string, void (*)(caf::actor_system&, const troupe::member_options&)> modes{
      {"use", use_a_client}, {"world", use_a_world}, {"write", write_host}, {"open", open_host}};
  require(config.remainder.size() == 1 && modes.contains(config.remainder[0]), "a known mode");
  modes.at(config.remainder[0])(system, troupe::value_or_exit(troupe::options_of(config)));
}
CAF_MAIN()
