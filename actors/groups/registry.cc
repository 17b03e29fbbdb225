#include "actors/groups/registry.h"

#include "actors/messages/membership_proto.h"
#include "actors/messages/wire_vocabulary.h"
#include "caf/send.hpp"
#include "storage/try.h"

namespace troupe {
namespace {

void describe(const replica_set::replica& r, proto::HostReply::Replica& out) {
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
}

raft_errc code_of_status(const absl::Status& status) {
  if (status.ok()) return raft_errc::none;
  if (absl::IsAborted(status)) return raft_errc::busy;
  return absl::IsInvalidArgument(status) ? raft_errc::invalid : raft_errc::not_allowed;
}

}  // namespace

registry::registry(handle::pointer self, options o) : options_(std::move(o)) {
  // The log stores do not hear of it: the journal answers for them.
  self->set_down_handler([this, self](const caf::down_msg& m) {
    for (const auto& r : options_.replicas->all())
      if (r.node.ok())
        std::const_pointer_cast<observed>(r.node->board())
            ->fail(raft_errc::storage_failed, "the journal: " + to_text(m.reason));
    self->quit(m.reason);
  });
  self->monitor(options_.journal);
}

registry::~registry() {
  options_.replicas->close();
  caf::anon_send_exit(options_.coordinator, caf::exit_reason::user_shutdown);
}

void registry::list(const std::string& name, proto::HostReply& reply) const {
  reply.set_id(options_.id.value);
  for (const auto& [id, address] : options_.links->addresses())
    to_proto(id, core::member{address}, reply.add_hosts());
  if (name.empty())
    for (const auto& r : options_.replicas->all()) describe(r, *reply.add_replicas());
  else if (const auto r = options_.replicas->find(name))
    describe(*r, *reply.add_replicas());
}

// The caller repeats `stop` until the files are deleted. If it does not, the next start does that.
absl::Status registry::carry_out(const proto::HostRequest& request, proto::HostReply& reply) {
  auto& replicas = *options_.replicas;
  if (request.has_start()) return replicas.start(request.start());
  if (request.has_stop()) {
    TROUPE_TRY(replicas.stop(request.stop()));
    return replicas.erase(request.stop().name());
  }
  if (!request.has_list()) return absl::InvalidArgumentError("this version has no such command");
  list(request.list(), reply);
  return absl::OkStatus();
}

registry::handle::behavior_type registry::behavior() {
  return {[this](const admin_request& m) {
    proto::HostRequest request;
    if (!request.ParseFromString(std::get<host_command>(m.command).bytes)) request.Clear();
    proto::HostReply reply;
    const auto status = carry_out(request, reply);
    return admin_reply{
        code_of_status(status), {}, {}, std::string(status.message()), reply.SerializeAsString()};
  }};
}

}  // namespace troupe
