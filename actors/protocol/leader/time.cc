// The time in the log. core/timekeeper.h decides; the leader reads the clock for it, sets its
// alarms, and writes the entries that tell the state machine the time.
#include "actors/protocol/leader/leader.h"

namespace troupe {

void leader::await_members() {
  const auto deadline = now() + timing().election_timeout_max;
  time_.await_members();
  members_alarm_.set(self_, deadline);
  formats_.await_founders(deadline);
}

// A follower has reported its clock, or has shown that its release does not.
void leader::learn_time(node_id from, bool is_older, instant at) {
  const auto agreed = time_.agreed(read_clock(at));
  if (time_.learn(agreed)) on_seal();
  if (time_.has_early_time() && !time_.runs() && time_.due()) tell_time();
  if (time_.is_behind(at, agreed)) {
    tell_time();
    reads_.extend_to_end_of_log();
  }
  if (time_.on_member_answered(from, is_older)) {
    members_alarm_.cancel();
    on_seal();
  }
}

void leader::compare_clocks() {
  const auto at = now();
  if (time_.compare_clocks(read_clock(at)))
    clock_watch_.look(node(), at, time_.at(at), time_.offset());
  announce();
}

// Why the leader cannot write an entry of its own now.
raft_errc leader::why_no_time() const {
  if (transfer_.is_closed()) return raft_errc::busy;
  return space_.may_tell_time() ? raft_errc::none : raft_errc::read_only;
}

// Lets the machine know the time, with whatever was proposed by now. A leader that can write
// nothing now does so later.
void leader::tell_time() {
  if (why_no_time() != raft_errc::none) return watch_due();
  if (gathering_.empty())
    write_entry(batch_kind::blank, {});
  else
    seal(batch_kind::commands);
  time_.on_told(protocol_.read_index());
  space_.on_time_told();
}

void leader::tell_time_if_due() {
  if (!time_.is_due(now()))
    watch_due();
  else if (take_turn())
    tell_time();
}

void leader::watch_due() {
  if (const auto at = time_.next_look(now()))
    due_alarm_.set(self_, *at);
  else
    due_alarm_.cancel();
}

void leader::on_time_tick(const tick& t) {
  if (due_alarm_.on_tick(self_, t)) {
    tell_time_if_due();
    release_unused_turn();
  }
  if (members_alarm_.on_tick(self_, t)) {
    time_.give_up_members();
    on_seal();
  }
}

}  // namespace troupe
