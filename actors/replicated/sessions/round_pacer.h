// When the fronts of one handle, one for each shard, send their small bundles of writes. Callers
// move from shard to shard, so fronts that pace themselves (bundle_pacer.h) send a bundle for every
// few requests. While many shards are busy, all bundles leave together instead, as one round. They
// are larger then, and share packets, syncs and wake-ups.
//
// It has no actor or clock, and knows each front by its number.
#pragma once

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "proto/ids.h"

namespace troupe {

class round_pacer {
 public:
  // Shards that are slow or down delay the others by no more than this.
  static constexpr duration longest_round = std::chrono::milliseconds(25);
  // While fewer bundles are in flight at once, none waits.
  static constexpr size_t many_bundles = 5;

  explicit round_pacer(size_t fronts) : states_(fronts) {}

  bool is_busy() const { return max_in_flight_ >= many_bundles; }
  // Whether the front may send its bundle now. If not, a later advance() returns the front.
  bool may_send(size_t front, instant now);
  // The front sends outside the rounds, and none waits for it.
  void leave(size_t front);
  // The front has answered so many callers, who will probably send again.
  void on_answered(size_t front, size_t calls, instant now);
  // Returns whether the front goes on waiting, so that it need not call advance() for this request.
  bool on_request(size_t front, instant now);
  // Begins the next round if it is due, and returns the fronts that may send now.
  std::vector<size_t> advance(instant now);
  // The time at which advance() must be called, unless an earlier call has returned it.
  std::optional<instant> take_deadline();

 private:
  enum class state : uint8_t { idle, waiting, in_round };

  bool is_over(instant now) const;
  void begin_round(instant now);
  void add_to_round(size_t front);

  std::vector<state> states_;
  std::vector<size_t> waiting_;
  size_t in_flight_ = 0, max_in_flight_ = 0;  // bundles of this round
  size_t absent_ = 0;                         // answered calls that no new request has followed yet
  instant began_, deadline_, taken_deadline_;
};

}  // namespace troupe
