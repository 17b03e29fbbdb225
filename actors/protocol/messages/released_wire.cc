#include "actors/protocol/messages/released_wire.h"

#include "actors/protocol/messages/wire_vocabulary.h"
#include "troupe/proto/host.pb.h"
#include "troupe/proto/wire.pb.h"

namespace troupe::wire {
namespace {

// Release 0.5.0 also leaves out the founding id when it refuses an append, or has not learnt of the
// id's commit. It then passes for 0.4.0, which only delays the rise of the cluster version.
cluster_version version_by_fields(const proto::AppendReply& reply) {
  if (reply.has_founding()) return cluster_version::agreed_types;
  if (reply.lease_ms() != 0) return cluster_version::envelopes;
  return reply.clock() != 0 ? cluster_version::batch_time : cluster_version::first;
}

// Release 0.2.0 calls itself 0.1.0, but is the first to send the times of its syncs. The status of
// a later release lacks its version only if an older node has passed it on, and then stays without
// one.
cluster_version version_by_fields(const proto::StatusReply& reply) {
  if (reply.version() == "0.5.0") return cluster_version::agreed_types;
  if (reply.version() == "0.4.0") return cluster_version::envelopes;
  if (reply.version() == "0.3.0") return cluster_version::batch_time;
  if (reply.version() != "0.1.0") return cluster_version::none;
  return reply.sync_times().empty() ? cluster_version::first : cluster_version::batch_time;
}

bool needs_barrier(const proto::Membership& members) {
  return members.cluster_version() > cluster_version_number(last_version_without_barrier);
}

}  // namespace

void complete(proto::AppendReply& reply) {
  if (reply.versions().cluster_version() != 0) return;
  reply.mutable_versions()->set_cluster_version(cluster_version_number(version_by_fields(reply)));
}

void complete(proto::StatusReply& reply) {
  auto& offer = *reply.mutable_machine()->mutable_offer();
  if (offer.cluster_version() != 0) return;
  offer.set_cluster_version(cluster_version_number(version_by_fields(reply)));
  // Before 0.3.0 a node tells neither its run nor its data directory, but its membership has that.
  if (reply.run() != 0) return;
  for (const auto& node : reply.membership().nodes())
    if (node.id() == reply.id()) reply.set_incarnation(node.incarnation());
}

// The first release with hosts is 0.3.0.
cluster_version proven_version(const proto::HostReply& reply) {
  return reply.has_changed() ? cluster_version::host_records : cluster_version::batch_time;
}

cluster_version proven_version(const proto::PulseReply& reply) {
  if (reply.cluster_version() != 0) return version_of(reply.cluster_version());
  return reply.has_heartbeat_interval_ms() ? cluster_version::paced_heartbeats
                                           : cluster_version::batch_time;
}

void add_barrier(proto::Membership& stored) {
  if (needs_barrier(stored)) stored.add_configs();
}

void remove_barrier(proto::Membership& stored) {
  auto& configs = *stored.mutable_configs();
  if (needs_barrier(stored) && !configs.empty() && configs.rbegin()->children().empty())
    configs.RemoveLast();
}

}  // namespace troupe::wire
