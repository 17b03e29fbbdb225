#include "actors/protocol/leader/snapshot_streamer.h"

#include <algorithm>

#include "actors/protocol/messages/compression.h"
#include "caf/send.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

constexpr duration longest_backoff = std::chrono::seconds(5);

}  // namespace

snapshot_streamer::snapshot_streamer(handle::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      how_(options_.node->now->compaction()),
      pace_(how_.send_rate),
      backoff_(timing().heartbeat_interval, longest_backoff),
      log_("sending a snapshot to node " + std::to_string(options_.peer.value),
           self->clock().now()) {
  if (const auto* t = options_.node->board->tracing())
    span_ = t->begin("raft.snapshot.send", "raft.peer", options_.peer.value);
  open();
}

snapshot_streamer::~snapshot_streamer() {
  options_.node->board->post([&](metrics& m) { m.sending.erase(options_.peer); });
}

void snapshot_streamer::open() {
  self_->request(options_.node->sink, caf::infinite, open_snapshot{})
      .then(
          [this](const opened_snapshot& o) {
            from_ = o.from;
            furthest_ = 0;
            cursor_.emplace(from_->size());
            TROUPE_EVENT(info) << "sending node " << options_.peer << " the snapshot up to "
                               << from_->name().last << ", of " << from_->size() << " bytes";
            pump();
          },
          [this](const caf::error&) { back_off("there is none that can be read"); });
}

// -- sending --------------------------------------------------------------------------------------

void snapshot_streamer::pump() {
  while (!paused_ && cursor_) {
    const auto piece = cursor_->next();
    if (!piece) return;
    if (piece->length != 0 && cursor_->under_way() >= options_.node->queue_share(no_bound)) return;
    if (piece->length != 0 && !pace_.may_go(now())) return again_.set(self_, pace_.next());
    send(*piece);
  }
}

void snapshot_streamer::send(const core::chunk_cursor::piece& p) {
  core::snapshot_request m;
  m.to = options_.peer;
  m.session = options_.session;
  m.cluster = options_.cluster;
  m.founding = options_.founding;
  m.incarnation = options_.incarnation;
  m.snapshot = from_->name();
  m.offset = p.offset;
  if (p.length != 0 && !fill(m, p.length)) return;
  cursor_->sent(p, now());
  // The follower answers the last request when it has verified the whole snapshot.
  const auto deadline = cursor_->all_there() ? core::time_to_install(timing(), from_->size())
                                             : timing().rpc_timeout(cursor_->under_way());
  self_->request(options_.link, deadline, std::move(m))
      .then([this, t = p.ticket](const core::snapshot_reply& reply) { on_reply(t, reply); },
            [this, t = p.ticket](const caf::error&) { on_failure(t, "no answer"); });
}

bool snapshot_streamer::fill(core::snapshot_request& m, uint64_t length) {
  auto bytes = from_->raw(m.offset, length);
  if (!bytes.ok() || bytes->size() < length) {
    begin_anew("the file cannot be read");
    return false;
  }
  m.bytes = *std::move(bytes);
  if (how_.compression != 0) {
    auto less = compress(m.bytes, static_cast<int>(how_.compression));
    if (less.size() < m.bytes.size()) m.bytes = std::move(less), m.length = length;
  }
  pace_.went(m.bytes.size(), now());
  return true;
}

// -- what the follower says -----------------------------------------------------------------------

void snapshot_streamer::on_reply(uint64_t ticket, const core::snapshot_reply& reply) {
  const auto sent = cursor_ ? cursor_->sent_at(ticket) : std::nullopt;
  if (!sent || reply.session != options_.session) return on_failure(ticket, "another session");
  if (reply.verdict == core::verdict::rejected) self_->send(options_.leader, outvoted{reply.saved});
  // The follower has verified the whole snapshot.
  const bool asked_to_install = cursor_->all_there();
  if (reply.verdict == core::verdict::failed && asked_to_install)
    return begin_anew("it cannot use it");
  if (reply.verdict != core::verdict::matched) return on_failure(ticket, "it refuses it");
  // If no entry follows the snapshot, no append will tell the leader how far the follower is. The
  // entries are committed already, so this commits nothing.
  const auto reached = reply.installed ? from_->name().last : log_id{};
  self_->send(options_.leader, acked{.session = options_.session,
                                     .from = options_.peer,
                                     .durable = reached,
                                     .sent = *sent,
                                     .incarnation = reply.incarnation,
                                     .lease = reply.lease});
  if (reply.installed) {
    TROUPE_EVENT(info) << "node " << options_.peer << " has installed the snapshot up to "
                       << from_->name().last;
    finish(span_);
    self_->send(options_.replicator, streamed{from_->name().last});
    self_->quit();
    return;
  }
  cursor_->on_wanted(ticket, reply.wanted, now());
  show_progress();
  if (asked_to_install && !cursor_->all_there()) return begin_anew("it was not what it should be");
  // The follower could not install the snapshot. Trying again at once would not help.
  if (asked_to_install) return back_off("it cannot be installed");
  // A follower without space for the whole snapshot gets as far each time.
  if (cursor_->acknowledged() > furthest_) {
    furthest_ = cursor_->acknowledged();
    told_.clear();
    backoff_.reset();
  }
  pump();
}

void snapshot_streamer::on_failure(uint64_t ticket, const std::string& why) {
  if (!cursor_ || !cursor_->sent_at(ticket)) return;
  cursor_->on_failure(ticket);
  back_off(why);
}

// The bytes may have been corrupted on the way, or on this node's disk.
void snapshot_streamer::begin_anew(const std::string& why) {
  if (const auto whole = from_->verify(); absl::IsDataLoss(whole))
    caf::anon_send(options_.node->sink, quarantine{from_->name().last, whole});
  cursor_.reset();
  from_.reset();
  back_off(why);
}

void snapshot_streamer::show_progress() {
  const snapshot_progress so_far{cursor_->acknowledged(), from_->size()};
  options_.node->board->post([&](metrics& m) { m.sending[options_.peer] = so_far; });
  log_.note(so_far, now());
}

// -- time -----------------------------------------------------------------------------------------

void snapshot_streamer::back_off(const std::string& why) {
  if (std::exchange(told_, why) != why)
    TROUPE_EVENT(warn) << "the snapshot for node " << options_.peer << " waits: " << why;
  paused_ = true;
  again_.set(self_, now() + backoff_.next());
}

void snapshot_streamer::on_tick(const tick& t) {
  if (!again_.on_tick(self_, t)) return;
  paused_ = false;
  cursor_ ? pump() : open();
}

snapshot_streamer_actor::behavior_type snapshot_streamer::behavior() {
  return {
      [this](const tick& t) { on_tick(t); },
  };
}

}  // namespace troupe
