// The operations on groups that involve several hosts, for a thread that may block.
//
// Each is a series of idempotent steps, which are retried until the timeout. After an error, the
// same call goes on where this one ended.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "actors/groups/host_links.h"
#include "proto/host.pb.h"

namespace troupe {

class group_admin {
 public:
  // Sends a request to one host and waits for the answer, a little longer than its `patience`.
  using caller = std::function<admin_reply(node_id, const std::string& address, admin_request)>;

  // `known`: the hosts on which a group is looked for first.
  group_admin(caller call, host_addresses known, duration timeout);

  absl::Status create(const std::string& name, const std::string& kind, const host_addresses& on);
  absl::Status remove(const std::string& name);
  // `from` may be 0, to add a voter; or `to`, to remove a replica. Without an address, `to` must
  // be a known host.
  absl::Status move(const std::string& name, node_id from, node_id to, std::string address);

 private:
  using replica = proto::HostReply::Replica;
  using node_list = google::protobuf::RepeatedPtrField<proto::Membership::Node>;
  using survey = std::map<node_id, std::optional<replica>>;  // of the hosts that have answered

  bool pause() const;
  duration patience() const;
  admin_reply ask(node_id host, const proto::HostRequest& request);
  absl::Status order(node_id host, const proto::HostRequest& request);
  absl::Status stop(node_id host, proto::Group group, proto::Group::State why);
  void look_at(node_id host, const std::string& name, survey& found);
  void know(const node_list& hosts);
  survey look_for(const std::string& name);
  absl::StatusOr<std::pair<node_id, replica>> find_leader(const std::string& name);
  absl::Status find_host(node_id host, const std::string& name);
  absl::StatusOr<log_index> change(const std::string& name, node_id from, node_id to);

  const caller call_;
  host_addresses known_;
  host_addresses heard_of_;  // what those know
  std::chrono::steady_clock::time_point deadline_;
  std::string last_failure_;
};

}  // namespace troupe
