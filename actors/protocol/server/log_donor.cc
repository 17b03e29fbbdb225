#include "actors/protocol/server/log_donor.h"

#include <utility>

#include "proto/trace.h"

namespace troupe {
namespace {

constexpr byte_count donated_piece = MiB(1);

}  // namespace

log_donor::log_donor(const server_part& base)
    : server_part(base),
      timeout_(timing().rpc_timeout(),
               timing().rpc_timeout(byte_count(batch::max_size)) + timing().slowest_disk) {}

template <class Request>
Request log_donor::request_for(const donation& d) const {
  Request m;
  m.to = d.to;
  m.session.leader = {d.end.leader, /*committed=*/true};
  m.donated_up_to = d.end.index;
  m.cluster = voter_.cluster();
  m.founding = voter_.founding();
  m.incarnation = members().incarnation_of(d.to);
  return m;
}

template <class Reply>
void log_donor::ask(const donation& d, const auto& actor, auto request, auto on_reply) {
  if (!actor) return finish(d);
  self_->request(actor, timeout_.value(), std::move(request))
      .then(
          [this, d, on_reply](Reply& reply) {
            if (voter_.log().last() != d.end) return finish(d);
            on_reply(reply);
          },
          [this, d](const caf::error& e) {
            timeout_.on_error(e);
            finish(d);
          });
}

// Every member has the first entry, which no leader wrote.
void log_donor::begin() {
  const auto end = voter_.log().last();
  if (!end.leader) return;
  for (const auto id : members().voters())
    if (members().may_lead(id) && receivers_.insert(id).second) append({id, end}, end, {});
}

void log_donor::append(const donation& d, const log_id& previous, std::vector<batch_ptr> batches) {
  auto m = request_for<core::append_request>(d);
  const auto last = batches.empty() ? previous : batches.back()->last();
  m.previous = previous;
  m.committed = voter_.committed();
  m.acknowledged = members().directory_of(d.to).acknowledged;
  m.founded = core::member::moved;  // as in candidate::ask
  m.batches = std::move(batches);
  m.time_offset.reset();
  const auto on_reply = [this, d, previous, last](const core::append_reply& reply) {
    if (reply.verdict == core::verdict::matched) return send_entries_after(d, last);
    if (reply.verdict != core::verdict::conflict) return finish(d);
    const auto next = voter_.log().floor(reply.hint);
    if (next.index < previous.index) return append(d, next, {});
    send_snapshot(d, {});
  };
  ask<core::append_reply>(d, peers_.find(d.to), std::move(m), on_reply);
}

void log_donor::send_entries_after(const donation& d, const log_id& previous) {
  if (previous == d.end) {
    TROUPE_EVENT(info) << "node " << node_.id << " never campaigns, and has given its log up to "
                       << d.end << " to node " << d.to;
    timeout_.reset();
    return finish(d);
  }
  ask<log_slice>(d, node_.store, read_log{previous.index.next(), donated_piece},
                 [this, d, previous](log_slice& s) {
                   s.batches.resize(std::min<size_t>(s.batches.size(), wire::max_payloads));
                   append(d, previous, std::move(s.batches));
                 });
}

// The first request has no bytes, and asks how much the voter has.
void log_donor::send_snapshot(const donation& d, const backup_request& piece) {
  const bool is_first = piece.of == snapshot_name{};
  ask<backup_reply>(d, node_.sink, piece, [=, this](backup_reply& read) {
    auto m = request_for<core::snapshot_request>(d);
    m.snapshot = read.of;
    m.offset = piece.offset;
    if (!is_first) m.bytes = std::move(read.bytes);
    const auto on_reply = [=, this, name = read.of](const core::snapshot_reply& reply) {
      if (reply.installed && reply.verdict == core::verdict::matched)
        return send_entries_after(d, name.last);
      const bool goes_on =
          reply.verdict == core::verdict::matched && (is_first || reply.wanted > piece.offset);
      if (!goes_on) return finish(d);
      send_snapshot(d, {name, reply.wanted});
    };
    ask<core::snapshot_reply>(d, peers_.find(d.to), std::move(m), on_reply);
  });
}

}  // namespace troupe
