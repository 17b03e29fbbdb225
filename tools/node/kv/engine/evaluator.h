// At the leader: replaces the scripts in some entries by their effects (machine::evaluate).
//
// All changes go to a buffer that is discarded at the end. Other writes run there too, so that a
// later script sees them. That is only a forecast, which leaves out sessions and quotas. If it was
// wrong, replicas notice, nothing happens, and the gateway sends the script again.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "proto/frames.h"
#include "tools/node/kv/engine/opcodes.h"
#include "tools/node/kv/engine/script_run.h"
#include "tools/node/kv/engine/state.h"
#include "tools/node/kv/store/buffered.h"

namespace troupe::kv {

class evaluator {
 public:
  // `now` has the state, and the offset. All of these, and all entries, outlive this object.
  evaluator(const services& with, const engine_state& state, const context& now, log_time time);

  // Adds the entry, or what takes its place.
  void add(std::string_view bytes, frames& replacements);
  // The reply to a script that only reads.
  std::string answer(const entry& script);

 private:
  using clock = std::chrono::steady_clock;

  std::string replace_in_pipeline(entry whole);
  std::string replace_in_transaction(entry whole);
  script_run run(const entry& script);
  bool can_run();
  bool is_over_budget();
  std::chrono::milliseconds time_limit() const;
  void forecast(const entry& e);
  void begin_command();

  const services& with_;
  const engine_state& state_;
  buffered_database all_;                                // the changes so far
  buffered_database one_{static_cast<database&>(all_)};  // those of one script or command
  context context_;
  decoder decoder_;
  std::vector<entry> writes_;  // that have not run yet: only a script behind them needs that
  const clock::time_point began_ = clock::now();
  uint64_t scripts_ = 0;
  size_t bytes_ = 0;  // of all effects
  bool stopped_ = false;
  bool keeps_last_ = false;  // `one_` has changes for `all_`, which only a later script needs
};

}  // namespace troupe::kv
