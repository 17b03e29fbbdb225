// Writes and reads on their way to the leader. It repeats them through a failover, and gives their
// outcomes in the order in which they were added.
//
// Each write is a run of one session (actors/replicated/run.h), so it takes effect once, and after
// the writes before it. After a failure, the queue waits until nothing is in flight, and tries its
// oldest call alone until that is answered. Reads behind it are then sent again, since they must
// see it.
//
// While the cluster has no sessions, a write is repeated only if neither it nor a later one can
// have taken effect.
//
// It has no actor and no clock. What it holds is bounded by the connections' limits.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <variant>

#include "actors/core/backoff.h"
#include "actors/messages/messages.h"
#include "actors/replicated/retry_policy.h"

namespace troupe::tools {

class retry_queue {
 public:
  using message = std::variant<propose, read>;
  using on_done = std::function<void(const outcome&)>;

  struct attempt {
    uint64_t call;
    message what;
  };

  // No attempt begins later than `timeout` after its call was added. `session`: a random number.
  retry_queue(duration timeout, uint64_t session) : timeout_(timeout), session_(session) {}

  // `in_session`: the cluster has sessions.
  void add(message m, bool in_session, instant now, on_done done);
  // The next one that is to be sent. Each needs one call of on_outcome.
  std::optional<attempt> take_attempt(instant now);
  void on_outcome(uint64_t number, outcome o, instant now);
  // Calls `done` of the oldest calls that are finished. They may add others.
  void deliver(instant now);
  bool is_retrying() const { return failure_.has_value(); }
  // When take_attempt may have another one, though no outcome has come.
  std::optional<instant> paused_until() const;

 private:
  enum class state { waiting, in_flight, finished };
  struct call {
    message what;
    on_done done;
    instant until;
    uint64_t run = 0;  // its number in the session; 0: it is none
    state is = state::waiting;
    run_attempts attempts = {};
    std::optional<outcome> last = {};  // of the newest attempt
  };

  bool is_final(call& c, outcome& o);
  void finish_overtaken();
  message message_of(call& c);

  const duration timeout_;
  const uint64_t session_;
  std::deque<call> calls_;
  uint64_t first_ = 0;  // the number of the oldest call
  uint64_t runs_ = 0;
  size_t in_flight_ = 0;
  log_index seen_;  // the greatest of any outcome
  // From a failure until an attempt of the oldest call alone is answered: the failure's code.
  std::optional<raft_errc> failure_;
  bool probing_ = false;  // that attempt is in flight
  instant resume_;
  core::backoff backoff_{std::chrono::milliseconds(2), std::chrono::milliseconds(50)};
};

}  // namespace troupe::tools
