// Reads (thesis 6.4). The leader confirms that it still leads, by its lease or by a round that
// concurrent reads share. Then it sends the query to the state machine with the index that it must
// reflect.
#include "actors/protocol/leader/leader.h"
#include "actors/protocol/messages/patience.h"
#include "proto/trace.h"

namespace troupe {

caf::result<outcome> leader::on_read(const read& m) {
  TROUPE_SPAN(debug, "leader.read", "request=" << m.id << " queries=" << m.queries.size());
  note_work();
  query q{{}, {}, m.id, m.queries, now() + bounded(m.patience), m.most};
  if (const auto why = refuse_now(q.cost()); why != raft_errc::none) return outcome{m.id, why};
  clock_.read();
  // It would see what should have ended by now.
  if (const auto why = why_no_entry(); why != raft_errc::none && clock_.is_due())
    return outcome{m.id, why};
  if (space_.is_full() && evaluator_.has_due_work()) return outcome{m.id, relief_.why_no_space()};
  if (tracing()) q.span = tracing()->begin("raft.read", m.trace);
  // The asker waits until its own node has the index. The read index is enough for that, and later
  // entries may be held back from that node.
  q.asks_for_index = m.queries.empty();
  work_.add(q.cost());
  q.to = route::of_current(self_, outcome{m.id, raft_errc::not_leader});
  evaluator_.run_due_work();
  if (!evaluations_.empty()) {
    evaluations_.hold(std::move(q));
  } else if (m.mode == read_mode::lease && lease_.allows_read(now(), clock_.resumed())) {
    if (clock_.is_due()) tell_time();
    q.index = std::max(protocol_.leased_read_index(), clock_.told_at());
    reads_.add_confirmed(std::move(q));
    release_reads();
  } else {
    await_round(std::move(q));
  }
  return caf::delegated<outcome>{};
}

// Call it whenever the lease or the time of the next due work may have become earlier. While work
// is pending, any entry that is not applied may be the one that does it.
void leader::share_lease() {
  const auto told = clock_.due() ? protocol_.last().last.index : clock_.told_at();
  const auto needed = std::max({protocol_.committed(), protocol_.first_own(), told});
  if (has_ended_ || !relief_.has_state() || evaluations_.applied() < needed)
    return shared_lease().revoke();
  const auto at = now();
  shared_lease().renew(std::min(lease_.reads_until(at, clock_.resumed()), clock_.undue_until(at)),
                       clock_.known_jumps());
}

void leader::await_round(query q) {
  if (reads_.add(std::move(q)) && !std::exchange(seal_wanted_, true))
    self_->send(self_, seal_now{});
}

// Without a new entry, a waiting read would see what should have expired by now.
void leader::on_clock_jumped() {
  tell_time(/*has_jumped=*/true);
  reads_.extend_to_end_of_log();
  if (!evaluator_.has_due_work()) return;
  evaluator_.run_due_work();
  if (!evaluations_.empty())
    for (auto& q : reads_.take_all()) evaluations_.hold(std::move(q));
}

// Commands that were proposed before a read must be in the log for the read to see them.
void leader::start_round() {
  if ((!gathering_.empty() && !clock_.is_right()) || !ask_to_send()) return;
  if (clock_.is_due())
    tell_time();
  else if (!gathering_.empty())
    seal(batch_kind::commands);
  followers_.tell(reads_.begin_round());
  confirm_reads();
}

void leader::confirm_reads() {
  const bool is_due = reads_.confirm_reads();
  release_reads();
  release_unused_permit();
  if (is_due) start_round();
}

void leader::release_reads() {
  while (auto q = reads_.take()) {
    work_.remove(q->cost());
    // The asker's node waits for this commit, whose notice may be far off on a busy host.
    if (q->asks_for_index && node().policy->share.defers_work()) tell_commit();
    self_->send(options_.machine, *std::move(q));
  }
}

}  // namespace troupe
