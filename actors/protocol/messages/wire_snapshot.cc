// Pieces of snapshots between nodes.
#include <xxhash.h>

#include "actors/protocol/messages/messages.h"
#include "actors/protocol/messages/wire_vocabulary.h"

namespace troupe::wire {

void put(const snapshot_name& name, proto::SnapshotName* out) {
  put(name.last, out->mutable_last());
  out->set_size(name.size);
  out->set_checksum(name.checksum);
}

snapshot_name get(const proto::SnapshotName& in) {
  return {get(in.last()), in.size(), in.checksum()};
}

namespace {

uint64_t checksum_of(std::string_view bytes) { return XXH3_64bits(bytes.data(), bytes.size()); }

// Takes the one payload, a piece of a snapshot, if its checksum is right.
bool take_chunk(received& bytes, uint64_t checksum, std::string& out) {
  if (bytes.payloads[0].size() > core::chunk_cursor::longest) return false;
  if (checksum != checksum_of(bytes.payloads[0])) return false;
  out = std::move(bytes.payloads[0]);
  return true;
}

}  // namespace

template <>
parts encode(const core::snapshot_request& m) {
  proto::SnapshotHeader h;
  h.set_to(m.to.value);
  put(m.session, h.mutable_session());
  h.set_cluster(m.cluster);
  h.set_incarnation(m.incarnation);
  put(m.snapshot, h.mutable_snapshot());
  h.set_offset(m.offset);
  h.set_piece_checksum(checksum_of(m.bytes));
  h.set_length(m.length);
  h.set_founding(m.founding.value);
  h.set_donated_up_to(m.donated_up_to.value);
  h.set_group(m.group.value);
  return {h.SerializeAsString(), {&m.bytes}};
}

template <>
bool decode(received bytes, core::snapshot_request& m) {
  proto::SnapshotHeader h;
  if (!parse(bytes, 1, h) || h.length() > core::chunk_cursor::longest) return false;
  m = {node_id(h.to()),   get(h.session()), h.cluster(), h.incarnation(),
       get(h.snapshot()), h.offset(),       {},          h.length()};
  m.group = group_id(h.group());
  m.founding = core::founding_id(h.founding());
  m.donated_up_to = log_index(h.donated_up_to());
  return take_chunk(bytes, h.piece_checksum(), m.bytes);
}

void put(const core::snapshot_reply& m, proto::SnapshotReply* out) {
  put(m.session, out->mutable_session());
  out->set_verdict(static_cast<proto::AppendReply::Verdict>(m.verdict));
  out->set_wanted(m.wanted);
  out->set_installed(m.installed);
  put(m.saved, out->mutable_saved());
  out->set_incarnation(m.incarnation);
  out->set_lease_ms(static_cast<uint32_t>(m.lease.count()));
}

std::optional<core::snapshot_reply> get(const proto::SnapshotReply& in) {
  if (!proto::AppendReply::Verdict_IsValid(in.verdict())) return std::nullopt;
  return core::snapshot_reply{get(in.session()),
                              static_cast<core::verdict>(in.verdict()),
                              in.wanted(),
                              in.installed(),
                              get(in.saved()),
                              in.incarnation(),
                              std::chrono::milliseconds(in.lease_ms())};
}

TROUPE_HEADER_ONLY(core::snapshot_reply, proto::SnapshotReply)

void put(const backup_request& m, proto::BackupRequest* out) {
  out->set_log_from(m.log_from.value);
  put(m.of, out->mutable_of());
  out->set_offset(m.offset);
  out->set_group(m.group.value);
}

backup_request get(const proto::BackupRequest& in) {
  return {get(in.of()), in.offset(), group_id(in.group()), log_index(in.log_from())};
}

TROUPE_HEADER_ONLY(backup_request, proto::BackupRequest)

template <>
parts encode(const backup_reply& m) {
  proto::BackupReply h;
  put(m.of, h.mutable_of());
  h.set_piece_checksum(checksum_of(m.bytes));
  return {h.SerializeAsString(), {&m.bytes}};
}

template <>
bool decode(received bytes, backup_reply& m) {
  proto::BackupReply h;
  if (!parse(bytes, 1, h)) return false;
  m.of = get(h.of());
  return take_chunk(bytes, h.piece_checksum(), m.bytes);
}

}  // namespace troupe::wire
