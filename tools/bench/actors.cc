#include "tools/bench/actors.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>

namespace troupe::bench {
namespace {

using steady = std::chrono::steady_clock;

// At most one latency of so many is measured, since reading the clock costs a part of a request.
constexpr uint64_t min_sample_every = 8;

struct caller {
  caf::event_based_actor* self = nullptr;
  replicated<put_counter> target;
  put message;
  size_t batch = 1;
  uint64_t rounds = 0;
  uint64_t sample_every = 1;
  size_t outstanding = 0;
  steady::time_point sent;
  measured result;

  void send() {
    if (rounds-- == 0) return;
    if (rounds % sample_every == 0) sent = steady::now();
    for (outstanding = 0; outstanding < batch; ++outstanding)
      self->request(target, caf::infinite, message)
          .then([this](uint64_t) { on_response(); },
                [this](const caf::error&) {
                  ++result.failures;
                  on_response();
                });
  }

  void on_response() {
    ++result.operations;
    if (--outstanding > 0) return;
    if (rounds % sample_every == 0)
      result.latencies.push_back(static_cast<uint64_t>((steady::now() - sent).count()));
    send();
  }
};

}  // namespace

replicated<put_counter> spawn_unreplicated(caf::actor_system& system) {
  return system.spawn([]() -> replicated<put_counter>::behavior_type {
    return {[state = put_counter()](const put& m) mutable { return state.on(m); }};
  });
}

measured run(const std::vector<replicated<put_counter>>& targets, const work& w) {
  const auto rounds = std::max<uint64_t>(1, w.operations / w.clients / w.batch);
  std::vector<caller> callers(w.clients, {nullptr,
                                          {},
                                          {std::string(w.value_bytes, 'x')},
                                          w.batch,
                                          rounds,
                                          std::max(min_sample_every, w.sample_every())});
  for (size_t i = 0; i < callers.size(); ++i) callers[i].target = targets[i % targets.size()];
  const caf::scoped_actor self(targets[0].home_system());
  const std::vector<int> process = {::getpid()};
  const auto before = usage_of(process);
  const auto start = steady::now();
  std::vector<caf::actor> actors;
  actors.reserve(callers.size());
  for (auto& c : callers)
    actors.push_back(c.target.home_system().spawn([&c](caf::event_based_actor* actor) {
      c.self = actor;
      c.send();
    }));
  self->wait_for(actors);
  measured m;
  m.seconds = std::chrono::duration<double>(steady::now() - start).count();
  m.used = usage_of(process);
  m.used.cpu_seconds -= before.cpu_seconds;
  for (const auto& c : callers) {
    m.operations += c.result.operations;
    m.failures += c.result.failures;
    m.latencies.insert(m.latencies.end(), c.result.latencies.begin(), c.result.latencies.end());
  }
  std::ranges::sort(m.latencies);
  return m;
}

}  // namespace troupe::bench
