// All that the messages between nodes need for releases before 0.6.0, which do not tell their
// cluster version. It is derived here from the fields that they leave out, so other code sees only
// today's form. Later releases tell their version, so this file does not grow.
#pragma once

#include "proto/cluster_version.h"

namespace troupe::proto {
class AppendReply;
class HostReply;
class Membership;
class PulseReply;
class StatusReply;
}  // namespace troupe::proto

namespace troupe::wire {

// Fills in the fields that the sender's release lacks.
void complete(proto::AppendReply& reply);
void complete(proto::StatusReply& reply);

// A version that the sender supports for certain. It may support later ones too.
cluster_version proven_version(const proto::HostReply& reply);
cluster_version proven_version(const proto::PulseReply& reply);

// These releases would ignore a membership's cluster version, and then misread the formats that it
// allows. So in the log and in snapshots, a membership whose version bars them has a last quorum
// without children. They cannot decode that, and exit.
void add_barrier(proto::Membership& stored);
void remove_barrier(proto::Membership& stored);

}  // namespace troupe::wire
