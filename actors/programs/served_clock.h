// Counts the time in which a group could answer its callers. A window in which a caller may repeat
// a request is measured by it, so that no outage uses the window up. Replicated state.
//
// A committed batch shows that the group worked at its time. So the clock counts the gap between
// two batches of one leader. While a window is open, it asks for a batch at intervals, and takes a
// longer gap for an outage. That finds those which keep the leader, such as a stopped process.
#pragma once

#include <cstdint>
#include <map>

#include "proto/ids.h"

namespace troupe {

// Log time without the outages.
using served_time = strong<struct served_time_tag>;

class served_clock {
 public:
  // These decide when a window ends, so all nodes and versions must have the same numbers.
  static constexpr uint64_t intervals_per_window = 20, min_interval_ms = 1000, max_delay_ms = 1000;

  // `last` is the time of the last batch.
  explicit served_clock(log_time last = {}) : last_(last.value) {}

  // Until then it shows log time, and opens no window. All replicas must begin at the same entry.
  void begin() { has_begun_ = true; }
  bool has_begun() const { return has_begun_; }

  // These two describe the gap before the next batch.
  void set_leader(leader_id leader);
  void note_outage() { is_outage_ = true; }
  // Takes the time of the next batch. Returns the length of the outage before it, mostly 0.
  uint64_t advance(log_time to);

  // At the last batch.
  served_time now() const { return served_time(last_ - outages_ms_); }
  // What now() will be if the next batch has this time, and no outage is noted.
  served_time at(log_time next) const;

  // Watches for outages until so much more time has been served.
  void open_window(uint64_t ms);
  // When it needs the next batch; 0 if no window is open.
  log_time due() const;

  friend auto inspect(auto& f, served_clock& c) {
    return f(c.has_begun_, c.last_, c.outages_ms_, c.term_, c.leader_, c.windows_);
  }

 private:
  bool has_begun_ = false;
  uint64_t last_ = 0, outages_ms_ = 0;
  uint64_t term_ = 0, leader_ = 0;        // of the last batch
  std::map<uint64_t, uint64_t> windows_;  // by length: the served time at which the newest ends
  bool is_outage_ = false;                // not saved, since advance() follows at once
};

}  // namespace troupe
