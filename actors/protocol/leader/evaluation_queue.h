// Proposals that wait for machine::evaluate, the format_guard or the founders, and the requests
// behind them.
//
// The machine needs the state at the end of the log to evaluate a command. So the queue holds such
// a proposal until everything before it is applied. All proposals that it holds by then are
// evaluated in one call, and share one commit.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <vector>

#include "actors/protocol/leader/work_bound.h"
#include "actors/protocol/messages/messages.h"

namespace troupe {

inline constexpr size_t max_command_bytes = batch::max_size - (1 << 16);

class evaluation_queue {
 public:
  // Where requests go when they leave the queue.
  struct outputs {
    std::function<void(const propose&, route)> write;
    std::function<void(query)> read;
  };
  struct evaluation {
    log_time time;  // of all batches until the replacements are sealed
    instant began;
  };

  // `work` has the cost of the requests that the queue holds.
  evaluation_queue(work_bound& work, outputs to) : work_(work), to_(std::move(to)) {}

  bool empty() const { return held_.empty(); }
  size_t bytes_of_first() const { return empty() ? 0 : held_.front().what.commands.bytes().size(); }
  const std::optional<evaluation>& running() const { return running_; }
  void hold(propose m, route to) { held_.push_back({std::move(m), std::move(to)}); }
  // For an evaluation that no client has asked for.
  void hold_empty_proposal() {
    work_.add(work_bound::cost(0));
    hold(propose{}, route());
  }
  // Only behind a proposal.
  void hold(query q) { held_.back().reads.push_back(std::move(q)); }

  void on_sealed(const batch& b);
  void on_applied(log_index upto) { applied_ = upto; }
  log_index applied() const { return applied_; }

  bool may_begin() const { return !running_ && !empty() && applied_ >= barrier_; }
  // Whether a proposal waits for the next evaluation, and whether one still waits for the running
  // one.
  bool has_unevaluated() const { return held_.size() > evaluated_; }
  bool awaits_replacements() const { return evaluated_ > 0; }
  // Returns the commands to evaluate: those of the first proposals, until they have `enough` bytes.
  frames begin(evaluation e, byte_count enough);
  void replace(frames_view replacements);
  void refuse_evaluated(raft_errc why) { refuse(why, evaluated_); }
  void end() {
    running_.reset();
    evaluated_ = 0;
  }

  // Releases the first proposals that need no evaluation.
  void release_plain();
  // Refuses the first `count` proposals, and releases the reads behind them.
  void refuse(raft_errc why, size_t count = SIZE_MAX);
  // Refuses the reads too.
  void close(raft_errc why);

 private:
  struct proposal {
    propose what;
    route to;
    std::vector<query> reads = {};
  };

  void release_first();

  work_bound& work_;
  outputs to_;
  std::deque<proposal> held_;
  log_index barrier_;  // the last entry that may change the state of the machine
  log_index applied_;
  std::optional<evaluation> running_;
  size_t evaluated_ = 0;  // so many of the first proposals are in the running evaluation
};

}  // namespace troupe
