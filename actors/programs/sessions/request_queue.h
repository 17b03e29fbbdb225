// The requests that a session (front_session.h) has not answered yet, gathered in bundles. Each
// bundle becomes one `propose` or `read`.
//
// Writes and reads have a lane each, in which bundles are answered in order. A bundle waits for a
// bundle of the other lane only if that has an earlier request of one of its senders. So each
// sender's requests take effect in the order in which it sent them, and different senders share
// bundles.
#pragma once

#include <functional>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "actors/programs/description/request_kind.h"
#include "actors/programs/sessions/bundle_pacer.h"
#include "actors/programs/sessions/reply_queue.h"
#include "actors/programs/sessions/request_intake.h"
#include "actors/programs/sessions/retry_queue.h"
#include "actors/programs/sessions/wave_share.h"

namespace troupe {

class request_queue {
 public:
  struct call {
    compat::requester from;
    const request_kind* kind = nullptr;
    uint64_t tag = 0;
    uint32_t count = 0;   // the number of its commands or queries
    uint64_t sender = 0;  // as client::number
    instant deadline;     // of its first bundle
    instant arrived;
  };
  struct bundle : retry_state {
    frames items;
    std::vector<call> calls;
    uint64_t after = 0;  // the bundle of the other lane that must be answered first
    instant opened;
    bool closed = false;
    trace_context trace;  // of the bundle's one traced request, if any
    // The bundle's callers got `outcome_unknown`, and its items were dropped. The empty bundle is
    // still sent, and reads wait for it, so that an earlier attempt cannot take effect after those
    // reads.
    bool given_up = false;
    uint64_t attempt = 0;  // for reads: the number of attempts so far
    int timeouts = 0;      // for writes: the attempts that got no answer in time
    frames results;        // for reads, these may arrive over several attempts
  };
  using lane = wave_share::kind;
  using enum wave_share::kind;
  // For metrics: learns of each response, and how long the request has taken. Any thread may
  // call it.
  using observer = std::function<void(uint32_t type, duration latency, bool is_error)>;

  struct options {
    duration timeout;
    uint64_t session = 0;
    // A write that gets postponed_result() is sent again. Only one bundle of writes is in flight
    // then, since a later one could overtake that write.
    bool repeats_postponed = false;
    observer on_response = {};
  };

  // The queues of all groups of a front share `replies` and `waves`.
  request_queue(options o, reply_queue& replies, wave_share& waves, size_t group);

  // Adds a request to a bundle. A request that cannot be encoded or does not fit is refused at
  // once.
  void add(encoded_request request, uint64_t sender_number);
  // Responds to a request that was not added. Thread safe.
  void refuse(encoded_request& request, raft_errc why) const;

  retry_queue<bundle>& bundles(lane l) { return lanes_[l]; }
  // The bundle that is to be sent now, if any.
  bundle* next(lane l, pace how, instant now);
  // Responds to the callers of the oldest bundles that are finished or past their deadline.
  void respond(instant now);
  // Responds to the callers of all bundles, finished or not. Called when the front exits.
  void abandon();
  bool has_callers() const { return !senders_.empty(); }
  // When the newest bundle of writes leaves at the latest, if it waits for more (bundle_pacer.h).
  std::optional<instant> held_until(pace how, instant now);
  // The requests that would let it leave before that time.
  bundle_pacer::awaited awaited();
  // The first deadline that has not passed.
  instant next_deadline(instant now);

 private:
  struct sender_state {
    size_t calls = 0;
    uint64_t newest[2] = {0, 0};  // the number of the sender's newest bundle in each lane
  };

  bundle& open_bundle(lane l, instant now);
  bool may_send(lane l, const bundle& r) const;
  bool may_await_wave(lane l);
  bool settle_oldest(lane l, instant now);
  bool keep_postponed(instant now);
  bool move_postponed_to_next();
  void respond_to(lane l, bundle& r, raft_errc code);

  const options options_;
  reply_queue& replies_;
  wave_share& waves_;
  const size_t group_;
  instant responded_at_;
  retry_queue<bundle> lanes_[2];
  bundle_pacer pacer_;
  absl::flat_hash_map<const caf::actor_control_block*, sender_state> senders_;
  size_t bytes_ = 0;
};

}  // namespace troupe
