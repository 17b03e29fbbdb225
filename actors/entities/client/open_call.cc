#include "actors/entities/client/open_call.h"

#include <deque>
#include <thread>
#include <utility>

#include "absl/strings/escaping.h"
#include "actors/protocol/recorder/machine_activity.h"
#include "actors/runtime/actor_thread.h"
#include "proto/check.h"
#include "proto/trace.h"

namespace troupe::entity_detail {
namespace {

// Answers arrive in the threads of actors and sockets, which a callback must not hold up. The queue
// has at most the callbacks that the program has left.
class callback_thread {
 public:
  // A callback may still run while the process exits, so the thread is never destroyed.
  static void post(std::move_only_function<void()> callback) {
    static auto& only = *new callback_thread;
    const std::scoped_lock lock(only.mutex_);
    only.queue_.push_back(std::move(callback));
    only.has_work_.notify_one();
  }

 private:
  [[noreturn]] void run() {
    for (;;) {
      std::unique_lock lock(mutex_);
      has_work_.wait(lock, [this] { return !queue_.empty(); });
      auto due = std::exchange(queue_, {});
      lock.unlock();
      for (; !due.empty(); due.pop_front()) run_one(due.front());
    }
  }

  // A callback that takes the value of a failed call must not end the host in its process.
  static void run_one(std::move_only_function<void()>& callback) try {
    callback();
  } catch (const std::exception& e) {
    TROUPE_EVENT(error) << "the callback of a call has thrown: " << absl::CHexEscape(e.what());
  }

  std::mutex mutex_;
  std::condition_variable has_work_;
  std::deque<std::move_only_function<void()>> queue_;
  std::thread thread_{[this] { run(); }};
};

}  // namespace

std::optional<call_error> refusal_in_handler() {
  if (machine_activity::current() == nullptr) return std::nullopt;
  return call_error{raft_errc::not_allowed, 0,
                    "a handler or workflow cannot use a client: use `fx.call` or `w.call`"};
}

void open_call::finish(call_answer answer) {
  const std::scoped_lock lock(mutex_);
  TROUPE_CHECK(!answer_, "a call has one answer");
  answer_ = std::move(answer);
  has_ended_.notify_all();
  for (auto& callback : std::exchange(callbacks_, {})) callback_thread::post(std::move(callback));
}

call_answer await_answer(open_call& call) {
  std::unique_lock lock(call.mutex_);
  auto refusal = refusal_in_handler();
  if (!refusal && !runtime::is_shared_by_actors)
    call.has_ended_.wait_until(lock, call.deadline_, [&] { return call.answer_.has_value(); });
  if (call.answer_) return *call.answer_;
  return std::unexpected(call_error{
      raft_errc::outcome_unknown, 0,
      refusal ? refusal->text : "get() blocks the actors' threads: use then() in an actor"});
}

void after_answer(open_call& call, std::move_only_function<void()> then) {
  const std::scoped_lock lock(call.mutex_);
  if (call.answer_)
    callback_thread::post(std::move(then));
  else
    call.callbacks_.push_back(std::move(then));
}

}  // namespace troupe::entity_detail
