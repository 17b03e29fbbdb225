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
  };
  struct events {
    std::function<void(node_id)> came;  // for the first time, after a loss, or after a restart
    std::function<void(node_id)> lost;
    std::function<void(node_id, instant asked, bool has_new_list)> answered;
  };

  pulses(coordinator_actor::pointer self, pulse_table& table, options o, events on)
      : self_(self), table_(table), options_(std::move(o)), on_(std::move(on)) {}

  // Asks all other hosts. Those that had not answered for the timeout and `grace` at `due` are
  // lost.
  void send(instant due, duration grace);
  admin_reply answer(const std::string& pulse, bool takes_leaderships, duration heartbeat_interval);

  // Of this host.
  void add_leadership(group_id group, leader_id leader);
  void remove_leadership(group_id group, leader_id leader);

  // Whether an answer since the last call took longer than usual: this host or the other is behind.
  bool take_late() { return std::exchange(late_, false); }
  // As of the last answer of the leader's host.
  bool is_listed(group_id group, leader_id leader) const;
  // Of the hosts that are up and take further ones.
  std::map<node_id, size_t> leadership_counts() const;
  // Of the hosts that are up (heartbeat_pace.h).
  duration longest_heartbeat_interval() const;
  bool has_older_host() const;

 private:
  using leaderships = absl::flat_hash_set<uint64_t>;
  struct other_host {
    bool takes_leaderships = false;
    std::string address;  // at which it answers
    uint64_t run = 0, epoch = 0, catalog_version = 0;
    uint64_t foreign_run = 0;            // the last one that was logged as of another cluster
    instant asked = instant::min();      // the last pulse that was answered
    std::optional<duration> round_trip;  // without load
    std::optional<duration> heartbeat_interval;  // a host before 0.5.0 tells none
    leaderships leads;
  };
  // A host that shares no group with this one is known while it sends pulses.
  struct caller {
    host_links::link_ptr link;
    instant until;
  };

  void send_to(const host_links::link& to, duration timeout);
  void note_round_trip(other_host& host, duration took);
  bool check_cluster(const proto::PulseReply& reply);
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
