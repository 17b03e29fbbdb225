// The front actor: what the handle of a replicated actor points to, and one session of a
// deduplicator.
//
//   callers ──request──► intake ─► front ──propose, read──► server, or a peer_link to any member
//
// Each sender's thread encodes its request and leaves it in the intake (request_intake.h).
// The front gathers requests in bundles (request_queue.h), and sends each bundle until it is
// answered or its deadline has passed. A bundle of writes is applied at most once (bundle.h), so
// repeating it does no harm.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/answering.h"
#include "actors/protocol/messages/deadlines.h"
#include "actors/raft.h"
#include "actors/replicated/sessions/bundle_wrapper.h"
#include "actors/replicated/sessions/request_queue.h"
#include "actors/replicated/sessions/server_rotation.h"
#include "caf/event_based_actor.hpp"

namespace troupe {

// A handle that is no front itself, but passes each request on to one of several.
class front_router {
 public:
  virtual ~front_router() = default;

  virtual const std::vector<caf::actor>& fronts() const = 0;
  // A handle like this one, with other fronts.
  virtual caf::actor with_fronts(std::vector<caf::actor> others) const = 0;
};

class front final
    : public compat::intercepting<answering<caf::event_based_actor, raft_errc::shutting_down>> {
 public:
  struct options {
    std::vector<request_kind> kinds = {};
    std::vector<peer_actor> servers;  // after a failure, the next server is asked
    duration timeout;                 // of a request
    duration attempt_timeout;
    caf::actor partner = nullptr;  // the front exits when this actor does
    bool owns_partner = false;     // the partner also exits when the front does
    std::optional<raft> node = {};
    // The id of the session. If it is 0, start() picks a random one.
    uint64_t session = 0;
    server_rotation::finder find_servers = {};
    // Makes the front's bundle_wrapper. If null, bundles have only the items of their requests.
    std::function<std::unique_ptr<bundle_wrapper>(caf::event_based_actor*, const options&)>
        make_wrapper = {};
    read_mode reads = read_mode::linearizable;
    bool has_notices = false;  // if true, no reply is delayed, since a notice could overtake it
    std::shared_ptr<void> kept = nullptr;  // until the front exits; settings() does not have it
    bool is_of_host = false;
    bool repeats_postponed = false;  // see request_queue
    request_queue::observer on_response = {};
    bool (*is_of_kind)(const compat::content&, const request_kind&) =
        [](const compat::content& m, const request_kind& kind) { return kind.matches(m); };
  };

  // How long the front waits for the outcome of one attempt. A server reports most failures sooner.
  static duration attempt_timeout(const core::timing& timing) {
    return std::max<duration>(4 * timing.election_timeout_max, std::chrono::seconds(2));
  }
  static caf::actor start(caf::actor_system& system, options o);
  // Lets the fronts send in common rounds (round_pacer.h). None may have had a request yet.
  static void share_rounds(const std::vector<caf::actor>& fronts);

  front(caf::actor_config& config, options o);

  // Thread safe.
  const options& settings() const { return options_; }

  const char* name() const override { return "front"; }
  caf::behavior make_behavior() override;
  void on_exit() override;
  resume_result resume(compat::context* where, size_t max_messages) override;

 private:
  using base = intercepting;
  using lane = request_queue::lane;
  using bundle = request_queue::bundle;
  struct read_attempt {
    uint64_t bundle = 0, attempt = 0;
    size_t server = 0;
    uint32_t answered = 0;  // how many of the bundle's queries had results before this attempt
  };

  bool intercept(const compat::mail& mail, compat::context* where) override;
  // Later requests go into the mailbox, so they stay behind the exit message.
  void on_exit_enqueued() override { intake_.close(); }
  const request_kind* kind_of(const compat::content& message) const;
  void take_requests();
  void on_tick(const tick& t);
  void advance(instant now);
  bool has_envelope(const bundle& r) const { return wrapper_ && !r.calls.empty(); }
  template <class Message, class Then>
  caf::message_id send_attempt(bundle& r, Message m, instant deadline, Then then);
  void send_writes(bundle& r);
  void send_reads(bundle& r);
  void on_write_outcome(uint64_t number, size_t server, const outcome& o);
  void on_read_outcome(const read_attempt& attempt, const outcome& o);
  void add_read_results(bundle& r, const outcome& o);

  std::shared_ptr<void> kept_;
  const options options_;
  request_queue queue_;
  server_rotation servers_{options_.servers, options_.find_servers};
  const std::unique_ptr<bundle_wrapper> wrapper_ =
      options_.make_wrapper ? options_.make_wrapper(this, options_) : nullptr;
  request_intake intake_;
  alarm pause_;  // ends the pause before a retry
  alarm deadline_check_;
  alarm hold_;  // ends the wait of the newest bundle of writes for more requests
  alarm round_end_;
  alarm read_again_;  // starts another attempt of a read whose answer is late
  std::vector<caf::message_id> open_reads_;  // the attempts of the oldest bundle of reads
  deadlines attempts_;
};

}  // namespace troupe
