// The protocol's and the clients' messages.
#include "actors/protocol/messages/wire.h"

#include <cstddef>

#include <google/protobuf/arena.h>

#include "actors/protocol/messages/messages.h"
#include "actors/protocol/messages/wire_vocabulary.h"

namespace troupe::wire {
namespace {

// A header with its nested messages on the stack. Each would otherwise be an allocation.
template <class Header>
class on_stack {
 public:
  Header& operator*() { return *header_; }

 private:
  alignas(std::max_align_t) char block_[1024];
  google::protobuf::Arena arena_{block_, sizeof block_};
  Header* header_ = Header::default_instance().New(&arena_);
};

// A client's message has one payload: its frames.
bool take(received& bytes, uint32_t count, frames& out) {
  if (!frames_view::well_formed(bytes.payloads[0], count)) return false;
  out = frames(std::move(bytes.payloads[0]), count);
  return true;
}

parts with_batches(const google::protobuf::MessageLite& header,
                   const std::vector<batch_ptr>& batches) {
  auto out = only(header);
  for (const auto& b : batches) out.payloads.push_back(&b->bytes());
  return out;
}

// Verifies the checksum that the leader computed, before anything uses the batches.
bool take_batches(received& bytes, std::vector<batch_ptr>& out) {
  out.clear();
  for (auto& payload : bytes.payloads) {
    auto b = batch::parse(std::move(payload));
    if (!b.ok()) return false;
    out.push_back(std::move(*b));
  }
  return true;
}

}  // namespace

// -- votes ----------------------------------------------------------------------------------------

void put(const core::vote_request& m, proto::VoteRequest* out) {
  put(m.wanted, out->mutable_vote());
  put(m.last, out->mutable_last());
  out->set_candidacy(m.candidacy);
  if (m.handed_by != vote{}) put(m.handed_by, out->mutable_handed_by());
  out->set_from(m.from.value);
  out->set_to(m.to.value);
  out->set_cluster(m.cluster);
  out->set_incarnation(m.incarnation);
  out->set_address(m.address);
  out->set_voter_incarnation(m.voter.incarnation);
  if (m.voter.acknowledged) put(m.voter.acknowledged, out->mutable_voter_acknowledged());
  out->set_voter_founded(m.voter.founded.value);
  out->set_group(m.group.value);
  out->set_founding(m.founding.value);
}

core::vote_request get(const proto::VoteRequest& in) {
  core::vote_request m{node_id(in.from()), node_id(in.to()), in.candidacy(),
                       get(in.vote()),     get(in.last()),   get(in.handed_by()),
                       in.cluster(),       in.incarnation(), in.address()};
  m.voter = {in.voter_incarnation(), get(in.voter_acknowledged()), log_time(in.voter_founded())};
  m.group = group_id(in.group());
  m.founding = core::founding_id(in.founding());
  return m;
}

TROUPE_HEADER_ONLY(core::vote_request, proto::VoteRequest)

void put(const core::vote_reply& m, proto::VoteReply* out) {
  out->set_candidacy(m.candidacy);
  out->set_granted(m.granted);
  put(m.saved, out->mutable_saved());
  put(m.last, out->mutable_last());
  out->set_from(m.from.value);
  out->set_incarnation(m.incarnation);
  out->set_led(m.led);
  out->set_removed(m.removed);
  out->set_time(m.time.value);
}

core::vote_reply get(const proto::VoteReply& in) {
  return {node_id(in.from()), in.candidacy(), in.granted(), get(in.saved()),    get(in.last()),
          in.incarnation(),   in.led(),       in.removed(), log_time(in.time())};
}

TROUPE_HEADER_ONLY(core::vote_reply, proto::VoteReply)

// -- appends --------------------------------------------------------------------------------------

template <>
parts encode(const core::append_request& m) {
  on_stack<proto::AppendHeader> header;
  auto& h = *header;
  h.set_to(m.to.value);
  put(m.session, h.mutable_session());
  put(m.previous, h.mutable_previous());
  h.set_committed(m.committed.value);
  h.set_round(m.round);
  h.set_cluster(m.cluster);
  h.set_incarnation(m.incarnation);
  h.set_time(m.time.value);
  if (m.acknowledged) put(m.acknowledged, h.mutable_acknowledged());
  h.set_founded(m.founded.value);
  if (m.time_offset) h.set_time_offset(m.time_offset->count());
  h.set_time_offset_unknown(!m.time_offset);
  for (const auto& write : m.traces) {
    auto* out = h.add_traces();
    put(write.batch, out->mutable_batch());
    put(write.context, out->mutable_context());
  }
  h.set_use_reserve(m.use_reserve);
  h.set_donated_up_to(m.donated_up_to.value);
  h.set_group(m.group.value);
  h.set_sleep(m.sleep);
  h.set_founding(m.founding.value);
  return with_batches(h, m.batches);
}

template <>
bool decode(received bytes, core::append_request& m) {
  on_stack<proto::AppendHeader> header;
  auto& h = *header;
  if (!h.ParseFromString(bytes.header)) return false;
  m.to = node_id(h.to());
  m.session = get(h.session());
  m.previous = get(h.previous());
  m.committed = log_index(h.committed());
  m.round = h.round();
  m.cluster = h.cluster();
  m.incarnation = h.incarnation();
  m.time = log_time(h.time());
  m.acknowledged = get(h.acknowledged());
  m.founded = log_time(h.founded());
  m.time_offset = offset_of(h.time_offset());
  if (h.time_offset_unknown()) m.time_offset.reset();
  m.use_reserve = h.use_reserve();
  m.donated_up_to = log_index(h.donated_up_to());
  m.traces.clear();
  for (const auto& write : h.traces())
    m.traces.push_back({get(write.batch()), get(write.context())});
  m.group = group_id(h.group());
  m.sleep = h.sleep();
  m.founding = core::founding_id(h.founding());
  return take_batches(bytes, m.batches);
}

template <>
parts encode(const core::append_reply& m) {
  on_stack<proto::AppendReply> header;
  auto& h = *header;
  put(m.session, h.mutable_session());
  h.set_round(m.round);
  h.set_verdict(static_cast<proto::AppendReply::Verdict>(m.verdict));
  put(m.durable, h.mutable_durable());
  put(m.hint, h.mutable_hint());
  put(m.saved, h.mutable_saved());
  h.set_incarnation(m.incarnation);
  h.set_clock(m.clock.value);
  if (m.started) put(m.started, h.mutable_started());
  h.set_clock_set_by(m.clock_set_by.count());
  h.set_applied(m.applied.value);
  h.set_disk_full(m.disk_full);
  put(m.versions, h.mutable_versions());
  h.set_asleep(m.asleep);
  h.set_lease_ms(static_cast<uint32_t>(m.lease.count()));
  if (m.founding) h.set_founding(m.founding->value);
  return only(h);
}

template <>
bool decode(received bytes, core::append_reply& m) {
  on_stack<proto::AppendReply> header;
  auto& h = *header;
  if (!parse(bytes, 0, h) || !proto::AppendReply::Verdict_IsValid(h.verdict())) return false;
  m = {get(h.session()),
       h.round(),
       static_cast<core::verdict>(h.verdict()),
       get(h.durable()),
       get(h.hint()),
       get(h.saved()),
       h.incarnation(),
       log_time(h.clock()),
       get(h.started()),
       std::chrono::milliseconds(h.clock_set_by()),
       log_index(h.applied()),
       get(h.versions()),
       h.disk_full()};
  m.asleep = h.asleep();
  m.lease = std::chrono::milliseconds(h.lease_ms());
  if (h.has_founding()) m.founding = core::founding_id(h.founding());
  return true;
}

void put(const core::transfer_request& m, proto::TransferRequest* out) {
  out->set_to(m.to.value);
  put(m.leader, out->mutable_leader());
  put(m.last, out->mutable_last());
  out->set_cluster(m.cluster);
  out->set_group(m.group.value);
  out->set_purged_without_state(m.purged_without_state.value);
}

core::transfer_request get(const proto::TransferRequest& in) {
  return {node_id(in.to()), get(in.leader()),     get(in.last()),
          in.cluster(),     group_id(in.group()), log_index(in.purged_without_state())};
}

TROUPE_HEADER_ONLY(core::transfer_request, proto::TransferRequest)

void put(const core::transfer_reply& m, proto::TransferReply* out) {
  out->set_accepted(m.accepted);
}

core::transfer_reply get(const proto::TransferReply& in) { return {in.accepted()}; }

TROUPE_HEADER_ONLY(core::transfer_reply, proto::TransferReply)

void put(const fetch_request& m, proto::FetchRequest* out) {
  out->set_cluster(m.cluster);
  out->set_after(m.wanted.after.value);
  put(m.wanted.end.last, out->mutable_last());
  out->set_checksum(m.wanted.end.checksum);
  out->set_group(m.group.value);
  out->set_founding(m.founding.value);
}

fetch_request get(const proto::FetchRequest& in) {
  return {in.cluster(),
          {log_index(in.after()), {get(in.last()), in.checksum()}},
          group_id(in.group()),
          core::founding_id(in.founding())};
}

TROUPE_HEADER_ONLY(fetch_request, proto::FetchRequest)

template <>
parts encode(const fetch_reply& m) {
  return with_batches(proto::FetchReply(), m.batches);
}

template <>
bool decode(received bytes, fetch_reply& m) {
  proto::FetchReply h;
  return h.ParseFromString(bytes.header) && take_batches(bytes, m.batches);
}

// -- clients --------------------------------------------------------------------------------------

template <>
parts encode(const propose& m) {
  proto::ProposeHeader h;
  h.set_request(m.id.value);
  h.set_count(m.commands.size());
  h.set_hops(m.hops);
  if (m.only_under) put(m.only_under, h.mutable_only_under());
  h.set_notify_commit(m.notify_commit);
  h.set_frees_space(m.frees_space);
  h.set_evaluate(m.evaluate);
  h.set_patience_ms(ms_of(m.patience));
  h.set_incarnation(m.incarnation);
  if (m.trace.sampled) put(m.trace, h.mutable_trace());
  h.set_group(m.group.value);
  h.set_directory_id(m.directory_id);
  return {h.SerializeAsString(), {&m.commands.bytes()}};
}

template <>
bool decode(received bytes, propose& m) {
  proto::ProposeHeader h;
  if (!parse(bytes, 1, h)) return false;
  m.id = request_id(h.request());
  m.hops = h.hops();
  m.only_under = get(h.only_under());
  m.notify_commit = h.notify_commit();
  m.frees_space = h.frees_space();
  m.evaluate = h.evaluate();
  if (h.patience_ms() != 0) m.patience = of_ms(h.patience_ms());
  m.incarnation = h.incarnation();
  m.trace = get(h.trace());
  m.group = group_id(h.group());
  m.directory_id = h.directory_id();
  return take(bytes, h.count(), m.commands);
}

template <>
parts encode(const read& m) {
  proto::ReadHeader h;
  h.set_request(m.id.value);
  h.set_count(m.queries.size());
  h.set_hops(m.hops);
  h.set_mode(static_cast<uint32_t>(m.mode));
  h.set_patience_ms(ms_of(m.patience));
  if (m.most != no_bound) h.set_most(m.most.value);
  h.set_incarnation(m.incarnation);
  if (m.trace.sampled) put(m.trace, h.mutable_trace());
  h.set_group(m.group.value);
  h.set_min_applied(m.min_applied.value);
  h.set_directory_id(m.directory_id);
  return {h.SerializeAsString(), {&m.queries.bytes()}};
}

template <>
bool decode(received bytes, read& m) {
  proto::ReadHeader h;
  if (!parse(bytes, 1, h) || h.mode() > static_cast<uint32_t>(read_mode::follower)) return false;
  m.id = request_id(h.request());
  m.hops = h.hops();
  m.mode = static_cast<read_mode>(h.mode());
  if (h.patience_ms() != 0) m.patience = of_ms(h.patience_ms());
  m.most = h.most() != 0 ? byte_count(h.most()) : no_bound;
  m.incarnation = h.incarnation();
  m.trace = get(h.trace());
  m.group = group_id(h.group());
  m.min_applied = log_index(h.min_applied());
  m.directory_id = h.directory_id();
  return take(bytes, h.count(), m.queries);
}

template <>
parts encode(const outcome& m) {
  proto::OutcomeHeader h;
  h.set_request(m.id.value);
  h.set_code(static_cast<uint32_t>(m.code));
  h.set_leader(m.leader.value);
  h.set_index(m.index.value);
  h.set_count(m.results.size());
  if (m.under) put(m.under, h.mutable_under());
  return {h.SerializeAsString(), {&m.results.bytes()}};
}

template <>
bool decode(received bytes, outcome& m) {
  proto::OutcomeHeader h;
  if (!parse(bytes, 1, h)) return false;
  m.id = request_id(h.request());
  m.code = code_of(h.code());
  m.leader = node_id(h.leader());
  m.index = log_index(h.index());
  m.under = get(h.under());
  return take(bytes, h.count(), m.results);
}

void put(const committed& m, proto::CommittedNotice* out) {
  out->set_request(m.id.value);
  put(m.at, out->mutable_at());
  out->set_group(m.group.value);
}

committed get(const proto::CommittedNotice& in) {
  return {request_id(in.request()), get(in.at()), group_id(in.group())};
}

TROUPE_HEADER_ONLY(committed, proto::CommittedNotice)

}  // namespace troupe::wire
