// Reads (thesis 6.4). The leader confirms that it still leads, by its lease or by a round that
// concurrent reads share. Then it sends the query to the state machine with the index that it must
// reflect.
#include "actors/leader/leader.h"
#include "actors/messages/patience.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

caf::result<outcome> leader::on_read(const read& m) {
  TROUPE_SPAN(debug, "leader.read", "request=" << m.id << " queries=" << m.queries.size());
  note_work();
  query q{{}, {}, m.id, m.queries, now() + bounded(m.patience), m.most};
  if (const auto why = refuse_now(q.cost()); why != raft_errc::none) return refusal(m.id, why);
  time_.read_clock(now());
  // It would see what should have ended by now.
  if (const auto why = why_no_time(); why != raft_errc::none && time_.is_due(now()))
    return refusal(m.id, why);
  if (tracing()) q.span = tracing()->begin("raft.read", m.trace);
  // The asker waits until its own node has the index. The read index is enough for that, and a busy
  // host may hold later entries back from that node.
  q.asks_for_index = m.queries.empty();
  work_.add(q.cost());
  q.to = route::of_current(self_, refusal(m.id, raft_errc::not_leader));
  // Once a transfer has asked a successor to campaign, another leader may be elected within the
  // lease.
  const bool leased = m.mode == read_mode::lease && !lease_.is_void && heard_since_resume() &&
                      protocol_.leased(now(), limits().clock_drift);
  if (!evaluations_.waiting.empty()) {
    evaluations_.waiting.back().reads_behind.push_back(std::move(q));
  } else if (leased) {
    if (time_.is_due(now())) tell_time();
    q.index = std::max(protocol_.leased_read_index(), time_.told_at());
    reads_.add_confirmed(std::move(q));
    release_reads();
  } else {
    await_round(std::move(q));
  }
  return caf::delegated<outcome>{};
}

void leader::await_round(query q) {
  reads_.add(std::move(q), protocol_.round() + 1);
  want_round();
}

// One round at a time; reads that arrive meanwhile share the next one.
void leader::want_round() {
  if (round_wanted_ || protocol_.confirmed_round() != protocol_.round()) return;
  round_wanted_ = true;
  if (!std::exchange(seal_wanted_, true)) self_->send(self_, seal_now{});
}

void leader::start_round() {
  round_wanted_ = !gathering_.empty() && !time_.is_right();
  if (round_wanted_) return;
  // Commands that were proposed before a read must be in the log for the read to see them.
  if (time_.is_due(now()))
    tell_time();
  else if (!gathering_.empty())
    seal(batch_kind::commands);
  reads_.begin_round(protocol_.read_index());
  followers_.tell(confirm{protocol_.begin_round(), protocol_.committed()});
  confirm_reads();
}

void leader::confirm_reads() {
  const auto confirmed = protocol_.confirmed_round();
  reads_.on_confirmed(confirmed);
  release_reads();
  if (reads_.has_unconfirmed() && confirmed == protocol_.round()) start_round();
}

void leader::release_reads() {
  while (auto q = reads_.take(protocol_.committed())) {
    work_.remove(q->cost());
    self_->send(options_.machine, *std::move(q));
  }
}

}  // namespace troupe
