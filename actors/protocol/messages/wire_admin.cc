// The operators' messages.
#include "actors/protocol/messages/membership_proto.h"
#include "actors/protocol/messages/messages.h"
#include "actors/protocol/messages/wire_vocabulary.h"

namespace troupe::wire {

constexpr auto last_kind = core::member_change::kind::set_data;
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

void put(const snapshot_now& s, proto::AdminRequest* out) {
  out->set_snapshot(s.who.value);
  out->set_erases(s.erases);
}

void put_command(const admin_command& command, proto::AdminRequest* out) {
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
    put(*s, out);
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
      return snapshot_now{node_id(in.snapshot()), in.erases()};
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

void put(const admin_request& m, proto::AdminRequest* out) {
  out->set_request(m.id.value);
  out->set_hops(m.hops);
  out->set_patience_ms(ms_of(m.patience));
  out->set_incarnation(m.incarnation);
  put_command(m.command, out);
  out->set_group(m.group.value);
  out->set_directory_id(m.directory_id);
}

std::optional<admin_request> get(const proto::AdminRequest& in) {
  auto command = command_of(in);
  if (!command) return std::nullopt;
  return admin_request{
      request_id(in.request()), std::move(*command),  of_ms(in.patience_ms()), in.hops(),
      in.incarnation(),         group_id(in.group()), in.directory_id()};
}

TROUPE_HEADER_ONLY(admin_request, proto::AdminRequest)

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

void put(const initialize& m, proto::Membership* out) {
  *out = to_proto(m.members);
  out->set_group(m.group.value);
}

std::optional<initialize> get(const proto::Membership& in) {
  auto members = from_proto(in);
  if (!members) return std::nullopt;
  return initialize{std::move(*members), group_id(in.group())};
}

TROUPE_HEADER_ONLY(initialize, proto::Membership)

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
  out->set_cluster(m.cluster);
  if (!m.suspect) return;
  auto& suspect = *out->mutable_suspect();
  suspect.set_at(m.suspect->at.value);
  suspect.set_fingerprint(m.suspect->fingerprint);
  suspect.set_request(m.suspect->request.value);
  suspect.set_state(static_cast<uint32_t>(m.suspect->is));
  suspect.set_has_succeeded(m.suspect->has_succeeded);
  suspect.set_type(m.suspect->type);
  suspect.set_has_crashed(m.suspect->has_crashed);
}

status_request get(const proto::StatusRequest& in) {
  using state = core::suspect::state;
  status_request m{node_id(in.of()), group_id(in.group()), {}, in.cluster()};
  if (const auto& s = in.suspect();
      in.has_suspect() && s.state() <= static_cast<uint32_t>(state::interrupted_twice))
    m.suspect = {
        node_id(s.at()),   s.fingerprint(), request_id(s.request()), static_cast<state>(s.state()),
        s.has_succeeded(), s.type(),        s.has_crashed()};
  return m;
}

TROUPE_HEADER_ONLY(status_request, proto::StatusRequest)

void put(const hash_log& m, proto::HashLogRequest* out) {
  out->set_index(m.index.value);
  out->set_group(m.group.value);
  if (m.results_after) out->set_results_after(m.results_after->value);
}

hash_log get(const proto::HashLogRequest& in) {
  return {log_index(in.index()), group_id(in.group()),
          in.has_results_after() ? std::optional(log_index(in.results_after())) : std::nullopt};
}

TROUPE_HEADER_ONLY(hash_log, proto::HashLogRequest)

void put(const log_hash& m, proto::HashLogReply* out) {
  if (m.hash) out->set_hash(*m.hash);
  for (const auto& mark : m.results) {
    auto& added = *out->add_results();
    added.set_at(mark.at.value);
    added.set_batch(mark.batch);
    added.set_sum(mark.sum);
    added.set_series(mark.series);
  }
}

log_hash get(const proto::HashLogReply& in) {
  log_hash m{in.has_hash() ? std::optional(in.hash()) : std::nullopt};
  for (const auto& mark : in.results())
    m.results.push_back({log_index(mark.at()), mark.batch(), mark.sum(), mark.series()});
  return m;
}

TROUPE_HEADER_ONLY(log_hash, proto::HashLogReply)

void put(const status& m, proto::StatusReply* out) {
  out->set_id(m.id.value);
  out->set_role(m.role);
  put(m.vote, out->mutable_vote());
  out->set_leader_id(m.leader.value);
  out->set_last_log_index(m.last.value);
  out->set_committed_index(m.committed.value);
  out->set_applied_index(m.applied.value);
  out->set_snapshot_index(m.snapshot.value);
  out->set_purged_index(m.purged.value);
  *out->mutable_membership() = to_proto(m.members);
  put(m.membership_at, out->mutable_membership_at());
  out->set_membership_committed(m.membership_committed);
  *out->mutable_committed_membership() = to_proto(m.committed_members);
  for (const auto& p : m.replication) {
    auto* peer = out->add_replication();
    peer->set_id(p.id.value);
    peer->set_matched_index(p.matched.value);
    peer->set_state(p.state);
    peer->set_last_ack_ms(p.last_ack_ms);
    peer->set_in_flight_bytes(p.in_flight.value);
    if (p.snapshot) put(p.snapshot, peer->mutable_snapshot());
  }
  out->set_version(m.version);
  if (m.making) put(m.making, out->mutable_making());
  if (m.receiving) put(m.receiving, out->mutable_receiving());
  if (m.restoring) put(m.restoring, out->mutable_restoring());
  out->set_state_lost(m.state_lost);
  if (m.disk || m.disk.full) put(m.disk, out->mutable_disk());
  out->mutable_write_times()->Add(m.write_times.begin(), m.write_times.end());
  out->mutable_sync_times()->Add(m.sync_times.begin(), m.sync_times.end());
  out->set_incarnation(m.incarnation);
  out->set_run(m.run);
  out->set_time_offset(m.time_offset.count());
  out->set_clock_skew(m.clock_skew.count());
  if (m.usage) put(*m.usage, out->mutable_usage());
  put(m.machine, out->mutable_machine());
  out->set_client_address(m.client_address);
  out->set_asleep(m.asleep);
  out->set_obstacle(m.obstacle);
  out->set_founding(m.founding.value);
  out->set_is_relocated(m.is_relocated);
  out->set_erased(m.erased.value);
  out->set_is_erasing(m.is_erasing);
}

std::optional<status> get(const proto::StatusReply& in) {
  auto members = from_proto(in.membership());
  auto committed_members = from_proto(in.committed_membership());
  if (!members || !committed_members) return std::nullopt;
  status m{node_id(in.id()),
           in.role(),
           get(in.vote()),
           node_id(in.leader_id()),
           log_index(in.last_log_index()),
           log_index(in.committed_index()),
           log_index(in.applied_index()),
           log_index(in.snapshot_index()),
           log_index(in.purged_index()),
           std::move(*members),
           get(in.membership_at()),
           in.membership_committed(),
           std::move(*committed_members),
           {},
           in.version(),
           get(in.making()),
           get(in.receiving()),
           get(in.restoring()),
           in.state_lost(),
           get(in.disk()),
           {in.write_times().begin(), in.write_times().end()},
           {in.sync_times().begin(), in.sync_times().end()},
           in.incarnation(),
           in.run(),
           offset_of(in.time_offset()),
           std::clamp(std::chrono::seconds(in.clock_skew()), -core::max_time_offset,
                      core::max_time_offset)};
  if (in.has_usage()) m.usage = get(in.usage());
  m.machine = get(in.machine());
  m.client_address = in.client_address();
  for (const auto& p : in.replication())
    m.replication.push_back({node_id(p.id()), log_index(p.matched_index()), p.state(),
                             p.last_ack_ms(), byte_count(p.in_flight_bytes()), get(p.snapshot())});
  m.asleep = in.asleep();
  m.obstacle = in.obstacle();
  m.founding = core::founding_id(in.founding());
  m.is_relocated = in.is_relocated();
  m.erased = log_index(in.erased());
  m.is_erasing = in.is_erasing();
  return m;
}

TROUPE_HEADER_ONLY(status, proto::StatusReply)

}  // namespace troupe::wire
