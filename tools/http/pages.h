// The pages of a node. They come from its board, so they answer while its actors are busy; only
// /cluster asks other nodes too, and does not wait long.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>

#include "actors/core/timing.h"
#include "actors/raft.h"
#include "tools/gateway/traffic.h"
#include "tools/http/leader_changes.h"
#include "tools/http/server.h"
#include "tools/http/stall_detector.h"

namespace troupe::http {

// When the first certificate of each file expires, by the flag that names the file.
using expiry_times = std::map<std::string, std::chrono::sys_seconds>;

struct shown_node {
  raft node;
  std::shared_ptr<const leader_changes> leaders;
  std::shared_ptr<const tools::shown_traffic> traffic;
  core::timing timing;
  std::string machine;  // where it keeps the state, for STATUS
  std::shared_ptr<const stall_detector> stalled;
  std::function<bool()> accepts_clients;
  std::function<expiry_times()> certificates;
};

void add_pages(shown_node node, server_options& to);

}  // namespace troupe::http
