#include "actors/protocol/leader/leader_clock.h"

#include <utility>

namespace troupe {

leader_clock::leader_clock(leader_part part, const core::version_offers& offers, events on)
    : leader_part(std::move(part)),
      on_(std::move(on)),
      time_(protocol_, offers,
            {options_.clock, options_.time_offset, static_cast<bool>(options_.log.purged()),
             node().format != nullptr},
            reading(now())) {}

std::optional<instant> leader_clock::await_members() {
  if (time_.runs()) return std::nullopt;
  const auto deadline = now() + timing().election_timeout_max;
  time_.await_members();
  members_alarm_.set(self_, deadline);
  return deadline;
}

void leader_clock::on_follower(node_id from, instant at) {
  const auto agreed = time_.agreed(reading(at));
  const bool is_news = time_.learn(agreed);
  // This comes first, or the commands that have waited for the clocks would hide the jump.
  if (time_.is_behind(at, agreed)) on_.has_jumped();
  if (is_news) on_.may_be_right();
  if (time_.has_early_time() && !time_.runs() && time_.due()) on_.must_tell();
  if (time_.on_member_answered(from)) {
    members_alarm_.cancel();
    on_.may_be_right();
  }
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
  if (members_alarm_.on_tick(self_, t)) {
    time_.give_up_members();
    on_.may_be_right();
  }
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
