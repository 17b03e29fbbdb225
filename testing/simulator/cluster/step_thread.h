// A thread for a step of an actor, so that the step can be suspended halfway.
//
// It runs only while its caller waits, so the seed still decides every order. It is a real thread
// because the product keeps the activity of a running machine in thread-local variables.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>

namespace troupe::sim {

class step_thread {
 public:
  step_thread() = default;
  // Its last step must have ended.
  ~step_thread();
  step_thread(const step_thread&) = delete;
  step_thread& operator=(const step_thread&) = delete;

  // These two return when the step has ended or is suspended.
  void start(std::function<void()> step);
  void resume() { pass_turn(/*to_thread=*/true); }
  // Called by the step.
  void suspend() { pass_turn(/*to_thread=*/false); }
  bool has_step() const { return step_ != nullptr; }

 private:
  void run();
  void give_turn(bool to_thread);
  void await_turn(bool of_thread);
  void pass_turn(bool to_thread);

  std::function<void()> step_;
  std::mutex mutex_;
  std::condition_variable turn_changed_;
  bool is_turn_of_thread_ = false;
  std::jthread thread_{[this] { run(); }};
};

}  // namespace troupe::sim
