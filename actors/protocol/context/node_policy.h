// All that depends on whether a node has its process to itself. The defaults are those of a node
// that does. A host of groups gives each of its replicas a replica_policy instead, so that the
// actors need not know the host.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/interfaces.h"

namespace troupe {

// Thread safe, since it does not change once the node has started.
struct node_policy {
  // Addresses that hold for the whole process, in place of those of the first membership.
  struct address_book {
    std::map<node_id, std::string> addresses;
    std::string last_own;    // this node's address at its last start; empty: unknown
    bool relocated = false;  // all addresses have changed at once
  };
  // What an operator needs advice for.
  enum class problem : uint8_t { replaced, no_state, removed, copy, another_cluster };

  virtual ~node_policy() = default;

  // -- who the node is --
  // The node is a replica on a host of groups. So an earlier group may have had its name and
  // members, it shares wake-ups and links with other replicas, and it may sleep.
  bool is_hosted = false;
  group_id group;
  uint64_t identity = 0;              // goes into the cluster's id
  std::set<node_id> absent_founders;  // the bootstrap does not wait for them
  std::optional<address_book> book;
  // Tells an operator how to solve a problem. `usual` is the advice for a node without a host.
  virtual std::string advice(problem /*what*/, std::string usual) const { return usual; }

  // -- threads, memory and disk --
  std::shared_ptr<runtime::thread_pool> disk_threads, program_threads, deadline_thread;
  journal_actor journal;  // makes the log durable; null: the log store syncs by itself
  virtual byte_count memory_share() const { return no_bound; }
  virtual std::optional<byte_count> log_share() const { return std::nullopt; }
  virtual duration scrub_pause(duration alone) const { return alone; }
  // Whether another part of the process has found the disk full. The log store itself notices a
  // full disk only when it writes.
  virtual bool is_disk_full() const { return false; }

  // -- how often it sends --
  // Disk and network are busy with other work, so messages that no client waits for may be late.
  virtual bool is_busy() const { return false; }
  // The interval of heartbeats while it is busy, else 0.
  virtual duration busy_heartbeat_interval() const { return {}; }
  // How long another member may be silent while its host is up; 0 unless some host is busy.
  virtual duration stall_timeout() const { return {}; }
  // As in turn_queue.h.
  virtual bool ask_for_turn(const caf::actor_addr& /*leader*/, byte_count /*bytes*/,
                            instant /*now*/) const {
    return true;
  }
  virtual void end_turn(caf::actor_id /*leader*/, instant /*now*/) const {}
  // How far the saved commit index may be behind while writes follow each other.
  virtual duration commit_note_interval() const { return std::chrono::milliseconds(10); }

  // -- sleep (core/sleep.h) --
  // The host watches the other processes, and wakes the node when it must act.
  virtual instant last_alive(node_id /*id*/) const { return instant::min(); }
  virtual bool is_up(node_id /*id*/) const { return false; }
  virtual bool may_reach_quorum(const core::membership& /*members*/) const { return true; }
  // So many groups are awake that a node campaigns only when the host tells it to.
  virtual bool limits_elections() const { return false; }
  // These functions tell the host of each change of state. The policy fills in the group and the
  // board of `state.of`; the caller fills in the server.
  virtual void report(leader_state /*state*/) const {}
  virtual void report(follower_state /*state*/) const {}
  virtual void count_awake(bool /*is_awake*/) const {}
};

using policy_ptr = std::shared_ptr<const node_policy>;

}  // namespace troupe
