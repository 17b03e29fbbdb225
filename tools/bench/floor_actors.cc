// The least that one write after another can cost on CAF: the actors of three nodes in one process,
// which only pass a number on. Prints the writes a second.
//
//   client ─► leader ─► log store ─► leader ─► machine ─► client
//               └─► replicator ─► follower ─► log store, and the same way back (twice)
#include <array>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <future>
#include <memory>
#include <vector>

#include "actors/node.h"
#include "actors/remote.h"
#include "actors/runtime/compat/system.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"

namespace {

// The number of a write, on its way to the log stores and back.
using entry = uint32_t;
using ack = uint64_t;

constexpr entry writes = 100'000;

// Passes entries to `next`, and acknowledgements to `previous`. Without `next` it is a log store.
caf::behavior stage(caf::event_based_actor* self, const caf::actor& previous, int behind) {
  const auto next =
      behind > 0 ? self->spawn<caf::linked>(stage, caf::actor(self), behind - 1) : caf::actor();
  return {[=](entry n) {
            if (next)
              self->send(next, n);
            else
              self->send(previous, ack{n});
          },
          [=](ack n) { self->send(previous, n); }};
}

caf::behavior leader(caf::event_based_actor* self, const caf::actor& client) {
  const auto machine = self->spawn<caf::linked>(stage, client, 0);
  std::array<caf::actor, 3> replicas;
  for (size_t i = 0; i < replicas.size(); ++i)
    replicas[i] = self->spawn<caf::linked>(stage, caf::actor(self), i == 0 ? 0 : 2);
  const auto acks = std::make_shared<std::vector<uint8_t>>(writes);
  return {[=](entry n) {
            for (const auto& replica : replicas) self->send(replica, n);
          },
          [=](ack n) {
            if (++acks->at(n) == 2) self->send(machine, static_cast<entry>(n));
          }};
}

caf::behavior client(caf::event_based_actor* self, std::promise<void>* done) {
  const auto to = self->spawn<caf::linked>(leader, caf::actor(self));
  self->send(to, entry{0});
  return {[=](ack n) {
    if (n + 1 < writes) return self->send(to, static_cast<entry>(n + 1));
    done->set_value();
    self->quit(caf::exit_reason::user_shutdown);
  }};
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): the runtime prints it and ends the program
int main() {
  caf::actor_system_config config;
  troupe::prepare(config);
  troupe::tune(config);
  config.set(troupe::compat::setting("scheduler.max-threads"), size_t{1});
  std::promise<void> done;
  caf::actor_system system(config);
  const auto start = std::chrono::steady_clock::now();
  system.spawn(client, &done);
  done.get_future().wait();
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - start;
  std::printf("%.0f\n", writes / took.count());
}
