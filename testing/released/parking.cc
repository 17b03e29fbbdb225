// What release 0.5.0 added: entities, hosts that manage themselves, and agreed types.
//
//   parking --troupe.data-dir=DIR --troupe.address=HOST:PORT MODE
//
// `write` leaves a host's directory as a crash does, and `open` checks all that it holds. `use` and
// `steps` need no data.
#include <iostream>
#include <map>

#include <troupe/actors/entities.h>

using namespace std::chrono_literals;

struct enter {
  std::string car;
  int64_t stay_ms = 0;
};
struct leave {
  std::string car;
};
struct close_down {};
struct parked {};
struct charge {
  int64_t cents = 0;
};
struct owed {};
struct paid {};

struct driver {
  using messages = troupe::types<charge, owed>;
  static constexpr size_t shard_count = 2;
  int64_t cents = 0;

  caf::expected<int64_t> on(const charge& m, troupe::entity_effects<driver>& fx) {
    cents += m.cents;
    if (fx.sender().empty()) return caf::make_error(caf::sec::invalid_argument);
    return cents;
  }
  int64_t on(const owed& /*m*/) const { return cents; }
};

struct lot {
  using messages = troupe::types<enter, close_down, parked, paid>;
  using timers = troupe::types<leave>;
  using responses = troupe::types<troupe::response<charge, int64_t>>;
  static constexpr size_t shard_count = 2;
  std::map<std::string, uint64_t> timer_of_car;
  int64_t cents = 0;

  // A car that enters again stays for the new time.
  int64_t on(const enter& m, troupe::entity_effects<lot>& fx) {
    if (timer_of_car.contains(m.car) && !fx.cancel(timer_of_car[m.car]))
      throw std::runtime_error("no timer at " + fx.key());
    timer_of_car[m.car] = fx.after(std::chrono::milliseconds(m.stay_ms), leave{m.car});
    return std::ssize(timer_of_car);
  }
  void on(const leave& m, troupe::entity_effects<lot>& fx) {
    timer_of_car.erase(m.car);
    fx.call<driver>(m.car, charge{3});
  }
  void on(const troupe::response<charge, int64_t>& r) { cents += r.result ? r.request.cents : 0; }
  int64_t on(const close_down& /*m*/, troupe::entity_effects<lot>& fx) {
    fx.erase();
    return cents;
  }
  int64_t on(const parked& /*m*/) const { return std::ssize(timer_of_car); }
  int64_t on(const paid& /*m*/) const { return cents; }
};

auto inspect(auto& f, enter& m) { return TROUPE_FIELDS(f, m.car, m.stay_ms); }
auto inspect(auto& f, leave& m) { return TROUPE_FIELDS(f, m.car); }
auto inspect(auto& f, charge& m) { return TROUPE_FIELDS(f, m.cents); }
auto inspect(auto& f, driver& d) { return TROUPE_FIELDS(f, d.cents); }
auto inspect(auto& f, lot& l) { return TROUPE_FIELDS(f, l.timer_of_car, l.cents); }
TROUPE_MESSAGE_TYPES(200, ::enter, ::close_down, ::parked, ::charge, ::owed, ::paid);

constexpr int64_t for_200_years = 200LL * 365 * 24 * 3600 * 1000;

void require(bool holds, const std::string& what) {
  if (holds) return;
  std::cerr << "not so: " << what << '\n';
  std::_Exit(1);
}

// Returns -1 for an error.
int64_t ask(const auto& to, const std::string& key, const auto& message) {
  const caf::scoped_actor self(to.home_system());
  int64_t answer = -1;
  self->request(to, 60s, key, message)
      .receive([&](int64_t n) { answer = n; },
               [](const caf::error& e) { std::cerr << troupe::to_text(e) << std::endl; });
  return answer;
}

void await_paid(const troupe::entity_handle<lot>& lots, const std::string& key, int64_t cents) {
  const caf::scoped_actor self(lots.home_system());
  for (int tries = 0; ask(lots, key, paid{}) != cents; ++tries)
    self->receive(caf::after(20ms) >> [&] { require(tries < 3000, key + " is paid"); });
}

void require_keys(const auto& of, const std::vector<std::string>& keys) {
  const caf::scoped_actor self(of.home_system());
  self->request(of, 60s, troupe::list_entities{.limit = troupe::entity_limits::listed_keys})
      .receive(
          [&](const troupe::entity_keys& all) {
            require(all.keys == keys && !all.has_more, "the keys");
          },
          [](const caf::error& e) { require(false, troupe::to_text(e)); });
}

// Leaves a fired and a pending timer, a finished call and an erased entity.
void park_at(const troupe::entity_handle<lot>& lots, const std::string& key) {
  require(ask(lots, key, enter{"ann", for_200_years}) == 1, "ann is parked");
  require(ask(lots, key, enter{"bob", 1}) == 2, "bob is parked");
  await_paid(lots, key, 3);
  require(ask(lots, "closed " + key, enter{"cid", for_200_years}) == 1, "cid is parked");
  require(ask(lots, "closed " + key, close_down{}) == 0, "it closes");
}

// The host creates that group by itself, and then enters itself after the leader's first entries.
bool has_list_of_hosts(const troupe::group_host& host) {
  const auto node = host.find("troupe.hosts");
  return node.ok() && node->metrics().applied > troupe::log_index(2);
}

void write_host(caf::actor_system& system, const troupe::member_options& o) {
  const auto [host, lots, drivers] =
      troupe::value_or_exit(troupe::spawn_entities<lot, driver>(system, o));
  for (const char* key : {"north", "south", "east"}) park_at(lots, key);
  const caf::scoped_actor self(system);
  for (int tries = 0; !has_list_of_hosts(host); ++tries)
    self->receive(caf::after(20ms) >> [&] { require(tries < 3000, "the list of hosts"); });
  for (const std::string name : {"entities-0", "entities-1", "troupe.hosts"}) {
    auto node = troupe::value_or_exit(host.find(name));
    const auto done = node.order(troupe::snapshot_now{node.id()}, 60s).get();
    require(done.code == troupe::raft_errc::none, "a snapshot of " + name);
  }
  for (const char* key : {"west", "centre"}) park_at(lots, key);
  require(ask(drivers, "bob", charge{100}) == -1, "a client cannot charge");
  std::_Exit(0);
}

void open_host(caf::actor_system& system, const troupe::member_options& /*o*/) {
  auto [host, lots, drivers] = troupe::value_or_exit(troupe::spawn_entities<lot, driver>(system));
  const std::vector<std::string> keys{"centre", "east", "north", "south", "west"};
  require_keys(lots, keys);
  require(ask(drivers, "bob", owed{}) == 15, "each call counts once, and no failed write");
  for (const auto& key : keys) {
    require(ask(lots, key, parked{}) == 1, "the state of " + key);
    require(ask(lots, key, enter{"ann", 1}) == 1, "the timer of " + key);
    await_paid(lots, key, 6);
  }
  require(ask(drivers, "ann", owed{}) == 15, "the new calls");
  require(host.shutdown(), "shutdown");
}

void use_a_client(caf::actor_system& system, const troupe::member_options& o) {
  auto [host, lots, drivers] =
      troupe::value_or_exit(troupe::spawn_entities<lot, driver>(system, o));
  park_at(troupe::value_or_exit(troupe::connect_entities<lot>(system, {o.address})), "north");
  require_keys(drivers, {"bob"});
  require(host.shutdown(), "shutdown");
}

// entities.h of this release also declares all of replicated.h, and of CAF's core.
void use_the_steps(caf::actor_system& system, const troupe::member_options& given) {
  auto o = given;
  o.management = {.is_on = true, .zone = "a", .replace_after = 10s};
  auto kind = troupe::entity_kind<lot, driver>();
  kind.replicas = 1;
  auto host = troupe::value_or_exit(troupe::start_group_host(system, o, {kind}));
  require(troupe::create_entity_shards<lot, driver>(host).ok(), "the shards");
  const auto lots = troupe::value_or_exit(troupe::connect_entities<lot>(host));
  park_at(lots, "north");
  require(!troupe::node_of(lots), "a handle of entities has no node");
  caf::anon_send_exit(system.spawn([](caf::event_based_actor*) {}), caf::exit_reason::kill);
  require(troupe::machine_of_entities<lot, driver>() != nullptr &&
              !troupe::entry_for_entity<lot>("north", parked{}).empty(),
          "the parts for the test kit");
  require(host.shutdown(), "shutdown");
}

void caf_main(caf::actor_system& system, const troupe::host_config& config) {
  const std::map<std::string, void (*)(caf::actor_system&, const troupe::member_options&)> modes{
      {"use", use_a_client}, {"steps", use_the_steps}, {"write", write_host}, {"open", open_host}};
  require(config.remainder.size() == 1 && modes.contains(config.remainder[0]), "a known mode");
  modes.at(config.remainder[0])(system, troupe::value_or_exit(troupe::options_of(config)));
}
CAF_MAIN()
