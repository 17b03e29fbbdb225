// What a pending_call shares with the thread that gets its answer. Thread safe.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <vector>

#include "actors/entities/client/pending_call.h"

namespace troupe::entity_detail {

class open_call {
 public:
  // The answer is due well before `deadline`, unless no thread is left to bring it.
  explicit open_call(std::chrono::steady_clock::time_point deadline) : deadline_(deadline) {}

  void finish(call_answer answer);

 private:
  friend call_answer await_answer(open_call& call);
  friend void after_answer(open_call& call, std::move_only_function<void()> then);

  const std::chrono::steady_clock::time_point deadline_;
  std::mutex mutex_;
  std::condition_variable has_ended_;
  std::optional<call_answer> answer_;
  std::vector<std::move_only_function<void()>> callbacks_;
};

// A handler holds its shard, so it must neither make a call nor wait for one.
std::optional<call_error> refusal_in_handler();

}  // namespace troupe::entity_detail
