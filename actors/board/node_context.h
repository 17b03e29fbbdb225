// The things that the actors of a node share. They are made once, before the actors that use them.
#pragma once

#include <algorithm>
#include <memory>
#include <string>

#include "actors/board/host_context.h"
#include "actors/board/observed.h"
#include "actors/board/settings.h"
#include "actors/board/wall_clock.h"
#include "actors/messages/interfaces.h"
#include "actors/node_config.h"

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
  replica_context replica = {};
  std::shared_ptr<const command_format> format = {};  // of the machine, if it has one

  // Where an actor runs that reads files, or that calls the program's code.
  placement for_disk() const {
    return {storage_blocks, replica.host ? replica.host->disk_threads : nullptr};
  }
  placement for_program(bool blocks) const {
    return {blocks, replica.host ? replica.host->program_threads : nullptr};
  }
  bool is_on_busy_host() const { return replica.host && replica.host->is_busy(); }
  // Heartbeats that no client waits for can overload a host with many groups, so a busy one sends
  // only as many as keep the followers' leases. The leader's own, if in use, needs more margin.
  duration heartbeat_interval() const {
    const auto usual = config.timing.heartbeat_interval;
    if (!is_on_busy_host() || board->measured().lease_wanted) return usual;
    return std::clamp(config.timing.lease() / 2, usual, 3 * usual);
  }
  // While writes follow each other, a follower may get what is committed to its machine so much
  // later.
  duration apply_step() const {
    const auto& timing = config.timing;
    return is_on_busy_host() ? 2 * timing.heartbeat_interval : 2 * timing.commit_notice();
  }
  // How far the saved commit index may be behind while writes follow each other.
  duration commit_note_interval() const {
    if (!replica.host) return std::chrono::milliseconds(10);
    return std::chrono::milliseconds(is_on_busy_host() ? 1000 : 100);
  }
  // The groups of a host set their timers to the same moments, so that they share wake-ups and
  // packets.
  instant shared_moment(instant about) const {
    if (!replica.host) return about;
    const auto latest = about + config.timing.heartbeat_interval / 2;
    return latest - latest.time_since_epoch() % config.timing.heartbeat_interval;
  }
  // Bounds within the budgets of the host: for clients' requests, and for each queue of entries.
  byte_count request_share() const {
    return replica.host ? replica.host->memory_share() : no_bound;
  }
  byte_count queue_share(byte_count alone) const {
    return std::min(alone, byte_count(request_share().value / 4));
  }
  core::compaction compaction() const {
    auto policy = now->compaction();
    if (!replica.host || !core::is_automatic(policy)) return policy;
    const auto share = replica.host->log_share();
    auto& after = policy.snapshot_after_bytes;
    after = after ? std::min(after, share) : share;
    policy.keep_bytes = std::min(policy.keep_bytes, byte_count(share.value / 4));
    return policy;
  }
};

using context_ptr = std::shared_ptr<const node_context>;

inline context_ptr share(node_context c) {
  return std::make_shared<const node_context>(std::move(c));
}

}  // namespace troupe
