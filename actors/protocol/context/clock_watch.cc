#include "actors/protocol/context/clock_watch.h"

#include <algorithm>
#include <utility>

#include "actors/core/time_offset.h"
#include "proto/trace.h"

namespace troupe {
namespace {

using std::chrono::seconds;

void log_offset(node_id id, seconds offset) {
  if (offset == seconds(0))
    TROUPE_EVENT(info) << "node " << id << ": the time in the log agrees with the clocks again";
  else
    TROUPE_EVENT(warn) << "node " << id << ": the time in the log is " << offset.count()
                       << " s ahead of the members' clocks, which were fast before or are slow "
                          "now; absolute times follow the clocks";
}

void log_skew(node_id id, seconds skew) {
  if (!is_wrong_clock(skew))
    TROUPE_EVENT(info) << "node " << id << ": its clock agrees with the cluster time again";
  else
    TROUPE_EVENT(warn) << "node " << id << ": its clock differs from the cluster time by "
                       << skew.count()
                       << " s; set the clock right. If it is right and ahead, restart the nodes "
                          "one by one";
}

}  // namespace

// A delayed request carries an old log time, which looks like a skew. So a skew is published only
// when two successive looks agree on it.
void clock_watch::look(const node_context& node, instant now, log_time time, seconds offset) {
  if (std::exchange(offset_, offset) == offset && now < next_) return;
  next_ = now + seconds(1);
  constexpr std::chrono::milliseconds most = core::max_time_offset;
  const std::chrono::milliseconds ahead(node.clock.read(now).shown().value - time.value);
  const auto skew =
      time ? std::chrono::round<seconds>(std::clamp(ahead, -most, most)) + offset : seconds(0);
  const auto last = std::exchange(skew_, skew);
  const bool is_steady = last && std::chrono::abs(skew - *last) <= seconds(1);
  seconds offset_before = offset, skew_before = skew;
  node.board->post([&](metrics& m) {
    offset_before = std::exchange(m.time_offset, offset).value_or(seconds(0));
    if (is_steady) skew_before = std::exchange(m.clock_skew, skew);
  });
  if (offset != offset_before) log_offset(node.id, offset);
  if (is_wrong_clock(skew) != is_wrong_clock(skew_before)) log_skew(node.id, skew);
}

}  // namespace troupe
