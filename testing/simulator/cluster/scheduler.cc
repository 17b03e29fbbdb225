#include "testing/simulator/cluster/scheduler.h"

#include <algorithm>

#include <xxhash.h>

#include "actors/node.h"
#include "caf/actor_registry.hpp"
#include "caf/local_actor.hpp"
#include "proto/check.h"
#include "proto/trace.h"
#include "testing/simulator/cluster/step_thread.h"

namespace troupe::sim {
namespace {

// Null for any other job. A dynamic_cast would take a seventh of a simulation's time.
caf::scheduled_actor* actor_of(caf::resumable* job) {
  const auto kind = job->subtype();
  const bool is_actor = kind == caf::resumable::scheduled_actor || kind == caf::resumable::io_actor;
  return is_actor ? static_cast<caf::scheduled_actor*>(job) : nullptr;
}

}  // namespace

struct scheduler::config : caf::actor_system_config {
  explicit config(const setup& also) {
    prepare(*this);
    if (also) also(*this);
  }
};

// A step that may spend time. While it is suspended, its actor is not among the jobs.
struct scheduler::long_step {
  step_thread thread;
  caf::actor_id actor = 0;
  std::string_view name;
  instant resumes_at;
};

scheduler::scheduler(dice& chance, const setup& also)
    : chance_(chance),
      config_(std::make_unique<config>(also)),
      virtual_(std::make_unique<compat::virtual_system>(*config_)) {}

scheduler::~scheduler() { drain(); }

void scheduler::drain() {
  paused_.clear();
  slow_.clear();
  may_spend_ = nullptr;
  for (auto& step : long_steps_)
    if (step.thread.has_step()) resume_long_step(step);
  virtual_->drain();
}

instant scheduler::now() { return virtual_->now(); }

caf::actor_id scheduler::step(instant limit) {
  ++steps_;
  if (auto* due = due_long_step()) {
    resume_long_step(*due);
    return last_actor_;
  }
  const bool idle = all_quick() ? !virtual_->has_job() : ready().empty();
  if (idle || chance_.chance(impatience_)) {
    move_time(limit);
    return 0;
  }
  return run_one();
}

std::vector<size_t> scheduler::ready() {
  std::vector<size_t> positions;
  for (size_t i = 0; i < virtual_->jobs().size(); ++i) {
    auto* actor = actor_of(virtual_->jobs()[i]);
    const bool waits = actor != nullptr && (paused_.contains(actor->id()) || is_busy(*actor));
    if (!waits) positions.push_back(i);
  }
  return positions;
}

bool scheduler::is_busy(caf::scheduled_actor& actor) {
  const auto slow = slow_.find(actor.id());
  if (slow == slow_.end()) return false;
  auto& done = slow->second.done;
  if (!done) done = now() + slow->second.next(actor);
  return now() < *done;
}

void scheduler::move_time(instant limit) {
  for (const auto& [id, slow] : slow_)
    if (slow.done && *slow.done > now()) limit = std::min(limit, *slow.done);
  for (const auto& step : long_steps_)
    if (step.resumes_at > now()) limit = std::min(limit, step.resumes_at);
  if (const auto due = virtual_->next_timeout(); !due || *due > limit)
    virtual_->set_time(std::max(now(), limit));
  else
    virtual_->trigger_timeout();
  note(static_cast<uint64_t>(now().time_since_epoch().count()));
}

caf::actor_id scheduler::run_one() {
  auto& jobs = virtual_->jobs();
  const auto may_run = all_quick() ? std::vector<size_t>() : ready();
  const auto at = all_quick() ? chance_.below(jobs.size()) : chance_.one_of(may_run);
  const auto chosen = jobs.begin() + static_cast<ptrdiff_t>(at);
  std::rotate(jobs.begin(), chosen, chosen + 1);
  auto* actor = actor_of(jobs.front());
  const auto id = actor == nullptr ? caf::actor_id(1) : actor->id();
  note_step(id, actor == nullptr ? "?" : actor->name());
  if (const auto slow = slow_.find(id); slow != slow_.end()) slow->second.done.reset();
  if (actor != nullptr && may_spend_ && may_spend_(*actor))
    start_long_step();
  else
    run_first_job();
  return id;
}

void scheduler::note_step(caf::actor_id actor, std::string_view name) {
  last_actor_ = actor;
  last_name_ = name;
  note(actor);
  note(XXH3_64bits(name.data(), name.size()));
}

void scheduler::run_first_job() {
  TROUPE_SPAN(trace, "step",
              last_name_ << '#' << last_actor_ << " t=" << now().time_since_epoch().count() / 1000);
  TROUPE_EVENT(trace) << "runs";
  virtual_->run_once();
}

void scheduler::start_long_step() {
  const auto ended =
      std::ranges::find_if(long_steps_, [](const long_step& s) { return !s.thread.has_step(); });
  auto& step = ended != long_steps_.end() ? *ended : long_steps_.emplace_back();
  step.actor = last_actor_;
  step.name = last_name_;
  running_ = &step;
  step.thread.start([this] { run_first_job(); });
  running_ = nullptr;
}

void scheduler::spend(duration time) {
  if (!may_spend_) return;
  TROUPE_CHECK(running_ != nullptr, "only a step that was allowed to spends time");
  running_->resumes_at = now() + time;
  running_->thread.suspend();
  TROUPE_EVENT(trace) << "goes on at t=" << now().time_since_epoch().count() / 1000;
}

scheduler::long_step* scheduler::due_long_step() {
  for (auto& step : long_steps_)
    if (step.thread.has_step() && step.resumes_at <= now() && !paused_.contains(step.actor))
      return &step;
  return nullptr;
}

void scheduler::resume_long_step(long_step& step) {
  note_step(step.actor, step.name);
  running_ = &step;
  step.thread.resume();
  running_ = nullptr;
}

void scheduler::note(uint64_t fact) {
  trace_ = (trace_ ^ fact) * 0x9e3779b97f4a7c15;
  trace_ ^= trace_ >> 29;
}

}  // namespace troupe::sim
