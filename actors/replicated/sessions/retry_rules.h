// Whether the outcome of an attempt is final for a request in a retry_queue.
//
// A refusal that no new leader is sure to end is reported at once; `read_only` is one. But a write
// that an earlier attempt may have applied is never reported as refused: it is repeated until its
// outcome is known or its deadline has passed.
#pragma once

#include <optional>

#include "actors/protocol/messages/errors.h"
#include "proto/frames.h"
#include "proto/ids.h"

namespace troupe {

enum class retry_kind : uint8_t {
  read,
  round,  // of the queue's session (round.h): applied once, and after the rounds before it
  idempotent_write,  // the machine itself ignores a repetition
  plain_write,       // repeated only if neither it nor a later write can have taken effect
  once,              // any outcome is final
};

enum class retry_phase : uint8_t { waiting, in_flight, finished };

// What the queue knows of a request. A client derives from it to add the content.
struct retry_state {
  bool is_finished() const { return phase == retry_phase::finished; }
  bool may_take_effect() const {
    return kind != retry_kind::read && (may_be_applied || phase == retry_phase::in_flight);
  }

  uint64_t number = 0;  // in its queue, from 1
  retry_kind kind = retry_kind::read;
  retry_phase phase = retry_phase::waiting;  // a client sets `waiting` to have it sent again
  raft_errc code = raft_errc::none;          // of the newest attempt; when finished, the answer
  bool may_be_applied = false;               // an attempt of this write had an unknown outcome
  instant deadline;
  log_index index;  // with `none`: that of the outcome, or of a round's header
  // -- of a round, as in round_header --
  uint64_t number_in_session = 0;
  uint32_t count = 0;
  std::optional<log_index> since;
};

struct retry_terms {
  uint64_t session = 0;  // a random number, if there are rounds
  duration longest_pause{};
  bool has_other_servers = false;  // so `storage_failed` is not final
  // After a failure the queue waits until nothing is in flight, and tries its oldest request alone
  // until that is answered. Reads behind it are sent again, since they must see it. A queue needs
  // this if it has plain writes, or both reads and writes.
  bool tries_oldest_alone = false;
};

// Whether `r` is finished by the outcome whose code and index it has. It takes a round's verdict
// from the front of `results`, and corrects the code and the index by it.
bool judge_outcome(retry_state& r, frames_view& results, const retry_terms& terms);

}  // namespace troupe
