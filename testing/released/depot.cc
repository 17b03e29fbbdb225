// What release 0.4.0 added: calls, clients, cow_map, read modes, backups and member_setup.
//
//   depot --troupe.data-dir=DIR --troupe.address=HOST:PORT MODE
//
// `write` and then `restart` leave a host's directory as a crash does, and `open` checks all that
// it holds. `write-actor` and `open-actor` do that for a plain node. Other modes need no data.
#include <atomic>
#include <iostream>
#include <map>

#include "actors/group_host.h"
#include "actors/machine_features.h"
#include "actors/member.h"
#include "actors/network_options.h"
#include "actors/replicated.h"
#include "actors/replicated_actor.h"
#include "actors/restore.h"
#include "actors/snapshot_stream.h"
#include "storage/on_disk.h"

using namespace std::chrono_literals;

struct put {
  std::string item;
  int64_t count = 0;
};
struct ship {
  std::string target;
  int64_t count = 0;
};
struct count_of {
  std::string item;
};
struct visit {};
struct welcome {};

struct depot {
  using messages = troupe::types<put, ship, count_of, visit>;
  using responses = troupe::types<troupe::response<put, int64_t>>;
  using notices = troupe::types<welcome>;
  static constexpr std::chrono::seconds client_timeout{6};

  troupe::cow_map<std::string, int64_t> stock;
  troupe::client visitor;

  int64_t on(const put& m) { return stock[m.item] += m.count; }
  int64_t on(const count_of& m) const { return stock.contains(m.item) ? stock.at(m.item) : 0; }
  int64_t on(const ship& m, troupe::effects<depot>& fx) {
    fx.call(m.target, put{"tea", m.count});
    return stock["tea"] -= m.count;
  }
  void on(const troupe::response<put, int64_t>& r) {
    if (r.id != 0 && r.result && r.error.empty() && !r.is_result_lost)
      stock["delivered"] += r.request.count;
  }
  void on(const visit& /*m*/, troupe::effects<depot>& fx) {
    fx.demonitor(std::exchange(visitor, fx.sender()));
    if (fx.monitor(visitor)) fx.send(visitor, welcome{});
  }
  void on(const troupe::client_down& m) {
    if (m.who == visitor) ++stock["departures"];
  }
};

struct one_piece final : troupe::snapshot_source {
  explicit one_piece(std::string all) : rest(std::move(all)) {}
  absl::StatusOr<std::string> next() override { return std::exchange(rest, ""); }
  std::string rest;
};

// A target of calls that streams its own snapshots, since those have another layout.
struct shop {
  using messages = troupe::types<put, count_of>;
  int64_t total = 0;

  int64_t on(const put& m) { return total += m.count; }
  int64_t on(const count_of& /*m*/) const { return total; }
  std::unique_ptr<troupe::snapshot_source> begin_snapshot() const {
    return std::make_unique<one_piece>(std::to_string(total));
  }
  absl::Status restore(troupe::snapshot_source& from) {
    for (std::string digits;;) {
      const auto piece = from.next();
      if (!piece.ok() || piece->empty()) return piece.status();
      total = std::stoll(digits += *piece);
    }
  }
};

auto inspect(auto& f, put& m) { return TROUPE_FIELDS(f, m.item, m.count); }
auto inspect(auto& f, ship& m) { return TROUPE_FIELDS(f, m.target, m.count); }
auto inspect(auto& f, count_of& m) { return TROUPE_FIELDS(f, m.item); }
auto inspect(auto& f, visit& /*m*/) { return troupe::fields(f); }
auto inspect(auto& f, welcome& /*m*/) { return troupe::fields(f); }
auto inspect(auto& f, depot& d) { return TROUPE_FIELDS(f, d.stock, d.visitor); }
TROUPE_MESSAGE_TYPES(200, ::put, ::ship, ::count_of, ::visit, ::welcome);

void require(bool holds, const std::string& what) {
  if (holds) return;
  std::cerr << "not so: " << what << '\n';
  std::_Exit(1);
}

void require(const absl::Status& status) { require(status.ok(), status.ToString()); }

template <class T>
T or_exit(absl::StatusOr<T> made) {
  require(made.status());
  return *std::move(made);
}

int64_t ask(const auto& to, const auto& message) {
  const caf::scoped_actor self(to->home_system());
  int64_t answer = 0;
  self->request(to, 60s, message)
      .receive([&](int64_t n) { answer = n; },
               [](const caf::error& e) { require(false, troupe::to_text(e)); });
  return answer;
}

void await_count(const auto& at, const std::string& item, int64_t count) {
  const caf::scoped_actor self(at->home_system());
  for (int tries = 0; ask(at, count_of{item}) != count; ++tries)
    self->receive(caf::after(20ms) >>
                  [&] { require(tries < 3000, item + " is " + std::to_string(count)); });
}

void pay_visit(const caf::scoped_actor& visitor, const troupe::replicated<depot>& to) {
  visitor->request(to, 60s, visit{})
      .receive([] {}, [](const caf::error& e) { require(false, troupe::to_text(e)); });
  visitor->receive([](const welcome&) {}, caf::after(60s) >> [] { require(false, "a notice"); });
}

void take_snapshot(troupe::raft node) {
  require(node.order(troupe::snapshot_now{node.id()}, 60s).get().code == troupe::raft_errc::none,
          "a snapshot");
}

troupe::group_host start_host(caf::actor_system& system, const troupe::member_options& o) {
  return or_exit(
      troupe::start_group_host(system, o, {troupe::kind_of<depot>(), troupe::kind_of<shop>()}));
}

// -- stored data --

// Both the snapshot and the later entries have a finished call, and one to a missing target.
void write_host(caf::actor_system& system, const troupe::member_options& o) {
  const auto host = start_host(system, o);
  const auto central = or_exit(troupe::spawn_replicated<depot>(host, "central"));
  require(host.create("early", "shop"));
  const caf::scoped_actor visitor(system);
  pay_visit(visitor, central);
  ask(central, put{"tea", 100});
  ask(central, ship{"early", 1});
  ask(central, ship{"late", 2});
  await_count(central, "delivered", 1);
  for (const char* name : {"central", "early"}) take_snapshot(or_exit(host.find(name)));
  ask(central, ship{"early", 4});
  ask(central, ship{"late", 8});
  await_count(central, "delivered", 5);
  ask(central, put{std::string(60'000, '~'), 1});  // record.py tears this write
  std::_Exit(0);
}

void restart_host(caf::actor_system& system, const troupe::member_options& o) {
  const auto host = start_host(system, o);
  std::_Exit(0);
}

void open_host(caf::actor_system& system, const troupe::member_options& o) {
  auto host = start_host(system, o);
  const auto central = or_exit(troupe::connect<depot>(host, "central"));
  require(ask(central, count_of{"delivered"}) == 5, "the finished calls");
  require(ask(central, ship{"early", 16}) == 69, "the stock");
  const auto late = or_exit(troupe::spawn_replicated<shop>(host, "late"));
  await_count(central, "delivered", 31);
  await_count(late, "tea", 10);
  await_count(or_exit(troupe::connect<shop>(host, "early")), "tea", 21);
  await_count(central, "departures", 1);
  require(host.shutdown(), "shutdown");
}

void write_actor(caf::actor_system& system, const troupe::member_options& o) {
  const auto actor = or_exit(troupe::spawn_replicated<depot>(system, o));
  ask(actor, put{"tea", 1});
  take_snapshot(troupe::node_of(actor).value());
  ask(actor, put{"tea", 2});
  std::_Exit(0);
}

void check_notes(const troupe::member_options& o) {
  const auto log = or_exit(troupe::storage::open_on_disk(o.data_dir, troupe::node_id(o.id)));
  require(log->committed() > troupe::log_index(0), "the commit index");
  require(log->saved_lease() > 0s, "the lease");
}

void open_actor(caf::actor_system& system, const troupe::member_options& o) {
  check_notes(o);
  const auto actor = or_exit(troupe::spawn_replicated<depot>(system, o));
  require(ask(actor, put{"tea", 4}) == 7, "the stock");
  require(troupe::node_of(actor)->shutdown(), "shutdown");
}

// -- the other calls --

void use_calls_and_clients(caf::actor_system& system, const troupe::member_options& o) {
  auto host = start_host(system, o);
  require(host.request_timeout() == o.request_timeout, "request_timeout");
  const auto central = or_exit(troupe::spawn_replicated<depot>(host, "central"));
  const auto corner = or_exit(troupe::spawn_replicated<shop>(host, "corner"));
  require(troupe::add_call_target(or_exit(host.find("central")), "nearest", corner));
  ask(central, ship{"nearest", 3});
  await_count(or_exit(troupe::with_read_mode(corner, troupe::read_mode::stale)), "tea", 3);
  pay_visit(caf::scoped_actor(system), central);
  await_count(central, "departures", 1);
  require(host.shutdown(), "shutdown");
}

struct roll final : troupe::machine {
  void apply(troupe::log_index /*first*/, troupe::frames_view commands,
             troupe::frames& results) override {
    results.add_all(commands);
  }
  void query(std::string_view /*question*/, troupe::frames& results) override { results.add(""); }
  void set_membership(const troupe::log_id& /*at*/, const troupe::core::membership& m) override {
    members = m.nodes().size();
  }
  std::atomic<size_t> members = 0;
};

void use_a_setup(caf::actor_system& system, const troupe::member_options& o) {
  const auto machine = std::make_shared<roll>();
  troupe::member_setup setup;
  setup.machine = machine;
  setup.storage = or_exit(troupe::storage::open_on_disk(o.data_dir, setup.id));
  setup.genesis = troupe::core::membership::of_majority({{setup.id, o.address}});
  setup.address = o.address;
  setup.listen = or_exit(troupe::place_of(o)).listen;
  setup.network = {.kind = troupe::parse_network("troupe").value()};
  setup.on_started = [](troupe::raft& started) {
    started.report_data({.size = troupe::MiB(1), .limit = troupe::MiB(2)});
    started.report_problem("no tea");
    return absl::OkStatus();
  };
  auto node = or_exit(troupe::start_member(system, setup));
  require(node.wait(troupe::until::leader_known(), 60s).get() == troupe::waited::ok, "a leader");
  require(node.write("x").get().ok() && machine->members == 1, "set_membership");
  require(node.metrics().machine.problem == "no tea", "report_problem");
  require(node.shutdown(), "shutdown");
}

void back_up(caf::actor_system& system, const troupe::member_options& o) {
  const auto actor = or_exit(troupe::spawn_replicated<depot>(system, o));
  auto node = troupe::node_of(actor).value();
  ask(actor, put{"tea", 7});
  take_snapshot(node);
  require(or_exit(node.get_snapshot(60s)).save(o.data_dir + ".backup"));
  const auto saved = or_exit(troupe::snapshot_stream::open(o.data_dir + ".backup"));
  require(saved.cluster() == node.metrics().cluster, "the cluster of a backup");
  require(absl::IsFailedPrecondition(node.install_snapshot(saved, 60s)), "a leader installs none");
  require(node.shutdown(), "shutdown");
}

void restore(caf::actor_system& system, const troupe::member_options& o) {
  require(troupe::restore_backup(o.data_dir + ".backup", o.data_dir, troupe::node_id(o.id),
                                 o.address, troupe::log_index(1000)));
  const auto actor = or_exit(troupe::spawn_replicated<depot>(system, o));
  require(ask(actor, put{"tea", 1}) == 8, "the restored state");
  require(troupe::node_of(actor)->shutdown(), "shutdown");
}

void caf_main(caf::actor_system& system, const troupe::host_config& config) {
  const std::map<std::string, void (*)(caf::actor_system&, const troupe::member_options&)> modes{
      {"calls", use_calls_and_clients},
      {"setup", use_a_setup},
      {"back-up", back_up},
      {"restore", restore},
      {"write", write_host},
      {"restart", restart_host},
      {"open", open_host},
      {"write-actor", write_actor},
      {"open-actor", open_actor},
  };
  require(config.remainder.size() == 1 && modes.contains(config.remainder[0]), "a known mode");
  modes.at(config.remainder[0])(system, or_exit(troupe::options_of(config)));
}
CAF_MAIN()
