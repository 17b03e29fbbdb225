// The edge actor: brings requests of ordinary threads to their node.
//
// A CAF promise for each put would be slow, so the edge gathers puts. Threads push into the intake,
// and the first push wakes the edge. The edge proposes everything that is there as one message. One
// outcome with many results comes back, and the edge calls every waiting callback. A single put
// never waits for others; concurrent puts form batches.
#pragma once

#include <memory>

#include "actors/protocol/board/observed.h"
#include "actors/protocol/context/node_policy.h"
#include "actors/protocol/edge/intake.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/deadlines.h"
#include "actors/protocol/messages/interfaces.h"
#include "caf/actor.hpp"

namespace troupe {

class edge {
 public:
  static constexpr const char* actor_name = "edge";
  using handle = edge_actor;
  struct options {
    std::shared_ptr<intakes> from;
    server_actor server;
    node_id node;
    std::shared_ptr<observed> board;
    // The edge ends when the last of these has ended, so that all outcomes still reach it.
    std::vector<caf::actor> outlives;
    policy_ptr policy = std::make_shared<node_policy>();
  };

  edge(handle::pointer self, options o);
  // Calls every callback that still waits.
  ~edge();
  handle::behavior_type behavior();

 private:
  using proposal_actor = caf::typed_actor<replies_to<propose>::with<outcome>>;

  void on_wake();
  void on_committed(const committed& m);
  size_t most_under_way() const;
  proposal_actor receiver_of_write() const;
  void send_writes();
  void send_reads();
  template <class Receiver, class Message>
  void submit(const Receiver& to, edge_intake::load load, size_t& in_flight, Message message);
  void finish(size_t& in_flight, request_id id, const outcome& o);
  request_id next_id();

  handle::pointer self_;
  options options_;
  uint64_t requests_ = 0;
  size_t writes_ = 0, reads_ = 0;  // messages in flight
  request_id given_up_;            // may still wait at the server, until a later one is answered
  deadlines deadlines_;
};

// Makes the callbacks of a load. `consecutive`: its items are next to each other in the log.
void answer_load(edge_intake::load& load, const outcome& o, bool consecutive);
// The code for a request that failed with a CAF error.
raft_errc code_of_failure(const caf::error& e, const observed& board);

}  // namespace troupe
