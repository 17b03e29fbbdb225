// All that depends on whether a node has its process to itself. The defaults are those of a node
// that does. A host of groups fills it in for each of its replicas (hosts/replica_policy.h), so
// that the actors need not know the host.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "actors/protocol/context/admission_queue.h"
#include "actors/protocol/context/handler_holds.h"
#include "actors/protocol/context/node_share.h"
#include "actors/protocol/context/pulse_table.h"
#include "actors/protocol/context/sleep_coordinator.h"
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

  // Tells an operator how to solve a problem. `usual` is the advice for a node without a host.
  std::string advice(problem what, std::string usual) const {
    return own_advice ? own_advice(what) : std::move(usual);
  }

  // -- who the node is --
  group_id group;
  uint64_t identity = 0;              // goes into the cluster's id
  std::set<node_id> absent_founders;  // the bootstrap does not wait for them
  std::optional<address_book> book;
  bool may_have_predecessor = false;  // an earlier group may have had its name and members
  bool shares_links = false;          // with the replicas of other groups
  bool is_removal_routine = false;    // it is a step of each move, which then deletes the replica
  std::function<std::string(problem)> own_advice;

  // -- threads, memory and disk --
  std::shared_ptr<runtime::thread_pool> disk_threads, program_threads, deadline_thread;
  journal_actor journal;  // makes the log durable; null: the log store syncs by itself
  node_share share;
  std::shared_ptr<handler_holds> holds = std::make_shared<handler_holds>();

  // -- the parts of a host, which are null on a plain node --
  std::shared_ptr<admission_queue> admission;
  std::shared_ptr<const pulse_table> pulses;
  std::shared_ptr<const sleep_coordinator> sleep;  // needs `pulses`
};

using policy_ptr = std::shared_ptr<const node_policy>;

}  // namespace troupe
