// The usual node in one call: durable, over TCP, with options that a person can type.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <absl/status/statusor.h>

#include "member_options.h"
#include "remote.h"
#include "status_pages.h"

namespace troupe {

// Opens the data directory, starts the node, listens, and joins if asked to. kInvalidArgument names
// the option that is wrong. The system's config must have been passed to prepare_remote.
absl::StatusOr<raft> start_member(caf::actor_system& system, const member_options& options,
                                  std::shared_ptr<machine> machine);

// For a program that parses its own options, or opens its own storage. `resolve` is ignored.
struct member_setup : node_options {
  endpoint listen = {};
  troupe::security security = {};
  network_options network = {};
  std::vector<std::string> join = {};  // addresses of members of a running cluster
  bool voter = true;                   // false: after joining, the node stays a learner
  // Called before other nodes can reach this one. An error stops the node, and is returned.
  std::function<absl::Status(raft&)> on_started = {};
  // Called from any thread: once when the node has joined, and with each new reason for a delay.
  // Null: a line in the log.
  std::function<void()> on_joined = {};
  std::function<void(const std::string& line)> on_waiting = {};

  // Only a node without data joins. Ask before the start.
  bool joins() const {
    return !join.empty() && !storage->tail().last && !(snapshots && snapshots->newest());
  }
};
absl::StatusOr<raft> start_member(caf::actor_system& system, const member_setup& setup);

// -- checks that clients and hosts of groups share with members --

struct member_place {
  std::map<node_id, std::string> cluster;
  std::string address;
  endpoint listen;
  std::optional<status_pages::server_options> http = {};
};
// Checks all options but `join` and `tls`.
absl::StatusOr<member_place> place_of(const member_options& options);
// Also checks that other nodes will accept the certificate at this address.
absl::StatusOr<security> own_security(const tls_files& files, const std::string& address);

absl::Status check_prepared(caf::actor_system& system);
// The same, and whether the system and `tls` fit this network.
absl::Status check_prepared(caf::actor_system& system, const network_options& network,
                            const tls_files& tls);
// Each must be host:port, unless the program finds its peers. `option` begins the error.
absl::Status check_addresses(std::string_view option, const std::vector<std::string>& addresses,
                             const network_options& network = {});
absl::StatusOr<security> load_security(const tls_files& files);

}  // namespace troupe
