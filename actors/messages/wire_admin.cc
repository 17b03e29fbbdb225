// The operators' messages.
#include "actors/messages/membership_proto.h"
#include "actors/messages/messages.h"
#include "actors/messages/wire_vocabulary.h"

namespace troupe::wire {

constexpr auto last_kind = core::member_change::kind::set_priorities;
// A longer list of changes or nodes is refused.
constexpr int most_items = 4096;

void put(const core::member_change& change, proto::MemberChange* out) {
  out->set_kind(static_cast<uint32_t>(change.what));
  for (const auto& [id, member] : change.nodes) to_proto(id, member, out->add_nodes());
  if (!change.quorum.children().empty()) to_proto(change.quorum, out->mutable_quorum());
}

bool get(const proto::MemberChange& in, core::member_change& change) {
  if (in.kind() > static_cast<uint32_t>(last_kind) || in.nodes().size() > most_items) return false;
  change.what = static_cast<core::member_change::kind>(in.kind());
  for (const auto& node : in.nodes()) change.nodes.insert(from_proto(node));
  if (!in.has_quorum()) return true;
  auto quorum = from_proto(in.quorum());
  if (quorum) change.quorum = std::move(*quorum);
  return quorum.has_value();
}

void put(const change_members& m, proto::ChangeMembers* out) {
  for (const auto& change : m.changes) put(change, out->add_changes());
  out->set_retain(m.retain);
  if (m.only_if.leader) put(*m.only_if.leader, out->mutable_leader());
  if (m.only_if.last_log) put(*m.only_if.last_log, out->mutable_last_log());
  if (m.only_if.membership) put(*m.only_if.membership, out->mutable_membership());
}

bool get(const proto::ChangeMembers& in, change_members& m) {
  if (in.changes().size() > most_items) return false;
  for (const auto& change : in.changes())
    if (!get(change, m.changes.emplace_back())) return false;
  m.retain = in.retain();
  if (in.has_leader()) m.only_if.leader = get(in.leader());
  if (in.has_last_log()) m.only_if.last_log = get(in.last_log());
  if (in.has_membership()) m.only_if.membership = get(in.membership());
  return true;
}

void put(const snapshot_progress& p, proto::StatusReply::SnapshotProgress* out) {
  out->set_bytes(p.bytes);
  out->set_size(p.size);
}

snapshot_progress get(const proto::StatusReply::SnapshotProgress& in) {
  return {in.bytes(), in.size()};
}

void put(const disk_use& d, proto::StatusReply::Disk* out) {
  out->set_log_bytes(d.log.value);
  out->set_snapshot_bytes(d.snapshots.value);
  out->set_state_bytes(d.state.value);
  out->set_quarantined_bytes(d.quarantined.value);
  out->set_free_bytes(d.free.value);
  out->set_sync_ns(d.sync.count());
  out->set_longest_sync_ns(d.longest_sync.count());
  out->set_full(d.full);
  out->set_syncing_ns(d.syncing.count());
}

disk_use get(const proto::StatusReply::Disk& in) {
  return {byte_count(in.log_bytes()),     byte_count(in.snapshot_bytes()),
          byte_count(in.state_bytes()),   byte_count(in.quarantined_bytes()),
          byte_count(in.free_bytes()),    duration(in.sync_ns()),
          duration(in.longest_sync_ns()), in.full(),
          duration(in.syncing_ns())};
}

void put(const usage& u, proto::StatusReply::Usage* out) {
  out->set_writes(u.writes);
  out->set_reads(u.reads);
  if (u.keys) out->set_keys(*u.keys);
  if (u.clients) out->set_clients(*u.clients);
  out->set_memory_bytes(u.memory.value);
  if (!u.data) return;
  out->set_data_bytes(u.data->size.value);
  out->set_data_limit(u.data->limit.value);
  out->set_data_full(u.data->full);
}

usage get(const proto::StatusReply::Usage& in) {
  const data_use data{byte_count(in.data_bytes()), byte_count(in.data_limit()), in.data_full()};
  return {in.writes(),
          in.reads(),
          in.has_keys() ? std::optional(in.keys()) : std::nullopt,
          in.has_clients() ? std::optional(in.clients()) : std::nullopt,
          byte_count(in.memory_bytes()),
          in.has_data_bytes() ? std::optional(data) : std::nullopt};
}

void put(const machine_status& m, proto::StatusReply::Machine* out) {
  out->set_version(m.version.value);
  put(m.offer, out->mutable_offer());
  out->set_halted(m.halted);
  out->set_diverged(m.diverged);
  out->set_digest_at(m.check.at.value);
  out->set_digest_pending(m.check.pending);
  out->set_disputed(m.disputed);
  out->set_description(m.description);
  out->set_problem(m.problem);
  if (!m.check.digest) return;
  out->set_digest(m.check.digest->value);
  out->set_digest_scheme(m.check.digest->scheme);
}

machine_status get(const proto::StatusReply::Machine& in) {
  digest_report check{log_index(in.digest_at()), in.digest_pending()};
  if (in.has_digest()) check.digest = {in.digest(), in.digest_scheme()};
  return {machine_version(in.version()),
          get(in.offer()),
          in.halted(),
          in.diverged(),
          check,
          in.disputed(),
          in.description(),
          in.problem()};
}

void put(const purge_now& p, proto::AdminRequest::Purge* out) {
  out->set_node(p.who.value);
  out->set_upto(p.upto.value);
}

void put(const admin_command& command, proto::AdminRequest* out) {
  if (const auto* c = std::get_if<change_members>(&command))
    put(*c, out->mutable_change_members());
  else if (std::holds_alternative<abort_change>(command))
    out->mutable_abort_change();
  else if (const auto* t = std::get_if<transfer>(&command))
    out->set_transfer(t->to.value);
  else if (std::holds_alternative<abort_transfer>(command))
    out->mutable_abort_transfer();
  else if (const auto* e = std::get_if<elect>(&command))
    out->set_elect(e->who.value);
  else if (const auto* s = std::get_if<snapshot_now>(&command))
    out->set_snapshot(s->who.value);
  else if (const auto* v = std::get_if<switch_version>(&command))
    out->set_switch_version(v->to.value);
  else if (std::holds_alternative<check_states>(command))
    out->mutable_check_states();
  else if (const auto* r = std::get_if<rebuild>(&command))
    out->set_rebuild(r->who.value);
  else if (const auto* h = std::get_if<host_command>(&command))
    h->is_pulse ? out->set_pulse(h->bytes) : out->set_host(h->bytes);
  else
    put(std::get<purge_now>(command), out->mutable_purge());
}

std::optional<admin_command> command_of(const proto::AdminRequest& in) {
  switch (in.command_case()) {
    case proto::AdminRequest::kChangeMembers:
      if (change_members change; get(in.change_members(), change)) return change;
      return std::nullopt;
    case proto::AdminRequest::kAbortChange:
      return abort_change{};
    case proto::AdminRequest::kTransfer:
      return transfer{node_id(in.transfer())};
    case proto::AdminRequest::kAbortTransfer:
      return abort_transfer{};
    case proto::AdminRequest::kElect:
      return elect{node_id(in.elect())};
    case proto::AdminRequest::kSnapshot:
      return snapshot_now{node_id(in.snapshot())};
    case proto::AdminRequest::kPurge:
      return purge_now{node_id(in.purge().node()), log_index(in.purge().upto())};
    case proto::AdminRequest::kSwitchVersion:
      return switch_version{machine_version(in.switch_version())};
    case proto::AdminRequest::kCheckStates:
      return check_states{};
    case proto::AdminRequest::kRebuild:
      return rebuild{node_id(in.rebuild())};
    case proto::AdminRequest::kHost:
      return host_command{in.host()};
    case proto::AdminRequest::kPulse:
      return host_command{in.pulse(), /*is_pulse=*/true};
    default:
      return std::nullopt;
  }
}

template <>
parts encode(const admin_request& m) {
  proto::AdminRequest h;
  h.set_request(m.id.value);
  h.set_hops(m.hops);
  h.set_patience_ms(ms_of(m.patience));
  h.set_incarnation(m.incarnation);
  put(m.command, &h);
  h.set_group(m.group.value);
  return only(h);
}

template <>
bool decode(received bytes, admin_request& m) {
  proto::AdminRequest h;
  if (!parse(bytes, 0, h)) return false;
  auto command = command_of(h);
  if (!command) return false;
  m = {request_id(h.request()), std::move(*command), of_ms(h.patience_ms()), h.hops(),
       h.incarnation(),         group_id(h.group())};
  return true;
}

void put(const admin_reply& m, proto::AdminReply* out) {
  out->set_code(static_cast<uint32_t>(m.code));
  out->set_leader(m.leader.value);
  put(m.at, out->mutable_at());
  out->set_why(m.why);
  out->set_host(m.bytes);
}

admin_reply get(const proto::AdminReply& in) {
  return {code_of(in.code()), node_id(in.leader()), get(in.at()), in.why(), in.host()};
}

TROUPE_HEADER_ONLY(admin_reply, proto::AdminReply)

template <>
parts encode(const initialize& m) {
  auto h = to_proto(m.members);
  h.set_group(m.group.value);
  return only(h);
}

template <>
bool decode(received bytes, initialize& m) {
  proto::Membership h;
  if (!parse(bytes, 0, h)) return false;
  auto members = from_proto(h);
  if (members) m = {std::move(*members), group_id(h.group())};
  return members.has_value();
}

template <>
parts encode(const done&) {
  return {};
}
template <>
bool decode(received, done&) {
  return true;
}

void put(const status_request& m, proto::StatusRequest* out) {
  out->set_of(m.of.value);
  out->set_group(m.group.value);
}

status_request get(const proto::StatusRequest& in) {
  return {node_id(in.of()), group_id(in.group())};
}

TROUPE_HEADER_ONLY(status_request, proto::StatusRequest)

void put(const hash_log& m, proto::HashLogRequest* out) {
  out->set_index(m.index.value);
  out->set_group(m.group.value);
}

hash_log get(const proto::HashLogRequest& in) {
  return {log_index(in.index()), group_id(in.group())};
}

TROUPE_HEADER_ONLY(hash_log, proto::HashLogRequest)

void put(const log_hash& m, proto::HashLogReply* out) {
  if (m.hash) out->set_hash(*m.hash);
}

log_hash get(const proto::HashLogReply& in) {
  return {in.has_hash() ? std::optional(in.hash()) : std::nullopt};
}

TROUPE_HEADER_ONLY(log_hash, proto::HashLogReply)

template <>
parts encode(const status& m) {
  proto::StatusReply h;
  h.set_id(m.id.value);
  h.set_role(m.role);
  put(m.vote, h.mutable_vote());
  h.set_leader_id(m.leader.value);
  h.set_last_log_index(m.last.value);
  h.set_committed_index(m.committed.value);
  h.set_applied_index(m.applied.value);
  h.set_snapshot_index(m.snapshot.value);
  h.set_purged_index(m.purged.value);
  *h.mutable_membership() = to_proto(m.members);
  put(m.membership_at, h.mutable_membership_at());
  h.set_membership_committed(m.membership_committed);
  *h.mutable_committed_membership() = to_proto(m.committed_members);
  for (const auto& p : m.replication) {
    auto* out = h.add_replication();
    out->set_id(p.id.value);
    out->set_matched_index(p.matched.value);
    out->set_state(p.state);
    out->set_last_ack_ms(p.last_ack_ms);
    out->set_in_flight_bytes(p.in_flight.value);
    if (p.snapshot) put(p.snapshot, out->mutable_snapshot());
  }
  h.set_version(m.version);
  if (m.making) put(m.making, h.mutable_making());
  if (m.receiving) put(m.receiving, h.mutable_receiving());
  if (m.restoring) put(m.restoring, h.mutable_restoring());
  h.set_state_lost(m.state_lost);
  if (m.disk || m.disk.full) put(m.disk, h.mutable_disk());
  h.mutable_write_times()->Add(m.write_times.begin(), m.write_times.end());
  h.mutable_sync_times()->Add(m.sync_times.begin(), m.sync_times.end());
  h.set_incarnation(m.incarnation);
  h.set_run(m.run);
  h.set_time_offset(m.time_offset.count());
  h.set_clock_skew(m.clock_skew.count());
  if (m.usage) put(*m.usage, h.mutable_usage());
  put(m.machine, h.mutable_machine());
  h.set_client_address(m.client_address);
  h.set_asleep(m.asleep);
  h.set_obstacle(m.obstacle);
  return only(h);
}

template <>
bool decode(received bytes, status& m) {
  proto::StatusReply h;
  if (!parse(bytes, 0, h)) return false;
  auto members = from_proto(h.membership());
  auto committed_members = from_proto(h.committed_membership());
  if (!members || !committed_members) return false;
  m = {node_id(h.id()),
       h.role(),
       get(h.vote()),
       node_id(h.leader_id()),
       log_index(h.last_log_index()),
       log_index(h.committed_index()),
       log_index(h.applied_index()),
       log_index(h.snapshot_index()),
       log_index(h.purged_index()),
       std::move(*members),
       get(h.membership_at()),
       h.membership_committed(),
       std::move(*committed_members),
       {},
       h.version(),
       get(h.making()),
       get(h.receiving()),
       get(h.restoring()),
       h.state_lost(),
       get(h.disk()),
       {h.write_times().begin(), h.write_times().end()},
       {h.sync_times().begin(), h.sync_times().end()},
       h.incarnation(),
       h.run(),
       offset_of(h.time_offset()),
       std::clamp(std::chrono::seconds(h.clock_skew()), -core::max_time_offset,
                  core::max_time_offset)};
  if (h.has_usage()) m.usage = get(h.usage());
  m.machine = get(h.machine());
  m.client_address = h.client_address();
  for (const auto& p : h.replication())
    m.replication.push_back({node_id(p.id()), log_index(p.matched_index()), p.state(),
                             p.last_ack_ms(), byte_count(p.in_flight_bytes()), get(p.snapshot())});
  m.asleep = h.asleep();
  m.obstacle = h.obstacle();
  return true;
}

}  // namespace troupe::wire
