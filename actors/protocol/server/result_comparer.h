// Compares the results that this node has applied since its start with those of each other member.
// A difference degrades the node's health, and has the digests decide which replica is wrong.
//
// Part of the server actor.
#pragma once

#include <map>
#include <vector>

#include "actors/core/backoff.h"
#include "actors/protocol/board/problem_slot.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/server/server_part.h"

namespace troupe {

class result_comparer : server_part {
 public:
  result_comparer(const server_part& base, const state_machine_actor& machine)
      : server_part(base), machine_(machine) {}

  void on_news(const machine_news& m);
  void on_equal_states();
  void on_tick(const tick& t);
  // Asks the machine for its marks, for this node or another.
  caf::result<log_hash> on_question(const hash_log& m);

 private:
  // The answers wait for machines and disks, which may be far slower than the network.
  static constexpr duration answer_timeout = std::chrono::seconds(5);

  log_index compared_with(node_id id) const;
  void begin_comparison();
  void ask(node_id id, const std::vector<core::result_mark>& own);
  void on_difference(const std::string& text);
  void show(const std::string& difference);
  void order_check();

  const state_machine_actor& machine_;
  log_index after_, up_to_;  // as in machine_news
  std::map<node_id, log_index> compared_;
  alarm next_comparison_;
  core::backoff backoff_{std::chrono::seconds(1), std::chrono::minutes(1)};
  size_t questions_ = 0;  // that wait for the machine
  alarm next_order_;
  std::optional<instant> differed_at_;
  problem_slot problem_{node_.board};
};

}  // namespace troupe
