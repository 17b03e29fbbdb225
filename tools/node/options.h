// The flags of tools/node, checked.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "actors/core/membership.h"
#include "actors/network/dialer.h"
#include "actors/node_config.h"
#include "proto/trace.h"
#include "tools/flags/flags.h"
#include "tools/node/access_flags.h"
#include "tools/node/kv/engine/quotas.h"

namespace troupe::tools {

struct node_flags {
  node_id id{1};
  endpoint raft_address;    // at which the other nodes reach this one
  endpoint listen_address;  // at which this node listens for them
  endpoint client_address;
  std::optional<endpoint> http_address;  // none: no pages
  bool http_may_move = false;            // another port will do if this one is taken
  tools::access access;
  std::string data_dir;
  core::membership cluster;  // the first membership; empty with --join
  bool cluster_given = false;
  std::vector<std::string> join;  // raft addresses of members, or none
  std::string raft_text;          // raft_address, as the other nodes get it
  bool voter = true;              // with --join: become a voter
  node_config config;
  trace::level log_level = trace::level::info;
  uint64_t nodes_in_process = 1;
  bool sync = true;
  bool on_rocksdb = false;  // keep the state in a kv::rocksdb_machine
  kv::node_limits limits;
  duration retry_timeout{0};
  std::chrono::milliseconds script_timeout{0};
  bool lease_reads = false;
  uint32_t notifications = 0;  // kv/engine/notifications.h
  std::vector<std::string> master_names;
  uint16_t sentinel_port = 0;  // at the host of client_address; 0: there is none
  bool followers_as_replicas = false;
};

// host:port, as parse_endpoint reads it.
std::string address_text(const endpoint& e);

// What the command line asks for: one node, or several with --local_cluster. An error is one clear
// line.
absl::StatusOr<std::vector<node_flags>> read_flags();

// The node's flags, for parse_flags.
program node_program();

// Parses the command line, the environment and the file of --config. A mistake there ends the
// process with exit code 2 and one line.
void parse_command_line(int argc, char** argv);

// Whether the node is only to say if it would start (--check).
bool only_check();

}  // namespace troupe::tools
