// The options of a member (member.h), and how CAF's command line and configuration file set them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include <absl/status/statusor.h>
#include <caf/actor_system_config.hpp>

#include "../proto/trace.h"
#include "network/tls/tls.h"
#include "network_options.h"
#include "node_config.h"
#include "service.h"
#include "status_page_options.h"
#include "system_config.h"

namespace troupe {

// How hosts of groups place their replicas themselves (tools/docs/reference/hosts.md).
struct host_management {
  bool is_on = false;
  std::string zone = {};  // hosts of one zone may fail together
  duration replace_after = std::chrono::minutes(10);
  // With `join`: so many new hosts found a cluster when they have met. 0: only `ctl init` does.
  size_t expect_hosts = 0;
  // With `join`: a host that is drained when it starts ends its drain.
  bool undrain_on_start = false;
};

// The port at which `public_messages` are served as JSON (tools/docs/reference/http.md).
struct api_port_options {
  std::string address = {};     // "host:port"; empty: there is none
  std::string token_file = {};  // without it, the address must be one of loopback
  std::string tls_cert = {}, tls_key = {};
  size_t max_connections = 4096;
  duration start_wait = {};  // for so long after the port opens, a request waits for the start
};

// Where a host keeps the states and rows of its entities (tools/docs/reference/entity-store.md).
enum class entity_store_kind : uint8_t { memory, disk };

struct member_options {
  uint64_t id = 1;
  // The first members, the same text on each: "1=host:port,2=host:port,3=host:port".
  std::string cluster = {};
  std::string data_dir = {};
  // In place of `cluster`, for a new node: "host:port,…" of members of a running cluster. The node
  // becomes a learner, and a voter when it has caught up. A host of groups gets its id from them.
  std::string join = {};
  // Where other nodes and `ctl` reach this one. Empty: its entry in `cluster`. With neither
  // `cluster` nor `join`, the node is a cluster of one.
  std::string address = {};
  std::string listen = {};  // empty: at `address`
  tls_files tls = {};       // a secret or certificates; beyond loopback, the raft port needs one
  node_config node = {};
  duration request_timeout = default_request_timeout;  // of a replicated actor
  host_budgets budgets = {};                           // of a host of groups (group_host.h)
  network_options network = {};
  // "host:port,…" of a running cluster, or a backup. spawn_replicated and start_group_host then
  // start nothing. They check that this program can run on that data, print the result, and end the
  // process: with 0 if it can, with 1 if it cannot, and with 2 if that could not be found out.
  std::string check_against = {};
  std::string http_address = {};  // "host:port" for the status pages; empty: they are not served
  status_page_options pages = {};
  bool voter = true;  // false: after joining, the node stays a learner
  // Of `cluster`, such as "read 3 write 2 of (1,2,3,4)"; empty: a majority.
  std::string quorum = {};
  // As in `security` (network/encryption.h). The names are separated by commas.
  std::string tls_name = {}, tls_allowed_names = {};
  bool insecure_raft_port = false;             // security::insecure
  std::optional<trace::level> log_level = {};  // for the whole process; nothing: it stays
  // These are for a host of groups, as in group_host_options.
  bool balance_leaders = true;
  size_t disk_threads = 4;
  std::map<std::string, std::set<log_index>> skip_entries_by_group = {};
  host_management management = {};
  // As role_names (network/encryption.h), separated by commas.
  std::string tls_members = {}, tls_operators = {}, tls_clients = {};
  api_port_options api = {};
  entity_store_kind entity_store = entity_store_kind::memory;  // `disk` needs entities_on_disk.h
};

// Adds the group "troupe" to a program's options: call it with `custom_options_` in the constructor
// of its config. They can then be set as `--troupe.id=2`, or in CAF's configuration file.
// tools/docs/reference/options.md lists them.
void add_options(caf::config_option_set& custom_options);
// An option that the config lacks comes from the environment, as in TROUPE_DATA_DIR.
// kInvalidArgument names the option that is wrong or unknown.
absl::StatusOr<member_options> options_of(const caf::actor_system_config& config);

// A config with prepare_remote and add_options, for `caf_main` or as a base class. Its defaults are
// those of `tune`, except that CAF gets at least four workers. The program's own settings win, and
// with `scheduler.policy` it gets CAF's scheduler.
struct host_config : caf::actor_system_config {
  host_config();

  // CAF_MAIN calls these, and exits with 1 after an error, as if a restart could help. So for a
  // wrong option of Troupe they exit the process themselves, with 2.
  caf::error parse(int argc, char** argv);
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): CAF's is not virtual
  caf::error parse(int argc, char** argv, const char* file);
  using actor_system_config::parse;
};

}  // namespace troupe
