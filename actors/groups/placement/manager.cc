#include "actors/groups/placement/manager.h"

#include <algorithm>
#include <random>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/compat/system.h"
#include "actors/compat/thread.h"
#include "actors/groups/host_caller.h"
#include "actors/groups/placement/cluster_reader.h"
#include "actors/groups/placement/directory_machine.h"
#include "actors/groups/placement/move_runner.h"
#include "actors/groups/routing.h"
#include "actors/messages/lifetime.h"
#include "proto/trace.h"

namespace troupe::planning {
namespace {

using std::chrono::steady_clock;

constexpr std::chrono::seconds request_timeout(5);
// A large replica takes long. The planner cancels a move that cannot end.
constexpr std::chrono::hours move_timeout(24);

bool reaches(const host_parts& host, node_id other) {
  const auto context = host.context.lock();
  return context && (other == host.id || context->pulses.is_up(other));
}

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
  for (const auto& [group, m] : moves.running) {
    auto& out = *to.add_running();
    out.set_group(group);
    out.set_from(m.from.value);
    out.set_to(m.to.value);
    out.set_reason(name_of(m.why));
  }
  to.set_waiting(moves.waiting);
  for (const auto& [host, f] : moves.resting)
    add_obstacle(absl::StrCat("the last move at host ", host.value, " has failed: ", f.why),
                 {f.what.group}, to);
}

class manager {
 public:
  explicit manager(host_parts host) : host_(std::move(host)) {}

  // A survey of thousands of groups keeps the hosts busy, so the rounds take a tenth of the time.
  void run() {
    const auto interval = std::min<duration>(host_.replace_after / 4, std::chrono::seconds(1));
    for (duration took{}; !host_.exited.await(std::max(interval, 10 * took));) {
      const auto own = host_.replicas->find(system_group).value_or(replica_set::replica());
      if (!has_system_group_ || own.record.state() == proto::Group::REMOVED) create_system_group();
      const auto began = steady_clock::now();
      auto node = own.node;
      if (!node.ok() || !node->is_leader() || is_stopping() || !plan_round(*node))
        runner_.cancel_all();
      took = std::min<duration>(steady_clock::now() - began, std::chrono::seconds(3));
    }
  }

 private:
  bool is_stopping() const {
    const auto context = host_.context.lock();
    return !context || context->stopping || host_.exited.await(duration());
  }

  // It asks only hosts that answer pulses. So it waits for no dead one, and a copy of the cluster
  // does not reach the original. The requests are short, so that a move can be cancelled.
  group_admin::caller caller() const {
    return [this, call = caller_over(*host_.system, host_.links, host_.timing)](
               node_id id, const std::string& address, admin_request request) {
      request.patience = std::min<duration>(request.patience, 2 * request_timeout);
      return reaches(host_, id) ? call(id, address, std::move(request))
                                : admin_reply{raft_errc::not_leader, {}, {}, ""};
    };
  }
  group_admin admin() const {
    return {caller(), host_.links->addresses(), request_timeout, [this] { return is_stopping(); }};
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
    group_admin steps(caller(), std::move(hosts), move_timeout,
                      [&] { return cancelled || is_stopping(); });
    return steps.move_as_planned(m.group, m.from, m.to, m.voters);
  }

  static bool take_directory(std::future<reply> answer, proto::HostDirectory& into) {
    const auto got = answer.get();
    return got.ok() && into.ParseFromString(got.result);
  }

  duration silence_of(node_id id) const {
    const auto context = host_.context.lock();
    return context ? steady_clock::now() - std::max(context->pulses.last(id), started_)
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

  // False if the system group does not answer. No move begins during the survey, so each one that
  // the survey may have missed counts as running.
  bool plan_round(raft& node) {
    proto::HostDirectory directory;
    if (!take_directory(node.read("", read_mode::linearizable, request_timeout), directory))
      return false;
    runner_.set_waiting({});
    const auto moves = runner_.get();
    const auto survey = survey_all();
    const auto known = host_.links->addresses();
    if (!survey.has_answered(host_.id)) return false;
    auto seen =
        reader_.read({survey, known, directory, [this](node_id id) { return silence_of(id); }},
                     steady_clock::now());
    if (const auto command = update_of(directory, seen);
        command && !take_directory(node.write(command->SerializeAsString()), directory))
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
    directory.paused() ? runner_.cancel_all() : runner_.set_waiting(next.moves);
    describe(runner_.get(), news);
    if (directory.paused()) news.set_waiting(planned);
    *news.mutable_directory() = std::move(directory);
    announce(std::move(news), survey, known);
    return true;
  }

  // The directory of a cluster that has moved, or of a copy, has the addresses of the original. Its
  // hosts are entered anew as they answer.
  std::optional<proto::DirectoryCommand> update_of(const proto::HostDirectory& directory,
                                                   const cluster_reader::reading& seen) const {
    const auto context = host_.context.lock();
    const auto* own = find_host(directory, host_.id);
    const bool is_outdated = context && context->relocated && own != nullptr &&
                             own->address() != seen.cluster.hosts.at(host_.id).address;
    auto changes = changes_to(is_outdated ? proto::HostDirectory() : directory, seen);
    if (!changes) return std::nullopt;
    if (is_outdated)
      for (const auto& host : directory.hosts()) changes->add_gone(host.id());
    std::random_device rng;
    changes->set_id(uint64_t{rng()} << 32 | rng() | 1);
    proto::DirectoryCommand command;
    *command.mutable_update() = *std::move(changes);
    return command;
  }

  void announce(proto::Announcement news, const host_survey& survey,
                const host_addresses& known) const {
    proto::HostRequest request;
    *request.mutable_announce() = std::move(news);
    const auto order = to_admin_request(request, std::chrono::seconds(1));
    const auto call = caller();
    for (const auto& [id, address] : known)
      if (survey.has_answered(id)) call(id, address, order);
  }

  const host_parts host_;
  const instant started_ = steady_clock::now();
  bool has_system_group_ = false;
  absl::Status last_refusal_;
  cluster_reader reader_{host_.replace_after};
  move_runner runner_{
      [this](const auto& m, const auto& cancelled) { return carry_out(m, cancelled); }};
};

}  // namespace

absl::Status start_manager(host_parts host) {
  auto& system = *host.system;
  if (!compat::has_threads(system))
    return absl::InvalidArgumentError("manage_hosts: needs an actor system with threads");
  try {
    compat::launch_thread(
        system, "troupe.manager",
        [held = lifetime::hold(system), parts = std::make_shared<host_parts>(std::move(host))] {
          manager(std::move(*parts)).run();
        })
        .detach();
  } catch (const std::system_error& e) {
    return absl::UnavailableError(absl::StrCat("cannot start a thread: ", e.what()));
  }
  return absl::OkStatus();
}

host_addresses founders_of(const std::string& group, const std::string& kind,
                           const host_parts& host) {
  const auto last = host.announcement ? host.announcement->get(steady_clock::now()) : std::nullopt;
  const auto directory = last.value_or(proto::Announcement()).directory();
  auto cluster = host.links->cluster();
  std::map<node_id, host_state> hosts;
  for (const auto& [id, address] : cluster) {
    const auto* listed = find_host(directory, id);
    hosts[id] = {.life = reaches(host, id) ? liveness::up : liveness::down,
                 .zone = listed != nullptr ? listed->zone() : "",
                 .is_drained = is_drained(directory, id)};
  }
  const auto wanted = host.replicas_of_kind.contains(kind) ? host.replicas_of_kind.at(kind) : 0;
  const auto count = wanted != 0 ? wanted : hosts.size();
  const auto chosen = choose_founders(hosts, count, id_of_group(group).value);
  std::erase_if(cluster, [&](const auto& entry) { return !chosen.contains(entry.first); });
  return cluster;
}

}  // namespace troupe::planning
