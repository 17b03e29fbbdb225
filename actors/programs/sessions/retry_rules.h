// Decides, after each attempt of a request in a retry_queue, whether the caller gets the outcome or
// the request is sent again.
//
// Most errors end when another leader is elected, so the request is sent again. An error that
// another attempt would only repeat, such as `read_only`, goes to the caller at once.
//
// But a refusal tells the caller that the write had no effect. So once an attempt of a write may
// have been applied, no later refusal is reported. The write is sent again until its outcome is
// known or its deadline has passed.
#pragma once

#include <optional>

#include "actors/protocol/messages/errors.h"
#include "proto/frames.h"
#include "proto/ids.h"

namespace troupe {

// What makes it safe to send a request again.
enum class retry_kind : uint8_t {
  // It changes nothing.
  read,
  // The session (bundle.h) applies it once, and after the bundles before it.
  bundle,
  // The machine itself ignores a repetition.
  idempotent_write,
  // Nothing does. It is sent again only if neither it nor a later write can have taken effect.
  plain_write,
  // It is never sent again.
  once,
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
  // A client may set a finished request back to `waiting`, to have it sent again.
  retry_phase phase = retry_phase::waiting;
  // The error of the newest attempt. When the request is finished, this is the caller's answer.
  raft_errc code = raft_errc::none;
  // An attempt of this write had an unknown outcome.
  bool may_be_applied = false;
  bool has_failed_machine = false;  // an attempt of this read has ended a node
  instant deadline;
  // After a success: the log index of the outcome, or of the header that applied a bundle.
  log_index index;
  // -- of a bundle, as in bundle_header --
  uint64_t number_in_session = 0;
  uint32_t count = 0;
  std::optional<log_index> since;
};

struct retry_options {
  uint64_t session = 0;  // a random number, if there are bundles
  duration longest_pause{};
  // Whether a request may be sent again after `storage_failed`, since another node can take it.
  bool has_other_servers = false;
  // After a failure the queue waits until nothing is in flight, and sends only its oldest request
  // until that is answered. Otherwise a later request could overtake it. Reads behind it are sent
  // again, since they must see it. A queue needs this if it has plain writes, or both reads and
  // writes.
  bool tries_oldest_alone = false;
};

// Call it when `r.code` and `r.index` are those of an attempt's outcome. Returns true if the caller
// gets `r.code` now, and false if the request must be sent again.
//
// The first result of a bundle is the session's verdict. It is removed from `results`, and may
// change `r.code` and `r.index`.
bool settle_attempt(retry_state& r, frames_view& results, const retry_options& options);

}  // namespace troupe
