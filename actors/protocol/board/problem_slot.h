// One source's part of metrics::machine.problem, which `ctl health` shows. Each source has a slot
// of its own, so that it erases no other's report, and its report ends with it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "observed.h"

namespace troupe {

// One thread at a time may use it. It does not keep the node running.
class problem_slot {
 public:
  explicit problem_slot(std::shared_ptr<observed> board)
      : board_(std::move(board)), key_(board_->new_problem_key()) {}
  problem_slot(problem_slot&&) = default;
  ~problem_slot() {
    if (board_) set("");
  }

  // Replaces this slot's report. Empty: there is no problem.
  void set(std::string text) {
    if (text == text_) return;
    text_ = std::move(text);
    board_->post_problem(key_, text_);
  }

 private:
  std::shared_ptr<observed> board_;
  uint64_t key_;
  std::string text_;
};

}  // namespace troupe
