// Translates a Redis command: into a write or a query of the key-value machine, a question to the
// node, or a reply that the gateway gives by itself.
//
// Thread safe as long as each thread has its own `client` and `request`.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "absl/container/node_hash_map.h"
#include "tools/node/gateway/access/access.h"
#include "tools/node/gateway/commands/script_cache.h"
#include "tools/node/gateway/commands/tracking_mode.h"
#include "tools/node/gateway/commands/tracking_table.h"
#include "tools/node/kv/engine/quotas.h"
#include "tools/node/kv/engine/services.h"

namespace troupe::redis {

enum class request_kind : uint8_t {
  write,    // `bytes`: an entry of kv/format/entry.h
  read,     // `bytes`: a query of it, to be answered in `mode`
  admin,    // `admin` and `argument`
  local,    // `bytes`: the reply, errors included
  hang_up,  // the same, and the connection is closed after it
  multi,    // these begin and end a transaction
  exec,     // `bytes`: what kv::put_in_session puts before it, if it is in a session
  abort,    // an EXEC that is wrong; `bytes`: the reply
  discard,
  reset,  // the same, and `bytes`: the reply
  watch,  // `bytes`: the entry that watches the keys
  unwatch,
};

// How fresh a read is; actors/protocol/messages/messages.h has what each one means.
enum class read_mode : uint8_t { linearizable, lease, follower, stale };

enum class admin_request : uint8_t {
  status,      // one JSON object
  log_hash,    // `argument`: a log index
  members,     // one JSON object
  load_users,  // reads the file of users again
  info,        // `argument`: a bit for each of info_sections
  clients,     // `argument`: the id of one; 0: all
  role,
  sentinel,  // `argument`: a sentinel_question; `bytes`: the master's name, if it has one
  wait,      // `argument`: so many replicas, times 2^32, and the timeout in milliseconds
  wait_aof,  // the same, and wait_for_leader
  reset_stats,
  // These are about connections. `bytes`: the words as kv::arguments, the name in lower case.
  subscribe,  // and all other changes of a client's topics
  kill,
  unblock,
  sync,
};

inline constexpr uint64_t wait_for_leader = uint64_t{1} << 63;

enum class sentinel_question : uint8_t {
  address,
  master,
  masters,
  replicas,
  sentinels,
  quorum,
  id
};

// Clients choose their commands by the version of Redis that the server reports.
inline constexpr std::string_view redis_version = "7.4.0";
inline constexpr std::string_view info_sections[] = {"server",      "clients", "memory",
                                                     "persistence", "stats",   "replication",
                                                     "keyspace",    "cluster", "sentinel"};

// How far the machine's time is ahead of the dates that clients send and get
// (metrics::time_offset). Empty: it is not known yet.
using time_offset = std::optional<std::chrono::seconds>;

struct request {
  request_kind kind = request_kind::local;
  read_mode mode = read_mode::linearizable;
  admin_request admin = admin_request::status;
  uint64_t argument = 0;
  bool refused = false;  // not a command that could run at all: it spoils a transaction
  size_t answer = 0;     // bound on the answer's bytes, of a read for a transaction; 0: it is short
  bool in_session = false;
  bool frees = false;  // of a write: kv::traits::frees
  bool is_script = false;
  bool waits = false;                   // of a write: while the reply is nil (blocking_command.h)
  std::chrono::milliseconds longest{};  // of the wait; zero: without end
  std::string bytes;
  required_rights needs = {};  // only with users
};

// How often each command was sent, by its name in the registry. An empty name counts all others.
using command_counts = absl::node_hash_map<std::string_view, uint64_t>;

struct client;

// What the clients of a gateway share.
struct commons {
  kv::services machine;
  script_cache scripts = {};
  size_t max_clients = 0, possible_clients = 0;                // as CONFIG has set it, and at most
  std::function<void(const client&, kv::words)> monitor = {};  // empty while nobody monitors
  read_mode default_reads = read_mode::linearizable;           // without READ
  tracking_table tracked = {};
  std::function<bool(uint64_t id)> is_connected = {};  // empty: there is no tracking
  bool is_sentinel = false;                            // these are the clients of the Sentinel port
  bool is_replica = false;                             // what HELLO says
};

// CLIENT REPLY. SKIP has no reply, and neither has the command after it.
enum class reply_mode : uint8_t { on, off, skip_next, skip };

// What HELLO, CLIENT and AUTH set and return.
struct client {
  uint64_t id = 0;
  std::string name;
  access rights = {};
  int protocol = 2;  // or 3; HELLO chooses
  command_counts* counts = nullptr;
  uint64_t number = 0;                       // in the whole cluster: kv::client_number
  std::function<time_offset()> offset = {};  // empty: there is none
  const kv::memory_gauge* memory = nullptr;
  const bool* disk_full = nullptr;  // the last write of any client was refused for that
  std::shared_ptr<commons> shared = std::make_shared<commons>();
  std::string address = {};
  instant connected_at = {};
  uint8_t db = 0;
  std::set<std::string> topics = {};  // kv::topic_of
  int64_t shard_channels = 0;         // among them
  bool monitors = false;
  // Most pipelines repeat a command, and the two lookups are a good part of a GET.
  struct {
    std::string word;
    const kv::command* what = nullptr;
    uint64_t* count = nullptr;
  } last = {};
  tracking_mode tracking = {};
  reply_mode replies = reply_mode::on;
  bool in_transaction = false;
  log_index last_written = {};  // the entry of its last write that has an outcome
};

using kv::words;

// The size of an answer with the longest old value, protocol included.
inline constexpr size_t old_value = kv::max_old_value_bytes + 32;

// Makes it a write or a read, or the error that its words give. The number of words fits.
void encode_for_machine(kv::invocation i, const client& who, request& out);
// Completes an encoded command with the client's database, and with the time offset.
void add_prefixes(const client& who, bool uses_dates, request& out);
// Makes it an admin request that has the words.
void set_admin(admin_request what, words command, request& out);

// As CLIENT TRACKING OFF.
void stop_tracking(client& who);

// Makes it a local reply.
void set_error(std::string_view text, request& out);
// The same, and a transaction around the command fails.
void refuse(std::string_view text, request& out);
inline constexpr std::string_view not_in_transaction =
    "ERR this command is not allowed inside a transaction";
void set_wrong_number(std::string_view name, request& out);
// Makes it an EXEC that ends the transaction because of this ERR.
void set_abort(std::string_view error, request& out);
inline constexpr std::string_view wrong_exec = "ERR wrong number of arguments for 'exec' command";

// Replaces `out`. Never fails: an error is a local reply, also if the client may not do this.
void translate(words command, client& who, request& out);

}  // namespace troupe::redis

// `out` is an empty local reply at first.
struct troupe::kv::gateway_call {
  words args;
  redis::client& who;
  redis::request& out;
};
