#include "actors/protocol/state/snapshot_sink.h"

#include "actors/core/pace.h"
#include "actors/protocol/messages/compression.h"
#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/messages/tell.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"
#include "storage/env/errors.h"
#include "storage/try.h"

namespace troupe {
namespace {

// An operator or fetcher that copies a snapshot asks for its next piece long before this time.
constexpr duration patience_with_copies = std::chrono::minutes(1);
// The pause between two pieces of a removed file, and between two checks while all of them are
// being read.
constexpr duration free_pause = std::chrono::milliseconds(20), read_pause = std::chrono::seconds(1);

}  // namespace

snapshot_sink::snapshot_sink(handle::pointer self, options o)
    : self_(self),
      store_(std::move(o.store)),
      board_(std::move(o.board)),
      scrub_(o.scrub),
      policy_(std::move(o.policy)) {
  news_.erasure = store_->erasure();
  scrub_later();
  show(newest());
}

void snapshot_sink::show(log_index usable) {
  tell_news(usable);
  board_->post([&](metrics& m) { m.snapshot = usable; });
}

void snapshot_sink::tell_news(log_index usable) {
  news_.end = usable;
  tell(self_, caf::actor_cast<caf::strong_actor_ptr>(news_watcher_), news_);
}

void snapshot_sink::on_watch_news() {
  news_watcher_ = caf::actor_cast<caf::actor_addr>(self_->current_sender());
  tell_news(news_.end);
}

log_index snapshot_sink::newest() const {
  const auto& found = store_->newest();
  return found ? found->meta.last.last.index : log_index();
}

void snapshot_sink::free_later(duration pause) {
  if (!store_->removed().empty() && !free_again_.armed())
    free_again_.set(self_, self_->clock().now() + pause);
}

// Ends the snapshot that is written or received.
void snapshot_sink::give_up() {
  own_.reset();
  received_.reset();
  board_->post([](metrics& m) { m.receiving = {}; });
  if (auto s = store_->give_up(); !s.ok())
    TROUPE_EVENT(warn) << "cannot remove an unfinished snapshot: " << s.message();
  free_later(free_pause);
}

caf::error snapshot_sink::fail(const absl::Status& why) {
  TROUPE_EVENT(warn) << "snapshot aborted: " << why.message();
  give_up();
  if (absl::IsResourceExhausted(why)) store_->removed().free_all();
  return make_error(raft_errc::storage_failed);
}

// The snapshot that was finished becomes the newest.
absl::Status snapshot_sink::keep() {
  // Snapshots may come faster than `free_pause`, and each leaves an open file to free.
  store_->removed().free_some();
  TROUPE_TRY(store_->keep());
  free_later(free_pause);
  own_.reset();
  received_.reset();
  verified_.reset();
  show(newest());
  board_->post([](metrics& m) { m.receiving = {}; });
  return absl::OkStatus();
}

// -- of this node ---------------------------------------------------------------------------------

caf::result<done> snapshot_sink::on_begin(const begin_snapshot& m) {
  const auto& end = m.meta.last.last.index;
  if (end < newest() || (end == newest() && !m.may_replace))
    return make_error(raft_errc::not_allowed);
  // A received snapshot that was never completed is dropped when the log has come as far without
  // it.
  if (received_ && end < received_->name.last.index) return make_error(raft_errc::busy);
  give_up();
  auto to = store_->begin(m.meta, m.since.size + m.since.bytes.value);
  if (!to.ok()) return fail(to.status());
  own_ = *std::move(to);
  since_ = m.since;
  return done{};
}

caf::result<added_to_snapshot> snapshot_sink::on_add(const add_to_snapshot& m) {
  if (!own_) return make_error(raft_errc::busy);
  if (m.place && !m.state.empty()) {
    const auto linked = own_->add_from(m.state, *m.place);
    if (!linked.ok()) return fail(linked.status());
    return added_to_snapshot{*linked};
  }
  auto status = m.state.empty() ? own_->finish() : own_->add(m.state);
  const auto before = newest();
  if (status.ok() && m.state.empty()) status = keep();
  if (!status.ok()) return fail(status);
  if (m.state.empty()) tell(self_, watchers_.server, snapshot_kept{newest(), before, since_});
  return added_to_snapshot{};
}

// -- of another node ------------------------------------------------------------------------------

absl::Status snapshot_sink::begin_to_receive(const snapshot_name& name) {
  give_up();
  TROUPE_TRY_LET(auto part, store_->receive(name));
  received_.emplace(
      incoming{name, std::move(part), {"receiving a snapshot", self_->clock().now()}});
  TROUPE_EVENT(info) << "receiving a snapshot up to " << name.last << ", of " << name.size
                     << " bytes";
  return absl::OkStatus();
}

// A piece that comes twice, or too early, changes nothing.
absl::Status snapshot_sink::add(const stage& m) {
  auto& part = *received_->part;
  const auto end = m.offset + (m.length != 0 ? m.length : m.bytes.size());
  if (m.offset > part.size() || end <= part.size() || end > m.snapshot.size)
    return absl::OkStatus();
  std::string_view bytes = m.bytes;
  std::string whole;
  if (m.length != 0) {
    TROUPE_TRY_LET(whole, decompress(m.bytes, m.length));
    bytes = whole;
  }
  TROUPE_TRY(part.add(bytes.substr(part.size() - m.offset)));
  const snapshot_progress so_far{part.size(), m.snapshot.size};
  board_->post([&](metrics& b) { b.receiving = so_far; });
  received_->log.note(so_far, self_->clock().now());
  return absl::OkStatus();
}

// All bytes are there.
caf::result<staged> snapshot_sink::conclude(const stage& m) {
  const auto name = received_->name;
  if (auto s = received_->part->finish(); !s.ok()) return fail(s);
  const auto meta = store_->verify(name);
  if (!meta.ok()) return fail(meta.status());
  if (meta->cluster != m.cluster ||
      core::are_different_foundings(founding_in(meta->membership), m.founding)) {
    static_cast<void>(fail(absl::FailedPreconditionError("it is of another cluster")));
    return make_error(raft_errc::invalid);
  }
  if (auto s = keep(); !s.ok()) return fail(s);
  return staged{name.size, *meta};
}

caf::result<staged> snapshot_sink::on_stage(const stage& m) {
  // A snapshot that was kept may not be installed yet, or its sender did not get the answer.
  if (m.snapshot.last.index <= newest()) return staged{m.snapshot.size, store_->newest()->meta};
  if (!received_ || received_->name != m.snapshot)
    if (auto s = begin_to_receive(m.snapshot); !s.ok()) return fail(s);
  if (auto s = add(m); !s.ok()) return fail(s);
  const auto& part = *received_->part;
  const bool asks_to_install = m.bytes.empty() && m.offset == m.snapshot.size;
  if (asks_to_install && part.size() == m.snapshot.size) return conclude(m);
  return staged{part.size(), {}};
}

// -- reading --------------------------------------------------------------------------------------

caf::result<opened_snapshot> snapshot_sink::on_open() {
  if (!store_->newest()) return make_error(raft_errc::not_allowed);
  auto from = store_->read();
  if (from.ok()) return opened_snapshot{*std::move(from)};
  on_unreadable(from.status());
  return make_error(store_->newest() ? raft_errc::storage_failed : raft_errc::not_allowed);
}

// The copy stays open until another one begins, it is complete, or nobody has asked for a while.
// Until then its bytes stay on the disk, even when a newer snapshot has replaced it.
caf::result<backup_reply> snapshot_sink::on_backup(const backup_request& m) {
  const bool any = m.of == snapshot_name{};
  if (!copied_ || any || copied_->name() != m.of) {
    const auto& kept = store_->newest();
    if (!kept || (!any && kept->name != m.of)) return make_error(raft_errc::not_allowed);
    auto from = store_->read();
    if (!from.ok()) {
      on_unreadable(from.status());
      return make_error(raft_errc::storage_failed);
    }
    copied_ = *std::move(from);
  }
  copy_is_over_.set(self_, self_->clock().now() + patience_with_copies);
  auto bytes = copied_->raw(m.offset, core::chunk_cursor::longest);
  if (!bytes.ok()) {
    if (const auto whole = copied_->verify(); absl::IsDataLoss(whole))
      on_quarantine({copied_->name().last, whole});
    copied_.reset();
    return make_error(raft_errc::storage_failed);
  }
  backup_reply reply{copied_->name(), *std::move(bytes)};
  if (reply.bytes.empty()) copied_.reset();
  return reply;
}

// -- erased data ----------------------------------------------------------------------------------

caf::result<done> snapshot_sink::on_note_erasure(const note_erasure& m) {
  erasure_.emplace(m.note, route::of_current(self_, raft_errc::busy));
  free_later(free_pause);
  save_erasure_if_due();
  return caf::delegated<done>{};
}

// Without the note, the erasure is only repeated after a restart.
void snapshot_sink::save_erasure_if_due() {
  if (!erasure_ || store_->removed().has_links()) return;
  const auto [note, asker] = *std::exchange(erasure_, std::nullopt);
  if (const auto saved = store_->save_erasure(note); !saved.ok())
    TROUPE_EVENT(warn) << "cannot note the removal of erased data: " << saved.message();
  news_.erasure = note;
  asker.deliver(self_, done{});
}

// -- corruption -----------------------------------------------------------------------------------

done snapshot_sink::on_quarantine(const quarantine& m) {
  const auto& kept = store_->newest();
  if (!kept || kept->meta.last.last != m.snapshot) return {};
  verified_.reset();
  if (auto s = store_->stop_using_newest(m.loss); !s.ok())
    TROUPE_EVENT(warn) << "cannot quarantine a corrupt snapshot: " << s.message();
  show({});
  tell(self_, watchers_.machine, snapshot_quarantined{m.snapshot});
  return {};
}

// No other node and no backup may get a snapshot of the wrong state.
void snapshot_sink::on_diverged(const diverged& m) {
  if (own_) give_up();
  verified_.reset();
  copied_.reset();
  if (auto s = store_->mark_diverged(m.why); !s.ok())
    TROUPE_EVENT(warn) << "cannot record the divergence on disk: " << s.message();
  show({});
}

// A corrupt snapshot may have been found before.
void snapshot_sink::on_watch(const watch_snapshots& m) {
  watchers_ = m;
  if (const auto& corrupt = store_->damaged())
    tell(self_, m.machine,
         snapshot_quarantined{corrupt->meta ? corrupt->meta->last.last : log_id{}});
}

void snapshot_sink::scrub_later() {
  if (!scrub_) return;
  const auto pause = core::time_for(storage::snapshot_writer::block_size, scrub_);
  scrub_again_.set(self_, self_->clock().now() + policy_->share.scrub_pause(pause));
}

// Verifies the next block, or the first one again.
absl::Status snapshot_sink::verify_some() {
  const auto& kept = store_->newest();
  if (!kept) return absl::OkStatus();
  if (!verified_ || verified_->meta().last != kept->meta.last) {
    TROUPE_TRY_LET(verified_, store_->read());
  }
  const auto block = verified_->next();
  if (!block.ok() || block->empty()) verified_.reset();
  if (block.ok()) unreadable_.clear();
  return block.status();
}

void snapshot_sink::on_unreadable(const absl::Status& how) {
  if (absl::IsDataLoss(how))
    on_quarantine({store_->newest()->meta.last.last, how});
  else if (std::exchange(unreadable_, std::string(how.message())) != how.message())
    TROUPE_EVENT(warn) << "the newest snapshot cannot be read: " << how.message();
}

void snapshot_sink::on_tick(const tick& t) {
  if (copy_is_over_.on_tick(self_, t)) copied_.reset();
  if (free_again_.on_tick(self_, t)) {
    free_later(store_->removed().free_some() ? free_pause : read_pause);
    save_erasure_if_due();
  }
  if (!scrub_again_.on_tick(self_, t)) return;
  if (storage::lacks_descriptors()) return scrub_later();
  if (const auto how = verify_some(); !how.ok()) on_unreadable(how);
  scrub_later();
}

snapshot_sink_actor::behavior_type snapshot_sink::behavior() {
  return {
      [this](const begin_snapshot& m) { return on_begin(m); },
      [this](const add_to_snapshot& m) { return on_add(m); },
      [this](const stage& m) { return on_stage(m); },
      [this](const open_snapshot&) { return on_open(); },
      [this](const backup_request& m) { return on_backup(m); },
      [this](const quarantine& m) { return on_quarantine(m); },
      [this](const note_erasure& m) { return on_note_erasure(m); },
      [this](const diverged& m) { on_diverged(m); },
      [this](const watch_snapshots& m) { on_watch(m); },
      [this](const watch_news&) { on_watch_news(); },
      [this](const tick& t) { on_tick(t); },
  };
}

}  // namespace troupe
