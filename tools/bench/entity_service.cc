// For http_entities.py: a host of counters, or with --call a client that writes to them.
#include <atomic>
#include <iostream>
#include <random>
#include <thread>

#include "actors/entity.h"
#include "caf/event_based_actor.hpp"

struct add {
  int32_t n = 0;
  friend auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.n); }
};
struct counter {
  using messages = troupe::types<add>;
  using public_messages = messages;
  int64_t total = 0;

  int64_t on(const add& m) { return total += m.n; }
  friend auto inspect(auto& f, counter& c) { return TROUPE_FIELDS(f, c.total); }
};
TROUPE_MESSAGE_TYPES(200, add);

struct config : troupe::host_config {
  config() { opt_group(custom_options_, "global").add(call, "call", "the address of a host"); }
  std::string call;
};

std::atomic<int64_t> answers = 0;

void keep_adding(caf::event_based_actor* self, const troupe::entity_handle<counter>& to) {
  thread_local std::minstd_rand rng(std::random_device{}());
  self->request(to, caf::infinite, std::to_string(rng() % 10'000), add{1})
      .then(
          [self, to](int64_t /*total*/) {
            ++answers;
            keep_adding(self, to);
          },
          [](const caf::error& e) {
            troupe::exit_with_error(absl::UnknownError(troupe::to_text(e)));
          });
}

void caf_main(caf::actor_system& system, const config& given) {
  using namespace troupe;
  if (given.call.empty())
    return run_until_stopped(std::get<0>(value_or_exit(spawn_entities<counter>(system))));
  const auto counters = value_or_exit(connect_entities<counter>(system, {given.call}));
  for (int i = 0; i < 1024; ++i) system.spawn(keep_adding, counters);
  std::this_thread::sleep_for(std::chrono::seconds(1));
  const int64_t before = answers;
  std::this_thread::sleep_for(std::chrono::seconds(5));
  std::cout << (answers - before) / 5 << std::endl;
  std::_Exit(0);
}
CAF_MAIN()
