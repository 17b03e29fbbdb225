#include "actors/protocol/leader/leader_clock.h"

#include <utility>

namespace troupe {

leader_clock::leader_clock(leader_part part, events on)
    : leader_part(std::move(part)),
      on_(std::move(on)),
      time_(protocol_,
            {options_.clock, options_.time_offset, static_cast<bool>(options_.log.purged())},
            reading(now())) {}

void leader_clock::on_follower(instant at) {
  const auto agreed = time_.agreed(reading(at));
  const bool is_news = time_.learn(agreed);
  // This comes first, or the commands that have waited for the clocks would hide the jump.
  if (time_.is_behind(at, agreed)) on_.has_jumped();
  if (is_news) on_.may_be_right();
  if (time_.is_right() && !time_.runs() && time_.due()) on_.must_tell();
}

void leader_clock::on_applied(const applied& m) {
  if (time_.awaits_state()) {
    time_.on_state(m.time, now());
    compare_clocks();
  }
  time_.on_due(m.due);
  watch_due();
}

void leader_clock::on_tick(const tick& t) {
  if (due_alarm_.on_tick(self_, t)) on_.may_be_due();
}

void leader_clock::compare_clocks() {
  const auto at = now();
  if (time_.compare_clocks(reading(at))) skew_.look(node(), at, time_.at(at), time_.offset());
  followers_.announce_offset(time_.known_offset());
}

void leader_clock::watch_due() {
  if (const auto at = time_.next_look(now()))
    due_alarm_.set(self_, *at);
  else
    due_alarm_.cancel();
}

}  // namespace troupe
