// What the replicas of one host (actors/group_host.h) share. Thread safe.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/hosts/worker_board.h"
#include "actors/node_config.h"
#include "actors/protocol/context/admission_queue.h"
#include "actors/protocol/context/handler_holds.h"
#include "actors/protocol/context/host_load.h"
#include "actors/protocol/context/pulse_table.h"
#include "actors/protocol/context/replica_context.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/protocol/messages/interfaces.h"

namespace troupe {

// How far a host has come with its turn to stop (start/stop_turn.h).
enum class stop_turn : uint8_t { not_wanted, wanted, claimed };

struct host_context {
  host_context(const core::timing& timing, const host_budgets& budgets)
      : load(timing, budgets), pulses(timing) {}

  host_load load;
  pulse_table pulses;
  admission_queue admission;
  handler_holds holds;
  const std::shared_ptr<worker_board> workers = std::make_shared<worker_board>();
  std::atomic<bool> stopping = false;  // the host accepts no further leaderships
  std::atomic<stop_turn> turn = stop_turn::not_wanted;
  // The coordinator writes these two for host_vitals.
  std::atomic<bool> disk_hangs = false;
  std::atomic<instant> next_pulse = instant::max();
  // Whether this host has, since its start, asked the other hosts which groups were removed. Hosts
  // that do not answer are left out.
  std::atomic<bool> knows_removals = false;

  // The following fields are set before the first replica starts. An actor system without threads
  // has no pools.
  std::shared_ptr<runtime::thread_pool> disk_threads, deadline_thread;
  std::vector<std::shared_ptr<runtime::thread_pool>> program_threads{1};  // by strand
  journal_actor journal;  // null: each log syncs by itself
  coordinator_actor coordinator;
  std::map<node_id, std::string> addresses;  // of this host and those in `cluster`
  std::string last_address;                  // of this host at its last start; empty: unknown
  bool relocated = false;                    // all addresses changed at once (whereabouts.h)
};

}  // namespace troupe
