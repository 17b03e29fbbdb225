#include "actors/member.h"

#include <functional>
#include <optional>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/command_format.h"
#include "actors/core/quorum_text.h"
#include "actors/network/certificate_watcher.h"
#include "actors/network/closed_port.h"
#include "actors/network/greeter.h"
#include "actors/network/peer_link.h"
#include "actors/operations/join/join.h"
#include "actors/operations/join/member_list.h"
#include "actors/operations/service/run.h"
#include "actors/operations/service/startup.h"
#include "actors/operations/start/common_steps.h"
#include "actors/protocol/state/program_fit.h"
#include "actors/runtime/compat/options.h"
#include "actors/runtime/compat/system.h"
#include "caf/actor_system.hpp"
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

endpoint listen_endpoint(const member_options& m, const std::string& address) {
  return parse_endpoint(m.listen.empty() ? address : m.listen).value_or(endpoint());
}

absl::Status check_own_certificate(const security& how, const std::string& address) {
  const auto why = how.own_fault(address);
  if (why.empty()) return absl::OkStatus();
  return invalid("tls", "other nodes will refuse this certificate: " + why);
}

absl::StatusOr<core::membership> genesis_of(const std::map<node_id, std::string>& members,
                                            const member_options& m) {
  if (m.quorum.empty()) return core::membership::of_majority(members);
  auto quorum = core::parse_quorum(m.quorum);
  if (!quorum.ok()) return invalid("quorum", quorum.status().message());
  core::membership first({*std::move(quorum)}, members);
  if (const auto sound = first.check(m.node.mode); !sound.ok())
    return invalid("quorum", sound.message());
  return first;
}

// Checks the options and turns them into a setup. The caller adds the storage and the machine.
absl::StatusOr<member_setup> setup_of(caf::actor_system& system, const member_options& m) {
  member_setup o{{m.node}};
  o.id = node_id(m.id);
  o.data_dir = m.data_dir;
  o.network = m.network;
  o.join = split_list(m.join);
  o.voter = m.voter;
  if (!m.voter && m.join.empty()) return invalid("voter", "needs join");
  if (!m.quorum.empty() && m.cluster.empty()) return invalid("quorum", "needs cluster");
  if (m.management.expect_hosts != 0)
    return invalid("expect-hosts", "is only for hosts of groups; use `ctl init`");
  if (!m.skip_entries_by_group.empty())
    return invalid("skip-entries", "names a group, but this is no host of groups");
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
  if (!members.empty()) {
    TROUPE_TRY_LET(o.genesis, genesis_of(members, m));
  }
  TROUPE_TRY_LET(const auto certificates, security_of(system, m, o.address));
  o.security = for_own_connections(certificates, m.network);
  if (place.http)
    o.on_started = [&m, http = *place.http, tls = certificates.tls](const raft& node) {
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
    return objection_beside(*format, s.machine.description, answer);
  };
  return j;
}

// The node answers when it has read its log. One that has failed reports that by itself.
absl::Status check_alone(raft node) {
  const auto known = node.status(duration::max()).get();
  if (!known.ok()) return absl::OkStatus();
  const auto& members = known.value.members.nodes();
  if (members.size() == members.count(known.value.id)) return absl::OkStatus();
  std::vector<std::string> addresses;
  addresses.reserve(members.size());
  for (const auto& [id, member] : members) addresses.push_back(member.address);
  return refusal_of_lone_options(addresses);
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

}  // namespace

absl::Status check_prepared(caf::actor_system& system) {
  // CAF takes these values, and then crashes or runs no actor.
  for (const auto* name : {"scheduler.max-threads", "scheduler.max-throughput"})
    if (get_or(system.config(), compat::setting(name), size_t{1}) == 0)
      return absl::InvalidArgumentError(absl::StrCat(compat::setting(name), ": must be above 0"));
  if (system.has_middleman() && compat::is_prepared(system)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "the actor system's config needs troupe::prepare_remote, or troupe::host_config as its base");
}

absl::Status check_prepared(caf::actor_system& system, const network_options& network,
                            const tls_files& tls) {
  TROUPE_TRY(check_prepared(system));
  const bool has_files = tls != tls_files();
  // prepare_remote has given the files of these options to CAF's OpenSSL module.
  const bool caf_has_them = network.kind == network_kind::middleman_tls &&
                            !tls.certificate.empty() && tls.secret_file.empty() &&
                            !compat::text_of_option(system.config(), "tls-cert").empty();
  if (caf_has_them) TROUPE_TRY(load_security(tls).status());
  return check_network(system, network, has_files && !caf_has_them);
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
  if (files == tls_files()) return security();
  if (given != 0 && given != 3) return invalid("tls", "needs a certificate, its key and the CA");
  TROUPE_TRY_LET(auto settings, tls_settings::load(files));
  return security{.tls = std::move(settings)};
}

absl::StatusOr<security> own_security(const tls_files& files, const std::string& address) {
  TROUPE_TRY_LET(auto how, load_security(files));
  TROUPE_TRY(check_own_certificate(how, address));
  return how;
}

absl::Status refusal_of_lone_options(const std::vector<std::string>& addresses) {
  return absl::InvalidArgumentError(
      absl::StrCat("this node has other members, but with its options it would found a second "
                   "cluster if it lost its data. Start it with the same id and address, without "
                   "`expect-hosts=1`, and with either a `cluster` of all members or `join`",
                   addresses.empty() ? "" : " set to ", absl::StrJoin(addresses, ",")));
}

absl::Status prepare_start(caf::actor_system& system, const member_options& options) {
  if (options.log_level) trace::verbosity = static_cast<int>(*options.log_level);
  return check_prepared(system, options.network, options.tls);
}

absl::StatusOr<security> security_of(caf::actor_system& system, const member_options& options,
                                     const std::string& address) {
  TROUPE_TRY_LET(auto how, load_security(options.tls));
  how.name = options.tls_name;
  how.allowed_names = split_list(options.tls_allowed_names);
  how.insecure = options.insecure_raft_port;
  if (how.allowed_names.empty() && !options.tls_allowed_names.empty())
    return invalid("tls-allowed-names", "has no name");
  if ((options.tls.certificate.empty() || options.network.is_middleman()) &&
      (!how.name.empty() || !how.allowed_names.empty()))
    return invalid("tls", "names need a certificate, and Troupe's own network");
  if (!how.allowed_names.empty() && !options.tls.secret_file.empty())
    return invalid("tls-allowed-names", "does not go with secret-file, since a secret has no name");
  if (how.insecure && how.tls && options.network.is_middleman())
    return invalid("insecure-raft-port", "middleman-tls cannot accept plaintext too");
  how.roles = {split_list(options.tls_members), split_list(options.tls_operators),
               split_list(options.tls_clients)};
  if (!(options.tls_members + options.tls_operators + options.tls_clients).empty())
    if (const auto valid = check_roles(how); !valid.ok())
      return invalid("tls-members", valid.message());
  if (!options.network.is_middleman()) TROUPE_TRY(check_own_certificate(how, address));
  // Before anything is written to the data directory.
  TROUPE_TRY(check_raft_port(system, listen_endpoint(options, address), how, options.network));
  if (how.insecure)
    TROUPE_EVENT(warn) << "insecure-raft-port: whoever reaches the raft port may read and change "
                          "everything";
  // The metric of the expiry is read from this copy.
  if (how.tls && options.network.is_middleman()) spawn_certificate_watcher(system, how.tls);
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
  member_place place{std::move(members), address, listen_endpoint(options, address)};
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
  if (!options.api.address.empty())
    return invalid("api-address", "is only for replicated actors and entities");
  const service::startup starting;
  TROUPE_TRY(prepare_start(system, options));
  TROUPE_TRY_LET(auto setup, setup_of(system, options));
  TROUPE_TRY_LET(setup.storage, open_log(setup));
  TROUPE_TRY_LET(setup.snapshots, storage::open_snapshots(setup.data_dir));
  setup.machine = std::move(machine);
  return start_member(system, setup);
}

absl::StatusOr<raft> start_member(caf::actor_system& system, const member_setup& setup) {
  TROUPE_TRY(check_prepared(system));
  TROUPE_TRY(check_network(system, setup.network, setup.security.tls != nullptr));
  node_options o = static_cast<const node_options&>(setup);
  o.resolve = resolver_of_links(system,
                                {.timing = o.timing,
                                 .self = o.id,
                                 .security = setup.security,
                                 .own_address = o.address,
                                 .listen_host = setup.listen.host},
                                setup.network);
  o.founds_alone = o.genesis.voters() == std::set{o.id};
  if (o.founds_alone && o.genesis.nodes().size() > 1)
    return invalid(
        "quorum",
        "needs two voters, since a sole voter would found a second cluster if it lost its data");
  TROUPE_TRY(check(o));
  auto joining = join_options_of(setup);  // storage and machine belong to the node afterwards
  TROUPE_TRY_LET(auto node, start_node(system, o));
  auto ready = setup.on_started ? setup.on_started(node) : absl::OkStatus();
  if (ready.ok() && o.founds_alone) ready = check_alone(node);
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

void run_until_stopped(const raft& node, const service_hooks& hooks) {
  auto is_healthy = health_check_of(node);
  const auto answers = [&](duration timeout) {
    return service::node_answers(node, timeout) && is_healthy();
  };
  const auto failure = [&] {
    const auto m = node.metrics();
    if (m.failure == raft_errc::none) return std::string();
    return m.failure_text.empty() ? std::string(to_string(m.failure)) : m.failure_text;
  };
  const auto shut_down = [&] {
    const bool has_closed = raft(node).shutdown(service::shutdown_timeout);
    // No restart of the same program can help.
    if (const auto m = node.metrics(); m.is_program_refused)
      exit_without_start(absl::FailedPreconditionError(m.machine.halted));
    return has_closed;
  };
  service::run({caf::actor_cast<caf::actor>(node.server()), answers, failure, shut_down,
                node.config().stop_delay},
               hooks);
}

}  // namespace troupe
