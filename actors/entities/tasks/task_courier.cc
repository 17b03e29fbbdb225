#include "actors/entities/tasks/task_courier.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "actors/entities/tasks/open_attempts.h"
#include "actors/entities/tasks/task_runner.h"
#include "actors/entities/tasks/task_worker.h"
#include "actors/hosts/group_kind.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/courier.h"
#include "actors/programs/sessions/server_rotation.h"
#include "caf/actor_system.hpp"
#include "caf/send.hpp"
#include "proto/check.h"

namespace troupe::entity_detail {
namespace {

// The destinations of the delivery_loop are these two, and the name of each type that must wait.
constexpr char results_of_tasks[] = "the results of tasks";
constexpr char attempts_of_tasks[] = "the attempts of tasks";

// Tasks that have failed together are spread out, by their ids.
uint64_t backoff_ms(const task_options& o, uint64_t earlier_failures, const std::string& id) {
  const auto longest = timer_delay::of(o.longest_backoff).ms;
  auto ms = timer_delay::of(o.first_backoff).ms;
  for (; earlier_failures > 0 && ms < longest; --earlier_failures) ms *= 2;
  ms = std::min(ms, longest);
  return ms - codec::hash_of(id) % (ms / 4 + 1);
}

class task_courier : public courier {
 public:
  task_courier(caf::actor_config& config, raft node, leader_id leadership, caf::actor runner,
               const shard_program* program, std::shared_ptr<entity_metrics> metrics)
      : courier(config, std::move(node), program->description(), std::chrono::milliseconds(200)),
        shard_(*program),
        runner_(std::move(runner)),
        metrics_(std::move(metrics)),
        last_attempt_{
            codec::hash_of(codec::encode(std::pair(leadership.in.value, node_.id().value)))} {
    used_types results;
    for (const auto& [id, m] : shard_.messages()) {
      if (m.task == 0) continue;
      task_types_.push_back(id);
      results[id] = {program_.types.messages.at(id).result};
    }
    result_types_ = codec::encode(results);
  }

  // The name is that of its standing query too, which must not replace that of a later courier.
  const char* name() const override { return is_retired() ? "old_task_courier" : "task_courier"; }

  caf::behavior make_behavior() override {
    start();
    send(runner_, add_courier{address()});
    return {[this](const wake&) { on_wake(); }, [this](const tick& t) { on_tick(t); },
            [this](worker_news& m) { on_news(std::move(m)); },
            [this](attempt_event& m) { on_event(std::move(m)); },
            [this](const drain_tasks& m) { retire(m.token); }};
  }

  void on_exit() override {
    courier::on_exit();
    for (const auto task : attempts_.tasks()) attempts_.close(task);
    workers_.reset();
    servers_.reset();
    tokens_.clear();
  }

 private:
  std::string describe(const std::string& to) const override {
    return to == results_of_tasks || to == attempts_of_tasks ? to : "the tasks " + to;
  }

  // Results come in bursts, so they wait for the messages that are in the mailbox.
  void on_wake() {
    send_reports();
    ask_for_work();
  }

  // -- the workers --

  void on_news(worker_news news) {
    workers_ = std::move(news);
    advance();
  }
  // `type` is that of the wrapper. Empty if its worker takes tasks.
  std::string problem_of_worker(type_hash type) const {
    const auto found = workers_->all.find(shard_.messages().at(type).task);
    return found != workers_->all.end() ? found->second.problem
                                        : "this host has no worker for them (serve_tasks)";
  }
  const task_options& options_of(type_hash type) const {
    return workers_->all.at(shard_.messages().at(type).task).worker->options;
  }

  // Another host that has no worker either finds that out in the same way, and is then left out.
  void on_no_worker(type_hash type, const std::string& problem) {
    const auto& name = shard_.name_of(type);
    if (!loop_.begin_delivery(name)) return;
    fail(name, problem);
    const auto stalls = loop_.stalls();
    if (std::ranges::count(stalls, name, &delivery_loop::stall::to) == 0) return;
    if (clock().now() < next_transfer_) return;
    next_transfer_ = clock().now() + delivery_loop::stall_time;
    const auto task = shard_.messages().at(type).task;
    send(runner_, tasks_wait{task});
    const auto members = node_.metrics().members;
    std::vector<node_id> able;
    for (const auto id : members.voters())
      if (members.may_lead(id) && host_.workers->may_have_worker(id, task)) able.push_back(id);
    if (able.empty()) return;
    const auto to = able[(codec::hash_of(group()) + transfers_++) % able.size()];
    constexpr auto no_more_hops = std::numeric_limits<uint32_t>::max();
    caf::anon_send(node_.server(),
                   admin_request{{}, transfer{to}, delivery_loop::stall_time, no_more_hops});
  }

  // -- due tasks --

  // After the leadership it still learns of the attempts that the last entries have begun.
  std::optional<wanted_work> wanted() const override {
    if (!workers_ || (is_retired() && clock().now() >= last_query_)) return std::nullopt;
    wanted_tasks asked{.running = attempts_.tasks(),
                       .stopping = attempts_.stopping(),
                       .offer = {last_attempt_.courier},
                       .last_begun = last_begun_};
    if (!is_retired()) ask_for_tasks(asked);
    return wanted_work{
        bytes_of({for_shard(shard_request::due_tasks), codec::encode(asked)}),
        is_frozen_ ? error_result(make_error(raft_errc::not_ready)) : result_with(task_batch())};
  }

  // It asks for one task of a type without a worker, to learn whether any waits.
  void ask_for_tasks(wanted_tasks& asked) const {
    const auto failing = loop_.failing();
    for (const auto type : task_types_) {
      const auto count = attempts_.count(type);
      const auto& name = shard_.name_of(type);
      const bool has_worker = problem_of_worker(type).empty();
      const size_t bound = has_worker ? options_of(type).max_running : count + 1;
      asked.wanted[type] = loop_.is_busy(name) ? 0 : bound - std::min(bound, count);
      if (failing.contains(name)) asked.failing.insert(type);
      if (has_worker && failing.empty() && !is_full(type)) asked.offer.max_running[type] = bound;
    }
  }

  // A frozen shard answers `not_ready`.
  bool deliver(std::string_view result) override {
    const auto found = value_in_result<task_batch>(result);
    if (!is_retired()) is_frozen_ = !found && error_in(result) == raft_errc::not_ready;
    if (!found) return is_frozen_;
    for (const auto type : found->idle) loop_.on_idle(shard_.name_of(type));
    for (const auto agenda_id : found->gone) attempts_.close(agenda_id);
    for (const auto agenda_id : found->stopping) attempts_.stop(agenda_id);
    take_begun(found->begun);
    if (is_retired()) return true;
    for (const auto& task : found->orphans) attempts_.claim_orphan(task, next_attempt_id());
    for (const auto& task : found->due) {
      const auto type = type_of_entry(task.entry);
      if (const auto problem = problem_of_worker(type); !problem.empty())
        on_no_worker(type, problem);
      else if (has_room_for(task))
        attempts_.offer(attempt_of(task, next_attempt_id()));
    }
    return true;
  }

  // An older query does not know the attempts that were offered since.
  bool has_room_for(const due_task& task) const {
    const auto type = type_of_entry(task.entry);
    return attempts_.count(type) < options_of(type).max_running &&
           !attempts_.contains(task.agenda_id);
  }

  attempt_id next_attempt_id() { return {last_attempt_.courier, ++last_attempt_.number}; }

  attempt_ptr attempt_of(const due_task& task, attempt_id id) const {
    const auto m = shard_.address(task.entry);
    TROUPE_CHECK(m, "a shard has only tasks that its program can address");
    return attempt_ptr(new task_attempt{address(), id, task.agenda_id, task.failed_attempts,
                                        task.doubts, m->type->task, m->entry.id, m->to.type,
                                        m->from.key, std::string(m->wrapped())});
  }

  // The leader does not know the attempts that wait for their turn.
  void take_begun(const std::vector<due_task>& begun) {
    auto live = attempts_.count_live();
    for (const auto& task : begun) {
      if (task.agenda_id <= last_begun_) continue;
      last_begun_ = task.agenda_id;
      if (attempts_.contains(task.agenda_id)) continue;
      const auto a = attempt_of(task, attempt_id::by_offer_of(last_attempt_.courier));
      if (is_retired() || !problem_of_worker(a->wrapper).empty() ||
          ++live[a->wrapper] > options_of(a->wrapper).max_running)
        attempts_.decline(a);
      else
        attempts_.offer(a);
    }
  }

  // An attempt that is logged in vain costs two more commits.
  bool is_full(type_hash type) const {
    return attempts_.awaits_turn(type) ||
           (full_until_.contains(type) && clock().now() < full_until_.at(type));
  }

  void on_event(attempt_event e) {
    constexpr std::chrono::milliseconds time_without_offer(250);
    if (e.what == attempt_event::kind::not_begun && e.attempt->is_begun_by_leader())
      full_until_[e.attempt->wrapper] = clock().now() + time_without_offer;
    if (e.result.empty())
      attempts_.on_event(e);
    else
      on_result(std::move(e));
    advance();
  }

  void on_result(attempt_event e) {
    const auto& a = *e.attempt;
    const auto& o = options_of(a.wrapper);
    const bool is_value = e.result.starts_with(value_follows);
    if (e.result.size() > shard_.at(a.owner).limits.task_result_bytes)
      e.result = is_value ? "" : error_result(make_error(raft_errc::too_large));
    task_report report{a.agenda_id, a.failed_attempts, std::move(e.result),
                       backoff_ms(o, a.failed_attempts, a.task_id),
                       o.max_attempts != 0 && a.failed_attempts + 1 >= o.max_attempts};
    const bool is_taken = attempts_.on_result(e, std::move(report));
    if (is_taken && metrics_ && e.what != attempt_event::kind::late_result)
      metrics_->count_handler(a.wrapper, a.owner, e.took, !is_value);
  }

  // -- the log --

  void resume_deliveries() override {
    if (is_retired() && !linger()) return quit();
    send_changes();
  }

  void send_changes() {
    if (loop_.is_busy(attempts_of_tasks)) return;
    attempt_changes batch{attempts_.changes()};
    if (batch.all.empty() || !loop_.begin_delivery(attempts_of_tasks)) return;
    batch.has_all_hosts = has_all_hosts();
    auto command = only({for_shard(shard_request::task_attempts), codec::encode(batch)});
    write_checked(server_for(attempts_of_tasks), attempts_of_tasks, std::move(command),
                  [this, sent = std::move(batch.all)](std::string_view result) {
                    on_logged(sent, value_in_result<attempt_receipt>(result));
                  });
  }

  void on_logged(const std::vector<attempt_change>& sent,
                 const std::optional<attempt_receipt>& receipt) {
    if (!receipt) return fail(attempts_of_tasks, "the answer cannot be read");
    for (const auto& change : sent)
      attempts_.on_logged(change, receipt->refused.contains(change.agenda_id));
    for (const auto type : task_types_) {
      const auto& name = shard_.name_of(type);
      if (!receipt->paused.contains(type)) {
        if (problem_of_worker(type).empty()) loop_.on_idle(name);
      } else if (loop_.begin_delivery(name)) {
        fail(name, "they pause, since their worker has crashed; see `ctl tasks`");
      }
    }
    finish(attempts_of_tasks);
  }

  // A frozen shard takes no report.
  void send_reports() {
    if (is_frozen_ || loop_.is_busy(results_of_tasks)) return;
    const task_reports batch{attempts_.next_reports(), result_types_};
    if (batch.all.empty() || !loop_.begin_delivery(results_of_tasks)) return;
    write_checked(server_for(results_of_tasks), results_of_tasks,
                  only({for_shard(shard_request::task_results), codec::encode(batch)}),
                  [this, sent = batch.all.size()](std::string_view result) {
                    on_receipt(sent,
                               value_in_result<task_receipt>(result).value_or(task_receipt()));
                  });
  }

  // An obstacle may last for hours. The results wait that long, but a host that stops does not.
  void on_receipt(size_t sent, const task_receipt& receipt) {
    attempts_.on_receipt(sent, receipt);
    if (receipt.obstacle.empty()) return finish(results_of_tasks);
    last_work_ = clock().now();
    if (!attempts_.has_running()) tokens_.clear();
    fail(results_of_tasks, receipt.obstacle);
  }

  // A shard that takes no writes must not keep the worker from the tasks of the others.
  void on_failed(const std::string& to) override {
    if (to == attempts_of_tasks) attempts_.take_back_claims();
    if (servers_ && positions_.contains(to)) servers_->on_failure(positions_.at(to));
  }

  bool has_all_hosts() const {
    const auto voters = node_.board()->read([](const metrics& m) { return m.members.voters(); });
    return std::ranges::all_of(
        voters, [this](node_id id) { return id == node_.id() || host_.workers->is_well(id); });
  }

  // -- after the leadership --

  bool is_retired() const { return next_renewal_.has_value(); }
  const std::string& group() const { return node_.board()->group_name(); }

  void retire(std::shared_ptr<void> token) {
    tokens_.push_back(std::move(token));
    if (!is_retired()) {
      next_renewal_ = last_work_ = clock().now();
      last_query_ = clock().now() + std::chrono::seconds(1);
      is_frozen_ = false;
      attempts_.take_back_unbegun();
      find_servers();
    }
    advance();
  }

  // The replica may be about to leave this host.
  void find_servers() {
    if (!host_.servers_of) return;
    const auto find = [this] { return host_.servers_of(group()); };
    if (auto found = find(); !found.empty()) servers_.emplace(std::move(found), find);
  }

  peer_actor server_for(const std::string& to) {
    if (!servers_) return node_.server();
    positions_[to] = servers_->position();
    return servers_->current();
  }

  // Returns false when no result can come any more, or the shard has taken none for too long. A
  // host that stops does not wait for late results.
  bool linger() {
    constexpr std::chrono::milliseconds renewal_interval(attempt_changes::lease_ms / 6);
    constexpr std::chrono::seconds time_to_log(30);
    const auto now = clock().now();
    if (attempts_.is_settled() || attempts_.has_running()) last_work_ = now;
    if (attempts_.is_settled()) {
      tokens_.clear();
      if (!attempts_.awaits_late_result() && now >= last_query_) return false;
    }
    if (now >= *next_renewal_) {
      next_renewal_ = now + renewal_interval;
      attempts_.renew();
    }
    advance_at(*next_renewal_);
    return now < last_work_ + time_to_log && (servers_ || !node_.board()->ended());
  }

  const shard_program& shard_;
  const other_groups_of_host host_ = node_.extension<other_groups_of_host>();
  const caf::actor runner_;
  const std::shared_ptr<entity_metrics> metrics_;
  attempt_id last_attempt_;
  std::vector<type_hash> task_types_;  // of the wrappers
  std::string result_types_;
  std::optional<worker_news> workers_;
  open_attempts attempts_{[this](attempt_order m) { caf::anon_send(runner_, std::move(m)); }};
  uint64_t last_begun_ = 0;  // as in wanted_tasks
  std::map<type_hash, instant> full_until_;
  bool is_frozen_ = false;
  instant next_transfer_ = instant::min();
  uint64_t transfers_ = 0;
  // These are for the time after the leadership.
  std::optional<instant> next_renewal_;
  instant last_work_, last_query_;
  std::optional<server_rotation> servers_;
  std::map<std::string, size_t> positions_;  // at which each delivery was sent
  std::vector<std::shared_ptr<void>> tokens_;
};

}  // namespace

void attach_task_courier(raft node, const shard_program& program,
                         std::shared_ptr<entity_metrics> metrics) {
  if (std::ranges::all_of(program.messages(), [](const auto& m) { return m.second.task == 0; }))
    return;
  node.on_cluster_leader_change([node, &program, metrics = std::move(metrics),
                                 running = caf::actor()](leader_id, leader_id now) mutable {
    if (running) caf::anon_send(std::exchange(running, nullptr), drain_tasks{});
    if (now.node != node.id()) return;
    auto& system = node.server().home_system();
    if (auto runner = task_runner_of(system, node.extension<other_groups_of_host>().workers))
      running = system.spawn<compat::quick<task_courier>>(node, now, std::move(runner), &program,
                                                          metrics);
  });
}

}  // namespace troupe::entity_detail
