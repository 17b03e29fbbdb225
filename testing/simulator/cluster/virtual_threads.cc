#include "testing/simulator/cluster/virtual_threads.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "caf/send.hpp"
#include "proto/trace.h"
#include "testing/simulator/cluster/faulty_link.h"

namespace troupe::sim {
namespace {

struct process_killed : std::exception {};

caf::behavior run_arrivals() {
  return {[](const arrival& a) { a.happens(); }};
}

}  // namespace

virtual_threads::virtual_threads(caf::actor_system& system)
    : system_(system), actor_(system.spawn(run_arrivals)) {}

// The newest first, since a thread waits for those that it has launched.
void virtual_threads::kill() {
  caf::anon_send_exit(std::exchange(actor_, nullptr), caf::exit_reason::kill);
  while (!threads_.empty()) resume(thread_ptr(threads_.back()));
}

absl::Status virtual_threads::launch(caf::actor_system& /*system*/, const char* name,
                                     std::function<void()> run) {
  if (!actor_) return absl::UnavailableError("the process has ended");
  auto& t = *threads_.emplace_back(std::make_shared<thread_state>());
  t.thread = std::jthread([this, &t, name, run = std::move(run)]() mutable {
    await_turn(t);
    try {
      std::exchange(run, nullptr)();
    } catch (const process_killed&) {
      TROUPE_EVENT(trace) << "SIM " << name << " ends with its process";
    }
    t.has_ended = true;
    end_turn();
  });
  caf::anon_send(actor_, arrival{resumer_of(threads_.back())});
  return absl::OkStatus();
}

// -- blocking -------------------------------------------------------------------------------------

void virtual_threads::block_for(duration time) {
  self().delayed_send(actor_, time, arrival{resumer_of(running_)});
  block();
}

std::optional<admin_reply> virtual_threads::ask(const peer_actor& host, admin_request request,
                                                duration timeout) {
  const auto reply = std::make_shared<std::optional<admin_reply>>();
  const auto go_on = resumer_of(running_);
  self()
      .request(host, timeout, std::move(request))
      .then(
          [reply, go_on](const admin_reply& got) {
            *reply = got;
            go_on();
          },
          [go_on](const caf::error&) { go_on(); });
  block();
  return *reply;
}

caf::event_based_actor& virtual_threads::self() const {
  if (!actor_) throw process_killed();
  return *static_cast<caf::event_based_actor*>(caf::actor_cast<caf::abstract_actor*>(actor_));
}

// -- taking turns ---------------------------------------------------------------------------------

std::function<void()> virtual_threads::resumer_of(const thread_ptr& t) {
  return [this, weak = std::weak_ptr(t)] {
    if (const auto alive = weak.lock()) resume(alive);
  };
}

void virtual_threads::resume(const thread_ptr& t) {
  std::unique_lock lock(mutex_);
  running_ = t;
  t->resumed.notify_one();
  blocked_.wait(lock, [this] { return !running_; });
  if (t->has_ended) threads_.remove(t);
}

void virtual_threads::await_turn(thread_state& t) {
  std::unique_lock lock(mutex_);
  t.resumed.wait(lock, [&] { return running_.get() == &t; });
}

void virtual_threads::end_turn() {
  const std::lock_guard lock(mutex_);
  running_ = nullptr;
  blocked_.notify_one();
}

void virtual_threads::block() {
  auto& own = *running_;
  end_turn();
  await_turn(own);
}

}  // namespace troupe::sim
