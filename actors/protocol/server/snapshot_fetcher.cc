#include "actors/protocol/server/snapshot_fetcher.h"

#include <algorithm>
#include <utility>

#include "actors/core/chunk_cursor.h"
#include "caf/sec.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

// For one piece: on a thin link the first timeout may be too short.
constexpr int most_tries = 4;
// A link that needs longer counts as broken.
constexpr duration longest_patience = std::chrono::minutes(2);
// For a member to make a snapshot. One that takes longer is there when the member is asked again.
constexpr duration patience_to_make = std::chrono::seconds(5);

}  // namespace

snapshot_fetcher::snapshot_fetcher(handle::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      timeout_(options_.timing.rpc_timeout(byte_count(core::chunk_cursor::longest)),
               longest_patience),
      pace_(options_.rate) {}

snapshot_fetcher::~snapshot_fetcher() {
  if (asked_.pending()) asked_.deliver(make_error(raft_errc::shutting_down));
}

void snapshot_fetcher::finish(std::optional<storage::snapshot_meta> meta) {
  asked_.deliver(fetched_snapshot{std::move(meta)});
  self_->quit();
}

// -- choosing a member ----------------------------------------------------------------------------

void snapshot_fetcher::ask_next_member() {
  if (options_.members.empty()) return finish({});
  from_ = std::move(options_.members.back());
  options_.members.pop_back();
  snapshot_ = {};
  tries_ = 0;
  timeout_.reset();
  from_.peer ? ask_how_far() : ask_next_member();
}

void snapshot_fetcher::ask_how_far() {
  self_->request(from_.peer, options_.timing.rpc_timeout(), status_request{})
      .then(
          [this](const status& s) {
            const auto least = std::max(options_.least, log_index(1));
            if (!from_.is_sender_of(s) || s.applied < least) return ask_next_member();
            s.snapshot < least ? have_one_made() : ask_for_piece(0);
          },
          [this](const caf::error&) { ask_next_member(); });
}

void snapshot_fetcher::have_one_made() {
  const admin_request order{request_id(), snapshot_now{from_.id}, patience_to_make, 0};
  self_->request(from_.peer, patience_to_make + options_.timing.rpc_timeout(), order)
      .then(
          [this](const admin_reply& r) {
            r.code == raft_errc::none ? ask_for_piece(0) : ask_next_member();
          },
          [this](const caf::error&) { ask_next_member(); });
}

// -- one piece after the other --------------------------------------------------------------------

void snapshot_fetcher::ask_for_piece(uint64_t offset) {
  self_->request(from_.peer, timeout_.value(), backup_request{snapshot_, offset})
      .then([this, offset](const backup_reply& reply) { on_piece(offset, reply); },
            [this, offset](const caf::error& e) { on_no_piece(offset, e); });
}

void snapshot_fetcher::on_piece(uint64_t offset, const backup_reply& reply) {
  if (snapshot_ == snapshot_name{}) {
    snapshot_ = reply.of;
    TROUPE_EVENT(info) << "fetching the snapshot up to " << reply.of.last << ", of "
                       << reply.of.size << " bytes, from node " << from_.id;
  }
  const auto& last = reply.of.last;
  const bool of_use = last.index >= options_.least && last.leader <= options_.greatest;
  if (reply.of != snapshot_ || !of_use) return ask_next_member();
  tries_ = 0;
  pace_.went(reply.bytes.size(), self_->clock().now());
  keep(offset, reply.bytes);
}

void snapshot_fetcher::on_no_piece(uint64_t offset, const caf::error& e) {
  if (e != caf::sec::request_timeout || ++tries_ == most_tries) return ask_next_member();
  timeout_.on_error(e);
  ask_for_piece(offset);
}

void snapshot_fetcher::keep(uint64_t offset, std::string bytes) {
  self_
      ->request(options_.sink, caf::infinite,
                stage{options_.cluster, snapshot_, offset, std::move(bytes), 0, options_.founding})
      .then([this, offset](const staged& s) { on_staged(s, offset); },
            [this](const caf::error&) { ask_next_member(); });
}

// Only bytes that the sink does not have are asked for.
void snapshot_fetcher::on_staged(const staged& s, uint64_t offset) {
  if (s.whole) return finish(s.whole);
  if (s.wanted <= offset) return ask_next_member();
  // All bytes are there. The sink verifies them without the member.
  if (s.wanted == snapshot_.size) return keep(s.wanted, {});
  ask_in_time(s.wanted);
}

void snapshot_fetcher::ask_in_time(uint64_t offset) {
  next_ = offset;
  pace_.may_go(self_->clock().now()) ? ask_for_piece(offset) : again_.set(self_, pace_.next());
}

snapshot_fetcher_actor::behavior_type snapshot_fetcher::behavior() {
  return {
      [this](const fetch_snapshot&) -> caf::result<fetched_snapshot> {
        asked_ = self_->make_response_promise<fetched_snapshot>();
        auto promise = asked_;
        ask_next_member();
        return promise;
      },
      [this](const tick& t) {
        if (again_.on_tick(self_, t)) ask_in_time(next_);
      },
  };
}

}  // namespace troupe
