// What a front adds to its bundles for a machine that needs more than the bare messages.
#pragma once

#include <span>
#include <string>

#include "actors/programs/sessions/request_queue.h"
#include "actors/protocol/messages/messages.h"

namespace troupe {

// Part of the front actor.
class bundle_wrapper {
 public:
  using calls = std::span<const request_queue::call>;

  virtual ~bundle_wrapper() = default;

  // Returns the envelope: an extra command or query that is sent before those of the calls.
  virtual std::string envelope_for(calls messages) = 0;
  // Returns the results of the calls. `results` begins with the envelope's result, which is left
  // out.
  virtual frames results_of(calls messages, frames_view results) = 0;
  // Returns the command for a write with an idempotency key, or nullopt if the key is invalid.
  virtual std::optional<std::string> with_key(std::string_view command, const std::string& key) = 0;

  // Returns the number for call::sender. The wrapper may monitor the sender; the front then passes
  // the down message to on_down().
  virtual uint64_t number_of(const caf::strong_actor_ptr& sender) = 0;
  virtual void on_down(const caf::actor_addr& sender) = 0;
  // `results` as for results_of; there are none if they were lost.
  virtual void on_written(log_index at, calls messages, frames_view results) = 0;
  virtual void on_tick(const tick& t) = 0;
  virtual void on_exit() = 0;
};

}  // namespace troupe
