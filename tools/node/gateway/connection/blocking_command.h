// A command such as BLPOP, whose client waits until there is something for it.
//
// The command is asked like others, and again whenever the client is invited (kv/engine/lines.h).
// The client gets the first reply that is not nil, or nil when its time is over. Then it must leave
// the wait queues of the machine.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <utility>

#include "tools/node/gateway/connection/action.h"
#include "tools/node/resp/writer.h"

namespace troupe::redis {

class blocking_command {
 public:
  // Zero: without end.
  using time = std::chrono::milliseconds;
  // Of the action with which the client leaves. No run has it.
  static constexpr ticket leave_ticket = 0;

  void begin(time longest) { command_ = {.longest = longest, .is_on = true, .is_asked = true}; }
  bool on() const { return command_.is_on; }
  // Whether the command is to be asked now, or is already.
  bool is_asked() const { return command_.is_asked; }
  // Whether there was nothing yet. From then on the client waits so long at most.
  bool waits() const { return command_.waits; }
  time longest() const { return command_.longest; }

  void on_invited();
  // Returns whether the reply, that of the entry `at`, is for the client: then this is off.
  bool on_reply(std::string_view reply, log_index at);
  // This node's machine has answered an XREAD of the client. It may be ahead of the outcomes, or
  // still be at an earlier command.
  void offer(kv::stream_reply reply);
  // Whether that reply is for this command. It is then older than that of any further attempt.
  bool has_offer() const { return waits() && command_.offered.at > command_.since; }
  size_t offered_bytes() const { return command_.offered.bytes.size(); }
  // Ends the command. Call it if has_offer(), while no attempt is under way.
  std::string take_offer();

  // Ends the wait with this reply, unless an attempt that is under way brings a better one. Returns
  // whether the client gets it now.
  bool end(std::string_view reply);
  // The reply with which the wait must end after an attempt that has brought nothing, if it must.
  std::optional<std::string_view> overdue_reply() const;
  // Later commands of the client do not wait either.
  void forbid_waits() { may_wait_ = false; }
  // The command has failed. Its client may be in a wait queue even so.
  void abandon();

  // The action with which the client leaves, when that is due.
  std::optional<action> take_leave(uint64_t client);
  // The next attempt is made only when the client's place holds up another one.
  void on_leave_failed() {
    if (leaves_ == leaving::no) leaves_ = leaving::when_invited;
  }

 private:
  enum class leaving : uint8_t { no, now, when_invited };
  struct state {
    time longest{};
    bool is_on = false, is_asked = false, waits = false, is_over = false;
    bool was_invited = false;  // since it was asked
    std::string_view last_reply = resp::nil_array_reply;
    log_index since = {};  // of the first attempt that brought nothing
    kv::stream_reply offered = {};
  };

  state command_;
  leaving leaves_ = leaving::no;
  bool may_wait_ = true;
};

}  // namespace troupe::redis
