// A call that is under way.
#pragma once

#include <coroutine>
#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "../../types/describe.h"
#include "call_error.h"

namespace troupe {
namespace entity_detail {

class open_call;
using call_answer = std::expected<std::string, call_error>;

call_answer await_answer(open_call& call);
// `then` runs on the callback thread of the process, so it may block and call again.
void after_answer(open_call& call, std::move_only_function<void()> then);

}  // namespace entity_detail

// `R` is what the handler returns. The call goes on if this is destroyed. Thread safe.
template <class R>
class [[nodiscard("the call may fail: use get(), then() or co_await")]] pending_call {
 public:
  using result = std::expected<R, call_error>;

  explicit pending_call(std::shared_ptr<entity_detail::open_call> call) : call_(std::move(call)) {}

  // Blocks the thread. In a handler or an actor it fails at once.
  [[nodiscard]] result get() const { return entity_detail::await_answer(*call_).and_then(decode); }
  // `done(result)` runs on one thread for all callbacks of the process, in the order of the
  // answers.
  template <std::invocable<result> Done>
  void then(Done done) const {
    entity_detail::after_answer(*call_,
                                [*this, done = std::move(done)]() mutable { done(this->get()); });
  }

  // A coroutine goes on in that thread too.
  static bool await_ready() { return false; }
  void await_suspend(std::coroutine_handle<> waiting) const {
    entity_detail::after_answer(*auto(call_), waiting);
  }
  result await_resume() const { return get(); }

 private:
  static result decode([[maybe_unused]] const std::string& bytes) {
    if constexpr (std::is_void_v<R>)
      return {};
    else if (auto value = codec::decode_stored<R>(bytes))
      return *std::move(value);
    return std::unexpected(call_error{raft_errc::outcome_unknown, 0, "the result cannot be read"});
  }

  std::shared_ptr<entity_detail::open_call> call_;
};

}  // namespace troupe
