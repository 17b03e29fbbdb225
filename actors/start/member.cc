#include "actors/member.h"

#include <functional>
#include <optional>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/compat/system.h"
#include "actors/join/join.h"
#include "actors/join/member_list.h"
#include "actors/network/greeter.h"
#include "actors/start/serve_pages.h"
#include "caf/actor_system.hpp"
#include "caf/config_option_adder.hpp"
#include "proto/trace.h"
#include "storage/env/posix_env.h"
#include "storage/on_disk.h"
#include "storage/try.h"

namespace troupe {
namespace {

absl::Status invalid(std::string_view option, absl::string_view why) {
  return absl::InvalidArgumentError(absl::StrCat(std::string(option), ": ", why));
}

absl::Status check_address(const std::string& address, const network_options& network) {
  if (network.find_peer)
    return address.empty() ? absl::InvalidArgumentError("has no address") : absl::OkStatus();
  const auto at = parse_endpoint(address);
  if (at && at->port != 0 && at->host.find('/') == std::string::npos) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("'", address, "' is not HOST:PORT"));
}

absl::StatusOr<std::map<node_id, std::string>> cluster_of(const member_options& m) {
  auto members = parse_cluster(m.cluster, [&](auto address) -> absl::StatusOr<std::string> {
    TROUPE_TRY(check_address(std::string(address), m.network));
    return std::string(address);
  });
  return members.ok() ? members : invalid("cluster", members.status().message());
}

// Checks the options and turns them into a setup. The caller adds the storage and the machine.
absl::StatusOr<member_setup> setup_of(const member_options& m) {
  member_setup o{{m.node}};
  o.id = node_id(m.id);
  o.data_dir = m.data_dir;
  o.network = m.network;
  o.join = split_list(m.join);
  TROUPE_TRY_LET(auto place, place_of(m));
  auto& members = place.cluster;
  if (!members.empty() && !m.join.empty()) return invalid("join", "does not go with cluster");
  if (!members.empty() && !members.contains(o.id))
    return invalid("cluster", absl::StrCat("does not have node ", m.id));
  o.address = place.address;
  o.listen = place.listen;
  if (!m.join.empty()) TROUPE_TRY(check_addresses("join", o.join, m.network));
  o.genesis_is_complete = !members.empty();
  if (members.empty() && m.join.empty()) members[o.id] = o.address;
  if (!members.empty()) o.genesis = core::membership::of_majority(members);
  TROUPE_TRY_LET(o.security, own_security(m.tls, o.address));
  if (place.http)
    o.on_started = [&m, http = *place.http, tls = o.security.tls](const raft& node) {
      return serve_pages(node, m.pages, http, tls);
    };
  return o;
}

// Returns nothing if the node does not join, or has no other member to ask. In the second case the
// node waits for `ctl init`.
std::optional<join_options> join_options_of(const member_setup& o) {
  if (!o.joins()) return std::nullopt;
  join_options j{o.id, o.address, o.storage->incarnation(), o.voter, {}, o.join};
  std::erase(j.members, o.address);
  if (j.members.empty()) return std::nullopt;
  const auto log_joined = [id = o.id] { TROUPE_EVENT(info) << "node " << id << " has joined"; };
  const auto log_waiting = [](const std::string& line) { TROUPE_EVENT(warn) << line; };
  j.on_joined = o.on_joined ? o.on_joined : log_joined;
  j.on_waiting = o.on_waiting ? o.on_waiting : log_waiting;
  const auto format = o.machine->format();
  if (!format) return j;
  j.query = format->requirements_query();
  j.objection = [format](const status& s, std::string_view answer) {
    const auto& theirs = s.machine.description;
    if (auto why = theirs.empty() ? "" : format->why_unreadable(theirs); !why.empty()) return why;
    return format->assess_requirements(answer).value_or(command_format::program_fitness()).obstacle;
  };
  return j;
}

// Opens the log. If the directory is locked, the error gives advice: a program that starts two
// members with the same options holds that lock itself.
absl::StatusOr<std::shared_ptr<storage::log_storage>> open_log(const node_options& o) {
  auto log = storage::open_on_disk(o.data_dir, o.id);
  if (log.ok() ||
      !absl::IsFailedPrecondition(storage::make_posix_env()->lock_dir(o.data_dir).status()))
    return log;
  return absl::FailedPreconditionError(absl::StrCat(
      "directory ", o.data_dir, " is in use by another node. If that node runs in this process, ",
      "share its handle, give this one member_options with its own data_dir and address, or run ",
      "several replicated actors as groups of one host (start_group_host)"));
}

absl::StatusOr<std::set<log_index>> parse_entries(const std::string& text) {
  std::set<log_index> entries;
  for (const auto& item : split_list(text)) {
    uint64_t index = 0;
    if (!absl::SimpleAtoi(item, &index) || index == 0)
      return invalid("skip-entries", absl::StrCat("'", item, "' is no log index"));
    entries.emplace(index);
  }
  return entries;
}

// CAF checks the command line, but takes any name from a configuration file.
absl::Status check_settings(const caf::actor_system_config& config) {
  const auto given = caf::get_if<caf::settings>(&config.content, "troupe");
  if (!given) return absl::OkStatus();
  caf::config_option_set known;
  add_options(known);
  for (const auto& [name, value] : *given)
    if (known.qualified_name_lookup("troupe", name) == nullptr)
      return invalid(name, "is no option of the group troupe");
  return absl::OkStatus();
}

}  // namespace

absl::Status check_prepared(caf::actor_system& system) {
  if (system.has_middleman() && compat::is_prepared(system)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the actor system's config needs troupe::prepare_remote, or troupe::host_config as its base");
}

absl::Status check_prepared(caf::actor_system& system, const network_options& network,
                            const tls_files& tls) {
  TROUPE_TRY(check_prepared(system));
  return check_network(system, network, !(tls.certificate + tls.key + tls.authorities).empty());
}

absl::Status check_addresses(std::string_view option, const std::vector<std::string>& addresses,
                             const network_options& network) {
  if (addresses.empty()) return invalid(option, "has no address");
  for (const auto& address : addresses)
    if (const auto s = check_address(address, network); !s.ok())
      return invalid(option, s.message());
  return absl::OkStatus();
}

absl::StatusOr<security> load_security(const tls_files& files) {
  const auto given = !files.certificate.empty() + !files.key.empty() + !files.authorities.empty();
  if (given == 0) return security();
  if (given < 3) return invalid("tls", "needs a certificate, its key and the CA");
  TROUPE_TRY_LET(auto settings, tls_settings::load(files));
  return security{.tls = std::move(settings), .name = {}};
}

absl::StatusOr<security> own_security(const tls_files& files, const std::string& address) {
  TROUPE_TRY_LET(auto how, load_security(files));
  if (const auto why = how.tls ? how.tls->own_fault(how.name_at(address)) : ""; !why.empty())
    return invalid("tls", "other nodes will refuse this certificate: " + why);
  return how;
}

absl::StatusOr<member_place> place_of(const member_options& options) {
  const node_id id(options.id);
  if (!id) return invalid("id", "must be at least 1");
  if (options.data_dir.empty()) return invalid("data-dir", "is missing");
  if (options.request_timeout <= duration()) return invalid("request-timeout", "must be above 0");
  TROUPE_TRY(check(options.node));
  TROUPE_TRY_LET(auto members, cluster_of(options));
  if (options.address.empty() && !members.contains(id))
    return members.empty() ? invalid("address", "is missing, and so is cluster")
                           : invalid("cluster", absl::StrCat("does not have node ", options.id));
  const auto address = options.address.empty() ? members[id] : options.address;
  TROUPE_TRY(check_addresses("address", {address}, options.network));
  if (!options.listen.empty() && !options.network.opens_port())
    return invalid("listen", "has no use, since the node opens no port");
  if (!options.listen.empty()) TROUPE_TRY(check_addresses("listen", {options.listen}));
  const auto listen = parse_endpoint(options.listen.empty() ? address : options.listen);
  member_place place{std::move(members), address, listen.value_or(endpoint())};
  if (options.http_address.empty()) return place;
  TROUPE_TRY(check_addresses("http-address", {options.http_address}));
  place.http = {*parse_endpoint(options.http_address),
                {parse_endpoint(address).value_or(endpoint()).host}};
  return place;
}

absl::StatusOr<raft> start_member(caf::actor_system& system, const member_options& options,
                                  std::shared_ptr<machine> machine) {
  if (!options.check_against.empty())
    return invalid("check-against", "is only for replicated actors and hosts of groups");
  TROUPE_TRY(check_prepared(system, options.network, options.tls));
  TROUPE_TRY_LET(auto setup, setup_of(options));
  TROUPE_TRY_LET(setup.storage, open_log(setup));
  TROUPE_TRY_LET(setup.snapshots, storage::open_snapshots(setup.data_dir));
  setup.machine = std::move(machine);
  return start_member(system, setup);
}

absl::StatusOr<raft> start_member(caf::actor_system& system, const member_setup& setup) {
  TROUPE_TRY(check_prepared(system));
  TROUPE_TRY(check_network(system, setup.network, setup.security.tls != nullptr));
  node_options o = static_cast<const node_options&>(setup);
  o.resolve = remote_resolver(system, o.timing, o.id, setup.security, setup.network);
  TROUPE_TRY(check(o));
  auto joining = join_options_of(setup);  // storage and machine belong to the node afterwards
  TROUPE_TRY_LET(auto node, start_node(system, o));
  auto ready = setup.on_started ? setup.on_started(node) : absl::OkStatus();
  if (ready.ok())
    ready = publish(node, system, setup.listen, setup.security, setup.network).status();
  if (!ready.ok()) {
    node.shutdown(std::chrono::seconds(10));
    return ready;
  }
  if (!joining) return node;
  joining->server = node.server();
  joining->connect = std::bind_front(o.resolve, node.server(), node_id());
  start_joining(system, *std::move(joining));
  return node;
}

void add_options(caf::config_option_set& custom_options) {
  caf::config_option_adder(custom_options, "troupe")
      .add<uint64_t>("id", "the id of this node (1)")
      .add<std::string>("cluster", "the first members: ID=HOST:PORT,...")
      .add<std::string>("data-dir", "where this node keeps its log and snapshots")
      .add<std::string>("join", "members of a running cluster to join: HOST:PORT,...")
      .add<std::string>("address", "where others reach this node (its entry in cluster)")
      .add<std::string>("listen", "where this node listens (its address)")
      .add<std::string>("network", "troupe, or CAF's own: middleman, middleman-tls (troupe)")
      .add<bool>("shared-port", "on CAF's middleman: the address is a port of the program")
      .add<std::string>("tls-cert", "PEM file with this node's certificate")
      .add<std::string>("tls-key", "PEM file with the key of that certificate")
      .add<std::string>("tls-ca", "PEM file with the CAs of all nodes, clients and operators")
      .add<caf::timespan>(
          "election-timeout",
          "the shortest election timeout; the other timeouts follow from it (150ms)")
      .add<bool>("manual-upgrade", "switch to a new machine version only on `ctl upgrade`")
      .add<caf::timespan>("check-interval", "how often the members compare their states (60min)")
      .add<std::string>("check-against",
                        "only check that this program fits: HOST:PORT,... or a backup")
      .add<bool>("log-each-entry", "log the index of each entry before it is applied")
      .add<std::string>("skip-entries", "log entries that are not applied: INDEX,...")
      .add<caf::timespan>("request-timeout", "how long a request is retried (30s)");
}

absl::StatusOr<member_options> options_of(const caf::actor_system_config& config) {
  TROUPE_TRY(check_settings(config));
  const auto text = [&](const char* name) {
    return get_or(config, std::string("troupe.") + name, "");
  };
  member_options o{get_or(config, "troupe.id", uint64_t{1}),
                   text("cluster"),
                   text("data-dir"),
                   text("join"),
                   text("address"),
                   text("listen"),
                   {text("tls-cert"), text("tls-key"), text("tls-ca")}};
  const auto network = parse_network(get_or(config, "troupe.network", "troupe"));
  if (!network) return invalid("network", "must be troupe, middleman or middleman-tls");
  o.network = {*network, get_or(config, "troupe.shared-port", false)};
  o.request_timeout = get_or(config, "troupe.request-timeout", caf::timespan(o.request_timeout));
  o.node.auto_upgrade = !get_or(config, "troupe.manual-upgrade", false);
  o.node.check_interval = get_or(config, "troupe.check-interval", o.node.check_interval);
  o.check_against = text("check-against");
  o.node.log_each_entry = get_or(config, "troupe.log-each-entry", false);
  TROUPE_TRY_LET(o.node.skip_entries, parse_entries(text("skip-entries")));
  if (const auto given = caf::get_if<caf::timespan>(&config, "troupe.election-timeout")) {
    constexpr auto longest = core::timing::longest_election_timeout / core::timing::max_per_min;
    if (*given < std::chrono::milliseconds(3) || *given > longest)
      return invalid("election-timeout", "must be at least 3ms and at most 5min");
    o.node.timing = core::timing::with_election_timeout(*given);
  }
  return o;
}

}  // namespace troupe
