// The entries that a leader writes for the state machines: switches of their version, and requests
// for their digests. It writes them by itself, or on an operator's order.
#pragma once

#include <deque>
#include <functional>
#include <string_view>
#include <utility>

#include "actors/core/leadership.h"
#include "actors/core/versions.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/leader/admin_answer.h"

namespace troupe {

class machine_orders {
 public:
  struct leader_calls {
    std::function<void(batch_kind, std::string_view entry)> write;  // appends it to the log at once
    // An order to switch is accepted. Its answer also waits for what this call appends.
    std::function<void()> on_upgrade_order;
  };

  // Make it at the election, before `protocol` has an entry of its own.
  machine_orders(const node_context& node, const core::leadership& protocol,
                 const core::version_offers& offers, leader_calls leader, instant now);

  // At the end of the log. It may be an earlier one until the first call of on_applied.
  machine_version version() const { return version_; }
  // This program takes no command under that version.
  bool is_too_old() const { return version_ < node_.oldest_served_version; }

  void on_news(const machine_news& m);
  // The machine has applied the entries of all earlier leaders.
  void on_applied(machine_version version);
  void switch_if_agreed(instant now);
  void check_if_due(instant now);

  // The answer comes when the entry is committed.
  void on_switch_order(machine_version to, instant now, const admin_answer& answer);
  void on_check_order(instant now, const admin_answer& answer);
  void on_commit();

 private:
  static constexpr size_t max_waiting = 64;

  bool awaits_offers(instant now) const;
  void write_switch(machine_version to);
  void write_check(instant now);
  void await_commit(const admin_answer& answer);

  const node_context& node_;
  const core::leadership& protocol_;
  const core::version_offers& offers_;
  const leader_calls leader_;
  machine_version version_;
  bool is_known_;
  instant elected_at_;
  instant checked_at_ = instant::min();
  std::deque<std::pair<log_id, admin_answer>> waiting_;
};

}  // namespace troupe
