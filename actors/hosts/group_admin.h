// The operations on groups that involve several hosts, for a thread that may block.
//
// Each is a series of idempotent steps, which are retried until the timeout. After an error, the
// same call goes on where this one ended.
//
// A majority of the hosts of `cluster` has a record of each name that is taken. So a group can be
// created while others are down, if the hosts that answer have not lost what they knew
// (host_survey::witnesses). A founder that was down starts its replica when it is back.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "actors/hosts/admin_threads.h"
#include "actors/hosts/host_survey.h"

namespace troupe {

class group_admin {
 public:
  // Sends a request to one host and waits for the answer, a little longer than its `patience`.
  using caller = std::function<admin_reply(node_id, const std::string& address, admin_request)>;

  // `known`: the hosts on which a group is looked for first. Once `is_cancelled`, an operation ends
  // as at its timeout.
  group_admin(caller call, host_addresses known, duration timeout,
              std::shared_ptr<detail::admin_threads> threads = detail::admin_threads::real(),
              std::function<bool()> is_cancelled = nullptr);

  absl::Status create(const std::string& name, const std::string& kind, const host_addresses& on);
  // From now on, create() returns kDataLoss for a group that was removed.
  void keep_losses() { keeps_losses_ = true; }
  absl::Status remove(const std::string& name, uint64_t max_generation = UINT64_MAX);
  // `from` may be 0, to add a voter; or `to`, to remove a replica. Without an address, `to` must
  // be a known host.
  absl::Status move(const std::string& name, node_id from, node_id to, std::string address);
  // Tells the hosts that answer which data directory `host` has now.
  absl::Status remember(node_id host, uint64_t incarnation);
  // Tells them that it is gone for good, so that nothing waits for it any more.
  absl::Status forget(node_id host);

  // Asks each known host once, and those that the members name. An empty name lists all groups.
  host_survey look_for(const std::string& name);
  // All groups. kUnavailable if no host answers.
  absl::StatusOr<host_survey> look_for_all();
  const host_addresses& known() const { return known_; }

 private:
  friend class group_wishes;
  using node_list = google::protobuf::RepeatedPtrField<proto::Membership::Node>;

  bool pause() const;
  duration patience() const;
  admin_reply ask(node_id host, const proto::HostRequest& request);
  absl::Status order_once(node_id host, const proto::HostRequest& request);
  absl::Status order(node_id host, const proto::HostRequest& request);
  void look_at(node_id host, const std::string& name, host_survey& found);
  void know(const node_list& hosts);
  void name_host(node_id host, const std::string& address);

  absl::Status try_to_create(const std::string& name, const std::string& kind,
                             const host_addresses& on, host_survey found);
  absl::Status reserve_name(const proto::Group& group, const host_survey& found);
  absl::Status start_founders(const proto::Group& group, host_survey& found,
                              const std::set<node_id>& witnesses);
  absl::Status order_founders(const proto::HostRequest& request, const core::membership& first,
                              host_survey& found);
  absl::Status take_name(const proto::Group& group, const host_survey& found);

  static absl::Status check_unambiguous(const std::string& name, const host_survey& found);

  bool is_gone(node_id host) const { return forgotten_.contains(host) && !known_.contains(host); }
  absl::StatusOr<replica_info> prepare_move(const std::string& name, node_id from, node_id to,
                                            const std::string& address);
  absl::StatusOr<std::pair<node_id, replica_info>> find_leader(const std::string& name);
  absl::Status find_host(node_id host, const std::string& name);
  absl::Status start_replica(node_id host, const replica_info& leader);
  absl::StatusOr<replica_info> change(const std::string& name, node_id from, node_id to);

  const caller call_;
  const std::shared_ptr<detail::admin_threads> threads_;
  const std::function<bool()> is_cancelled_;
  bool keeps_losses_ = false;
  host_addresses known_;
  host_addresses heard_of_;  // what those know
  std::set<node_id> named_;  // by the caller, so they are asked even if they are forgotten
  std::set<node_id> forgotten_;
  const instant begun_ = threads_->now();
  instant deadline_;
  std::string last_failure_;
};

}  // namespace troupe
