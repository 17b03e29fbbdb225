// One client connection without its socket: bytes in, actions for the node, outcomes in, replies
// out.
//
//   c.on_bytes(read_from_socket);         // or c.on_results / c.on_failure
//   write_to_socket(c.take_output());     // when what was taken before has been written
//   for (auto& a : c.take_actions()) …;   // answer each by on_results or on_failure
//   go on reading if c.wants_input(), close if c.finished()
//
// It parses commands and follows MULTI and WATCH. run_queue.h orders what the node is asked.
//
// Memory: `bytes_held()` exceeds `max_bytes` by no more than the input of one call of `on_bytes`,
// the replies to runs that were issued, and the parser's one unfinished command. Replies and
// unparsed bytes also have to fit into a budget that connections share. One thread at a time.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/node/gateway/connection/input_buffer.h"
#include "tools/node/gateway/connection/read_tracker.h"
#include "tools/node/gateway/connection/run_queue.h"

namespace troupe::redis {

class connection {
 public:
  // `wake` is called when the budget has enough left for a run that waits for it: call
  // take_actions() then, but not from within `wake`. Without `users`, every client may do
  // everything. They and what the client points to outlive the connection.
  connection(client who, connection_limits limits, budget& shared, std::function<void()> wake,
             const current_users* users = nullptr);

  // Takes all bytes that the client sent. They are ignored once the connection is closing. Commands
  // behind many answers are parsed when those were taken: call take_actions() then.
  void on_bytes(std::string_view bytes);
  // The client's bytes are over: what it sent before is answered, later bytes are ignored, and it
  // waits for no elements, since it may have hung up.
  void close();

  // As in run_queue.
  bool on_results(ticket id, frames_view replies) { return runs_.on_results(id, replies); }
  bool on_failure(ticket id, failure why, std::string_view detail = {}) {
    return runs_.on_failure(id, why, detail);
  }
  bool on_passed_over(ticket id) { return runs_.on_passed_over(id); }
  bool on_tick();
  const blocking_command* awaited() const { return runs_.awaited(); }
  void try_again() { runs_.try_again(); }
  void offer(kv::stream_reply reply) {
    runs_.offer(std::move(reply));
    wake_();
  }
  void end_wait(std::string_view reply = resp::nil_array_reply) { runs_.end_wait(reply); }
  size_t runs_outstanding() const { return runs_.outstanding(); }
  // While the client tracks keys, each reply that an invalidation must not overtake is marked.
  uint64_t marks() const { return runs_.marks(); }
  uint64_t marks_passed() const { return runs_.marks_passed(); }

  // The actions that may be issued now, in the order in which they must reach the leader.
  std::vector<action> take_actions();
  // Replies for the client. Taking them frees bytes, so call take_actions() afterwards. The budget
  // counts them until on_sent(), which covers everything that was taken.
  std::string take_output() { return output_.take(); }
  void on_sent() { output_.on_sent(); }
  bool has_output() const { return output_.has_ready(); }

  // Adds bytes that answer no command, and calls `wake`. A client that is too slow is cut.
  void push(std::string_view bytes);
  // Takes no more commands and pushes. Close it soon, even if output is left.
  void cut();
  void wake() const { wake_(); }
  bool is_cut() const { return cut_; }

  // False: leave the client's bytes in the socket until outcomes arrive or output is taken.
  bool wants_input() const;
  // Whether to read on all the same while the client takes no replies.
  bool reads_ahead() const { return closing_ || (!input_over_ && unread_.may_grow()); }
  // Call it when the client has neither read nor been read for long. If it has more to send, it
  // gets an error in place of the commands that were not parsed, and what it sends is discarded.
  void end_deadlock();
  // Whether all replies are in the output and the connection is to be closed after them.
  bool finished() const { return (closing_ || (input_over_ && !paused_)) && runs_.empty(); }
  // Whether there are commands that only wait until the output is taken.
  bool has_unread() const;

  // The number of commands since MULTI; nothing outside of a transaction.
  std::optional<size_t> queued() const { return transaction_.queued(); }
  const client& who() const { return client_; }
  client& who() { return client_; }
  size_t bytes_held() const { return runs_.request_bytes() + output_.bytes(); }

 private:
  bool may_go_on();
  void check_topics();
  bool has_room() const;
  // Nothing happens behind a command whose client waits, nor behind one that the watch depends on.
  // A subscription decides which commands may follow it.
  bool must_wait() const {
    return (subscribes_ && !runs_.all_issued()) ||
           ((watch_.needs_answers() || runs_.blocks() ||
             (database_before_ && !transaction_.is_open())) &&
            !runs_.empty());
  }
  void parse(std::string_view bytes);
  void add(request& r);
  void end_command(words command, const request& r);
  void begin_watch(const request& r);
  std::string unwatch();
  void execute(const request& r);
  void settle_database(bool applied);

  const connection_limits limits_;
  const current_users* users_;
  const std::function<void()> wake_;
  client client_;
  resp::parser parser_;
  bool paused_ = false;  // what follows is in the parser and in unread_
  input_buffer unread_;
  request scratch_;
  transaction transaction_;
  watch watch_;
  read_tracker read_tracker_;
  output_buffer output_;
  run_queue runs_{limits_, client_, users_, watch_, output_};
  // From MULTI until the outcome of a transaction that has selected another one.
  std::optional<uint8_t> database_before_;
  bool subscribes_ = false, cut_ = false;
  bool input_over_ = false;
  bool closing_ = false;  // nothing more is parsed, whatever was sent
};

}  // namespace troupe::redis
