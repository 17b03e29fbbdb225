#include "testing/bank/actor_guests.h"

#include "actors/command_format.h"
#include "actors/entities/handle/key_router.h"
#include "actors/entities/handle_description.h"
#include "actors/exactly_once.h"
#include "actors/programs/effects/call_courier.h"
#include "actors/programs/typed_front.h"
#include "actors/replicated/actor_machine.h"
#include "testing/simulator/cluster/scenario.h"

namespace troupe::sim {

void actor_guests::adapt(scenario& plan, dice /*chance*/) {
  plan.cluster.guest = [&program = program_](node_id) {
    return exactly_once(std::make_shared<actor_machine>(program.make_state()));
  };
  // With so little in flight at slow disks, a round would never fit.
  plan.cluster.limits.under_way = leader_limits().under_way;
}

void actor_guests::adapt_to_two_groups(scenario& plan, dice chance) {
  if (!plan.cluster.hosts) choose_hosts(chance, plan);
  plan.other_groups = 1;
  plan.removes_groups = false;
  // The second group must be able to sleep between two checks.
  plan.cluster.check_interval += std::chrono::seconds(5);
  actor_guests::adapt(plan, chance);
}

void actor_guests::begin(const surroundings& where) {
  where_.emplace(where);
  later_.emplace(system());
  start_clients();
  attend_new_replicas();
}

void actor_guests::leave() {
  inspect_all_groups();
  later_.reset();
  *present_ = false;
  for (const auto& actor : std::exchange(actors_, {}))
    caf::anon_send_exit(actor, caf::exit_reason::kill);
}

void actor_guests::complain(const std::string& why) const {
  if (*present_) where().observer.complain(program_.types.state_name + ": " + why);
}

bool actor_guests::logs_outcomes(const group& shard) const {
  auto* leader = where().nodes.replica_of(shard, where().nodes.leader_of(shard));
  if (leader == nullptr || leader->metrics().members.version() != cluster_version::newest)
    return false;
  frames answer;
  leader->machine().query(leader->machine().format()->decision_query(), answer);
  const auto agreed = answer.empty() ? std::nullopt : agreed_types::in(*answer.begin());
  return agreed && agreed->cluster >= cluster_version::outcomes;
}

void actor_guests::count_answer() {
  ++answers_;
  answered_at_ = where().time.now();
}

void actor_guests::call_after(duration delay, std::function<void()> what) const {
  if (later_) (*later_)(delay, std::move(what));
}

void actor_guests::replace_slow_disks() const {
  for (const auto& [id, takes] : where().plan.slow_disks)
    where().nodes.slow_disk(id, {}, std::chrono::milliseconds(5));
}

std::vector<peer_actor> actor_guests::links_to(const group& g) const {
  auto& nodes = where().nodes;
  std::vector<peer_actor> links;
  for (const auto id : nodes.ids())
    links.push_back(nodes.options().hosts ? nodes.door(g, id)
                                          : nodes.link({node_id(300 + last_session_), 0}, id));
  return links;
}

front::options actor_guests::next_front_options(const actor_description& of_client) {
  const auto attempt_timeout = std::chrono::milliseconds(500) + 5 * where().plan.slowest();
  return with_program(of_client, {.timeout = std::chrono::hours(1),
                                  .attempt_timeout = attempt_timeout,
                                  .session = ++last_session_});
}

caf::actor actor_guests::open_handle(std::vector<peer_actor> servers,
                                     const actor_description& of_client) {
  auto o = next_front_options(of_client);
  o.servers = std::move(servers);
  return keep(front::start(system(), std::move(o)));
}

caf::actor_addr actor_guests::open_two_shards(const actor_description& of_client) {
  const auto& groups = where().nodes.groups();
  return open_entities({links_to(groups.at(0)), links_to(groups.at(1))}, of_client).address();
}

void actor_guests::add_shards_as_call_targets(raft replica, size_t count) const {
  for (size_t i = 0; i < count; ++i)
    replica.extension<call_targets>().add(
        entity_detail::group_of_shard(i),
        [links = links_to(where().nodes.groups().at(i))] { return links; });
}

caf::actor actor_guests::open_entities(const std::vector<std::vector<peer_actor>>& shards,
                                       const actor_description& of_client) {
  auto o = next_front_options(of_client);
  for (const auto& servers : shards) o.groups.emplace_back(servers, nullptr);
  return keep(entity_detail::route_by_key(system(), std::move(o), nullptr,
                                          entity_detail::feed_of_handle(of_client)));
}

void actor_guests::attend_new_replicas() {
  if (!where().calm) calm_since_ = where().time.now();
  for (const auto& g : where().nodes.groups()) {
    for (const auto id : where().nodes.up()) {
      const auto* r = where().nodes.replica_of(g, id);
      if (r != nullptr && attended_.insert(r->handle().server().id()).second) attend(r->handle());
    }
  }
  call_after(std::chrono::milliseconds(10), [this] { attend_new_replicas(); });
}

}  // namespace troupe::sim
