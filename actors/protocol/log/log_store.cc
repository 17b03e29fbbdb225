#include "actors/protocol/log/log_store.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/core/pace.h"
#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/messages/tell.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/check.h"
#include "proto/trace.h"
#include "storage/env/errors.h"
#include "storage/try.h"

namespace troupe {
namespace {

// So small that a write does not wait long while a chunk is verified.
constexpr byte_count scrub_chunk = KiB(256);
// A purge has about `purge_parts` parts, of at least `least_purge` entries each. A part has fewer
// if the storage knows that they take more than `most_purged`.
constexpr uint64_t purge_parts = 64, least_purge = 1000;
constexpr byte_count most_purged = MiB(64);
constexpr duration purge_pause = std::chrono::milliseconds(20);

// The pause between two checks for space.
constexpr duration space_pause = std::chrono::milliseconds(100);
// While the disk is full, commands that were under way have been written when none came for so
// long.
constexpr duration last_writes = std::chrono::seconds(1);

absl::Status undecodable() { return absl::DataLossError("a membership entry cannot be decoded"); }

// The request id that a trace follows.
request_id request_of(const std::vector<batch_ptr>& batches) {
  return batches.empty() ? request_id{} : batches.front()->request();
}

}  // namespace

void log_store::answer_purges(log_index upto, const auto& answer) {
  auto& waiting = purging_.waiting;
  for (auto& [index, promise] : std::exchange(waiting, {})) {
    if (index <= upto)
      promise.deliver(answer);
    else
      waiting.emplace_back(index, std::move(promise));
  }
}

// -- start and end --------------------------------------------------------------------------------

log_store::log_store(handle::pointer self, options o)
    : self_(self),
      storage_(std::move(o.storage)),
      board_(std::move(o.board)),
      scrub_(o.scrub),
      policy_(std::move(o.policy)),
      facts_(std::move(o.facts)) {
  auto status = begin(o.beginning);
  if (status.ok()) status = read_from(storage_->purged().last.index.next());
  if (!status.ok()) static_cast<void>(fail(status));
  show_end();
  scrub_later();
}

// The state machine exits together with this actor, and may not have sent its last note.
log_store::~log_store() {
  answer_purges(purging_.upto, make_error(raft_errc::storage_failed));
  if (has_failed_) return;  // a write that stopped halfway may have left the storage inconsistent
  committed_ = std::max(committed_, facts_->machine.last_applied.load());
  // Appends that wait for their sync are not durable, and may have replaced entries that were.
  const auto durable = facts_->log.durable.load();
  if (unsynced_.waiting.empty() || (committed_.index <= durable.index && holds(*storage_, durable)))
    save_commit_index().IgnoreError();
}

absl::Status log_store::begin(const log_beginning& b) {
  const bool complete = b.lost.empty();
  if (complete) TROUPE_TRY(join_checked(*storage_, b.newest));
  // When state is missing, the newest snapshot is too old: its members may not be the present ones.
  const auto& from = complete ? b.newest : b.damaged;
  return from ? begin_behind(*from) : absl::OkStatus();
}

// Only the snapshot knows what the log held before its beginning.
absl::Status log_store::begin_behind(const storage::snapshot_meta& snapshot) {
  const auto begins = storage_->purged().last.index;
  storage_->came_behind(snapshot.cluster);
  compacted_ = holds(*storage_, snapshot.last.last) ? snapshot.last.last.index : begins;
  if (memberships_.begin_behind(begins, snapshot.cluster, snapshot.membership_at,
                                snapshot.membership))
    return check_supported(memberships_.version());
  return absl::DataLossError("the membership in a snapshot cannot be decoded");
}

// Learns what this actor keeps about entries that it has not appended itself.
absl::Status log_store::read_from(log_index first) {
  TROUPE_TRY_LET(const auto memberships, storage_->memberships(first));
  if (!memberships_.note(memberships)) return undecodable();
  TROUPE_TRY(check_supported(memberships_.version()));
  if (const auto last = storage_->tail().last.index; last != storage_->purged().last.index) {
    TROUPE_TRY_LET(const auto newest, storage_->read(last, byte_count(0)));
    time_ = newest.back()->time();
  }
  return look_for_space();
}

log_state log_store::describe() const {
  const auto& s = *storage_;
  auto missing = s.lost();
  // A node that lost the first entry, or the snapshot that has it, still belongs to its cluster.
  auto cluster = memberships_.cluster() == 0 && missing ? missing->first : memberships_.cluster();
  if (cluster == 0 && s.purged().last) cluster = s.first();
  return {s.saved_vote(), s.purged().last, s.tail(),   s.runs(),           memberships_.all(),
          cluster,        s.incarnation(), s.joined(), std::move(missing), compacted_,
          time_,          s.saved_lease(), disk_};
}

// Where the end of the log has changed without an append. The storage has made that durable.
void log_store::show_end() {
  const auto last = storage_->tail().last;
  facts_->log.durable.store(last);
  board_->post([&](metrics& b) { b.last = last; });
}

// The node cannot go on: the actors that are linked to this one end too.
caf::error log_store::fail(const absl::Status& why) {
  TROUPE_EVENT(error) << "log store failed; exiting: " << why.ToString();
  has_failed_ = true;
  board_->fail(raft_errc::storage_failed, why.ToString());
  const auto error = make_error(raft_errc::storage_failed);
  self_->quit(error);
  return error;
}

// -- writing --------------------------------------------------------------------------------------

caf::result<log_state> log_store::on_save_vote(const save_vote& m) {
  TROUPE_SPAN(debug, "log_store.save_vote",
              "wanted=" << m.wanted << " saved=" << storage_->saved_vote());
  if (auto status = storage_->save_vote(m.wanted); !status.ok()) return fail(status);
  return once_durable(describe());
}

// It saves the same lease again too: an earlier process may have ended before its sync.
caf::result<done> log_store::on_save_lease(const save_lease& m) {
  lease_ = m.lease;
  const auto longest = std::max(lease_, storage_->saved_lease());
  if (auto status = storage_->save_lease(longest); !status.ok()) return fail(status);
  if (longest > lease_) earlier_lease_.set(self_, self_->clock().now() + longest);
  return once_durable(done{});
}

template <class Reply>
caf::result<Reply> log_store::on_append(const append& m, std::optional<prepared_reply> reply) {
  TROUPE_SPAN(trace, "log_store.append",
              "fence=" << m.fence << " batches=" << m.batches.size()
                       << " request=" << request_of(m.batches));
  if (m.fence != storage_->saved_vote()) {
    TROUPE_EVENT(debug) << "fenced " << m.fence << ", saved=" << storage_->saved_vote();
    return make_error(raft_errc::fenced);
  }
  if (const auto* t = board_->tracing()) t->begin_each("raft.fsync", m.batches, unsynced_.spans);
  if (auto status = write(m); !status.ok()) return fail(status);
  if (reply && reply->repeated.last)
    if (auto status = verify_repeated(*reply); !status.ok()) return fail(status);
  TROUPE_CHECK(!reply || reply->what.durable.index <= storage_->tail().last.index,
               "a follower acknowledges only entries that its log has");
  TROUPE_EVENT(trace) << "written up to " << storage_->tail().last;
  unsynced_.waiting.push_back(
      {route::of_current(self_, raft_errc::storage_failed), std::move(reply)});
  // All appends that are in the mailbox now share one sync: the message to itself comes after them.
  if (self_->mailbox().empty())
    on_sync();
  else if (unsynced_.waiting.size() == 1)
    self_->send(self_, sync_now{});
  return caf::delegated<Reply>{};
}

absl::Status log_store::write(const append& m) {
  if (m.truncate_after) {
    TROUPE_CHECK(m.batches.empty() || m.batches.front()->first_index() == m.truncate_after->next(),
                 "new batches begin where the truncation ends the log");
    TROUPE_TRY(storage_->truncate_after(*m.truncate_after));
    memberships_.truncate_after(*m.truncate_after);
    board_->post([&](metrics& b) { b.found = std::min(b.found, *m.truncate_after); });
  }
  if (m.batches.empty()) return absl::OkStatus();
  // A stored version would prevent each later start, even if the cluster never commits it.
  for (const auto& b : m.batches)
    if (b->kind() == batch_kind::membership)
      TROUPE_TRY(check_supported(cluster_version_in(*b->entries().begin())));
  TROUPE_TRY(storage_->append(m.batches));
  time_ = m.batches.back()->time();
  // Entries that only tell the time go on while the disk is full.
  if (std::ranges::any_of(m.batches, [](const auto& b) { return b->kind() != batch_kind::blank; }))
    appended_ = self_->clock().now();
  return memberships_.note(m.batches) ? absl::OkStatus() : undecodable();
}

// Two clusters with the same first membership write other entries under the same log ids. A batch's
// checksum covers all batches before it, so it tells them apart. For new batches the storage checks
// that.
absl::Status log_store::verify_repeated(prepared_reply& reply) {
  const auto index = reply.repeated.last.index;
  auto own = storage_->purged();
  if (index < own.last.index) {
    reply.what.durable = {};  // it was purged just now
    return absl::OkStatus();
  }
  if (index > own.last.index) {
    TROUPE_TRY_LET(const auto found, storage_->read(index, byte_count(1)));
    own = found.front()->tail();
  }
  if (own == reply.repeated) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      "the leader continues another log: it has another batch at index ", index.value));
}

void log_store::on_sync() {
  TROUPE_SPAN(trace, "log_store.sync", "appends=" << unsynced_.waiting.size());
  unsynced_.begun = self_->clock().now();
  board_->measured().begin_sync(unsynced_.begun);
  auto status = storage_->sync();
  if (status.ok()) status = save_commit_index();
  if (status.ok()) status = look_for_space();
  if (!status.ok()) {
    static_cast<void>(fail(status));
    return;
  }
  unsynced_.last = storage_->tail().last;
  when_durable([board = board_, facts = facts_, round = std::exchange(unsynced_, {})](
                   compat::context* where, instant now) mutable {
    round.finish(*board, facts->log, where, now);
  });
}

void log_store::on_note(const note_committed& m) {
  committed_ = std::max(committed_, m.last);
  if (!unsynced_.waiting.empty()) return;
  if (auto status = save_commit_index(); !status.ok()) static_cast<void>(fail(status));
}

// The log is synced. The machine may be ahead of it, even of a truncation that is on its way, so
// an index alone would not show that these are the committed entries.
absl::Status log_store::save_commit_index() {
  const auto tail = storage_->tail().last;
  const auto last = tail.leader == committed_.leader ? std::min(tail, committed_) : committed_;
  if (last.index <= storage_->committed() || !holds(*storage_, last)) return absl::OkStatus();
  return storage_->note_committed(last.index);
}

void log_store::sync_round::finish(observed& board, log_progress& progress, compat::context* where,
                                   instant now) {
  const duration took = now - begun;
  board.measured().end_sync(now);
  board.measured().syncs.add(took);
  troupe::finish(spans);
  board.post([&](metrics& b) {
    b.last = last;
    ++b.totals.syncs;
    b.totals.syncing += took;
    b.longest_sync = std::max(b.longest_sync, took);
    b.totals.appends += waiting.size();
  });
  progress.durable.store(last);
  if (!waiting.empty() && waiting.front().reply) {
    const duration write_time = now - waiting.front().reply->since;
    progress.write_time.store(write_time, std::memory_order_relaxed);
    board.measured().follower_write.store(write_time, std::memory_order_relaxed);
    progress.writes.fetch_add(1, std::memory_order_release);
  }
  for (const auto& asker : waiting) asker.answer(where, last);
}

void log_store::writer::answer(compat::context* where, const log_id& last) const {
  reply ? to.deliver_in(where, reply->what) : to.deliver_in(where, flushed{last});
}

// `next` may run in another thread, and after this actor has exited.
template <class Next>
void log_store::when_durable(Next next) {
  if (!policy_->journal) return next(self_->context(), self_->clock().now());
  self_->send(policy_->journal, commit_journal{std::move(next)});
}

template <class Reply>
caf::result<Reply> log_store::once_durable(Reply reply) {
  when_durable(
      [to = route::of_current(self_, raft_errc::storage_failed), reply = std::move(reply)](
          compat::context* where, instant) mutable { to.deliver_in(where, std::move(reply)); });
  return caf::delegated<Reply>{};
}

// Called after each sync and, while the disk is full, from time to time.
absl::Status log_store::look_for_space() {
  const bool was_full = disk_.full;
  bool full = !storage_->has_room();
  if (full) {
    TROUPE_TRY(storage_->make_room());
    full = !storage_->has_room();
  }
  const auto now = self_->clock().now();
  if (full) space_.set(self_, now + space_pause);
  // Other programs' files need not be noticed at each sync, nor by each of many groups.
  const auto pause = policy_->share.free_space_pause(space_pause);
  if (full != was_full || now >= looked_ + pause) {
    looked_ = now;
    facts_->log.room = board_->measured().room = full ? byte_count(0) : storage_->free_space();
  }
  if (full || was_full) {
    const auto reserve = full ? storage_->reserve_left() : byte_count(0);
    disk_ = {full, reserve, disk_.reading + 1};
    for (const auto& watcher : watchers_) tell_news(watcher);
    board_->measured().spare = reserve.value / 2;
  }
  if (full == was_full) return absl::OkStatus();
  board_->post([&](metrics& b) { b.disk_full = full; });
  if (full)
    TROUPE_EVENT(warn) << "the disk is full: commands are refused until there is space";
  else
    TROUPE_EVENT(info) << "there is space on the disk again";
  return absl::OkStatus();
}

// Each leadership of this node adds a watcher, so those that have exited are dropped.
void log_store::on_watch_news() {
  std::erase_if(watchers_, [](const caf::actor_addr& watcher) {
    return !caf::actor_cast<caf::strong_actor_ptr>(watcher);
  });
  tell_news(watchers_.emplace_back(caf::actor_cast<caf::actor_addr>(self_->current_sender())));
}

void log_store::tell_news(const caf::actor_addr& watcher) {
  tell(self_, caf::actor_cast<caf::strong_actor_ptr>(watcher), disk_news{disk_});
}

caf::result<done> log_store::on_refuse(const refuse_directory& m) {
  if (const auto status = storage_->refuse(m.why); !status.ok())
    TROUPE_EVENT(warn) << "cannot mark the data directory as refused: " << status.ToString();
  return once_durable(done{});
}

// -- reading --------------------------------------------------------------------------------------

caf::result<log_slice> log_store::on_read(const read_log& m) {
  auto batches = storage_->read(m.from, m.most);
  if (batches.ok()) return log_slice{std::move(*batches)};
  if (absl::IsOutOfRange(batches.status())) return make_error(raft_errc::invalid);
  return fail(batches.status());
}

caf::result<log_slice> log_store::on_find(const find_batches& m) {
  auto batches = storage_->find(m.wanted, m.most);
  if (batches.ok()) return log_slice{std::move(*batches)};
  return fail(batches.status());
}

// -- the beginning of the log ---------------------------------------------------------------------

caf::result<log_state> log_store::on_purge(const purge_log& m) {
  auto& p = purging_;
  const auto purged = storage_->purged().last.index;
  const auto left = [&] { return (p.upto - std::min(purged, p.upto).value).value; };
  // If the last purge is unfinished, the log grows faster than its parts: the next takes the rest.
  const uint64_t overdue = !p.waiting.empty() && m.upto > p.upto ? left() : 0;
  p.upto = std::max(p.upto, m.upto);
  p.from = purged;
  p.step = std::max({least_purge, left() / purge_parts, overdue});
  auto promise = self_->make_response_promise<log_state>();
  p.waiting.emplace_back(m.upto, promise);
  purge_more();
  return promise;
}

void log_store::purge_more() {
  const auto done = purge_some();
  if (!done.ok()) return answer_purges(purging_.upto, fail(done.status()));
  if (!*done) purging_.next.set(self_, self_->clock().now() + purge_pause);
  answer_purges(purging_.from, describe());
}

// Purges the next part; true when that was the last.
absl::StatusOr<bool> log_store::purge_some() {
  auto& p = purging_;
  const auto from = std::max(storage_->purged().last.index, p.from);
  const auto next = storage_->purge_within(most_purged, std::min(p.upto, from + p.step));
  TROUPE_TRY(storage_->purge(next));
  p.from = next;
  memberships_.purge(storage_->purged().last.index);
  return next == p.upto;
}

// Only the newest request matters to the server, so one that has not begun is dropped.
caf::result<done> log_store::on_wipe() {
  // Quarantined segments may have purged entries, and stay until the log is repaired.
  if (storage_->lost()) return make_error(raft_errc::busy);
  wiping_next_ = route::of_current(self_, raft_errc::busy);
  if (!wiping_) wipe_more();
  return caf::delegated<done>{};
}

void log_store::wipe_more() {
  if (!wiping_) wiping_ = std::exchange(wiping_next_, std::nullopt);
  const auto is_done = storage_->remove_purged();
  const bool goes_on = is_done.ok() && !*is_done;
  if (goes_on || wiping_next_) wipe_again_.set(self_, self_->clock().now() + purge_pause);
  if (goes_on) return;
  const auto asker = *std::exchange(wiping_, std::nullopt);
  if (absl::IsResourceExhausted(is_done.status()))
    return asker.deliver(self_, make_error(raft_errc::read_only));
  if (!is_done.ok()) return asker.deliver(self_, fail(is_done.status()));
  if (!policy_->journal) return asker.deliver(self_, done{});
  self_->request(policy_->journal, caf::infinite, wipe_journal{})
      .then([this, asker](const done&) { asker.deliver(self_, done{}); },
            [this, asker](const caf::error& e) { asker.deliver(self_, e); });
}

caf::result<log_state> log_store::on_reset(const reset_log& m) {
  if (m.fence != storage_->saved_vote()) return make_error(raft_errc::fenced);
  if (!holds(*storage_, m.to.last.last)) memberships_.clear();
  auto status = join(*storage_, m.to);
  if (status.ok()) status = begin_behind(m.to);
  if (!status.ok()) return fail(status);
  show_end();
  board_->post([&](metrics& b) { b.found = std::min(b.found, b.last.index); });
  return once_durable(describe());
}

// -- corruption -----------------------------------------------------------------------------------

caf::result<repaired> log_store::on_repair(const repair_log& m) {
  const auto before = storage_->tail().last.index;
  if (auto status = storage_->keep_aside(m.found); !status.ok()) return fail(status);
  const auto missing = storage_->restore();
  if (!missing.ok()) return fail(missing.status());
  if (auto status = read_from(before.next()); !status.ok()) return fail(status);
  show_end();
  return once_durable(repaired{describe(), *missing});
}

void log_store::scrub_later() {
  if (scrub_)
    scrub_again_.set(self_, self_->clock().now() + policy_->share.scrub_pause(
                                                       core::time_for(scrub_chunk.value, scrub_)));
}

// -- time -----------------------------------------------------------------------------------------

void log_store::on_tick(const tick& t) {
  if (purging_.next.on_tick(self_, t)) purge_more();
  if (wipe_again_.on_tick(self_, t)) wipe_more();
  // A full journal may not take the write, which only shortens the wait after the next restart.
  if (earlier_lease_.on_tick(self_, t) && !disk_.full) {
    if (auto status = storage_->save_lease(lease_); !status.ok()) static_cast<void>(fail(status));
  }
  if (space_.on_tick(self_, t)) {
    auto status = look_for_space();
    if (status.ok() && disk_.full && self_->clock().now() >= appended_ + last_writes)
      status = storage_->lend_room();
    if (status.ok()) status = look_for_space();
    if (!status.ok()) static_cast<void>(fail(status));
  }
  if (!scrub_again_.on_tick(self_, t)) return;
  if (storage::lacks_descriptors()) return scrub_later();
  if (const auto all_seen = storage_->scrub(scrub_chunk); !all_seen.ok()) {
    static_cast<void>(fail(all_seen.status()));
    return;
  }
  scrub_later();
}

log_store_actor::behavior_type log_store::behavior() {
  return {
      [this](const append& m) { return on_append<flushed>(m, std::nullopt); },
      [this](const append_and_reply& m) { return on_append<core::append_reply>(m.what, m.reply); },
      [this](const describe_log&) { return describe(); },
      [this](const save_vote& m) { return on_save_vote(m); },
      [this](const save_lease& m) { return on_save_lease(m); },
      [this](const read_log& m) { return on_read(m); },
      [this](const repair_log& m) { return on_repair(m); },
      [this](const find_batches& m) { return on_find(m); },
      [this](const purge_log& m) { return on_purge(m); },
      [this](const wipe_log&) { return on_wipe(); },
      [this](const reset_log& m) { return on_reset(m); },
      [this](const refuse_directory& m) { return on_refuse(m); },
      [this](const note_committed& m) { on_note(m); },
      [this](const watch_news&) { on_watch_news(); },
      [this](const sync_now&) { on_sync(); },
      [this](const tick& t) { on_tick(t); },
  };
}

}  // namespace troupe
