// A CAF program that has its own port and remote actors, and adds a replicated counter to them.
// It reads the lines "add 5" and "ping PORT".
//   one_port --port=7301 --troupe.id=1 --troupe.data-dir=DIR
//            --troupe.cluster=1=127.0.0.1:7301,2=127.0.0.1:7302,3=127.0.0.1:7303
#include <iostream>

#include <caf/event_based_actor.hpp>
#include <caf/io/middleman.hpp>
#include <troupe/actors/replicated_actor.h>

struct add {
  int64_t amount = 0;
};
struct counter {
  using messages = troupe::types<add>;
  int64_t total = 0;

  int64_t on(const add& m) { return total += m.amount; }
};
auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.amount); }
auto inspect(auto& f, counter& c) { return TROUPE_FIELDS(f, c.total); }
TROUPE_MESSAGE_TYPES(200, add);

struct config : troupe::host_config {
  config() { opt_group(custom_options_, "global").add(port, "port", "the program's only port"); }
  int64_t port = 0;
};

caf::behavior pong() {
  return {[](int64_t n) { return n; }};
}

void read_lines(caf::actor_system& system, const troupe::replicated<counter>& total) {
  const caf::scoped_actor self(system);
  const auto print = [](int64_t n) { std::cout << n << std::endl; };
  const auto complain = [](const caf::error& e) { std::cout << troupe::to_text(e) << std::endl; };
  int64_t n = 0;
  for (std::string verb; std::cin >> verb >> n;) {
    if (verb == "add")
      self->request(total, caf::infinite, add{n}).receive(print, complain);
    else if (auto peer = system.middleman().remote_actor("127.0.0.1", static_cast<uint16_t>(n)))
      self->request(*peer, std::chrono::seconds(10), n).receive(print, complain);
    else
      complain(peer.error());
  }
}

void caf_main(caf::actor_system& system, const config& settings) {
  const auto own = system.spawn<caf::hidden>(pong);
  if (!system.middleman().publish(own, static_cast<uint16_t>(settings.port), "127.0.0.1", true))
    troupe::exit_with_error(absl::UnavailableError("cannot listen"));

  auto options = troupe::value_or_exit(troupe::options_of(settings));
  options.network = {.kind = troupe::network_kind::middleman, .shares_port = true};
  const auto total = troupe::value_or_exit(troupe::spawn_replicated<counter>(system, options));
  troupe::run_until_stopped(total, {.console = [&] { read_lines(system, total); }});
  caf::anon_send_exit(own, caf::exit_reason::user_shutdown);
}
CAF_MAIN()
