#include "actors/replicated.h"

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>
#include <thread>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/groups/routing.h"
#include "actors/messages/lifetime.h"
#include "actors/replicated/courier.h"
#include "actors/replicated/front.h"
#include "storage/try.h"

namespace troupe::untyped {
namespace {

absl::Status check_names(const actor_description& what) {
  std::map<type_hash, std::string> seen;
  for (const auto* names : {&what.messages, &what.others})
    for (const auto& name : *names)
      if (const auto& first = seen.emplace(id_of_name(name), name).first->second; first != name)
        return absl::InvalidArgumentError(absl::StrCat("the messages ", first, " and ", name,
                                                       " have one id; give the newer a log_name"));
  const std::set<std::string> distinct(what.messages.begin(), what.messages.end());
  if (distinct.size() == what.messages.size()) return absl::OkStatus();
  return absl::InvalidArgumentError("two messages have the same log_name");
}

// A peer_link exits with its owner, and asks it who leads. A client has no server to do that.
caf::behavior link_owner(caf::event_based_actor* self) {
  lifetime::manage(self);
  return {[](const read& m) { return outcome{m.id, raft_errc::not_leader, {}, {}, {}}; }};
}

// Asks the members in turn, since the links take a moment to connect and a leader may be missing.
absl::StatusOr<std::vector<type_hash>> known_messages(caf::actor_system& system,
                                                      const front::options& o, duration timeout) {
  read question;
  question.queries.add(entry_of(own_request{own_request::kind::known_messages}, own_message));
  const caf::scoped_actor self(system);
  const auto deadline = system.clock().now() + bounded(timeout);
  for (size_t turn = 0; system.clock().now() < deadline; ++turn) {
    outcome answer{{}, raft_errc::outcome_unknown, {}, {}, {}};
    self->request(o.servers[turn % o.servers.size()],
                  std::min(o.attempt_timeout, deadline - system.clock().now()), question)
        .receive([&](outcome& got) { answer = std::move(got); }, [](const caf::error&) {});
    if (answer.code == raft_errc::none && !answer.results.empty())
      return codec::decode<std::vector<type_hash>>(*answer.results.begin())
          .value_or(std::vector<type_hash>());
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return absl::UnavailableError("no leader answered in time");
}

// A message that no member can read would stop them all.
absl::Status check_cluster(caf::actor_system& system, const actor_description& what,
                           const front::options& o, duration timeout) {
  TROUPE_TRY_LET(const auto known, known_messages(system, o, timeout));
  for (const auto& name : what.messages)
    if (std::ranges::find(known, id_of_name(name)) == known.end())
      return absl::FailedPreconditionError(absl::StrCat("the cluster has no handler for ", name));
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<caf::actor> spawn(caf::actor_system& system, const actor_description& what,
                                 starter start, duration timeout, const caf::actor& receiver) {
  TROUPE_TRY(check_names(what));
  if (what.decode_output != nullptr && !receiver)
    return absl::InvalidArgumentError("the actor has outputs, and needs a receiver for them");
  TROUPE_TRY_LET(auto node,
                 start(exactly_once(std::make_shared<actor_machine>(what.make_state()))));
  if (what.decode_output != nullptr) courier::attach(system, node, receiver, what.decode_output);
  return front::start(system, {.kinds = what.kinds,
                               .servers = {node.server()},
                               .timeout = timeout,
                               .attempt_timeout = front::attempt_timeout(node.config().timing),
                               .partner = caf::actor_cast<caf::actor>(node.server()),
                               .owns_partner = true,
                               .node = node});
}

absl::StatusOr<caf::actor> spawn(caf::actor_system& system, const actor_description& what,
                                 const member_options& options, const caf::actor& receiver) {
  auto start = [&](std::shared_ptr<machine> m) {
    return start_member(system, options, std::move(m));
  };
  return spawn(system, what, start, options.request_timeout, receiver);
}

absl::StatusOr<caf::actor> connect(caf::actor_system& system, const actor_description& what,
                                   const std::vector<std::string>& addresses,
                                   const client_options& options) {
  TROUPE_TRY(check_names(what));
  TROUPE_TRY(check_prepared(system));
  TROUPE_TRY(check_addresses("addresses", addresses));
  TROUPE_TRY_LET(const auto how, load_security(options.tls));
  if (how.tls) tls_settings::keep_fresh(how.tls);
  const core::timing timing;
  front::options o{.kinds = what.kinds,
                   .servers = {},
                   .timeout = options.request_timeout,
                   .attempt_timeout = front::attempt_timeout(timing),
                   .partner = system.spawn(link_owner),
                   .owns_partner = true};
  const auto link_to = remote_resolver(system, timing, node_id(), how);
  for (const auto& address : addresses)
    o.servers.push_back(link_to(caf::actor_cast<server_actor>(o.partner), node_id(), address));
  if (!options.group.empty())
    for (auto& server : o.servers) server = addressed_to(id_of_group(options.group), server);
  if (auto s = check_cluster(system, what, o, options.connect_timeout); !s.ok()) {
    caf::anon_send_exit(o.partner, caf::exit_reason::user_shutdown);
    return absl::Status(s.code(), absl::StrCat(absl::StrJoin(addresses, ","), ": ", s.message()));
  }
  return front::start(system, std::move(o));
}

absl::StatusOr<caf::actor> connect(const group_host& host, const actor_description& what,
                                   const std::string& group, duration timeout) {
  TROUPE_TRY(check_names(what));
  TROUPE_TRY(storage::check_group_name(group));
  const auto find_servers = host.servers_of(group);
  front::options o{.kinds = what.kinds,
                   .servers = find_servers(),
                   .timeout = timeout,
                   .attempt_timeout = front::attempt_timeout(host.config().timing),
                   .partner = caf::actor_cast<caf::actor>(host.server()),
                   .find_servers = find_servers};
  if (!host.kind_of(group)) TROUPE_TRY(check_cluster(host.system(), what, o, timeout));
  return front::start(host.system(), std::move(o));
}

group_kind kind_of(std::string name, const actor_description& what, caf::actor receiver) {
  const bool has_outputs = what.decode_output != nullptr;
  group_kind kind{std::move(name), {}};
  kind.make_machine = [what, lacks_receiver = has_outputs && !receiver](const std::string&) {
    if (lacks_receiver)
      throw std::invalid_argument("it has outputs, and needs a receiver for them");
    return exactly_once(std::make_shared<actor_machine>(what.make_state()));
  };
  if (has_outputs)
    kind.on_start = [receiver, decode = what.decode_output](const std::string&, const raft& node) {
      courier::attach(receiver.home_system(), node, receiver, decode);
    };
  return kind;
}

std::optional<raft> node_of(const caf::actor& handle) {
  const auto* actor =
      handle ? dynamic_cast<front*>(caf::actor_cast<caf::abstract_actor*>(handle)) : nullptr;
  return actor != nullptr ? actor->node() : std::nullopt;
}

}  // namespace troupe::untyped
