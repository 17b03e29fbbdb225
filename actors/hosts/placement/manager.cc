#include "actors/hosts/placement/manager.h"

#include <algorithm>
#include <random>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/hosts/host_caller.h"
#include "actors/hosts/placement/cluster_map_machine.h"
#include "actors/hosts/placement/cluster_reader.h"
#include "actors/hosts/placement/move_runner.h"
#include "actors/hosts/routing.h"
#include "proto/trace.h"

namespace troupe::planning {
namespace {

constexpr std::chrono::seconds request_timeout(5);
// A large replica takes long. The planner cancels a move that cannot end.
constexpr std::chrono::hours move_timeout(24);
// A survey of thousands of groups keeps the hosts busy, so those passes are further apart.
constexpr std::chrono::microseconds interval_per_replica(250);

uint64_t new_cluster_map_id(const host_parts& host) { return std::mt19937_64(~host.seed)() | 1; }

void add_obstacle(const std::string& why, const std::vector<std::string>& groups,
                  proto::Announcement& to) {
  constexpr size_t max_obstacles = 50, max_named = 5;
  if (std::cmp_greater_equal(to.stuck_size(), max_obstacles)) return;
  auto& obstacle = *to.add_stuck();
  obstacle.set_why(why);
  obstacle.set_count(groups.size());
  for (size_t i = 0; i < std::min(groups.size(), max_named); ++i) obstacle.add_groups(groups[i]);
}

void describe(const move_runner::state& moves, proto::Announcement& to) {
  for (const auto& [group, m] : moves.running) *to.add_running() = to_proto(m);
  to.set_waiting(moves.waiting);
  for (const auto& [host, f] : moves.resting)
    add_obstacle(absl::StrCat("the last move at host ", host.value, " has failed: ", f.why),
                 {f.what.group}, to);
}

class manager {
 public:
  explicit manager(host_parts host) : host_(std::move(host)) {}

  void run() {
    const auto has_exited = [this](duration timeout) { return host_.exits.await(timeout); };
    host_.await_own_cluster();
    while (!threads_.wait(next_interval(), has_exited)) {
      const auto own = host_.replicas->find(system_group).value_or(replica_set::replica());
      if (!has_system_group_ || own.record.state() == proto::Group::REMOVED) create_system_group();
      auto node = own.node;
      if (!node.ok() || !node->is_leader() || is_stopping() ||
          !plan_once(*node, own.record.generation()))
        runner_.cancel_all();
    }
  }

 private:
  duration next_interval() {
    const auto shortest = std::min<duration>(host_.replace_after / 4, std::chrono::seconds(1));
    return std::clamp<duration>(std::exchange(surveyed_replicas_, 0) * interval_per_replica,
                                shortest, std::chrono::seconds(30));
  }

  bool is_stopping() const {
    const auto context = host_.context.lock();
    return !context || context->stopping || host_.exits.await(duration());
  }

  // It asks only hosts that answer pulses. So it waits for no dead one, and a copy of the cluster
  // does not reach the original. The requests are short, so that a move can be cancelled.
  group_admin::caller caller() const {
    return [this, call = caller_over(host_.threads, host_.links, host_.timing)](
               node_id id, const std::string& address, admin_request request) {
      request.patience = std::min<duration>(request.patience, 2 * request_timeout);
      return host_.reaches(id) ? call(id, address, std::move(request))
                               : admin_reply{raft_errc::not_leader, {}, {}, ""};
    };
  }
  group_admin admin() const {
    return {caller(), host_.links->addresses(), request_timeout, host_.threads,
            [this] { return is_stopping(); }};
  }

  // In a cluster that opts in, that waits until the running hosts have the option.
  void create_system_group() {
    const auto has_kind = [](const auto& host) {
      return std::ranges::count(host.second.kinds(), system_kind, &proto::HostReply::Kind::name) !=
             0;
    };
    const auto found = admin().look_for(system_group);
    has_system_group_ = static_cast<bool>(found.leader());
    if (has_system_group_ || !std::ranges::all_of(found.replies, has_kind)) return;
    const auto made =
        admin().create(system_group, system_kind, founders_of(system_group, system_kind, host_));
    has_system_group_ = made.ok();
    if (!made.ok() && !is_stopping() && std::exchange(last_refusal_, made) != made)
      TROUPE_EVENT(warn) << "the hosts do not manage themselves yet: " << made.message();
  }

  absl::Status carry_out(const replica_move& m, const std::atomic<bool>& cancelled) const {
    auto hosts = host_.links->addresses();
    std::erase_if(hosts, [&](const auto& host) {
      return !m.voters.contains(host.first) && host.first != m.from && host.first != m.to;
    });
    group_admin steps(caller(), std::move(hosts), move_timeout, host_.threads,
                      [&] { return cancelled || is_stopping(); });
    return steps.move_as_planned(m.group, m.from, m.to, m.voters);
  }

  bool take_cluster_map(std::future<reply> answer, proto::ClusterMap& into) const {
    if (!threads_.wait(request_timeout, answer)) return false;
    const auto got = answer.get();
    return got.ok() && into.ParseFromString(got.result);
  }

  duration silence_of(node_id id) const {
    const auto context = host_.context.lock();
    return context ? threads_.now() - std::max(context->pulses.last(id), host_.started)
                   : duration();
  }

  // Hosts of an earlier cluster at the same addresses count as down.
  host_survey survey_all() const {
    auto survey = admin().look_for("");
    host_ids estranged;
    for (const auto& [id, reply] : survey.replies)
      if (survey.are_estranged(host_.id, id)) estranged.insert(id);
    for (const auto id : estranged) survey.replies.erase(id);
    return survey;
  }

  // A host that was added by hand sends pulses only to its `cluster`, which may lack this one.
  host_addresses hosts_heard_of(const host_survey& survey) const {
    auto known = host_.links->addresses();
    for (const auto& [id, reply] : survey.replies)
      for (const auto& other : reply.hosts())
        if (std::ranges::count(reply.reached(), other.id()) != 0)
          known.emplace(node_id(other.id()), other.address());
    return known;
  }

  // False if the system group does not answer. No move begins during the survey, so each one that
  // the survey may have missed counts as running.
  bool plan_once(raft& node, uint64_t generation) {
    proto::ClusterMap cluster_map;
    if (!take_cluster_map(node.read("", read_mode::linearizable, request_timeout), cluster_map))
      return false;
    runner_.set_waiting({});
    const auto moves = runner_.get();
    const auto survey = survey_all();
    const auto known = hosts_heard_of(survey);
    if (!survey.has_answered(host_.id)) return false;
    for (const auto& [id, reply] : survey.replies) surveyed_replicas_ += reply.replicas_size();
    auto seen =
        reader_.read({survey, known, cluster_map, [this](node_id id) { return silence_of(id); }},
                     threads_.now());
    if (const auto command = update_of(cluster_map, seen);
        command && !take_cluster_map(node.write(command->SerializeAsString()), cluster_map))
      return false;

    seen.cluster.running = moves.running;
    for (auto& [id, host] : seen.cluster.hosts) host.is_resting = moves.resting.contains(id);
    auto next = plan_moves(seen.cluster);
    proto::Announcement news;
    news.set_planner(host_.id.value);
    for (const auto& [id, count] : seen.counts) *news.add_hosts() = count;
    for (const auto& [why, groups] : next.stuck) add_obstacle(why, groups, news);
    for (const auto& group : next.hopeless) runner_.cancel(group);
    const auto planned = next.moves.size();
    if (cluster_map.paused())
      runner_.cancel_all();
    else
      runner_.set_waiting(next.moves);
    describe(runner_.get(), news);
    if (cluster_map.paused()) news.set_waiting(planned);
    cluster_map.set_generation(generation);
    *news.mutable_cluster_map() = cluster_map;
    announce(std::move(news), survey, known);
    introduce_new_disks(survey, cluster_map.id());
    return true;
  }

  // A host that has lost its disk and kept its id gets replicas again, so hosts and clients must
  // trust its new data directory.
  void introduce_new_disks(const host_survey& survey, uint64_t cluster_map_id) const {
    for (const auto& [observer, view] : survey.replies) {
      for (const auto& met : view.met()) {
        const auto own = survey.replies.find(node_id(met.id()));
        if (own == survey.replies.end() || own->second.cluster_map_id() != cluster_map_id) continue;
        const auto actual = own->second.incarnation();
        if (actual != 0 && met.incarnation() != actual)
          return admin().remember(own->first, actual).IgnoreError();
      }
    }
  }

  // The cluster map of a cluster that has moved, or of a copy, has the addresses of the original.
  // Its hosts are entered anew as they answer.
  std::optional<proto::ClusterMapCommand> update_of(const proto::ClusterMap& cluster_map,
                                                    const cluster_reader::reading& seen) const {
    const auto context = host_.context.lock();
    const auto* own = find_host(cluster_map, host_.id);
    const bool is_outdated = context && context->relocated && own != nullptr &&
                             own->address() != seen.cluster.hosts.at(host_.id).address;
    auto changes = changes_to(is_outdated ? proto::ClusterMap() : cluster_map, seen);
    if (!changes) return std::nullopt;
    if (is_outdated)
      for (const auto& host : cluster_map.hosts()) changes->add_gone(host.id());
    const auto known_id = host_.links->identity()->cluster_map_id();
    changes->set_id(known_id != 0 ? known_id : new_cluster_map_id(host_));
    proto::ClusterMapCommand command;
    *command.mutable_update() = *std::move(changes);
    return command;
  }

  void announce(proto::Announcement news, const host_survey& survey,
                const host_addresses& known) const {
    TROUPE_EVENT(debug) << "the planner announces " << news.ShortDebugString();
    proto::HostRequest request;
    *request.mutable_announce() = std::move(news);
    const auto order = to_admin_request(request, std::chrono::seconds(1));
    const auto call = caller();
    for (const auto& [id, address] : known)
      if (survey.has_answered(id)) call(id, address, order);
  }

  const host_parts host_;
  detail::admin_threads& threads_ = *host_.threads;
  int64_t surveyed_replicas_ = 0;  // in the last pass
  bool has_system_group_ = false;
  absl::Status last_refusal_;
  cluster_reader reader_{host_.replace_after};
  move_runner runner_{*host_.system, threads_, [this](const auto& m, const auto& cancelled) {
                        return carry_out(m, cancelled);
                      }};
};

}  // namespace

bool host_parts::reaches(node_id other) const {
  const auto host = context.lock();
  return host && (other == id || host->pulses.is_up(other));
}

void host_parts::await_own_cluster() const {
  if (!announcement || links->identity()->cluster_map_id() != 0 || links->cluster().size() > 1 ||
      !replicas->all().empty())
    return;
  // Twice the longest pause between two attempts to connect, and the time for a pulse.
  const auto until = started + std::chrono::seconds(2) + timing.election_timeout_max;
  threads->wait(until - threads->now(), [this](duration timeout) { return exits.await(timeout); });
  links->identity()->adopt(new_cluster_map_id(*this));
}

absl::Status start_manager(const host_parts& host) {
  return host.threads->launch(*host.system, "troupe.manager",
                              [parts = host]() mutable { manager(std::move(parts)).run(); });
}

host_addresses founders_of(const std::string& group, const std::string& kind,
                           const host_parts& host) {
  const auto last = host.announcement ? host.announcement->get(host.threads->now()) : std::nullopt;
  const auto cluster_map = last.value_or(proto::Announcement()).cluster_map();
  auto cluster = host.links->cluster();
  std::map<node_id, host_state> hosts;
  for (const auto& [id, address] : cluster) {
    const auto* listed = find_host(cluster_map, id);
    hosts[id] = {.life = host.reaches(id) ? liveness::up : liveness::down,
                 .zone = listed != nullptr ? listed->zone() : "",
                 .is_drained = is_drained(cluster_map, id)};
  }
  const auto wanted = host.replicas_of_kind.contains(kind) ? host.replicas_of_kind.at(kind) : 0;
  const auto count = wanted != 0 ? wanted : hosts.size();
  const auto chosen = choose_founders(hosts, count, id_of_group(group).value);
  std::erase_if(cluster, [&](const auto& entry) { return !chosen.contains(entry.first); });
  return cluster;
}

}  // namespace troupe::planning
