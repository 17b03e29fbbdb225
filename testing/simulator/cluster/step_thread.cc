#include "testing/simulator/cluster/step_thread.h"

#include <utility>

namespace troupe::sim {

// A turn without a step ends the thread.
step_thread::~step_thread() { give_turn(/*to_thread=*/true); }

void step_thread::start(std::function<void()> step) {
  step_ = std::move(step);
  resume();
}

void step_thread::run() {
  for (await_turn(/*of_thread=*/true); has_step(); suspend()) {
    step_();
    step_ = nullptr;
  }
}

void step_thread::give_turn(bool to_thread) {
  std::unique_lock lock(mutex_);
  is_turn_of_thread_ = to_thread;
  lock.unlock();
  turn_changed_.notify_one();
}

void step_thread::await_turn(bool of_thread) {
  std::unique_lock lock(mutex_);
  turn_changed_.wait(lock, [&] { return is_turn_of_thread_ == of_thread; });
}

void step_thread::pass_turn(bool to_thread) {
  give_turn(to_thread);
  await_turn(!to_thread);
}

}  // namespace troupe::sim
