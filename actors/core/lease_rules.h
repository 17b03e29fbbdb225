// When a leader may rely on its lease (thesis 6.4.1): to answer a read without a round, and to tell
// the program that no other node leads.
#pragma once

#include <optional>

#include "actors/core/leadership.h"

namespace troupe::core {

// `resumed` is the last time at which the steady clock may have stood still. Only a quorum that
// has answered since then counts.
class lease_rules {
 public:
  struct interval {
    instant from, until;
  };

  // Make it at the election, before `of` has an entry of its own. `drift` as in leadership::leased.
  lease_rules(const leadership& of, const timing& timing, double drift, instant now);

  // True when the machine has just got everything of earlier leaders.
  bool on_applied(log_index upto);
  // A successor was asked to campaign. It may be elected at any time, and this leader may learn of
  // that late. So no read relies on the lease again, even if the transfer is given up.
  void on_successor_asked() { is_void_ = true; }

  bool allows_read(instant now, instant resumed) const;
  // The time before which that holds.
  instant reads_until(instant now, instant resumed) const;
  // The time in which no other leader shows a lease. Each leader first waits until that of the one
  // before must have ended. So a transfer suspends this lease only while it refuses writes.
  std::optional<interval> shown(instant now, instant resumed, bool is_transferring) const;

 private:
  const leadership& of_;
  double drift_;
  instant exclusive_from_;
  bool is_applied_ = false;
  bool is_void_ = false;
};

}  // namespace troupe::core
