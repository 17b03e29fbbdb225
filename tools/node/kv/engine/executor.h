// Runs commands within the limits of the cluster: each has a budget, beyond which it changes
// nothing, and the data has a quota. It also removes garbage as fast as commands make it.
//
// Entries of version 0 have none of these limits; queries always have a budget. One thread at a
// time.
#pragma once

#include "absl/functional/function_ref.h"
#include "tools/node/kv/engine/call.h"
#include "tools/node/kv/engine/state.h"
#include "tools/node/kv/store/buffered.h"

namespace troupe::kv {

class executor {
 public:
  // All outlive this object. It sets context::data.
  executor(store& data, engine_state& state, context& c)
      : data_(data),
        state_(state),
        limits_(state.limits),
        context_(c),
        buffer_(data, buffered_database::spilling::allowed) {
    context_.data = &data_;
  }

  // `in_log`: every replica runs it.
  void run(const invocation& i, reply_builder& reply, bool in_log);
  // Calls `commands`, which runs some, and keeps their changes if it returns true. Returns whether
  // they were kept; if a limit prevented that, `reply` says so. Inside another such call, that one
  // decides. `beyond_quota`: these commands may add data over the quota.
  bool atomically(absl::FunctionRef<bool()> commands, reply_builder& reply,
                  bool beyond_quota = false);

  // Removes some of what has expired or was dropped.
  void collect_garbage();
  bool has_garbage() const { return has_dropped_pages() || has_flushed_keys(); }

  // Grows by the work of each command (meter.h).
  uint64_t work() const { return work_; }
  uint64_t evicted() const { return evicted_; }
  uint64_t expired() const { return expired_; }
  // Whether a command that adds data would be refused.
  bool is_full() const;

 private:
  bool buffered(absl::FunctionRef<bool()> commands, reply_builder& reply);
  bool over_quota() const;
  bool make_room();
  size_t evict_some();
  bool has_dropped_pages() const;
  bool has_flushed_keys() const;
  void notify_removal(char letter, std::string_view event, std::string_view stored);
  void remove_overdue_fields();
  uint64_t remove_overdue_fields_of(const std::string& stored);
  void remove_dropped(size_t most);
  void pay_for_pages(uint64_t added_before);

  store& data_;
  engine_state& state_;
  const quotas& limits_;
  context& context_;
  buffered_database buffer_;
  bool grows_ = false;  // a command of the transaction may add data
  uint64_t work_ = 0, evicted_ = 0, expired_ = 0;
};

// Runs a command on an empty database, for the error that its words give.
void dry_run(const invocation& i, reply_builder& reply);

}  // namespace troupe::kv
