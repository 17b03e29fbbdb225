// The front actor: what the handle of a replicated actor points to, and one session of a
// deduplicator.
//
//   callers ──request──► front ──propose, read──► server, or a peer_link to any member
//
// It gathers requests in rounds (request_queue.h), and sends each round until it is answered or its
// deadline has passed. Each round of writes is a run (run.h), so repeating it does no harm.
#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <vector>

#include "actors/core/backoff.h"
#include "actors/messages/alarm.h"
#include "actors/messages/answering.h"
#include "actors/messages/deadlines.h"
#include "actors/raft.h"
#include "actors/replicated/request_queue.h"
#include "caf/event_based_actor.hpp"

namespace troupe {

class front final : public answering<caf::event_based_actor, raft_errc::shutting_down> {
 public:
  struct options {
    std::vector<request_kind> kinds;
    std::vector<peer_actor> servers;  // after a failure, the next one is asked
    duration timeout;                 // of a request
    duration attempt_timeout;
    caf::actor partner = nullptr;  // the front exits with it
    bool owns_partner = false;     // and it with the front
    std::optional<raft> node = {};
    uint64_t session = 0;  // 0: a random one
    // Replaces `servers` when each has failed once, since the replicas of a group may move.
    std::function<std::vector<peer_actor>()> find_servers = {};
  };

  // A server reports most failures earlier than this.
  static duration attempt_timeout(const core::timing& timing) {
    return std::max<duration>(4 * timing.election_timeout_max, std::chrono::seconds(2));
  }
  static caf::actor start(caf::actor_system& system, options o);

  front(caf::actor_config& config, options o);

  // Thread safe.
  const std::optional<raft>& node() const { return options_.node; }

  const char* name() const override { return "front"; }
  caf::behavior make_behavior() override;
  void on_exit() override;

 private:
  using base = troupe::answering<caf::event_based_actor, raft_errc::shutting_down>;
  using lane = request_queue::lane;
  using round = request_queue::round;

  bool on_request(const compat::content& message);
  void on_tick(const tick& t);
  void advance();
  propose proposal_of(round& r);
  static read read_of(const round& r);
  template <class Message>
  void send_round(lane l, round& r, Message m);
  void on_outcome(lane l, uint64_t number, size_t server, const outcome& o);
  static bool take_read(round& r, const outcome& o);
  static bool take_write(round& r, const outcome& o);

  const options options_;
  request_queue queue_;
  std::vector<peer_actor> servers_ = options_.servers;
  size_t server_ = 0;
  log_index seen_;                // the greatest of any outcome
  std::optional<instant> woken_;  // when the `wake` was sent that is in the mailbox
  core::backoff backoff_{std::chrono::milliseconds(2), std::chrono::milliseconds(100)};
  alarm pause_, late_;
  deadlines attempts_;
};

}  // namespace troupe
