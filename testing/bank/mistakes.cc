// For mistakes_test.py: an account with bugs, as a replicated actor, or with ENTITIES set as
// entities. It reads the lines "VERB KEY BUG". OVERDRAFT and MENDED stand for edited handlers.
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <iostream>
#include <random>
#include <sstream>

#include "actors/entities.h"

// NOLINTNEXTLINE(concurrency-mt-unsafe): no thread sets a variable
bool is_set(const char* variable) { return std::getenv(variable) != nullptr; }

int64_t run_into(const std::string& bug) {
  if (is_set("MENDED")) return 0;
  if (bug == "throw") throw std::runtime_error("a bug");
  if (bug == "abort") std::abort();
  if (bug == "kill") return std::raise(SIGKILL);
  while (bug == "hang") ::pause();
  return bug == "random" ? std::random_device()() : 0;
}

struct act {
  std::string verb, bug;
};
struct look {
  std::string bug;
};
auto inspect(auto& f, act& m) { return TROUPE_FIELDS(f, m.verb, m.bug); }
auto inspect(auto& f, look& m) { return TROUPE_FIELDS(f, m.bug); }
TROUPE_MESSAGE_TYPES(200, act, look);

template <template <class> class Effects>
struct account {
  static constexpr std::string_view log_name = "account";
  static constexpr size_t shard_count = 2;
  using messages = troupe::types<act, look>;
  using timers = troupe::types<act>;
  using responses = troupe::types<troupe::response<act, int64_t>>;
  int64_t cents = 0;

  int64_t on(const act& m, Effects<account>& fx) {
    if (m.verb == "add") cents += 1 + run_into(m.bug);
    if (m.verb == "take" && (cents > 0 || is_set("OVERDRAFT"))) --cents;
    if (m.verb == "later") fx.after(std::chrono::milliseconds(300), act{"add", m.bug});
    if (m.verb == "many")
      for (int i = 0; i < 12; ++i) fx.after(std::chrono::milliseconds(300), act{"add", m.bug});
    if (m.verb == "pass") fx.call("other", act{"add", m.bug});
    return cents;
  }
  void on(const troupe::response<act, int64_t>& r) { cents += r.result ? 0 : 100; }
  int64_t on(const look& m) const { return cents + run_into(m.bug); }
  friend auto inspect(auto& f, account& a) { return TROUPE_FIELDS(f, a.cents); }
};

void read_lines(const caf::actor& to) {
  const caf::scoped_actor self(to.home_system());
  const auto ask = [&](const auto&... request) {
    self->request(to, caf::infinite, request...)
        .receive([](int64_t cents) { std::cout << cents << std::endl; },
                 [](const caf::error& e) { std::cout << troupe::to_text(e) << std::endl; });
  };
  for (std::string line, key; std::getline(std::cin, line);) {
    act m;
    std::istringstream(line) >> m.verb >> key >> m.bug;
    const auto ask_for_key = [&](const auto& what) {
      return is_set("ENTITIES") ? ask(key, what) : ask(what);
    };
    if (m.verb == "get")
      ask_for_key(look{m.bug});
    else
      ask_for_key(m);
  }
}

void serve(const auto& service, const auto& handle) {
  troupe::run_until_stopped(service,
                            {.work = [&] { read_lines(caf::actor_cast<caf::actor>(handle)); }});
}

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  if (is_set("ENTITIES")) {
    const auto [host, handle] =
        troupe::value_or_exit(troupe::spawn_entities<account<troupe::entity_effects>>(system));
    return serve(host, handle);
  }
  const auto handle =
      troupe::value_or_exit(troupe::spawn_replicated<account<troupe::effects>>(system));
  serve(handle, handle);
}
CAF_MAIN()
