#include "actors/replicated.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <stdexcept>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/hosts/client/ask_any_server.h"
#include "actors/hosts/client/known_servers.h"
#include "actors/hosts/start/program_check.h"
#include "actors/operations/service/run.h"
#include "actors/operations/service/startup.h"
#include "actors/programs/api/public_messages.h"
#include "actors/programs/description/initial_values.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/call_courier.h"
#include "actors/programs/typed_front.h"
#include "actors/protocol/edge/exit_failure.h"
#include "actors/protocol/edge/exits.h"
#include "actors/replicated/actor_machine.h"
#include "actors/replicated/connect.h"
#include "actors/replicated/couriers.h"
#include "storage/try.h"

namespace troupe::untyped {
namespace {

// Asks the leader for the ids of its messages and for its program_types.
absl::StatusOr<frames> ask_for_types(caf::actor_system& system, const front::options& o,
                                     duration timeout) {
  read question;
  question.queries.add(bytes_of({own_request::known_messages{}}));
  question.queries.add(bytes_of({own_request::description{}}));
  const auto is_complete = [&](const outcome& got) {
    return got.results.size() == question.queries.size();
  };
  if (auto answer = ask_any_server<outcome>(system, o.find_servers, question, o.attempt_timeout,
                                            timeout, is_complete))
    return std::move(answer->results);
  return absl::UnavailableError("no leader answered in time");
}

absl::Status check_cluster(caf::actor_system& system, const actor_description& what,
                           const front::options& o, duration timeout) {
  TROUPE_TRY_LET(const auto answers, ask_for_types(system, o, timeout));
  using ids = std::vector<type_hash>;
  const auto known = codec::decode<ids>(*answers.begin()).value_or(ids());
  const auto cluster = program_types::parse(*std::next(answers.begin())).value_or(program_types());
  for (const auto& name : what.messages) {
    const auto id = id_of_name(name);
    if (std::ranges::find(known, id) == known.end())
      return absl::FailedPreconditionError(absl::StrCat("the cluster has no handler for ", name));
    const auto *own = what.types.find(id), *theirs = cluster.find_handled(id);
    if (theirs == nullptr) continue;
    using codec::conversion;
    TROUPE_TRY(conversion::between(own->schema, theirs->schema, "the cluster cannot read " + name)
                   .status());
    TROUPE_TRY(conversion::between(theirs->result, own->result,
                                   "this program cannot read the result of " + name)
                   .status());
  }
  return absl::OkStatus();
}

// A client cannot tell these mistakes from an outage.
std::string hint_for(const std::string& group) {
  if (group.empty()) return " (a host of groups needs client_options.group)";
  return " (`ctl groups` shows whether there is a group " + group + ")";
}

// Returns the options of the handle's front, or null if the handle is no front in this process.
const front::options* settings_of(const caf::actor& handle) {
  const auto* actor = local_actor<front>(handle);
  return actor != nullptr ? &actor->settings() : nullptr;
}

std::shared_ptr<machine> new_machine(const actor_description& what) {
  return exactly_once(std::make_shared<actor_machine>(what.make_state()));
}

front::options front_options_at(const raft& node, duration timeout) {
  return {.servers = {node.server()},
          .timeout = timeout,
          .attempt_timeout = front::attempt_timeout(node.config().timing),
          .partner = caf::actor_cast<caf::actor>(node.server())};
}

// A node passes requests on in its program's types, which it judges at the end of its replay.
absl::Status await_replay(const raft& node) {
  const service::startup starting;
  const auto is_over = [end = node.metrics().committed](const metrics& m) {
    const bool has_state = m.state_lost.empty() && m.machine.halted.empty();
    // A refused node exits by itself, when it has told the leader why.
    return !m.is_program_refused && (m.applied >= end || !has_state);
  };
  while (node.wait(is_over, std::chrono::seconds(5)).get() == waited::timed_out)
    service::startup::report_waiting("the node is loading its data");
  const auto m = node.metrics();
  return m.is_program_refused ? absl::FailedPreconditionError(m.machine.halted) : absl::OkStatus();
}

absl::Status serve_api(raft node, const actor_description& what, duration timeout, api_port& port) {
  api_target only{{what, front_options_at(node, timeout)}};
  TROUPE_TRY(
      add_public_messages(what,
                          {.find = [only](const auto& /*key*/) { return only; },
                           .refuse = other_programs::refuser_of(node, what.types.bytes(), port)},
                          port));
  return port.serve(caf::actor_cast<caf::actor>(node.server()), node.extension<shutdown_hook>());
}

absl::StatusOr<raft> start_member_with_api(caf::actor_system& system, const actor_description& what,
                                           member_options options, std::shared_ptr<machine> m) {
  TROUPE_TRY_LET(const auto port, api_port::open(system, options));
  options.pages = api_port::with_readiness(port, options.pages);
  options.api = {};  // start_member refuses it, since it knows no types
  TROUPE_TRY_LET(auto node, start_member(system, options, std::move(m)));
  auto served = await_replay(node);
  if (served.ok() && port) served = serve_api(node, what, options.request_timeout, *port);
  if (served.ok()) return node;
  node.shutdown(service::shutdown_timeout);
  return served;
}

// A client needs only check_description, since it makes no state.
absl::Status check_member(const actor_description& what) {
  TROUPE_TRY(check_description(what));
  const auto computed = computed_initial_values(what);
  return computed.empty() ? absl::OkStatus() : absl::FailedPreconditionError(computed.front());
}

absl::Status foreign_handle() {
  return absl::InvalidArgumentError(
      "the handle is not from spawn_replicated or connect in this process");
}

}  // namespace

absl::Status check_description(const actor_description& what) {
  TROUPE_TRY(what.mistake);
  std::map<type_hash, std::string> seen;
  for (const auto& name : what.all_names)
    if (const auto& first = seen.emplace(id_of_name(name), name).first->second; first != name)
      return absl::InvalidArgumentError(absl::StrCat("the messages ", first, " and ", name,
                                                     " have one id; give the newer a log_name"));
  const std::set<std::string> distinct(what.messages.begin(), what.messages.end());
  if (distinct.size() == what.messages.size()) return absl::OkStatus();
  return absl::InvalidArgumentError("two messages have the same log_name");
}

absl::StatusOr<caf::actor> spawn(caf::actor_system& system, const actor_description& what,
                                 starter start, duration timeout, const caf::actor& receiver) {
  TROUPE_TRY(check_member(what));
  if (what.decode_output != nullptr && !receiver)
    return absl::InvalidArgumentError("the actor has outputs, and needs a receiver for them");
  TROUPE_TRY_LET(auto node, start(new_machine(what)));
  attach_couriers(system, node, what, receiver);
  auto o = front_options_at(node, timeout);
  o.owns_partner = true;
  o.node = node;
  return front::start(system, with_program(what, std::move(o)));
}

absl::StatusOr<caf::actor> spawn(caf::actor_system& system, const actor_description& what,
                                 const member_options& options, const caf::actor& receiver) {
  auto start = [&](std::shared_ptr<machine> m) {
    if (!options.check_against.empty())
      exit_with(check_actor_program(system, options, [&] { return new_machine(what); }));
    return start_member_with_api(system, what, options, std::move(m));
  };
  return spawn(system, what, start, options.request_timeout, receiver);
}

absl::StatusOr<front::options> front_options_of_client(caf::actor_system& system,
                                                       const actor_description& what,
                                                       const std::vector<std::string>& addresses,
                                                       const client_options& options,
                                                       connect_mode mode) {
  TROUPE_TRY(check_description(what));
  TROUPE_TRY(check_prepared(system, options.network, options.tls));
  TROUPE_TRY(check_addresses("addresses", addresses, options.network));
  if (!options.group.empty()) TROUPE_TRY(storage::check_group_name(options.group));
  TROUPE_TRY_LET(const auto pool,
                 link_pool::of(system, options.tls, options.tls_name, options.network));
  using source = known_servers::source;
  const auto from = options.group.empty() ? source::members : source::hosts;
  const auto known =
      known_servers::of(pool, addresses, options.learns_addresses ? from : source::none);
  const auto find_servers = known->finder(options.group);
  front::options o{.servers = {},
                   .timeout = options.request_timeout,
                   .attempt_timeout = front::attempt_timeout(core::timing()),
                   .partner = pool->owner(),
                   .find_servers = find_servers,
                   .kept = known};
  if (mode == connect_mode::checked)
    if (const auto s = check_cluster(system, what, o, options.connect_timeout); !s.ok())
      return absl::Status(
          s.code(),
          absl::StrCat(absl::StrJoin(addresses, ","), ": ", s.message(),
                       absl::IsUnavailable(s) ? hint_for(options.group) : "", known->failures()));
  o.servers = find_servers();
  return with_program(what, std::move(o));
}

absl::StatusOr<front::options> front_options_at_host(const group_host& host,
                                                     const actor_description& what,
                                                     const std::string& group, duration timeout,
                                                     connect_mode mode) {
  TROUPE_TRY(check_description(what));
  TROUPE_TRY(storage::check_group_name(group));
  const auto kind = host.kind_of(group);
  if (kind && *kind != what.types.state_name)
    return absl::FailedPreconditionError(group + " is of the kind '" + *kind + "'");
  auto o = front_options_for(host, group, timeout);
  if (!kind && mode == connect_mode::checked)
    TROUPE_TRY(check_cluster(host.system(), what, o, timeout));
  return with_program(what, std::move(o));
}

absl::StatusOr<caf::actor> connect(caf::actor_system& system, const actor_description& what,
                                   const std::vector<std::string>& addresses,
                                   const client_options& options, connect_mode mode) {
  TROUPE_TRY_LET(auto o, front_options_of_client(system, what, addresses, options, mode));
  return front::start(system, std::move(o));
}

absl::StatusOr<caf::actor> connect(const group_host& host, const actor_description& what,
                                   const std::string& group, duration timeout, connect_mode mode) {
  TROUPE_TRY_LET(auto o, front_options_at_host(host, what, group, timeout, mode));
  return front::start(host.system(), std::move(o));
}

caf::actor handle_at(raft replica, const actor_description& what) {
  const auto timeout = replica.extension<other_groups_of_host>().request_timeout;
  return front::start(replica.server().home_system(),
                      with_program(what, front_options_at(replica, timeout)));
}

std::shared_ptr<machine> machine_of(std::unique_ptr<erased_state> state) {
  return std::make_shared<actor_machine>(std::move(state));
}

group_kind kind_of(std::string name, const actor_description& what, caf::actor receiver) {
  group_kind kind{std::move(name), {}};
  const bool lacks_receiver = what.decode_output != nullptr && !receiver;
  kind.make_machine = [&what, lacks_receiver](const std::string& group) {
    if (lacks_receiver)
      throw std::invalid_argument("it has outputs, and needs a receiver for them");
    auto state = what.make_state();
    state->set_group(group);
    return exactly_once(std::make_shared<actor_machine>(std::move(state), /*is_group=*/true));
  };
  kind.on_start = [&what, receiver = std::move(receiver)](const std::string&, raft node) {
    node.extension<call_targets>().set_fallback(node.extension<other_groups_of_host>().servers_of);
    attach_couriers(node.server().home_system(), node, what, receiver);
  };
  kind.configure = [&what](const member_options& /*options*/) { return check_member(what); };
  kind.description = what.types.bytes();
  kind.add_to_api = std::bind_front(add_public_messages_of_groups, std::cref(what));
  return kind;
}

absl::StatusOr<caf::actor> with_read_mode(const caf::actor& handle, read_mode mode) {
  if (const auto* proxy = local_actor<front_proxy>(handle)) {
    TROUPE_TRY_LET(auto other, with_read_mode(proxy->own_front(), mode));
    return proxy->with_front(std::move(other));
  }
  const auto* first = settings_of(handle);
  if (first == nullptr) return foreign_handle();
  auto o = *first;
  o.partner = handle;
  o.owns_partner = false;
  o.session = 0;
  o.reads = mode;
  return front::start(handle.home_system(), std::move(o));
}

std::optional<raft> node_of(const caf::actor& handle) {
  const auto* o = settings_of(handle);
  return o != nullptr ? o->node : std::nullopt;
}

void run_until_stopped(const caf::actor& handle, const service_hooks& hooks) {
  if (const auto node = node_of(handle)) return troupe::run_until_stopped(*node, hooks);
  if (const auto* o = settings_of(handle); o != nullptr && o->is_of_host)
    exit_with_error(
        absl::InvalidArgumentError("run_until_stopped needs the host, not one of its groups"));
  const exits exited({handle});
  const exit_failure failure(handle);
  const auto stop = [&] {
    caf::anon_send_exit(handle, caf::exit_reason::user_shutdown);
    return exited.await(service::shutdown_timeout);
  };
  service::run(
      {handle, [](duration) { return true; }, [&] { return failure.get().value_or(""); }, stop},
      hooks);
}

// If `target` is a client's handle, the caller keeps it alive, because the client's links end with
// it. A node's handle is not kept: two actors that call each other would never stop.
absl::Status add_call_target(raft caller, const std::string& name, const caf::actor& target) {
  const auto* o = settings_of(target);
  if (o == nullptr) return foreign_handle();
  caller.extension<call_targets>().add(
      name, [servers = o->servers, find = o->find_servers, kept = o->node ? caf::actor() : target] {
        static_cast<void>(kept);
        return find ? find() : servers;
      });
  return absl::OkStatus();
}

}  // namespace troupe::untyped
