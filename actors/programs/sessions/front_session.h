// A front's session with one group. It gathers requests in bundles (request_queue.h), and sends
// each bundle until it is answered or its deadline has passed. A bundle of writes is applied at
// most once (bundle.h), so repeating it does no harm.
//
// Part of the front actor.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "actors/programs/sessions/front_options.h"
#include "actors/programs/sessions/request_queue.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/deadlines.h"
#include "caf/event_based_actor.hpp"

namespace troupe {

class front_session {
 public:
  struct owner {
    caf::event_based_actor* self;
    const front_options& options;
    reply_queue& replies;
    wave_share& waves;
    std::function<void()> advance;  // called after an outcome
  };

  front_session(const owner& of, size_t group, server_rotation servers);
  front_session(const front_session&) = delete;
  front_session& operator=(const front_session&) = delete;

  void add(encoded_request request);
  // Responds to a request that was not added. Thread safe.
  void refuse(encoded_request& request, raft_errc why) const { queue_.refuse(request, why); }

  // The front calls these two after each event. They do nothing if it did not concern this session.
  void respond(instant now);
  void send_bundles(wave_share::paces how, instant now);
  // The requests that would let its newest bundle leave.
  bundle_pacer::awaited awaited() {
    return hold_.armed() ? queue_.awaited() : bundle_pacer::awaited();
  }

  // Returns whether the front must advance.
  bool on_tick(const tick& t);
  void on_down(const caf::actor_addr& sender);
  void on_exit();

 private:
  using lane = request_queue::lane;
  using bundle = request_queue::bundle;
  struct read_attempt {
    uint64_t bundle = 0, attempt = 0;
    size_t server = 0;
    uint32_t answered = 0;  // how many of the bundle's queries had results before this attempt
  };

  instant now() const { return self_->clock().now(); }
  void on_change();
  bool has_envelope(const bundle& r) const { return wrapper_ && !r.calls.empty(); }
  template <class Message, class Then>
  caf::message_id send_attempt(bundle& r, Message m, instant deadline, Then then);
  void send_writes(bundle& r);
  void send_reads(bundle& r);
  void on_write_outcome(uint64_t number, size_t server, const outcome& o);
  void on_read_outcome(const read_attempt& attempt, const outcome& o);
  void add_read_results(bundle& r, const outcome& o);

  caf::event_based_actor* const self_;
  const front_options& options_;
  const std::function<void()> advance_;
  request_queue queue_;
  server_rotation servers_;
  const std::unique_ptr<bundle_wrapper> wrapper_ =
      options_.make_wrapper ? options_.make_wrapper(self_, options_) : nullptr;
  bool has_changed_ = false;              // since the last send_bundles()
  std::array<bool, 2> awaits_wave_ = {};  // by lane
  alarm pause_;                           // ends the pause before a retry
  alarm deadline_check_;
  alarm hold_;        // ends the wait of the newest bundle of writes for more requests
  alarm read_again_;  // starts another attempt of a read whose answer is late
  std::vector<caf::message_id> open_reads_;  // the attempts of the oldest bundle of reads
  deadlines attempts_;
};

}  // namespace troupe
