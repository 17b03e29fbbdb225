#include "actors/hosts/placement/manager.h"

#include <algorithm>
#include <utility>

#include "actors/hosts/placement/announcer.h"
#include "actors/hosts/placement/cluster_map_machine.h"
#include "actors/hosts/placement/group_jobs.h"
#include "actors/hosts/placement/move_runner.h"
#include "actors/hosts/routing.h"
#include "actors/protocol/messages/placement.h"
#include "proto/trace.h"

namespace troupe::planning {
namespace {

constexpr std::chrono::milliseconds request_timeout(5000), tick_interval(125);
// A survey of thousands of groups keeps the hosts busy, so those passes are further apart.
constexpr std::chrono::microseconds interval_per_replica(250);

// A pass: read the cluster map ─► survey the hosts ─► plan ─► update the cluster map ─► announce.
class manager {
 public:
  static constexpr const char* actor_name = "manager";
  using handle = manager_actor;
  using options = host_parts;

  manager(handle::pointer self, host_parts host) : self_(self), host_(std::move(host)) {
    self_->set_down_handler([self](const caf::down_msg&) { self->quit(); });
    self_->monitor(host_.root);
    tick_.set(self_, now() + tick_interval);
  }

  handle::behavior_type behavior() {
    return {[this](const tick& t) {
      runner_.on_tick(t);
      if (tick_.on_tick(self_, t)) on_tick();
    }};
  }

 private:
  instant now() const { return self_->clock().now(); }

  void on_tick() {
    if (host_.is_stopping()) return self_->quit();
    tick_.set(self_, now() + tick_interval);
    for (const auto& [id, address] : host_.links->addresses()) known_since_.try_emplace(id, now());
    if (host_.is_lone_newcomer()) {
      if (now() < host_.end_of_listening() || !host_.links->identity()->stranger().empty()) return;
      host_.links->identity()->adopt(host_.own_or_new_cluster_id());
    }
    if (is_in_pass_) return;
    auto own = host_.replicas->find(system_group).value_or(replica_set::replica());
    if (own.node.ok() && own.node->is_leader()) {
      // An operator or a new host waits for the effect of its command.
      if (now() >= next_pass_ || own.node->board()->read(&metrics::applied) > seen_index_)
        begin_pass(*own.node, own.record.generation());
      return;
    }
    runner_.cancel_all();
    if (now() < next_pass_ || !jobs_.collect()) return;
    if (!jobs_.has_found_system_group() || own.record.state() == proto::Group::REMOVED)
      jobs_.create_system_group();
    end_pass();
  }

  void end_pass() {
    const auto shortest = std::min<duration>(host_.replace_after / 4, std::chrono::seconds(1));
    is_in_pass_ = false;
    next_pass_ =
        now() + std::clamp<duration>(std::exchange(surveyed_replicas_, 0) * interval_per_replica,
                                     shortest, std::chrono::seconds(30));
  }

  // Takes the answer as the new `cluster_map_`. Without one, the pass and the moves end.
  void ask_system_group(auto request, std::function<void()> then) {
    request.group = id_of_group(system_group);
    const auto on_outcome = [this, then = std::move(then)](const outcome& o) {
      std::string_view last;
      for (const auto result : o.results) last = result;
      if (!o.results.empty() && cluster_map_.ParseFromString(std::string(last))) {
        // Several founders take the id only once it is committed, since planners may change.
        host_.links->identity()->adopt(cluster_map_.id());
        return then();
      }
      runner_.cancel_all();
      end_pass();
    };
    self_->request(system_server_, request_timeout, std::move(request))
        .then(on_outcome, [on_outcome](const caf::error&) { on_outcome({}); });
  }

  // No move begins during the survey, so each one that the survey may have missed counts as
  // running.
  void begin_pass(const raft& node, uint64_t generation) {
    const auto m = node.metrics();
    is_in_pass_ = true;
    system_server_ = node.server();
    generation_ = generation;
    seen_index_ = m.applied;
    system_members_ = m.members;
    read question;
    question.queries.add("");
    ask_system_group(question, [this] {
      runner_.set_waiting({});
      host_ids all;
      for (const auto& [id, address] : host_.links->addresses()) all.insert(id);
      hosts_.survey(all, "", request_timeout / 2,
                    std::bind_front(&manager::on_survey, this, runner_.queue().running()));
    });
  }

  void on_survey(const std::map<std::string, replica_move>& running, host_survey survey) {
    if (!survey.has_answered(host_.id)) return end_pass();
    for (const auto& host : cluster_map_.hosts())
      known_since_.try_emplace(node_id(host.id()), now());
    drop_estranged_hosts(survey);
    introduce_new_disks(survey);
    for (const auto& [id, reply] : survey.replies) surveyed_replicas_ += reply.replicas_size();
    auto seen = reader_.read({survey, hosts_heard_of(survey), cluster_map_,
                              [this](node_id id) { return silence_of(id); }},
                             now());
    seen.cluster.running = running;
    seen.cluster.first_group = system_group;
    for (auto& [id, host] : seen.cluster.hosts)
      host.is_resting = runner_.queue().is_resting(id, now());
    const auto next = plan_moves(seen.cluster);
    const auto groups = review_groups(cluster_map_, seen.cluster, next, own_catalog());
    hand_over_if_cut_off(seen.cluster);
    start_moves(next);
    jobs_.run_next(groups.jobs);
    auto news = announcement_of(
        {cluster_map_.paused(), seen, next, groups, runner_.queue(), jobs_.failures()}, now());
    const propose update{.commands = changes_of_cluster_map(seen, groups)};
    if (update.commands.empty()) return announce(std::move(news));
    // The planner's own entries cause no further pass.
    seen_index_ += update.commands.size();
    // The other founders learn a new id from pulses, and store it at the next survey.
    if (host_.links->identity()->cluster_map_id() == 0)
      return ask_system_group(update, [this] { end_pass(); });
    ask_system_group(update, [this, news] { announce(news); });
  }

  // A planner cannot repair a group whose leader it does not reach. A new link takes a few passes.
  void hand_over_if_cut_off(const cluster_state& cluster) {
    constexpr int passes_to_connect = 4;
    const auto missed_by = [&](node_id id) {
      const auto& h = cluster.hosts.at(id);
      return h.life == liveness::up && system_members_.may_lead(id) ? h.unreached.size() : SIZE_MAX;
    };
    const auto own = std::ranges::find(cluster.groups, system_group, &group_state::name);
    if (own == cluster.groups.end() || own->voters.empty()) return;
    const auto best = std::ranges::min(own->voters, {}, missed_by);
    passes_cut_off_ = missed_by(best) < missed_by(host_.id) ? passes_cut_off_ + 1 : 0;
    if (passes_cut_off_ >= passes_to_connect)
      hosts_.ask(host_.id, {.command = transfer{best}, .group = id_of_group(system_group)},
                 [](const admin_reply&) {});
  }

  // A pause stops the planner's own moves, and not those that an operator asks for.
  void start_moves(plan next) {
    const auto is_paused = [this](const replica_move& m) {
      return cluster_map_.paused() && m.why != move_reason::wish;
    };
    for (const auto& [group, m] : runner_.queue().running())
      if (is_paused(m)) next.to_cancel.insert(group);
    for (const auto& group : next.to_cancel) runner_.cancel(group);
    std::erase_if(next.moves, is_paused);
    runner_.set_waiting(next.moves);
  }

  void announce(proto::Announcement news) {
    cluster_map_.clear_groups();
    cluster_map_.set_generation(generation_);
    *news.mutable_cluster_map() = cluster_map_;
    news.set_planner(host_.id.value);
    TROUPE_EVENT(debug) << "the planner announces " << news.ShortDebugString();
    proto::HostRequest request;
    *request.mutable_announce() = std::move(news);
    for (const auto& host : request.announce().hosts()) tell(node_id(host.id()), request);
    end_pass();
  }

  // The next pass repeats what does not arrive.
  void tell(node_id id, const proto::HostRequest& request) {
    hosts_.ask(id, to_admin_request(request, std::chrono::seconds(1)), [](const admin_reply&) {});
  }

  // -- the survey --

  // A host that has just joined has had no time to answer, however long this one has run.
  duration silence_of(node_id id) const {
    const auto context = host_.context.lock();
    const auto since = known_since_.contains(id) ? known_since_.at(id) : host_.started;
    return context ? now() - std::max(context->pulses.last(id), since) : duration();
  }

  // Hosts of an earlier cluster at the same addresses count as down.
  void drop_estranged_hosts(host_survey& survey) const {
    std::erase_if(survey.replies,
                  [&](const auto& host) { return survey.are_estranged(host_.id, host.first); });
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

  // A host that has lost its disk and kept its id gets replicas again, so hosts and clients must
  // trust its new data directory.
  void introduce_new_disks(const host_survey& survey) {
    for (const auto& [observer, view] : survey.replies) {
      for (const auto& met : view.met()) {
        const auto own = survey.replies.find(node_id(met.id()));
        if (own == survey.replies.end() || own->second.cluster_map_id() != cluster_map_.id())
          continue;
        const auto actual = own->second.incarnation();
        if (actual == 0 || met.incarnation() == actual) continue;
        proto::HostRequest request;
        request.mutable_remember()->set_id(met.id());
        request.mutable_remember()->set_incarnation(actual);
        tell(observer, request);
      }
    }
  }

  // -- the cluster map --

  catalog_facts own_catalog() const {
    const auto was_removed = [this](const std::string& name, uint64_t generation) {
      const auto own = host_.replicas->find(name);
      return own && own->record.state() == proto::Group::REMOVED &&
             own->record.generation() >= generation;
    };
    return {was_removed,
            [this](const std::string& kind) { return host_.permanent_kinds.contains(kind); }};
  }

  // A drain ends when its host has left the list, so a host that returns later is used again.
  frames changes_of_cluster_map(const cluster_reader::reading& seen,
                                const group_review& groups) const {
    frames commands;
    proto::ClusterMapCommand command;
    if (auto hosts = changes_of_hosts(seen)) {
      *command.mutable_update() = *std::move(hosts);
      commands.add(command.SerializeAsString());
    }
    *command.mutable_records() = groups.changes;
    if (groups.changes.ByteSizeLong() != 0) commands.add(command.SerializeAsString());
    for (const auto id : cluster_map_.drained()) {
      command.set_undrain(id);
      if (find_host(cluster_map_, node_id(id)) == nullptr)
        commands.add(command.SerializeAsString());
    }
    return commands;
  }

  // The cluster map of a cluster that has moved, or of a copy, has the addresses of the original.
  // Its hosts are entered anew as they answer.
  std::optional<proto::ClusterMapCommand::Update> changes_of_hosts(
      const cluster_reader::reading& seen) const {
    const auto context = host_.context.lock();
    const auto* own = find_host(cluster_map_, host_.id);
    const bool is_outdated = context && context->relocated && own != nullptr &&
                             own->address() != seen.cluster.hosts.at(host_.id).address;
    auto changes = is_outdated ? changes_to({}, seen) : changes_to(cluster_map_, seen);
    if (!changes) return std::nullopt;
    if (is_outdated)
      for (const auto& host : cluster_map_.hosts()) changes->add_gone(host.id());
    changes->set_id(host_.own_or_new_cluster_id());
    return changes;
  }

  handle::pointer self_;
  const host_parts host_;
  core::membership system_members_;
  host_asker hosts_{self_, host_};
  move_runner runner_{self_, hosts_};
  group_jobs jobs_{host_};
  cluster_reader reader_{host_.replace_after};
  std::map<node_id, instant> known_since_;  // also noted while another host is the planner
  alarm tick_;
  instant next_pass_;
  int passes_cut_off_ = 0;

  // Of the current or last pass.
  bool is_in_pass_ = false;
  server_actor system_server_;
  uint64_t generation_ = 0;
  log_index seen_index_;
  proto::ClusterMap cluster_map_;
  int64_t surveyed_replicas_ = 0;
};

}  // namespace

// Planning for thousands of groups takes too long for a thread that other actors need.
void start_manager(const host_parts& host) {
  const auto spawned = spawn_at<manager>(*host.system, {.pool = pool_of(*host.system, 1)}, host);
  lifetime::escalate(caf::actor_cast<caf::actor>(spawned), host.root);
}

}  // namespace troupe::planning
