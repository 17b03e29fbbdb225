// Replicated actors and hosts of groups, as release 0.3.0 has them.
//
//   ledger --troupe.data-dir=DIR --troupe.address=HOST:PORT MODE
//
// `use` makes their calls. `write-host` leaves a data directory as a crash does. `open-host` checks
// all that it holds, and `open-actor` does so for the plain node of 0.3.0.
#include <iostream>
#include <map>

#include <google/protobuf/wrappers.pb.h>

#include "actors/group_host.h"
#include "actors/in_process.h"
#include "actors/prometheus/host_metrics.h"
#include "actors/replicated.h"
#include "actors/replicated/protobuf.h"
#include "storage/memory_storage.h"
#include "storage/on_disk.h"

using namespace troupe;
using namespace std::chrono_literals;
using google::protobuf::StringValue;

struct deposit {
  std::string name;
  int64_t cents = 0;
};
struct plan_interest {
  static constexpr int since_version = 1;
  std::string name;
  int64_t delay_ms = 0;
};
struct cancel_interest {
  static constexpr std::string_view log_name = "old::cancel";
  std::string name;
};
struct interest_due {
  std::string name;
};
struct receipt {
  std::string text;
};

struct ledger {
  static constexpr version_range versions{0, 1};
  using messages = types<deposit, plan_interest, cancel_interest, StringValue>;
  using timers = types<interest_due>;
  using outputs = types<receipt>;

  std::map<std::string, int64_t> cents;
  std::map<std::string, uint64_t> planned;

  caf::expected<int64_t> on(const deposit& d, effects<ledger>& fx) {
    if (d.cents <= 0) return caf::make_error(caf::sec::invalid_argument);
    fx.send(receipt{d.name + " +" + std::to_string(d.cents)});
    return cents[d.name] += d.cents;
  }
  bool on(const plan_interest& p, effects<ledger>& fx) {
    planned[p.name] = fx.after(std::chrono::milliseconds(p.delay_ms), interest_due{p.name});
    return fx.version() == 1 && fx.now();
  }
  bool on(const cancel_interest& c, effects<ledger>& fx) { return fx.cancel(planned[c.name]); }
  void on(const interest_due& i, effects<ledger>& fx) {
    cents[i.name] *= 2;
    fx.send(receipt{i.name + " doubled"});
  }
  int64_t on(const StringValue& name) const {
    return cents.contains(name.value()) ? cents.at(name.value()) : 0;
  }
  void migrate(uint64_t /*to*/) { planned.clear(); }
};

auto inspect(auto& f, deposit& m) { return troupe::fields(f, m.name, m.cents); }
auto inspect(auto& f, plan_interest& m) { return troupe::fields(f, m.name, m.delay_ms); }
auto inspect(auto& f, cancel_interest& m) { return troupe::fields(f, m.name); }
auto inspect(auto& f, interest_due& m) { return troupe::fields(f, m.name); }
auto inspect(auto& f, receipt& m) { return troupe::fields(f, m.text); }
auto inspect(auto& f, ledger& l) { return troupe::fields(f, l.cents, l.planned); }
TROUPE_MESSAGE_TYPES(200, deposit, plan_interest, cancel_interest, receipt, StringValue);

using books = replicated<ledger>;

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

template <class Result, class Message>
caf::expected<Result> ask(const books& to, const Message& m) {
  const caf::scoped_actor self(to->home_system());
  caf::expected<Result> answer = Result();
  self->request(to, 60s, m)
      .receive([&](Result r) { answer = r; }, [&](const caf::error& e) { answer = e; });
  return answer;
}

void expect_balance(const books& at, const std::string& name, int64_t cents) {
  StringValue question;
  question.set_value(name);
  require(ask<int64_t>(at, question) == cents, name + " has " + std::to_string(cents));
}

// Receives outputs, and acknowledges them only within expect().
class inbox {
 public:
  explicit inbox(caf::actor_system& system) : self_(system) {}

  caf::actor receiver() const { return caf::actor_cast<caf::actor>(self_); }
  void expect(const std::string& text) {
    for (const uint64_t before = last_id_; last_id_ == before;)
      self_->receive(
          [&](uint64_t id, const receipt& r) {
            require(id <= last_id_ || r.text == text, "receipt: " + text + ", not " + r.text);
            last_id_ = std::max(last_id_, id);
          },
          caf::after(60s) >> [&] { require(false, "receipt: " + text); });
  }

 private:
  caf::scoped_actor self_;
  uint64_t last_id_ = 0;
};

void await_version_1(const raft& node) {
  require(node.wait(until::version_at_least(machine_version(1)), 60s).get() == waited::ok,
          "version 1");
}

// -- stored data --

void write_first(const books& to, const raft& node) {
  await_version_1(node);
  require(ask<int64_t>(to, deposit{"ann", 40}) == int64_t{40}, "the first deposit");
}

[[noreturn]] void write_rest(const books& to, raft node) {
  constexpr int64_t century_ms = int64_t{100} * 365 * 86'400'000;
  require(ask<bool>(to, plan_interest{"bob", century_ms}) == true, "a timer that stays");
  require(ask<bool>(to, plan_interest{"ann", 1500}) == true, "a timer that fires at the opening");
  require(node.order(snapshot_now{node.id()}).get().code == raft_errc::none, "a snapshot");
  require(ask<int64_t>(to, deposit{"latecomer", 2}) == int64_t{2}, "the last deposit");
  expect_balance(to, "ann", 40);
  std::_Exit(0);
}

void check_contents(const books& of, inbox& receipts) {
  for (const char* text : {"ann +40", "latecomer +2", "ann doubled"}) receipts.expect(text);
  expect_balance(of, "ann", 80);
  expect_balance(of, "latecomer", 2);
  require(ask<bool>(of, cancel_interest{"bob"}) == true, "the timer that stays");
  require(ask<int64_t>(of, deposit{"ann", 1}) == int64_t{81}, "a new deposit");
  receipts.expect("ann +1");
}

// The entries of the first deposit, with the header of its session. A retry proposes them again.
frames first_round(const member_options& o) {
  const auto log = or_exit(storage::open_on_disk(o.data_dir, node_id(o.id)));
  frames round;
  for (const auto& b : or_exit(log->read(log_index(1), MiB(1))))
    for (auto entry : b->entries())
      if (round.empty() && message_in<deposit>(entry)) round.add_all(b->entries());
  require(round.size() == 2, "the log has the first deposit");
  return round;
}

void retry(raft node, const frames& round) {
  require(node.wait(until::role(node_role::leader), 60s).get() == waited::ok, "it leads");
  require(node.write_many(round).get().code == raft_errc::none, "a retry");
}

void open_actor(caf::actor_system& system, const member_options& o) {
  const frames round = first_round(o);
  inbox receipts(system);
  const books opened = or_exit(spawn_replicated<ledger>(system, receipts.receiver()));
  retry(*node_of(opened), round);
  check_contents(opened, receipts);
  std::vector<int64_t> deposits;
  for (auto feed = node_of(opened)->subscribe(log_index(1)); deposits.size() < 3;) {
    const entry_slice slice = feed.next(60s).get();
    require(!slice.commands.empty(), "subscribe");
    for (const auto& entry : slice.commands)
      if (const auto d = message_in<deposit>(entry.command)) deposits.push_back(d->cents);
  }
  require(deposits == std::vector<int64_t>{40, 2, 1}, "subscribers get no retry");
  require(node_of(opened)->shutdown(), "shutdown");
}

void write_host(caf::actor_system& system, const member_options& o) {
  const inbox unread(system);
  const auto host = or_exit(start_group_host(system, o, {kind_of<ledger>(unread.receiver())}));
  require(host.create("empty", "ledger"));
  require(host.create("removed", "ledger"));
  require(host.remove("removed"));
  const books shop = or_exit(spawn_replicated<ledger>(host, "shop"));
  write_first(shop, or_exit(host.find("shop")));
  write_rest(shop, or_exit(host.find("shop")));
}

void open_host(caf::actor_system& system, const member_options& o) {
  inbox receipts(system);
  auto host = or_exit(start_group_host(system, o, {kind_of<ledger>(receipts.receiver())}));
  require(host.group_names() == std::vector<std::string>{"empty", "shop"}, "the catalog");
  check_contents(or_exit(connect<ledger>(host, "shop")), receipts);
  expect_balance(or_exit(connect<ledger>(host, "empty")), "ann", 0);
  expect_balance(or_exit(spawn_replicated<ledger>(host, "removed")), "ann", 0);
  const client_options as_client{.connect_timeout = 60s, .request_timeout = 60s, .group = "shop"};
  expect_balance(or_exit(connect<ledger>(system, {o.address}, as_client)), "ann", 81);
  require(host.shutdown(), "shutdown");
}

// -- the other calls --

caf::behavior depositor(caf::event_based_actor* self, const books& to, uint64_t fencing_token) {
  self->request(to, 60s, deposit{fencing_token > 0 ? "leader" : "no token", 1})
      .then([](int64_t) {}, [](const caf::error&) {});
  return {[](caf::tick_atom) {}};
}

void use_an_actor(caf::actor_system& system, const member_options& o) {
  inbox receipts(system);
  const books local = or_exit(spawn_replicated<ledger>(system, o, receipts.receiver()));
  const books client = or_exit(connect<ledger>(system, {o.address}, {.connect_timeout = 60s}));
  require(!node_of(client), "a client has no node");
  require(ask<int64_t>(client, deposit{"ann", 3}) == int64_t{3}, "a client's write");
  receipts.expect("ann +3");
  const auto refused = ask<int64_t>(local, deposit{"ann", 0});
  require(!refused && refused.error() == caf::sec::invalid_argument, "a handler's error");
  require(!is_raft_error(refused.error()) && !to_text(refused.error()).empty(), "to_text");
  raft node = *node_of(local);
  await_version_1(node);
  require(ask<bool>(local, plan_interest{"ann", 1}) == true, "after");
  receipts.expect("ann doubled");
  expect_balance(client, "ann", 6);
  require(node.spawn_while_leading(depositor, local) == raft_errc::none, "spawn_while_leading");
  receipts.expect("leader +1");
  require(node.shutdown(), "shutdown");
}

void use_own_parts(caf::actor_system& system) {
  const inbox unread(system);
  node_options o;
  o.storage = std::make_shared<storage::memory_storage>();
  o.resolve = in_process_network::resolver_of(std::make_shared<in_process_network>());
  o.genesis = core::membership::of_majority({{o.id, "here"}});
  const books own = or_exit(spawn_replicated_on<ledger>(system, o, unread.receiver(), 60s));
  write_first(own, *node_of(own));
  require(node_of(own)->shutdown(), "shutdown");

  frames commands, results;
  commands.add(entry_of(deposit{"ann", 1}));
  machine_of<ledger>()->apply(log_index(1), commands, results);
  require(results.size() == 1 && message_in<deposit>(*commands.begin())->cents == 1, "machine_of");
}

void use_hosts(caf::actor_system& system) {
  const inbox unread(system);
  const auto network = std::make_shared<in_process_network>();
  const node_id one(1), two(2);
  std::vector<group_host> hosts;
  for (const node_id id : {one, two}) {
    group_host_options o;
    o.id = id;
    o.cluster = {{one, "one"}, {two, "two"}};
    o.address = o.cluster.at(id);
    o.kinds = {kind_of<ledger>(unread.receiver()),
               group_kind{"plain", [](const std::string&) { return machine_of<ledger>(); }}};
    o.storage = storage::groups_in_memory();
    o.resolve = in_process_network::resolver_of(network);
    o.budgets = host_budgets{.memory = MiB(16), .log_space = MiB(64)};
    o.disk_threads = 1;
    o.balance_leaders = false;
    hosts.push_back(or_exit(start_group_host(system, std::move(o))));
    network->add(hosts.back().id(), hosts.back().server());
  }
  const group_host &first = hosts[0], &second = hosts[1];
  require(first.create("other", "plain", {{two, "two"}}, 60s));
  require(second.kind_of("other") == "plain", "kind_of");
  const books shop = or_exit(spawn_replicated<ledger>(first, "shop", {{one, "one"}}));
  write_first(shop, or_exit(first.find("shop")));
  require(first.move_replica("shop", one, two, 60s));
  require(absl::IsNotFound(first.find("shop").status()), "the replica has moved");
  expect_balance(shop, "ann", 40);
  require(second.add_replica("shop", one, 60s));
  require(or_exit(first.find("shop")).id() == one, "add_replica");
  require(second.remove_replica("shop", one, 60s));
  require(first.hosts().size() == 2 && !first.disk().full, "hosts");
  const std::string text = prometheus_text(second, group_series::each);
  require(text.find("\ntroupe_groups 2\n") != std::string::npos, "prometheus_text");
  for (group_host& host : hosts) require(host.shutdown(), "shutdown");
}

void use(caf::actor_system& system, const member_options& o) {
  use_an_actor(system, o);
  use_own_parts(system);
  use_hosts(system);
}

void caf_main(caf::actor_system& system, const host_config& config) {
  const std::map<std::string, void (*)(caf::actor_system&, const member_options&)> modes{
      {"use", use},
      {"write-host", write_host},
      {"open-actor", open_actor},
      {"open-host", open_host},
  };
  require(config.remainder.size() == 1 && modes.contains(config.remainder[0]), "a known mode");
  modes.at(config.remainder[0])(system, or_exit(options_of(config)));
}
CAF_MAIN()
