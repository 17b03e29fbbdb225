// Repairs the end of this node's log after corruption, while no leader sends the missing entries.
// It uses what can still be read of the quarantined files, and gets the rest from any other member
// (storage/durable/salvage.h says why any member will do).
//
// Part of the server actor.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "actors/core/backoff.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/growing_timeout.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class log_repairer : server_part {
 public:
  // A member answers with at most this many bytes of batches, or with one larger batch.
  static constexpr byte_count piece = KiB(128);

  // `repaired` gets the state of the log after each piece.
  log_repairer(const server_part& base, std::function<void(const log_state&)> repaired);

  void begin(const storage::lost_entries& missing);
  void on_tick(const tick& t);

 private:
  using missing_batches = storage::missing_batches;
  // One round of questions to the other members.
  struct search {
    missing_batches missing;
    std::vector<contact> left;  // not asked yet
    std::set<node_id> silent;   // have answered at no address
    bool answered = false;      // some member answered
  };

  void repair(const std::vector<batch_ptr>& found, const missing_batches& asked);
  void on_repaired(const repaired& r, const missing_batches& asked);
  void ask_next(search s);
  void on_reply(search s, const contact& from, const fetch_reply& reply);
  void ask_next_or_wait(search s);
  void ask_others(search s);
  void again_later();
  bool hears_leader() const { return static_cast<bool>(voter_.leader(now())); }
  void warn_once(const std::string& what);

  std::function<void(const log_state&)> repaired_;
  alarm again_;
  core::backoff backoff_;
  growing_timeout timeout_;
  peer_actor helper_;      // the member that sent entries last
  bool listened_ = false;  // for a leader, before it asks others
  std::string told_;       // the last warning
};

}  // namespace troupe
