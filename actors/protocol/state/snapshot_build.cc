#include "actors/protocol/state/snapshot_build.h"

#include <algorithm>

#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"
#include "storage/try.h"

namespace troupe {
namespace {

constexpr size_t most_under_way = 4;
// Beyond this the rate does not count. Otherwise what the machine holds would grow for as long as a
// slow snapshot takes.
constexpr size_t much_held = 16 << 20;
constexpr duration longest_pause = std::chrono::milliseconds(10);
// A piece of a linked file is only read, for its checksum, so the rate allows so many times more.
constexpr size_t faster_if_linked = 16;

}  // namespace

snapshot_build::snapshot_build(self_ptr self, context_ptr node,
                               std::unique_ptr<snapshot_source> from, storage::snapshot_meta meta,
                               core::growth since, bool may_link, on_end ended)
    : self_(self),
      node_(std::move(node)),
      from_(std::move(from)),
      meta_(std::move(meta)),
      since_(since),
      ended_(std::move(ended)),
      may_link_(may_link),
      began_(self->clock().now()),
      pace_(node_->now->compaction().snapshot_rate),
      log_("taking a snapshot", began_) {}

snapshot_build::~snapshot_build() {
  node_->board->post([](metrics& m) { m.making = {}; });
}

// `then` is not called when this build is gone.
template <class Reply, class Request, class Then>
void snapshot_build::ask_sink(Request request, Then then) {
  self_->request(node_->sink, caf::infinite, std::move(request))
      .then(
          [me = weak_from_this(), then](const Reply& r) {
            if (const auto alive = me.lock()) then(r);
          },
          [me = weak_from_this()](const caf::error& e) {
            if (const auto build = me.lock()) build->end(code_of(e, raft_errc::storage_failed));
          });
}

void snapshot_build::begin(bool may_replace) {
  TROUPE_EVENT(info) << "taking a snapshot up to " << meta_.last.last;
  if (const auto* t = node_->board->tracing())
    span_ = t->begin("raft.snapshot.build", "raft.index", meta_.last.last.index.value);
  ask_sink<done>(begin_snapshot{meta_, since_, may_replace}, [this](const done&) { read_more(); });
}

void snapshot_build::read_more() {
  waking_ = false;
  if (!ended_ || complete_ || under_way_ >= most_under_way) return;
  const auto now = self_->clock().now();
  if (!pace_.may_go(now) && from_->held() < much_held)
    return read_more_later(std::min(pace_.next() - now, longest_pause));
  auto piece = next_piece();
  if (!piece.ok()) {
    TROUPE_EVENT(warn) << "the state machine's snapshot failed: " << piece.status().message();
    return end(raft_errc::machine_failed);
  }
  const size_t size = piece->state.size();
  complete_ = size == 0;
  bytes_ += size;
  pace_.went(piece->place ? size / faster_if_linked : size, now);
  const snapshot_progress so_far{bytes_, since_.size.value};
  node_->board->post([&](metrics& m) { m.making = so_far; });
  log_.note(so_far, now);
  send(*std::move(piece));
  read_more_later({});
}

// An exception only ends the snapshot: reading changes nothing.
absl::StatusOr<add_to_snapshot> snapshot_build::next_piece() {
  try {
    TROUPE_TRY_LET(auto state, from_->next());
    return add_to_snapshot{std::move(state), may_link_ ? from_->place_of_piece() : std::nullopt};
  } catch (const std::exception& e) {
    return absl::InternalError(e.what());
  } catch (...) {
    return absl::InternalError("an exception that is no std::exception");
  }
}

void snapshot_build::send(add_to_snapshot piece) {
  ++under_way_;
  const size_t offered = piece.place ? piece.state.size() : 0;
  ask_sink<added_to_snapshot>(std::move(piece), [this, offered](const added_to_snapshot& added) {
    if (offered != 0 && !added.linked)
      pace_.went(offered - offered / faster_if_linked, self_->clock().now());
    --under_way_;
    if (complete_ && under_way_ == 0) return end(raft_errc::none);
    read_more_later({});
  });
}

// The message comes after those in the mailbox.
void snapshot_build::read_more_later(duration pause) {
  if (complete_ || under_way_ >= most_under_way || std::exchange(waking_, true)) return;
  if (pause == duration()) return self_->send(self_, snapshot_more{});
  self_->delayed_send(self_, pause, snapshot_more{});
}

void snapshot_build::end(raft_errc how) {
  const auto ended = std::exchange(ended_, nullptr);
  if (!ended) return;
  from_.reset();
  if (how == raft_errc::none) {
    finish(span_);
    const std::chrono::duration<double> took = self_->clock().now() - began_;
    TROUPE_EVENT(info) << "took a snapshot up to " << meta_.last.last << ", of " << bytes_
                       << " bytes of state, in " << took.count() << " s";
  }
  ended(how);
}

}  // namespace troupe
