// The pulses between hosts, which stand in for the heartbeats of sleeping groups, and for most of
// those of a busy host. An answer says that a host runs, and which groups it leads. It renews no
// lease.
//
// Part of the coordinator actor.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/container/flat_hash_set.h"
#include "actors/hosts/host_context.h"
#include "actors/hosts/host_links.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

namespace proto {
class PulseReply;
}  // namespace proto

class pulses {
 public:
  struct options {
    node_id id;
    std::string address;
    uint64_t run = 0;
    std::shared_ptr<host_links> links;
    std::shared_ptr<const std::atomic<uint64_t>> catalog_version;  // of this host
    std::shared_ptr<worker_board> workers = std::make_shared<worker_board>();
  };
  struct events {
    std::function<void(node_id)> came;  // for the first time, after a loss, or after a restart
    std::function<void(node_id)> lost;
    std::function<void(node_id, instant asked, bool has_new_list)> answered;
  };

  pulses(coordinator_actor::pointer self, pulse_table& table, options o, events on)
      : self_(self), table_(table), options_(std::move(o)), on_(std::move(on)) {}

  // Sends a pulse to all other hosts. `due` is the time for which this call was scheduled. A host
  // is reported as lost if by then it had been silent for the timeout plus `grace`.
  void send(instant due, duration grace);
  admin_reply answer(const std::string& pulse, bool takes_leaderships, bool has_slow_disk,
                     duration heartbeat_interval);

  // The leaderships of this host, which it lists in its answers.
  void add_leadership(group_id group, leader_id leader);
  void remove_leadership(group_id group, leader_id leader);

  // Whether an answer since the last call took longer than usual: this host or the other is behind.
  bool take_late() { return std::exchange(late_, false); }
  // Whether the leader's host listed this leadership in its last answer.
  bool is_listed(group_id group, leader_id leader) const;
  // How many groups each host leads, for the hosts that are up and accept more leaderships.
  std::map<node_id, size_t> leadership_counts(bool with_slow_disks) const;
  // Of the hosts that are up. It sets the pace in heartbeat_pace.h.
  duration longest_heartbeat_interval() const;
  // As pulse_table::set_versions.
  bool publish_versions();

 private:
  using leaderships = absl::flat_hash_set<uint64_t>;
  struct other_host {
    bool takes_leaderships = false, has_slow_disk = false;
    std::string address;  // at which it answers
    uint64_t run = 0, epoch = 0, catalog_version = 0;
    uint64_t refused_run = 0;            // the last run that was logged as foreign or too old
    instant asked = instant::min();      // when the last answered pulse was sent
    std::optional<duration> round_trip;  // without load
    duration heartbeat_interval{0};
    cluster_version version = cluster_version::none;
    leaderships leads;
  };
  // A host that shares no group with this one is known while it sends pulses.
  struct caller {
    host_links::link_ptr link;
    instant until;
  };

  void send_to(const host_links::link& to, duration timeout);
  void note_round_trip(other_host& host, duration took);
  admin_reply refuse_stranger(node_id id, const std::string& address);
  bool accept_or_warn(const std::string& address, const proto::PulseReply& reply);
  bool answers_elsewhere(node_id id, const std::string& address) const;
  void on_reply(const std::string& address, const proto::PulseReply& reply, bool has_list,
                instant asked);
  void report_catalog(node_id id);
  instant now() const { return self_->clock().now(); }

  coordinator_actor::pointer self_;
  pulse_table& table_;
  const options options_;
  cluster_identity& identity_ = *options_.links->identity();
  const events on_;
  leaderships own_;
  uint64_t epoch_ = 0;
  bool late_ = false;
  std::map<node_id, other_host> others_;
  std::map<node_id, caller> callers_;
};

}  // namespace troupe
