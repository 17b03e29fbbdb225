#include "tools/node/options.h"

#include "absl/flags/flag.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "actors/core/quorum_text.h"
#include "actors/operations/join/member_list.h"
#include "actors/operations/options/option_table.h"
#include "storage/offline/trial.h"
#include "storage/try.h"
#include "tools/flags/address.h"
#include "tools/flags/flags.h"
#include "tools/flags/path.h"
#include "tools/node/gateway/lua_runner.h"
#include "tools/node/kv/engine/notifications.h"
#include "tools/node/limits.h"
#include "tools/node/this_host.h"

ABSL_FLAG(troupe::tools::path, config, {},
          "configuration file with a line `name = value` for each flag; environment variables "
          "TROUPE_NAME override it, and the command line overrides both");
ABSL_FLAG(bool, check, false,
          "check the configuration and exit, with code 0 if the node would start; changes nothing, "
          "and works while the node is running");
ABSL_FLAG(std::string, client_address, "127.0.0.1:6371", "host[:port] for Redis clients");
ABSL_FLAG(std::string, advertise_client_address, "",
          "host[:port] at which Redis clients reach this node, for SENTINEL and ROLE "
          "(--client_address; if that is a wildcard, with the host of --raft_address)");
ABSL_FLAG(std::vector<std::string>, master_names, {"mymaster"},
          "the names under which SENTINEL MASTERS lists the cluster");
ABSL_FLAG(uint16_t, sentinel_port, 0,
          "a port at the host of --client_address that is only a Sentinel; 0: none");
ABSL_FLAG(bool, followers_as_replicas, false,
          "unless this node leads, it is a replica in INFO, HELLO and SENTINEL REPLICAS; it takes "
          "writes all the same");
ABSL_FLAG(uint64_t, local_cluster, 0,
          "run this many nodes in one process, at most 9, with consecutive ids and ports: to try "
          "things out");
ABSL_FLAG(
    std::string, machine, "memory",
    "storage of the state machine: memory, or rocksdb in the data directory, for a state that is "
    "larger than memory");
ABSL_FLAG(
    absl::Duration, retry_timeout, absl::Seconds(5),
    "for how long commands are held and retried while there is no leader; 0: they fail at once");
ABSL_FLAG(
    absl::Duration, script_timeout, absl::FromChrono(troupe::redis::default_script_timeout),
    "for how long a script may run while this node leads, from 10ms to 25s; then it is undone; it "
    "also adds to the time after which a leader whose state machine hangs is replaced");
ABSL_FLAG(
    std::string, sync, "always",
    "always: acknowledge after fdatasync; never: for benchmarks only, a power failure loses data");
ABSL_FLAG(bool, lease_reads, false,
          "reads need no round trip to the followers, and are linearizable only if no clock runs "
          "more than --clock_drift times as fast as another");
ABSL_FLAG(std::string, notify_keyspace_events, "",
          "the keyspace notifications for this node's subscribers, in Redis' letters, such as Ex");

namespace troupe::tools {
namespace {

constexpr uint16_t default_client_port = 6371, default_http_port = 8371;
constexpr char default_http_address[] = "127.0.0.1:8371";

// The values of the library's options. They are global, as those of the flags above are.
options::option_values& values() {
  static options::option_values all;
  return all;
}
const member_options& given() { return values().member; }

absl::Status bad(const std::string& flag, const std::string& why) {
  return absl::InvalidArgumentError(absl::StrCat("--", flag, ": ", why));
}

// The value of a flag that is one of a few words.
std::string keyword(const absl::Flag<std::string>& flag) {
  return absl::AsciiStrToLower(absl::StripAsciiWhitespace(absl::GetFlag(flag)));
}

absl::StatusOr<endpoint> read_endpoint(const std::string& flag, const std::string& text,
                                       uint16_t default_port) {
  const auto address = complete_address(text, default_port);
  if (!address.ok()) return bad(flag, std::string(address.status().message()));
  return *parse_endpoint(*address);
}

// An address that is given to the other nodes.
absl::StatusOr<std::string> public_address(absl::string_view text, uint16_t default_port) {
  auto address = complete_address(text, default_port);
  if (!address.ok() || !is_wildcard(*parse_endpoint(*address))) return address;
  return absl::InvalidArgumentError(
      absl::StrCat(text,
                   " is no address for other hosts: give the one at which they "
                   "reach this host, and to listen on all, --listen_address=",
                   text));
}

void advertise(node_flags& f, endpoint at) {
  if (is_wildcard(at)) at.host = f.raft_address.host;
  f.config.client_address = address_text(at);
}

absl::Status read_for_clients(node_flags& f) {
  const auto retry = absl::GetFlag(FLAGS_retry_timeout);
  if (retry < absl::ZeroDuration() || retry > absl::Hours(1))
    return bad("retry_timeout", "must be from 0 to 1h");
  f.retry_timeout = absl::ToChronoNanoseconds(retry);
  const auto script = absl::GetFlag(FLAGS_script_timeout);
  if (script < absl::Milliseconds(10) || script > absl::Seconds(25))
    return bad("script_timeout", "must be from 10ms to 25s");
  f.script_timeout = absl::ToChronoMilliseconds(script);
  f.config.longest_command = f.script_timeout;
  f.config.stop_snapshot_timeout = {};  // every release replays its log alike
  f.lease_reads = absl::GetFlag(FLAGS_lease_reads);
  const auto events = kv::parse_notifications(absl::GetFlag(FLAGS_notify_keyspace_events));
  if (!events) return bad("notify_keyspace_events", "takes letters of KEAg$lshzxetd");
  f.notifications = *events;
  return absl::OkStatus();
}

absl::Status read_sentinel(node_flags& f) {
  f.master_names = absl::GetFlag(FLAGS_master_names);
  if (f.master_names.empty()) return bad("master_names", "needs a name");
  f.sentinel_port = absl::GetFlag(FLAGS_sentinel_port);
  f.followers_as_replicas = absl::GetFlag(FLAGS_followers_as_replicas);
  const auto text = absl::GetFlag(FLAGS_advertise_client_address);
  const auto at = text.empty()
                      ? f.client_address
                      : read_endpoint("advertise_client_address", text, f.client_address.port);
  if (at.ok()) advertise(f, *at);
  return at.status();
}

absl::StatusOr<std::map<node_id, std::string>> read_cluster(const std::string& text) {
  auto members = parse_cluster(text, [](auto at) { return public_address(at, default_raft_port); });
  if (!members.ok()) return bad("cluster", std::string(members.status().message()));
  if (members->empty() && !text.empty()) return bad("cluster", "lists no node");
  return members;
}

// The first membership: a majority of `members`, unless --quorum says otherwise.
absl::StatusOr<core::membership> first_membership(const std::map<node_id, std::string>& members) {
  const auto& text = given().quorum;
  if (text.empty()) return core::membership::of_majority(members);
  auto quorum = core::parse_quorum(text);
  if (!quorum.ok()) return bad("quorum", std::string(quorum.status().message()));
  core::membership first({std::move(*quorum)}, members);
  if (const auto sound = first.check(core::vote_mode::advanced); !sound.ok())
    return bad("quorum", std::string(sound.message()));
  return first;
}

// Checks that the flags name only one way into a cluster: --cluster, --local_cluster or --join.
absl::Status check_way_in() {
  const bool cluster = !given().cluster.empty();
  const bool several = absl::GetFlag(FLAGS_local_cluster) != 0;
  const auto& join = given().join;
  if (several && cluster) return bad("local_cluster", "cannot be used with --cluster");
  if (!given().quorum.empty() && !cluster)
    return bad("quorum", "needs --cluster, which names the nodes");
  if (join.empty()) {
    if (!given().voter) return bad("voter", "needs --join");
    return absl::OkStatus();
  }
  if (cluster) return bad("join", "cannot be used with --cluster, which begins a new cluster");
  if (several)
    return bad("join", "cannot be used with --local_cluster, which begins a new cluster");
  return absl::OkStatus();
}

absl::StatusOr<std::string> read_data_dir(node_id id) {
  if (!given().data_dir.empty()) return given().data_dir;
  const char* home = std::getenv("HOME");
  if (home == nullptr || *home == '\0')
    return bad("data_dir", "must be given where $HOME is not set");
  return absl::StrCat(home, "/.local/share/troupe/node-", id.value);
}

// The entries of --cluster that may be this node's.
absl::StatusOr<std::set<node_id>> own_entries(const std::map<node_id, std::string>& members) {
  std::map<node_id, endpoint> addresses;
  std::set<node_id> advertised;
  for (const auto& [id, text] : members) {
    const auto& at = addresses[id] = *parse_endpoint(text);
    const auto own = read_endpoint("raft_address", given().address, at.port);
    if (own.ok() && *own == at) advertised.insert(id);
  }
  if (!advertised.empty()) return advertised;
  return members_on_this_host(addresses);
}

absl::StatusOr<node_id> read_id(const std::map<node_id, std::string>& members) {
  const node_id id(given().id);
  if (!id) return bad("id", "must be at least 1");
  if (is_given("id") || members.empty()) return id;
  const auto own = own_entries(members);
  if (own.ok() && own->size() == 1) return *own->begin();
  if (const auto stored = storage::node_of(read_data_dir(id).value_or(""))) return stored;
  if (!own.ok()) return absl::UnavailableError(absl::StrCat("--cluster: ", own.status().message()));
  // Node 1 needs no --id where several nodes share a host, or where its address is forwarded.
  if (own->contains(id)) return id;
  if (!own->empty())
    return bad("cluster", "several entries are on this host; choose one with --id");
  if (!members.contains(id) || (!is_given("listen_address") && !is_given("raft_address")))
    return bad("cluster", "no entry has this host's name or address; choose one with --id");
  print_mistake("node", "--cluster: no entry has this host's name or address; assuming --id=1");
  return id;
}

// All nodes may have the same list, so this node's own address is left out.
absl::Status read_join(node_flags& f) {
  auto members = complete_addresses(given().join);
  if (!members.ok()) return bad("join", std::string(members.status().message()));
  f.join = *std::move(members);
  std::erase_if(f.join, [&](const auto& at) { return parse_endpoint(at) == f.raft_address; });
  if (f.join.empty())
    return bad("join", "is this node's own --raft_address; name that of a member");
  f.voter = given().voter;
  return absl::OkStatus();
}

// The address for the other nodes: --raft_address, else this node's entry in --cluster, else the
// default.
absl::StatusOr<endpoint> raft_address(node_id id, const std::map<node_id, std::string>& members) {
  const auto listed = members.contains(id) ? *parse_endpoint(members.at(id))
                                           : endpoint{"127.0.0.1", default_raft_port};
  const auto& text = given().address;
  if (text.empty()) return listed;
  const auto address = public_address(text, listed.port);
  if (!address.ok()) return bad("raft_address", std::string(address.status().message()));
  return *parse_endpoint(*address);
}

// Where this node listens for the others.
absl::StatusOr<endpoint> listen_address(const endpoint& raft_address) {
  const auto& text = given().listen;
  if (text.empty()) return raft_address;
  if (absl::GetFlag(FLAGS_local_cluster) != 0)
    return bad("listen_address", "cannot be used with --local_cluster");
  return read_endpoint("listen_address", text, raft_address.port);
}

// Several nodes on one host start without further flags, so the default may give way.
absl::Status read_http_address(const std::string& text, node_flags& f) {
  if (text.empty()) return absl::OkStatus();
  TROUPE_TRY_LET(f.http_address, read_endpoint("http_address", text, default_http_port));
  f.http_may_move = text == default_http_address;
  return absl::OkStatus();
}

absl::StatusOr<node_flags> one_node() {
  const auto common = options::complete(values(), is_given);
  if (!common.ok())
    return absl::InvalidArgumentError(absl::StrCat("--", common.status().message()));
  if (!common->skip_entries_by_group.empty())
    return bad("skip_entries", "must be log indices, separated by commas");
  node_flags f;
  f.config = common->node;
  f.log_level = common->log_level.value_or(f.log_level);
  TROUPE_TRY_LET(auto members, read_cluster(given().cluster));
  TROUPE_TRY_LET(f.id, read_id(members));
  if (!members.empty() && !members.contains(f.id))
    return bad("cluster", absl::StrCat("does not list this node, id ", f.id.value));
  TROUPE_TRY_LET(f.raft_address, raft_address(f.id, members));
  f.raft_text = address_text(f.raft_address);
  TROUPE_TRY_LET(f.listen_address, listen_address(f.raft_address));
  TROUPE_TRY_LET(
      f.client_address,
      read_endpoint("client_address", absl::GetFlag(FLAGS_client_address), default_client_port));
  TROUPE_TRY(read_http_address(common->http_address, f));
  TROUPE_TRY_LET(f.access, read_access(values()));
  TROUPE_TRY_LET(f.data_dir, read_data_dir(f.id));
  const auto sync = keyword(FLAGS_sync);
  if (sync != "always" && sync != "never") return bad("sync", "must be always or never");
  f.sync = sync == "always";
  TROUPE_TRY(read_sentinel(f));
  TROUPE_TRY(read_for_clients(f));
  const auto machine = keyword(FLAGS_machine);
  if (machine != "memory" && machine != "rocksdb")
    return bad("machine", "must be memory or rocksdb");
  f.on_rocksdb = machine == "rocksdb";
  TROUPE_TRY_LET(f.limits, read_limits(absl::GetFlag(FLAGS_local_cluster), f.on_rocksdb));
  f.cluster_given = !members.empty();
  if (!given().join.empty()) {
    TROUPE_TRY(read_join(f));
    return f;
  }
  if (members.empty()) members.emplace(f.id, f.raft_text);
  TROUPE_TRY_LET(f.cluster, first_membership(members));
  return f;
}

// The flags describe the first node. The others get the ids and ports that follow.
absl::StatusOr<std::vector<node_flags>> local_cluster(const node_flags& first, uint64_t count) {
  if (count > 9) return bad("local_cluster", "must be at most 9");
  const uint16_t http_port = first.http_address ? first.http_address->port : 0;
  if (std::max(
          {first.raft_address.port, first.client_address.port, first.sentinel_port, http_port}) +
          count >
      65536)
    return bad("local_cluster", "the ports go beyond 65535");
  if (first.id + count < first.id) return bad("local_cluster", "the ids go beyond 2^64");
  const auto beside = [](endpoint e, uint64_t i) {
    e.port = static_cast<uint16_t>(e.port + i);
    return e;
  };
  std::map<node_id, std::string> members;
  for (uint64_t i = 0; i < count; ++i)
    members.emplace(first.id + i, address_text(beside(first.raft_address, i)));
  // By default next to the directory of a single node.
  const auto parent = given().data_dir.empty() ? first.data_dir.substr(0, first.data_dir.rfind('/'))
                                               : given().data_dir;
  std::vector<node_flags> all;
  for (uint64_t i = 0; i < count; ++i) {
    auto f = first;
    f.id = first.id + i;
    f.raft_address = beside(first.raft_address, i);
    f.raft_text = address_text(f.raft_address);
    f.listen_address = f.raft_address;
    f.client_address = beside(first.client_address, i);
    advertise(f, beside(*parse_endpoint(first.config.client_address), i));
    if (f.sentinel_port != 0) f.sentinel_port = static_cast<uint16_t>(first.sentinel_port + i);
    if (f.http_address) f.http_address = beside(*first.http_address, i);
    f.data_dir = absl::StrCat(parent, "/cluster-of-", count, "/node-", f.id.value);
    f.cluster = core::membership::of_majority(members);
    f.nodes_in_process = count;
    all.push_back(std::move(f));
  }
  return all;
}

}  // namespace

std::string address_text(const endpoint& e) {
  return absl::StrCat(e.host.find(':') == std::string::npos ? e.host : "[" + e.host + "]", ":",
                      e.port);
}

absl::StatusOr<std::vector<node_flags>> read_flags() {
  TROUPE_TRY(check_way_in());
  TROUPE_TRY_LET(const auto first, one_node());
  if (const auto count = absl::GetFlag(FLAGS_local_cluster)) return local_cluster(first, count);
  return std::vector{first};
}

program node_program() {
  program node{"node",
               "A node of a durable, replicated key-value store that speaks Redis' protocol.\n"
               "With no flags: a one-node cluster, ready to use.",
               "tools/node/", "TROUPE_"};
  for (const auto& section : options::option_table(values()))
    for (auto o : section.options) {
      if (!o.at_redis_node.empty()) o.help += "; " + o.at_redis_node;
      if ((o.used_by & options::redis_node) != 0) node.options.push_back(std::move(o));
    }
  return node;
}

void parse_command_line(int argc, char** argv) {
  values() = {.member = {.http_address = default_http_address}};
  const auto rest = parse_flags(node_program(), argc, argv);
  if (rest.empty()) return;
  print_mistake("node", absl::StrCat("'", rest[0], "' is not a flag; --help lists them"));
  std::exit(2);
}

bool only_check() { return absl::GetFlag(FLAGS_check); }

}  // namespace troupe::tools
