// A CAF program that was not written around Troupe. It loads its own modules, takes its settings
// from the command line, and publishes its own actors beside a replicated one.
//
// Each line of its input is answered by one line: "add N", "settings", "metrics", "secure",
// "block". With --connect it has no node, and is a client of the others.
#include <future>
#include <iostream>

#include "actors/prometheus/raft_metrics.h"
#include "actors/replicated.h"
#include "caf/io/all.hpp"
#include "caf/openssl/all.hpp"
#include "testing/host/messages.h"

namespace {

struct counter {
  using messages = troupe::types<add>;
  int64_t total = 0;

  int64_t on(const add& m) { return total += m.amount; }
};
auto inspect(auto& f, counter& c) { return f(c.total); }

// A client that is newer than the cluster.
struct newer_counter : counter {
  using messages = troupe::types<add, std::string>;
  using counter::on;
  void on(const std::string& /*m*/) { total = 0; }
};

struct config : caf::actor_system_config {
  config() {
    add_message_type<add>("add");
    opt_group(custom_options_, "global")
        .add(port, "port", "of the own actors: three in a row")
        .add(connect, "connect", "addresses of members");
    troupe::prepare_remote(*this);
    troupe::add_options(custom_options_);
  }

  uint16_t port = 0;
  std::vector<std::string> connect;
};

caf::behavior echo() {
  return {[](int x) { return x; }};
}

std::string ask(caf::actor_system& system, const auto& whom, auto message) {
  std::string text;
  caf::scoped_actor(system)
      ->request(whom, caf::infinite, message)
      .receive(
          [&](std::conditional_t<std::is_same_v<decltype(message), int>, int, int64_t> n) {
            text = std::to_string(n);
          },
          [&](const caf::error& e) { text = system.render(e); });
  return text;
}

std::string settings_of(caf::actor_system& system) {
  auto& scheduler = system.scheduler();
  return caf::deep_to_string(std::make_tuple(
      scheduler.num_workers(), scheduler.max_throughput(), std::string(typeid(scheduler).name()),
      get_or(system.config(), "middleman.connection-timeout", caf::timespan())));
}

void run_client(caf::actor_system& system, const config& c) {
  const auto total =
      troupe::connect<counter>(system, c.connect, {.connect_timeout = std::chrono::seconds(60)});
  if (!total.ok()) {
    std::cerr << total.status() << std::endl;
    std::_Exit(1);
  }
  std::cout << troupe::connect<newer_counter>(system, c.connect).status() << std::endl;
  for (add m; std::cin >> m.amount;) std::cout << ask(system, *total, m) << std::endl;
}

}  // namespace

void caf_main(caf::actor_system& system, const config& c) {
  if (!c.connect.empty()) return run_client(system, c);
  // Static, so the handle outlives the system.
  static const auto total = troupe::spawn_replicated<counter>(system);
  if (!total.ok()) {
    std::cerr << total.status() << std::endl;
    std::_Exit(1);
  }
  const auto own = system.spawn(echo);
  const uint16_t secure_port = c.port + 2;
  if (!caf::io::publish(own, c.port, "127.0.0.1", true) ||
      !caf::io::publish(*total, c.port + 1, "127.0.0.1", true) ||
      !caf::openssl::publish(own, secure_port, "127.0.0.1", true))
    std::_Exit(2);
  std::promise<void> end;
  for (std::string word; std::cin >> word;) {
    if (add m; word == "add" && std::cin >> m.amount) std::cout << ask(system, *total, m);
    if (word == "settings") std::cout << settings_of(system);
    if (word == "metrics")
      std::cout << caf::deep_to_string(troupe::prometheus_text(troupe::node_of(*total).value()));
    if (word == "secure") {
      const auto remote = caf::openssl::remote_actor(system, "127.0.0.1", secure_port);
      std::cout << (remote ? ask(system, *remote, 7) : system.render(remote.error()));
    }
    if (word == "block") {
      const auto ended = end.get_future().share();
      for (auto i = system.scheduler().num_workers(); i > 0; --i)
        system.spawn([ended] { ended.wait(); });
    }
    std::cout << std::endl;
  }
  end.set_value();
  caf::anon_send_exit(own, caf::exit_reason::user_shutdown);
}

CAF_MAIN(caf::io::middleman, caf::openssl::manager)
