// One client connection without its socket: bytes in, actions for the node, outcomes in, replies
// out.
//
//   s.on_bytes(read_from_socket);         // or s.on_results / s.on_failure
//   write_to_socket(s.take_output());     // when what was taken before has been written
//   for (auto& a : s.take_actions()) …;   // answer each by on_results or on_failure
//   go on reading if s.wants_input(), close if s.finished()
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
//   - an admin request waits for everything before it, and everything after it waits for it.
// A transaction is a write run of its own. With users, everything waits behind a run with SESSION,
// and a run is issued, or issued again, only if its user still has the rights for all of it.
//
// Writes that return a value are issued when the budget has enough left for their answers. A run of
// reads is issued with a bound on the bytes of its answers, which follows the size of earlier
// answers. Reads whose answers did not fit are issued again.
//
// Memory: `bytes_held()` exceeds `max_bytes` by no more than the input of one call of `on_bytes`,
// the replies to runs that were issued, and the parser's one unfinished command. Replies also have
// to fit into a budget that sessions share. Of the runs of reads, only the oldest waits for the
// budget. The runs after it hold next to nothing, so no two sessions wait for each other. One
// thread at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proto/frames.h"
#include "tools/resp/budget.h"
#include "tools/resp/parser.h"
#include "tools/resp/patience.h"
#include "tools/resp/session_owners.h"
#include "tools/resp/transaction.h"
#include "tools/resp/translate.h"
#include "tools/resp/watch.h"

namespace troupe::resp {

struct session_limits {
  size_t max_runs = 16;               // issued and not answered
  uint32_t max_run_commands = 1024;   // a longer run is split
  size_t max_run_bytes = 1 << 20;     // the same; one larger command is a run of its own
  size_t max_bytes = 16 << 20;        // requests without a reply, and replies that were not taken
  size_t max_reply_bytes = 65 << 20;  // no reply is larger
  parser_limits parsing = {};
};

// Names one run of one session, while it is under way. 0: nobody needs the outcome.
using ticket = uint64_t;

// What the node is asked to do. Its outcome is reported with its id.
struct action {
  enum class kind : uint8_t { propose, read, admin };

  kind what = kind::propose;
  ticket id = 0;
  frames commands;  // of propose and read
  // Bound on the bytes of results, as frames. Results of a read beyond it are left out.
  size_t most = 0;
  read_mode mode = read_mode::linearizable;     // of read
  admin_request admin = admin_request::status;  // of admin
  uint64_t argument = 0;                        // of admin
};

// Why a run got no results. The client reads it as the first word of its errors.
enum class failure : uint8_t {
  malformed,  // ERR: nothing happened and trying again does not help
  busy,       // BUSY: refused before anything was logged
  no_leader,  // NOLEADER: refused before anything was logged
  unknown,    // UNKNOWN: a write may or may not take effect; a run of reads gets NOLEADER
  read_only,  // READONLY: the disk is full or failing
};
inline constexpr size_t failures = 5;
std::string_view first_word(failure why);

class session {
 public:
  // `wake` is called when the budget has enough left for a run that waits for it: call
  // take_actions() then, but not from within `wake`. Without `users`, every client may do
  // everything. They and the client's `counts` outlive the session.
  session(client who, session_limits limits, budget& shared, std::function<void()> wake,
          const current_users* users = nullptr);

  // Takes all bytes that the client sent. They are ignored once the session is closing. Commands
  // behind many answers are read when those were taken: call take_actions() then.
  void on_bytes(std::string_view bytes);

  // The client's bytes are over: what it sent before is answered, later bytes are ignored, and it
  // waits for no elements, since it may have hung up.
  void close();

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

  // The actions that may be issued now, in the order in which they must reach the leader.
  std::vector<action> take_actions();
  // Replies for the client. Taking them frees bytes, so call take_actions() afterwards. The budget
  // counts them until on_sent(), which covers everything that was taken.
  std::string take_output();
  void on_sent();
  bool has_output() const { return !output_.empty(); }

  // The number of commands since MULTI; nothing outside of a transaction.
  std::optional<size_t> queued() const { return transaction_.queued(); }

  // Of a client that waits for elements, as after BLPOP on an empty list; else null. Call one of
  // these when the client is invited (kv/lines.h), or when its time is over.
  const patience* awaited() const { return patience_.waits() ? &patience_ : nullptr; }
  void try_again();
  void end_wait();

  // False: leave the client's bytes in the socket until outcomes arrive or output is taken.
  bool wants_input() const;
  // Whether all replies are in the output and the connection is to be closed after them.
  bool finished() const { return (closing_ || (input_over_ && !paused_)) && runs_.empty(); }
  // Whether there are commands that wait for room for their answers.
  bool has_unread() const { return paused_ && !closing_ && !must_wait(); }

  const client& who() const { return client_; }
  size_t bytes_held() const { return request_bytes_ + reply_bytes_ + output_.size(); }
  size_t runs_outstanding() const { return out_.writes + reads_.size() + out_.admins; }

 private:
  enum class state : uint8_t { waiting, issued, answered };
  enum class watching : uint8_t { nowhere, at_keys, at_keys_too };  // watch.h
  struct run {
    request_kind kind = request_kind::local;
    state is = state::waiting;
    action todo;         // a read or pipeline keeps it until all its replies came
    uint32_t count = 0;  // commands without a reply
    size_t bytes = 0;
    size_t skip = 0;     // of todo.commands: bytes of those that were answered
    uint32_t asked = 0;  // of a read or pipeline: commands under way
    size_t granted = 0;  // bytes that the answers under way may take
    size_t answers = 0;  // bound on the bytes of values that its writes return
    size_t least = 0;    // ask for the next read alone, with so many bytes; 0: not so
    std::string reply;
    int protocol = 2;
    std::string again;  // its only command, if that may have to be asked again
    std::optional<transaction::proposal> whole;  // of a transaction
    watching looks = watching::nowhere;
    bool is_pipeline = false;
    int64_t shift = 0;               // of its only command, as in `request`
    std::shared_ptr<permit> rights;  // null without users; the parts of a split pipeline share it

    frames_view rest() const { return {todo.commands.view().bytes().substr(skip), count}; }
  };
  // The part of a run of reads, or of a pipeline, that is issued at once.
  struct portion {
    uint32_t count;
    size_t bytes;
  };

  bool may_go_on();
  // A client that watches keys sends one command after another: each depends on the answer to the
  // one before. Nothing happens behind a command whose client waits.
  bool must_wait() const { return (watch_.on() || patience_.on()) && !runs_.empty(); }
  bool asks_again(run& r, frames_view replies);
  void begin_watch(const request& r);
  run& begin_lone_read(const request& r, std::string_view query, watching looks);
  std::string unwatch();
  void read(std::string_view bytes);
  void add(request& r);
  void execute(const request& r);
  void add_to_run(request& r);
  run& begin_run(request_kind kind);
  void add_reply(std::string_view reply);
  void add_error(std::string_view text);
  bool joins(const run& back, const request& r) const;
  bool may_issue(const run& next) const;
  void issue(run& next, std::vector<action>& actions);
  action leave() const;
  portion portion_of(const run& r) const;
  bool ask(run& r, std::vector<action>& actions);
  bool find_room(run& r);
  bool try_grant(run& r, size_t bytes);
  void take_replies(run& r, frames_view replies);
  void on_pipeline(run& r, std::string_view result);
  void take_back(run& r);
  void split(run& r);
  void learn_reply_size(frames_view replies);
  run& at(ticket id) { return runs_[id - runs_.front().todo.id]; }
  run* find_issued(ticket id);
  void append(run& r, std::string_view reply);
  void fail(run& r, std::string_view error);
  void settle(run& r);
  void flush();
  void charge() { share_.hold(to_be_sent()); }
  size_t to_be_sent() const { return granted_ + reply_bytes_ + output_.size() + unsent_; }

  // In session_users.cc.
  void require(run& r, const required_rights& needs);
  bool refuse_if_revoked(run& r, std::vector<action>& actions);
  void propose_next_stage(std::vector<action>& actions);
  bool on_stage_results(ticket id, frames_view replies);
  bool on_stage_failure(ticket id, failure why, std::string_view detail);

  session_limits limits_;
  const current_users* users_;
  parser parser_;
  bool paused_ = false;  // many answers wait: what follows is in unread_ and in the parser
  std::string unread_;
  client client_;
  transaction transaction_;
  watch watch_;
  patience patience_;  // of the last run
  // When a client that waited in vain gives up its place in line. If the first try fails, the next
  // one waits until the place holds somebody up.
  enum class leaving : uint8_t { no, now, when_invited };
  leaving leaves_ = leaving::no;
  request scratch_;
  budget::share share_;
  std::deque<run> runs_;  // not yet in the output, oldest first; ids without gaps
  ticket next_id_ = 1;    // of the next run
  ticket next_to_issue_ = 1;
  struct {
    size_t writes = 0, admins = 0;  // runs; reads are in reads_
    bool pipeline = false;          // the last of the writes is one
    session_owners owners;          // handles the last of the writes, if that has SESSION
  } out_;
  std::deque<ticket> reads_;  // issued and not answered, oldest first
  bool stands_in_line_ = false;
  size_t request_bytes_ = 0;  // of runs without an answer
  size_t reply_bytes_ = 0;    // of replies that wait for those of an earlier run
  size_t granted_ = 0;        // sum over all runs
  size_t reply_estimate_;     // expected size of one read's reply, from earlier ones
  std::string output_;
  size_t unsent_ = 0;  // bytes that were taken, before on_sent()
  bool input_over_ = false;
  bool closing_ = false;  // nothing more is read, whatever was sent
};

}  // namespace troupe::resp
