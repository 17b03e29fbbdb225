#include "actors/hosts/registry.h"

#include "actors/hosts/routing.h"
#include "actors/protocol/messages/membership_proto.h"
#include "actors/protocol/messages/patience.h"
#include "actors/protocol/messages/wire_vocabulary.h"
#include "caf/send.hpp"
#include "storage/try.h"

namespace troupe {
namespace {

void describe(const replica_set::replica& r, const monitoring::group_health& health,
              proto::HostReply::Replica& out) {
  *out.mutable_group() = r.record;
  if (!r.node.ok()) return out.set_failure(std::string(r.node.status().message()));
  const auto m = r.node->metrics();
  if (r.node->board()->ended())
    out.set_failure(m.failure_text.empty() ? "it was stopped" : m.failure_text);
  out.set_role(std::string(to_string(m.role)));
  out.set_leader(m.leader.node.value);
  out.set_term(m.vote.leader.in.value);
  out.set_committed(m.committed.value);
  out.set_applied(m.applied.value);
  out.set_asleep(m.asleep);
  *out.mutable_members() = to_proto(m.members);
  wire::put(m.members_at, out.mutable_members_at());
  out.set_members_committed(m.members_committed());
  out.set_cluster(m.cluster);
  out.set_founding(m.founding.value);
  out.set_snapshot_bytes(m.restoring ? m.restoring.size + m.restoring.bytes : m.receiving.bytes);
  if (health.state <= monitoring::group_state::unavailable) out.set_obstacle(health.problem);
  // Whoever asks all hosts learns of the others from themselves.
  out.set_problem(health.own_problem);
  for (const auto& [id, follower] : m.replication) {
    auto& peer = *out.add_followers();
    peer.set_id(id.value);
    peer.set_state(std::string(follower.state));
  }
}

// An order that a full or failing disk stops is not repeated: its operator should hear why at once.
raft_errc code_of_status(const absl::Status& status) {
  if (status.ok()) return raft_errc::none;
  if (absl::IsAborted(status)) return raft_errc::busy;
  return absl::IsInvalidArgument(status) ? raft_errc::invalid : raft_errc::not_allowed;
}

}  // namespace

registry::registry(handle::pointer self, options o)
    : self_(self),
      options_(std::move(o)),
      sync_(self, {options_.id, *options_.host, *options_.links, *options_.replicas,
                   options_.others, [this] { on_changed(); }}),
      restarts_(self, *options_.replicas) {
  self->set_down_handler([this](const caf::down_msg& m) {
    if (m.source == options_.journal.address())
      on_journal_failed(m.reason);
    else
      restarts_.on_down(m.source);
  });
  self->monitor(options_.journal);
  on_changed();
  look_for_stalls();
}

registry::~registry() {
  options_.replicas->close();
  caf::anon_send_exit(options_.host->coordinator, caf::exit_reason::user_shutdown);
}

// The log stores do not hear of it: the journal answers for them.
void registry::on_journal_failed(const caf::error& why) {
  for (const auto& r : options_.replicas->all())
    if (r.node.ok())
      std::const_pointer_cast<observed>(r.node->board())
          ->fail(raft_errc::storage_failed, "the journal: " + to_text(why));
  self_->quit(why);
}

// The interval grows with the replicas, so that sleeping groups stay cheap.
void registry::look_for_stalls() {
  const auto now = self_->clock().now();
  options_.judge->look_for_stalls(*options_.replicas, now);
  const auto for_all = options_.host->load.replicas.load() * std::chrono::microseconds(500);
  stall_check_.set(self_, now + std::max<duration>(std::chrono::milliseconds(500), for_all));
}

void registry::on_changed() {
  restarts_.watch();
  options_.links->set_forgotten(options_.others.forgotten());
}

// -- questions ------------------------------------------------------------------------------------

void registry::describe_host(proto::HostReply& reply) const {
  reply.set_id(options_.id.value);
  for (const auto& [id, address] : options_.links->addresses())
    to_proto(id, core::member{address}, reply.add_hosts());
  for (const auto& [id, address] : options_.links->cluster()) reply.add_cluster(id.value);
  reply.set_cluster_map_id(options_.links->identity()->cluster_map_id());
  reply.set_founds_alone(options_.replicas->config().founds_alone);
  reply.set_disk_full(options_.host->load.disk_full);
  const stop_turn turn = options_.host->turn;
  reply.set_is_stopping(options_.host->stopping || turn == stop_turn::claimed);
  reply.set_is_leaving(turn != stop_turn::not_wanted);
  if (auto standing = options_.links->identity()->standing())
    *reply.mutable_standing() = *std::move(standing);
  options_.others.describe(reply);
}

void registry::describe_for_planner(proto::HostReply& reply) const {
  reply.set_zone(options_.zone);
  for (const auto& kind : options_.replicas->kinds()) {
    auto& out = *reply.add_kinds();
    out.set_name(kind.name);
    out.set_replicas(kind.replicas);
    out.set_is_permanent(kind.is_permanent);
  }
  for (const auto& host : reply.hosts())
    if (options_.host->pulses.is_up(node_id(host.id()))) reply.add_reached(host.id());
}

void registry::describe_programs(proto::HostReply& reply) const {
  for (const auto& kind : options_.replicas->kinds()) {
    auto& out = *reply.add_kinds();
    out.set_name(kind.name);
    out.set_description(kind.description);
  }
}

void registry::list(const std::string& name, proto::HostReply& reply) const {
  describe_host(reply);
  const auto now = self_->clock().now();
  if (name.empty() || name == system_group) describe_for_planner(reply);
  if (name == only_programs) describe_programs(reply);
  if (name == system_group && options_.announcement)
    if (auto last = options_.announcement->get(now))
      *reply.mutable_announcement() = *std::move(last);
  const auto facts = options_.judge->facts(now);
  const auto add = [&](const auto& r) {
    describe(r, options_.judge->assess(r, facts), *reply.add_replicas());
  };
  if (name.empty())
    std::ranges::for_each(options_.replicas->all(), add);
  else if (const auto r = options_.replicas->find(name))
    add(*r);
}

void registry::list_catalog(proto::HostReply& reply) const {
  describe_host(reply);
  const auto members_of = [](const metrics& m) { return to_proto(m.members); };
  for (auto& r : options_.replicas->catalog()) {
    auto& out = *reply.add_replicas();
    *out.mutable_group() = std::move(r.record);
    if (r.node.ok()) *out.mutable_members() = r.node->board()->read(members_of);
  }
}

// -- orders ---------------------------------------------------------------------------------------

// A creator that is refused looks for the group again, and finds it once its rival has made it.
absl::Status registry::reserve(const proto::Group& group) {
  TROUPE_TRY(storage::check_group_name(group.name()));
  const auto known = options_.replicas->find(group.name());
  const bool is_taken = known && known->record.generation() >= group.generation() &&
                        origin_of(known->record) != origin_of(group);
  if (!is_taken && reservations_.reserve(group, self_->clock().now())) return absl::OkStatus();
  return absl::AbortedError("a group of this name is being created on other hosts");
}

absl::Status registry::take(const proto::Announcement& announcement) {
  if (!options_.announcement || !options_.announcement->set(announcement, self_->clock().now()))
    return absl::OkStatus();
  if (!options_.announcement->is_new()) TROUPE_TRY(options_.others.settle());
  return options_.others.keep(announcement.cluster_map());
}

// After an early answer the replica starts even if its creator is gone. Only a new record gets one:
// a creator that tries again must hear why the replica does not run.
absl::Status registry::start(proto::HostRequest request) {
  const auto& group = request.start();
  if (request.answer_early() && group.has_first() && !options_.replicas->has_live(group)) {
    TROUPE_TRY(options_.replicas->record(group));
    request.set_answer_early(false);
    caf::anon_send(handle(self_), to_admin_request(request, duration()));
    return absl::OkStatus();
  }
  std::set<node_id> absent;
  for (const auto id : request.absent()) absent.emplace(id);
  return options_.replicas->start(group, absent);
}

// The caller repeats `stop` until the files are deleted. If it does not, the next start does that.
absl::Status registry::carry_out(const proto::HostRequest& request, proto::HostReply& reply) {
  auto& replicas = *options_.replicas;
  switch (request.command_case()) {
    case proto::HostRequest::kStart:
      return start(request);
    case proto::HostRequest::kStop:
      TROUPE_TRY(replicas.stop(request.stop()));
      return replicas.erase(request.stop().name());
    case proto::HostRequest::kReserve:
      return reserve(request.reserve());
    case proto::HostRequest::kNote:
      return replicas.note(request.note());
    case proto::HostRequest::kRemember:
      replicas.count_change();  // a host that is trusted now asks again
      return options_.others.remember(node_id(request.remember().id()),
                                      request.remember().incarnation());
    case proto::HostRequest::kAnnounce:
      return take(request.announce());
    case proto::HostRequest::kList:
      list(request.list(), reply);
      return absl::OkStatus();
    case proto::HostRequest::kCatalog:
      list_catalog(reply);
      return absl::OkStatus();
    case proto::HostRequest::kNews:
      sync_.on_news(node_id(request.news()));
      return absl::OkStatus();
    case proto::HostRequest::kFound:
      return options_.found_cluster();
    case proto::HostRequest::kWish:
    case proto::HostRequest::COMMAND_NOT_SET:
      break;
  }
  return absl::InvalidArgumentError("this version has no such command");
}

caf::result<admin_reply> registry::record_wish(const proto::ClusterMap::Group& wish,
                                               duration timeout) {
  const auto own = options_.replicas->find(system_group).value_or(replica_set::replica());
  if (!own.runs()) return admin_reply{raft_errc::not_leader, {}, {}, "it has no list of hosts"};
  proto::ClusterMapCommand command;
  *command.mutable_wish() = wish;
  propose m{.patience = bounded(timeout), .group = id_of_group(system_group)};
  m.commands.add(command.SerializeAsString());
  auto promise = self_->make_response_promise<admin_reply>();
  self_->request(own.node->server(), m.patience, m)
      .then([promise](const outcome& o) mutable { promise.deliver(admin_reply{o.code}); },
            [promise](const caf::error&) mutable {
              promise.deliver(admin_reply{raft_errc::outcome_unknown});
            });
  return promise;
}

caf::result<admin_reply> registry::answer(const admin_request& m) {
  // The id is stored before any replica: without it, a restarted founder would draw another one.
  // After a failure, the next request tries again.
  options_.others.keep_cluster_map_id(options_.links->identity()->cluster_map_id()).IgnoreError();
  proto::HostRequest request;
  if (!request.ParseFromString(std::get<host_command>(m.command).bytes)) request.Clear();
  if (request.has_wish()) return record_wish(request.wish(), m.patience);
  proto::HostReply reply;
  const auto before = options_.replicas->version();
  const auto status = carry_out(request, reply);
  // A start that finds another group's files takes its record back.
  reply.set_changed(options_.replicas->version() != before && !absl::IsAlreadyExists(status));
  on_changed();
  return admin_reply{
      code_of_status(status), {}, {}, std::string(status.message()), reply.SerializeAsString()};
}

registry::handle::behavior_type registry::behavior() {
  return {[this](const admin_request& m) { return answer(m); },
          [this](const tick& t) {
            sync_.on_tick(t);
            if (stall_check_.on_tick(self_, t)) look_for_stalls();
            if (!options_.host->stopping) restarts_.on_tick(t);
          }};
}

}  // namespace troupe
