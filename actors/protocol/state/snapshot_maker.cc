#include "actors/protocol/state/snapshot_maker.h"

#include "caf/typed_event_based_actor.hpp"
#include "proto/check.h"
#include "proto/trace.h"

namespace troupe {

snapshot_maker::snapshot_maker(self_ptr self, context_ptr node, machine& of,
                               std::function<bool()> ready, std::function<void()> on_begin)
    : self_(self),
      node_(std::move(node)),
      machine_(of),
      hooks_(hooks_of(of)),
      ready_(std::move(ready)),
      on_begin_(std::move(on_begin)) {}

// -- the log --------------------------------------------------------------------------------------

void snapshot_maker::note(const batch& b) {
  now_.last = b.tail();
  if (b.first_index() == log_index(1)) now_.cluster = b.checksum();
  if (b.kind() == batch_kind::membership) {
    now_.membership_at = b.last();
    now_.membership = std::string(*b.entries().begin());
  }
  if (const auto next = switch_in(b)) now_.version = std::max(now_.version, next->to);
  since_.entries += b.last_index().next().value - b.first_index().value;
  since_.bytes += b.size().value;
  // These commands free space, which only a smaller snapshot gives back.
  if (b.kind() == batch_kind::commands && server_.uses_reserve &&
      core::is_automatic(node_->now->compaction())) {
    wanted_ = true;
    backoff_.reset();
    if (not_before_ > self_->clock().now() + std::chrono::seconds(1)) make_later();
  }
}

void snapshot_maker::begin_behind(const storage::snapshot_meta& snapshot, byte_count size) {
  now_ = snapshot;
  now_.seed_state.reset();
  since_ = {0, byte_count(0), size};
}

void snapshot_maker::on_newest(log_index last) {
  newest_ = last;
  wanted_ = false;
}

void snapshot_maker::on_quarantined(log_id snapshot) {
  if (newest_ > snapshot.index) return;
  newest_ = {};
  wanted_ = true;
  make_if_due();
}

// -- making ---------------------------------------------------------------------------------------

void snapshot_maker::make_if_due() {
  // While a snapshot is written, the disk has less room than it will have.
  if (!build_) since_.room = node_->facts->log.room;
  begin_if_due();
}

void snapshot_maker::begin_if_due() {
  if (!node_->sink || build_ || !ready_()) return;
  const bool due = (wanted_ && now_.last.last) || hooks_.unreadable_up_to() > newest_ ||
                   core::snapshot_is_due(node_->compaction(), since_);
  if (due && self_->clock().now() >= not_before_) begin();
}

void snapshot_maker::on_more() {
  if (const auto build = build_) return build->read_more();
  make_if_due();
}

caf::result<made_snapshot> snapshot_maker::on_make_snapshot() {
  if (!node_->sink) return make_error(raft_errc::busy);
  if (!build_) {
    const auto applied = now_.last.last.index;
    if (!applied) return make_error(raft_errc::not_ready);
    if (applied == newest_) return made_snapshot{newest_};
    if (!ready_()) return make_error(raft_errc::busy);
    if (const auto why = begin(); why != raft_errc::none) return make_error(why);
  }
  auto& waiting = build_->meta().last.last == now_.last.last ? waiting_ : waiting_next_;
  return waiting.emplace_back(self_->make_response_promise<made_snapshot>());
}

void snapshot_maker::when_idle(std::function<void()> next) {
  when_idle_ = std::move(next);
  if (!build_ && when_idle_) std::exchange(when_idle_, nullptr)();
}

void snapshot_maker::make_anew(log_index purged, snapshot_build::on_end then) {
  TROUPE_CHECK(!build_, "one snapshot is made at a time");
  if (!ready_()) return then(raft_errc::busy);
  purged_ = std::max(purged_, purged);
  after_build_ = std::move(then);
  if (const auto why = begin(); why != raft_errc::none) std::exchange(after_build_, nullptr)(why);
}

std::unique_ptr<snapshot_source> snapshot_maker::begin_source() {
  try {
    hooks_.forget_effects(purged_);
    return machine_.begin_snapshot();
  } catch (const std::exception& e) {
    TROUPE_EVENT(warn) << "the state machine cannot begin a snapshot: " << e.what();
  } catch (...) {
    TROUPE_EVENT(warn) << "the state machine cannot begin a snapshot: an exception";
  }
  return nullptr;
}

raft_errc snapshot_maker::begin() {
  // The machine may take long to copy its state, and ctl waits only while this is shown.
  const snapshot_progress begun{0, std::max<uint64_t>(since_.size.value, 1)};
  node_->board->post([&](metrics& m) { m.making = begun; });
  auto from = begin_source();
  if (!from) {
    node_->board->post([](metrics& m) { m.making = {}; });
    make_later();
    return raft_errc::busy;
  }
  on_begin_();
  before_ = since_;
  since_ = {0, byte_count(0), before_.size};
  // One bad sector in a linked file takes the state and its snapshot. Only another member could
  // replace them then.
  const bool may_link = server_.has_other_members;
  build_ = std::make_shared<snapshot_build>(self_, node_, std::move(from), now_, before_, may_link,
                                            [this](raft_errc how) { on_end(how); });
  build_->begin(/*may_replace=*/after_build_ != nullptr);
  return raft_errc::none;
}

// The snapshot was deferred or given up. Beginning one may cost much, so the pauses between
// attempts grow.
void snapshot_maker::make_later() {
  const auto pause = backoff_.next();
  not_before_ = self_->clock().now() + pause;
  self_->delayed_send(self_, pause, snapshot_more{});
}

void snapshot_maker::give_up() {
  if (build_) on_end(raft_errc::busy);
}

void snapshot_maker::on_end(raft_errc how) {
  const auto made = std::exchange(build_, nullptr);
  if (how == raft_errc::none) {
    on_newest(made->meta().last.last.index);
    since_.size = made->size();
    backoff_.reset();
  } else {
    make_later();
    since_.entries += before_.entries;
    since_.replay += before_.replay;
    since_.bytes += before_.bytes.value;
  }
  answer(how);
  waiting_ = std::exchange(waiting_next_, {});
  if (after_build_) std::exchange(after_build_, nullptr)(how);
  if (when_idle_) std::exchange(when_idle_, nullptr)();
  if (!waiting_.empty() && !build_) {
    const auto why = how != raft_errc::none ? how : ready_() ? begin() : raft_errc::busy;
    if (why != raft_errc::none) answer(why);
  }
  begin_if_due();  // another one may have become due meanwhile
}

void snapshot_maker::answer(raft_errc how) {
  for (auto& promise : std::exchange(waiting_, {}))
    how == raft_errc::none ? promise.deliver(made_snapshot{newest_})
                           : promise.deliver(make_error(how));
}

}  // namespace troupe
