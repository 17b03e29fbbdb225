#include "actors/entities/outside/task_courier.h"

#include <algorithm>
#include <deque>
#include <utility>

#include "actors/entities/program/shard_requests.h"
#include "actors/replicated/effects/courier.h"
#include "actors/replicated/effects/couriers.h"
#include "actors/replicated/types/own_request.h"
#include "caf/actor_system.hpp"
#include "proto/check.h"

namespace troupe::entity_detail {
namespace {

// The destinations of the delivery_loop are this one, and the name of each type that has no worker.
constexpr char results_of_tasks[] = "the results of tasks";

// Tasks that have failed together are spread out, by their ids.
uint64_t backoff_ms(const task_options& o, uint64_t earlier_failures, const std::string& id) {
  const auto longest = timer_delay::of(o.longest_backoff).ms;
  auto ms = timer_delay::of(o.first_backoff).ms;
  for (; earlier_failures > 0 && ms < longest; --earlier_failures) ms *= 2;
  ms = std::min(ms, longest);
  return ms - codec::hash_of(id) % (ms / 4 + 1);
}

class task_courier final : public courier {
 public:
  task_courier(caf::actor_config& config, raft node, const shard_program* program,
               std::shared_ptr<const task_workers> workers, std::shared_ptr<entity_metrics> metrics)
      : courier(config, std::move(node), program->description(), std::chrono::milliseconds(200)),
        shard_(*program),
        workers_(std::move(workers)),
        metrics_(std::move(metrics)) {
    used_types results;
    for (const auto& [id, m] : shard_.messages()) {
      if (m.task == 0) continue;
      running_[id] = {};
      results[id] = {program_.types.messages.at(id).result};
    }
    result_types_ = codec::encode(results);
  }

  const char* name() const override { return "task_courier"; }

 private:
  std::string describe(const std::string& to) const override {
    return to == results_of_tasks ? to : "the tasks " + to;
  }
  std::optional<task_worker> worker_for(type_hash type) const {
    return workers_->find(shard_.messages().at(type).task);
  }

  // It asks for one task of a type without a worker, to learn whether any waits.
  std::optional<wanted_work> wanted() const override {
    wanted_tasks asked;
    const auto failing = loop_.failing();
    for (const auto& [type, agenda_ids] : running_) {
      const auto& name = shard_.name_of(type);
      const auto worker = worker_for(type);
      const size_t bound = worker ? worker->options.max_running : loop_.is_busy(name) ? 0 : 1;
      asked.wanted[type] = bound - std::min(bound, agenda_ids.size());
      asked.running.insert(agenda_ids.begin(), agenda_ids.end());
      if (failing.contains(name)) asked.failing.insert(type);
    }
    return wanted_work{
        bytes_of({for_shard(shard_request::due_tasks), codec::encode(asked)}),
        is_frozen_ ? error_result(make_error(raft_errc::not_ready)) : result_with(task_batch())};
  }

  // A frozen shard answers `not_ready`.
  bool deliver(std::string_view result) override {
    const auto found = value_in_result<task_batch>(result);
    is_frozen_ = !found && error_in(result) == raft_errc::not_ready;
    if (!found) return is_frozen_;
    for (const auto type : found->idle) loop_.on_idle(shard_.name_of(type));
    for (const auto& task : found->due) {
      const auto m = shard_.address(task.entry);
      TROUPE_CHECK(m, "a shard has only tasks that its program can address");
      const auto& name = shard_.name_of(m->entry.id);
      if (const auto worker = worker_for(m->entry.id)) {
        loop_.on_idle(name);
        begin_attempt(task, *m, *worker);
      } else if (loop_.begin_delivery(name)) {
        fail(name, "this host has no worker for them (serve_tasks)");
      }
    }
    return true;
  }

  // An older query does not know the attempts that have begun since.
  void begin_attempt(const due_task& task, const addressed_message& m, const task_worker& worker) {
    const auto& o = worker.options;
    auto& agenda_ids = running_[m.entry.id];
    if (agenda_ids.size() >= o.max_running || !agenda_ids.insert(task.agenda_id).second) return;
    const task_report report{task.agenda_id, task.failed_attempts, "",
                             backoff_ms(o, task.failed_attempts, m.from.key),
                             o.max_attempts != 0 && task.failed_attempts + 1 >= o.max_attempts};
    const auto on_result = [this, report, type = m.entry.id, owner = m.to.type,
                            began = clock().now()](std::string result) {
      if (metrics_)
        metrics_->count_handler(type, owner, clock().now() - began,
                                !result.starts_with(value_follows));
      if (result.size() > entity_limits::task_bytes)
        result =
            result.starts_with(value_follows) ? "" : error_result(make_error(raft_errc::too_large));
      reports_.emplace_back(report).result = std::move(result);
      resume_deliveries();
    };
    worker.ask(this, worker, m.from.key, m.wrapped(), on_result);
  }

  // A task counts as running until the log has its report, which bounds the reports. A frozen
  // shard takes none.
  void resume_deliveries() override {
    constexpr size_t full_batch = 1 << 20;
    if (reports_.empty() || is_frozen_ || !loop_.begin_delivery(results_of_tasks)) return;
    task_reports batch{{}, result_types_};
    for (size_t bytes = 0; bytes < full_batch && batch.all.size() < reports_.size();)
      bytes += cost_of(batch.all.emplace_back(reports_[batch.all.size()]).result);
    write_checked(node_.server(), results_of_tasks,
                  only({for_shard(shard_request::task_results), codec::encode(batch)}),
                  [this, sent = batch.all.size()](std::string_view result) {
                    on_receipt(sent,
                               value_in_result<task_receipt>(result).value_or(task_receipt()));
                  });
  }

  // A report that must wait goes behind the others. Its task does not run again meanwhile.
  void on_receipt(size_t sent, const task_receipt& receipt) {
    TROUPE_CHECK(sent <= reports_.size(), "a report stays until the log has it");
    for (; sent > 0; --sent, reports_.pop_front())
      if (!receipt.taken.contains(reports_.front().agenda_id))
        reports_.push_back(std::move(reports_.front()));
    for (auto& [type, agenda_ids] : running_)
      for (const auto id : receipt.taken) agenda_ids.erase(id);
    if (!receipt.obstacle.empty()) return fail(results_of_tasks, receipt.obstacle);
    finish(results_of_tasks);
  }

  const shard_program& shard_;
  const std::shared_ptr<const task_workers> workers_;
  const std::shared_ptr<entity_metrics> metrics_;
  std::string result_types_;
  std::map<type_hash, std::set<uint64_t>> running_;
  std::deque<task_report> reports_;
  bool is_frozen_ = false;
};

}  // namespace

// These two drop a worker only after the mutex, since its state may hold the last handle of the
// host.
bool task_workers::add(task_worker worker) {
  const std::lock_guard lock(mutex_);
  const bool was_empty = all_.empty();
  std::swap(all_[worker.type], worker);
  return was_empty;
}

void task_workers::clear() {
  decltype(all_) dropped;
  const std::lock_guard lock(mutex_);
  dropped.swap(all_);
}

std::optional<task_worker> task_workers::find(type_hash task) const {
  const std::lock_guard lock(mutex_);
  return all_.contains(task) ? std::optional(all_.at(task)) : std::nullopt;
}

void attach_task_courier(raft node, const shard_program& program,
                         std::shared_ptr<const task_workers> workers,
                         std::shared_ptr<entity_metrics> metrics) {
  if (std::ranges::all_of(program.messages(), [](const auto& m) { return m.second.task == 0; }))
    return;
  attach_courier(std::move(node), [&program, workers = std::move(workers),
                                   metrics = std::move(metrics)](const raft& leader) {
    return leader.server().home_system().spawn<task_courier>(leader, &program, workers, metrics);
  });
}

}  // namespace troupe::entity_detail
