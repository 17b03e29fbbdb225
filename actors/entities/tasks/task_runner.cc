#include "actors/entities/tasks/task_runner.h"

#include <algorithm>
#include <utility>

#include "actors/entities/tasks/hosted_worker.h"
#include "actors/protocol/messages/alarm.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/protocol/recorder/crash_signals.h"
#include "actors/runtime/compat/actor.h"

namespace troupe::entity_detail {
namespace {

class task_runner : public compat::event_actor {
 public:
  task_runner(caf::actor_config& config, std::weak_ptr<worker_board> board)
      : compat::event_actor(config), board_(std::move(board)) {}

  const char* name() const override { return "task_runner"; }

  caf::behavior make_behavior() override {
    lifetime::manage(this);
    threads_.emplace(address());
    set_down_handler([this](const caf::down_msg& m) {
      for (auto& [type, worker] : workers_) worker.on_actor_exit(m);
      advance();
    });
    return {[this](const serve_worker& m) { serve(m.worker); },
            [this](const add_courier& m) { add(m.courier); },
            [this](const tasks_wait& m) {
              missed_.insert(m.type);
              advance();
            },
            [this](const attempt_order& m) {
              workers_.at(m.attempt->type).on_order(m, admitted_now());
              advance_soon();
            },
            [this](const wake&) {
              is_about_to_advance_ = false;
              advance();
            },
            [this](worker_result& m) { on_result(std::move(m)); },
            [this](const drain_tasks& m) {
              drain(m);
              advance();
            },
            [this](const tick& t) {
              if (alarm_.on_tick(this, t)) advance();
            }};
  }

  // The actor system waits for the workers that are actors, so this drops them.
  void on_exit() override {
    for (const auto& [type, worker] : workers_)
      for (const auto& [number, run] : worker.queue().running()) run.attempt->should_stop = true;
    for (const auto& courier : std::exchange(couriers_, {}))
      caf::anon_send_exit(courier, caf::exit_reason::kill);
    workers_.clear();
    news_ = {};
    threads_.reset();
    drain_.reset();
    crash_watch_ = nullptr;
  }

 private:
  struct draining {
    instant began;
    drain_tasks order;
    std::optional<instant> ended = {};  // when no attempt was running any more
  };

  bool any_worker(const auto& holds) const {
    return std::ranges::any_of(workers_, [&](const auto& w) { return holds(w.second); });
  }

  // -- messages --

  void serve(const std::shared_ptr<const task_worker>& worker) {
    const auto has_task = [this](const caf::actor& actor) {
      return any_worker([&](const hosted_worker& w) {
        return w.queue().unanswered() != 0 && w.worker()->actor == actor;
      });
    };
    const hosted_worker::runner link{this, &*threads_, has_task,
                                     std::bind_front(&task_runner::on_result, this)};
    if (const auto [at, is_new] = workers_.try_emplace(worker->type, link, worker); !is_new)
      at->second.replace(worker);
    if (worker->actor) monitor(worker->actor);
    advance();
  }

  void add(const caf::actor_addr& address) {
    const auto courier = caf::actor_cast<caf::actor>(address);
    if (!courier) return;
    std::erase_if(couriers_, [](const auto& a) { return !caf::actor_cast<caf::actor>(a); });
    couriers_.push_back(address);
    if (drain_)
      send(courier, drain_tasks{});
    else
      send(courier, news_);
  }

  void tell_couriers(const auto& message) {
    for (const auto& address : couriers_)
      if (const auto courier = caf::actor_cast<caf::actor>(address)) send(courier, message);
  }

  void on_result(worker_result m) {
    auto& worker = workers_.at(m.attempt->type);
    worker.on_result(std::move(m));
    advance_soon();
  }

  // -- the end of the process --

  void drain(const drain_tasks& m) {
    drain_ = {drain_ ? drain_->began : clock().now(), m};
    tell_couriers(m);
  }

  // A function that was told to stop gets a moment to return.
  void continue_drain() {
    constexpr std::chrono::seconds time_to_return(1);
    const auto now = clock().now();
    for (auto& [type, worker] : workers_)
      if (now - drain_->began >=
          std::min(drain_->order.timeout, worker.worker()->options.stop_timeout))
        worker.abandon_running();
    if (any_worker([](const hosted_worker& w) { return !w.queue().running().empty(); })) return;
    drain_->ended = drain_->ended.value_or(now);
    if (now >= *drain_->ended + time_to_return || !has_work()) drain_->order.token = nullptr;
  }

  // The process ends when the couriers have logged it.
  void report_crash() {
    std::vector<attempt_ptr> attempts;
    for (auto& [type, worker] : workers_) worker.take_running(attempts);
    hosted_worker::blame(this, attempts);
    drain({.token = hold_process()});
    drain_->order.token = nullptr;
    has_crashed_ = true;
  }

  // -- each message ends here --

  // Attempts begin and end in bursts, so this waits for the messages that are in the mailbox.
  void advance_soon() {
    if (!std::exchange(is_about_to_advance_, true)) send(this, wake{});
  }

  void advance() {
    if (crash_watch_ && !has_crashed_ && has_crashed_outside_machines()) report_crash();
    for (auto& [type, worker] : workers_) worker.expire();
    if (drain_) continue_drain();
    publish();
    feed_workers();
    set_alarm();
  }

  void publish() {
    worker_news news;
    worker_board::status status;
    for (const auto& [type, worker] : workers_) {
      const auto& [same, problem] = news.all[type] = {worker.worker(), worker.problem()};
      if (problem.empty()) missed_.erase(type);
      if (worker.is_missing()) missed_.insert(type);
      if (status.failure.empty()) status.failure = worker.failure();
    }
    status.missing = missed_;
    if (news != news_) tell_couriers(news_ = std::move(news));
    if (const auto board = board_.lock()) board->post(std::move(status));
  }

  // Types may share an actor, so the one that has waited longest comes first.
  void feed_workers() {
    std::multimap<instant, hosted_worker*> by_last_begin;
    for (auto& [type, worker] : workers_)
      by_last_begin.emplace(worker.queue().last_begin(), &worker);
    for (const auto& [last_begin, worker] : by_last_begin) {
      if (drain_ || !news_.all.at(worker->worker()->type).problem.empty()) {
        worker->return_waiting();
        continue;
      }
      if (worker->queue().has_ready() && !crash_watch_) crash_watch_ = watch_for_crashes();
      worker->begin_ready();
      for (bool has_room = true; has_room;) has_room = worker->give_turn(admitted_now());
    }
  }

  // The host runs one suspect at a time. One that must run alone waits for all others to end.
  attempt_queue::admitted admitted_now() const {
    using enum attempt_queue::admitted;
    attempt_ptr suspect;
    bool has_active = false, must_isolate = false;
    for (const auto& [type, worker] : workers_) {
      if (!suspect) suspect = worker.queue().active_suspect();
      has_active |= worker.queue().has_active();
      must_isolate |= worker.queue().has_one_to_run_alone();
    }
    if (must_isolate) return has_active ? none : one_alone;
    if (suspect) return suspect->runs_alone() ? none : ordinary;
    return ordinary_or_suspect;
  }

  bool has_work() const {
    return any_worker([](const hosted_worker& w) {
      return !w.queue().running().empty() || (w.is_function() && !w.queue().overdue().empty());
    });
  }

  // A signal handler can send no message.
  void set_alarm() {
    constexpr std::chrono::milliseconds crash_interval(100);
    for (const auto& [type, worker] : workers_)
      if (const auto at = worker.next_look()) alarm_.set_by(this, *at);
    if (has_work())
      alarm_.set_by(this, clock().now() + crash_interval);
    else
      crash_watch_ = nullptr;
  }

  const std::weak_ptr<worker_board> board_;
  std::optional<worker_threads> threads_;
  std::map<type_hash, hosted_worker> workers_;
  worker_board::task_types missed_;
  worker_news news_;
  std::vector<caf::actor_addr> couriers_;
  bool is_about_to_advance_ = false;
  alarm alarm_;
  std::optional<draining> drain_;
  std::shared_ptr<void> crash_watch_;
  bool has_crashed_ = false;
};

}  // namespace

caf::actor task_runner_of(caf::actor_system& system, const std::shared_ptr<worker_board>& board) {
  return board->runner(
      [&] { return system.spawn<compat::quick<task_runner>>(std::weak_ptr(board)); });
}

}  // namespace troupe::entity_detail
