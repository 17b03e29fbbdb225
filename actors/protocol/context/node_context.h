// The things that the actors of a node share. They are made once, before the actors that use them.
#pragma once

#include <algorithm>
#include <memory>
#include <string>

#include "actors/node_config.h"
#include "actors/protocol/board/observed.h"
#include "actors/protocol/context/node_policy.h"
#include "actors/protocol/context/settings.h"
#include "actors/protocol/context/shared_facts.h"
#include "actors/protocol/context/wall_clock.h"
#include "actors/protocol/messages/interfaces.h"

namespace troupe {

class command_format;

struct node_context {
  node_id id;
  node_config config;  // as the node was started; `now` has later changes
  std::shared_ptr<settings> now = std::make_shared<settings>(config);
  std::shared_ptr<observed> board = std::make_shared<observed>();
  log_store_actor store;
  snapshot_sink_actor sink;     // empty: the node has no snapshots, and keeps its whole log
  bool storage_blocks = false;  // an actor that reads files gets a thread of its own
  wall_clock clock{instant()};
  std::string address;  // these two as in node_options
  bool genesis_is_complete = false;
  core::version_offer versions = {};
  machine_version oldest_served_version = {};  // of the machine
  policy_ptr policy = std::make_shared<node_policy>();
  std::shared_ptr<shared_facts> facts = std::make_shared<shared_facts>();
  std::shared_ptr<const command_format> format = {};  // of the machine, if it has one

  // Where an actor runs that reads files, or that calls the program's code.
  placement for_disk() const { return {storage_blocks, policy->disk_threads}; }
  placement for_program(bool blocks) const { return {blocks, policy->program_threads}; }
  // On a busy host the pulses stand in for most heartbeats, but they renew no lease.
  bool saves_heartbeats() const { return policy->share.defers_work() && !now->uses_lease(); }
  duration heartbeat_interval() const {
    const auto usual = config.timing.heartbeat_interval;
    return saves_heartbeats() ? std::max(usual, policy->share.min_heartbeat_interval()) : usual;
  }
  // The period of other work that no client waits for, on a host.
  duration background_interval() const {
    return std::max(2 * config.timing.heartbeat_interval, heartbeat_interval() * 2 / 3);
  }
  // How often an idle leader looks at its quorum. The sooner groups sleep, the more of them can
  // wake in a second.
  duration idle_interval() const {
    return policy->sleep ? background_interval() : config.timing.lease();
  }
  // While writes follow each other, a follower may get what is committed to its machine so much
  // later.
  duration apply_step() const {
    return policy->share.defers_work() ? background_interval() : 2 * config.timing.commit_notice();
  }
  // Timers at the same moments share wake-ups and packets.
  instant shared_moment(instant about) const {
    if (!policy->shares_links) return about;
    const auto latest = about + config.timing.heartbeat_interval / 2;
    return latest - latest.time_since_epoch() % config.timing.heartbeat_interval;
  }
  // The bound of a queue of entries, within the node's share of the memory.
  byte_count queue_share(byte_count alone) const {
    return std::min(alone, byte_count(policy->share.memory().value / 4));
  }
  core::compaction compaction() const {
    auto rules = now->compaction();
    const auto share = policy->share.log_space();
    if (!share || !core::is_automatic(rules)) return rules;
    auto& after = rules.snapshot_after_bytes;
    after = after ? std::min(after, *share) : *share;
    rules.keep_bytes = std::min(rules.keep_bytes, byte_count(share->value / 4));
    return rules;
  }
};

using context_ptr = std::shared_ptr<const node_context>;

inline context_ptr share(node_context c) {
  return std::make_shared<const node_context>(std::move(c));
}

}  // namespace troupe
