// The commands of one connection on their way through the node.
//
// Replies come in the order of the requests. Consecutive requests of one kind form a run, which is
// one action. Runs are issued in order:
//   - a write run follows outstanding write runs at once: the way to the leader keeps their order;
//   - a linearizable read follows outstanding writes at once: the leader's read index covers all
//     that it received before; any other read waits for them, so that it sees its connection's
//     writes;
//   - a write waits for outstanding reads, which must not see it;
//   - a write behind reads that are not issued yet makes one write run with them, a pipeline
//     (pipeline.h). So does a write that returns a value. Everything after a pipeline waits for it,
//     since a part of it may have to be issued again;
//   - an admin request waits for everything before it, and everything after it waits for it. Only
//     subscriptions follow each other at once, since clients do not await their replies.
// A transaction is a write run of its own. With scripts, everything after it waits as for a
// pipeline. With users, everything waits behind a run with SESSION, and a run is issued, or issued
// again, only if its user still has the rights for all of it.
//
// Reads, and writes that return a value, are issued when reply_budget.h has granted their replies.
// Of the runs of reads, only the oldest waits for the budget. The runs after it hold next to
// nothing, so no two connections wait for each other.
//
// One thread at a time.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/node/gateway/connection/action.h"
#include "tools/node/gateway/connection/blocking_command.h"
#include "tools/node/gateway/connection/output_buffer.h"
#include "tools/node/gateway/connection/reply_budget.h"
#include "tools/node/gateway/connection/session_owners.h"
#include "tools/node/gateway/connection/transaction.h"
#include "tools/node/gateway/connection/watch.h"

namespace troupe::redis {

class run_queue {
 public:
  // All of these outlive it.
  run_queue(const connection_limits& limits, const client& who, const current_users* users,
            watch& watched, output_buffer& output);

  // A write, a read or an admin request.
  void add(request& r);
  // The same without a look at the user, who has just logged out.
  void add_reset(const request& r);
  void add_watch(const request& r);
  void add_transaction(transaction::proposal whole, const required_rights& needs, bool in_session);
  // Those of the gateway, in the client's protocol.
  void add_reply(std::string_view reply);
  void add_error(std::string_view text);

  // Marks the last reply that was asked for. The mark is passed when that is in the output.
  void mark() { (runs_.empty() ? marks_passed_ : runs_.back().mark) = ++marks_; }
  uint64_t marks() const { return marks_; }
  uint64_t marks_passed() const { return marks_passed_; }

  std::vector<action> take_actions();

  // The run succeeded. `replies` holds one RESP2 reply for each of its commands, or one for an
  // admin request; of reads, only the replies that fit. Any other number counts as an unknown
  // outcome. This and the next two return false, and change nothing, when `id` is not outstanding.
  bool on_results(ticket id, frames_view replies);
  // The run failed: each of its commands gets an error. An empty `detail` gives the failure's usual
  // text.
  bool on_failure(ticket id, failure why, std::string_view detail = {});
  // The run of reads was not looked at, because others' answers took the room. It is asked again.
  bool on_passed_over(ticket id);

  // Call it every second or so. True: the users have changed while commands wait, so call
  // take_actions().
  bool on_tick();

  // Of a client that waits for elements, as after BLPOP on an empty list; else null. Call one of
  // these when the client is invited (kv/engine/lines.h), or when its time is over.
  const blocking_command* awaited() const { return blocking_.waits() ? &blocking_ : nullptr; }
  void try_again() { blocking_.on_invited(); }
  void offer(kv::stream_reply reply) { blocking_.offer(std::move(reply)); }
  void end_wait(std::string_view reply = resp::nil_array_reply);
  // For a client that may have hung up.
  void end_all_waits() { blocking_.forbid_waits(), end_wait(); }
  // Whether the last run is a command that may wait.
  bool blocks() const { return blocking_.on(); }

  bool empty() const { return runs_.empty(); }
  size_t outstanding() const { return out_.writes + reads_.size() + out_.admins; }
  bool is_subscribing() const { return out_.admins != 0 && out_.subscriptions; }
  // Whether the last transaction has got the replies of its commands.
  bool transaction_applied() const { return applied_; }
  bool all_issued() const { return next_to_issue_ == next_id_; }
  size_t request_bytes() const { return request_bytes_; }

 private:
  enum class state : uint8_t { waiting, issued, answered };
  struct run {
    request_kind kind = request_kind::local;
    state is = state::waiting;
    action todo;         // a read or pipeline keeps it until all its replies came
    uint32_t count = 0;  // commands without a reply
    size_t bytes = 0;
    size_t skip = 0;     // of todo.commands: bytes of those that were answered
    uint32_t asked = 0;  // of a read or pipeline: commands under way
    reply_budget::share room;
    size_t answers = 0;  // bound on the bytes of values that its writes return
    std::string reply;
    int protocol = 2;
    bool silent = false;  // CLIENT REPLY: its replies are dropped
    uint64_t mark = 0;
    std::string again;  // its only command, if that may have to be asked again
    std::optional<transaction::proposal> whole;  // of a transaction
    bool is_watch = false, is_pipeline = false, has_scripts = false;
    uint32_t conflicts = 0;          // of a script, in a row
    bool frees = true;               // all its writes do
    std::shared_ptr<permit> rights;  // null without users; the parts of a split pipeline share it

    frames_view rest() const { return {todo.commands.view().bytes().substr(skip), count}; }
  };

  bool is_silent() const { return client_.replies != reply_mode::on; }
  run& begin_run(request_kind kind);
  run& begin_lone_run(request_kind kind, std::string_view command, const required_rights& needs);
  bool asks_again(run& r, std::string_view reply);
  bool accept_offer(run& r, std::vector<action>& actions);
  bool joins(const run& back, const request& r) const;
  bool may_issue(const run& next) const;
  void issue(run& next, std::vector<action>& actions);
  reply_budget::portion portion_of(const run& r) const;
  bool ask(run& r, std::vector<action>& actions);
  bool find_room(run& r);
  void take_replies(run& r, frames_view replies);
  void on_pipeline(run& r, std::string_view result);
  void take_back(run& r);
  void split(run& r);
  run& at(ticket id) { return runs_[id - runs_.front().todo.id]; }
  run* find_issued(ticket id);
  void append(run& r, std::string_view reply);
  void fail(run& r, std::string_view error);
  void settle(run& r);
  void flush();

  // With users only.
  void require(run& r, const required_rights& needs);
  bool refuse_if_revoked(run& r, std::vector<action>& actions);
  void propose_next_stage(std::vector<action>& actions);
  bool on_stage_results(ticket id, frames_view replies);
  bool on_stage_failure(ticket id, failure why, std::string_view detail);

  const connection_limits& limits_;
  const client& client_;
  const current_users* users_;
  watch& watch_;
  output_buffer& output_;
  reply_budget budget_;
  blocking_command blocking_;  // the last run, if that is one
  bool applied_ = false;
  std::deque<run> runs_;  // not yet in the output, oldest first; ids without gaps
  ticket next_id_ = 1;    // of the next run
  ticket next_to_issue_ = 1;
  uint64_t marks_ = 0, marks_passed_ = 0;
  struct {
    size_t writes = 0, admins = 0;  // runs; reads are in reads_
    bool pipeline = false;          // the last of the writes is one
    bool subscriptions = false;     // the admin requests are
    session_owners owners;          // handles the last of the writes, if that has SESSION
  } out_;
  std::deque<ticket> reads_;  // issued and not answered, oldest first
  size_t request_bytes_ = 0;  // of runs without an answer
};

}  // namespace troupe::redis
