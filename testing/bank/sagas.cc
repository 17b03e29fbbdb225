#include "testing/bank/sagas.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "actors/entities/tasks/task_courier.h"
#include "actors/entities/tasks/task_runner.h"
#include "actors/protocol/messages/task_messages.h"
#include "actors/replicated/couriers.h"
#include "testing/bank/actor_guests.h"
#include "testing/bank/entity_stores.h"
#include "testing/bank/saga_program.h"
#include "testing/simulator/cluster/scenario.h"

namespace troupe::sim {
namespace {

class saga_callers final : public actor_guests {
 public:
  saga_callers()
      : actor_guests(entity_detail::shard_description<sagas::record, workflow<sagas::saga>>()) {}

  void adapt(scenario& plan, dice chance) override {
    adapt_to_two_groups(plan, chance);
    plan.cluster.guest = [this](node_id /*id*/) { return stores_.make_machine(program()); };
    // A request first waits until the evaluation before it is committed.
    plan.syncs_per_request *= 2;
    plan.small_disks.clear();                          // none would hold one large value
    plan.time_for_backlog = std::chrono::seconds(30);  // for undo steps that are repeated
    stores_.seed(chance.any());
  }
  bool served() const override { return actor_guests::served() && stores_.have_settled(); }
  bool at_rest() const override { return open_runs_ == 0 && open_requests() == 0; }

 private:
  using milliseconds = std::chrono::milliseconds;

  void inspect_all_groups() override {
    compare_digests(where().nodes);
    attempts_.clear();
    for (const auto& [run, of_tasks] : tasks_) check(run, of_tasks);
  }

  void start_clients() override {
    stores_.begin(where());
    runs_ = open_two_shards(entity_detail::handle_description<workflow<sagas::saga>>::get());
    records_ = open_two_shards(entity_detail::handle_description<sagas::record>::get());
    go_on();
  }

  void attend(raft replica) override {
    add_shards_as_call_targets(replica, sagas::saga::shard_count);
    attach_couriers(system(), replica, program(), nullptr);
    if (!worker_) start_worker();
    const auto& board = replica.extension<other_groups_of_host>().workers;
    if (const auto runner = entity_detail::task_runner_of(system(), board))
      caf::anon_send(runner, entity_detail::serve_worker{worker_});
    attach_task_courier(replica, entity_detail::program_of_shard(program()));
  }

  // All hosts share one worker. An attempt acts at its end, so an undo step could overtake it.
  void start_worker() {
    const auto worker = keep(system().spawn([this](caf::event_based_actor* self) -> caf::behavior {
      const auto begin = [this, self](const std::string& /*id*/, const sagas::act& a) {
        const auto delay = where().chance.between(duration(), milliseconds(40));
        self->delayed_send(self, a.what == sagas::act::kind::undo ? duration() : delay,
                           ++last_attempt_);
        const auto promise = self->make_response_promise<std::string>();
        attempts_.try_emplace(last_attempt_, a, promise);
        return promise;
      };
      return {begin, [this](uint64_t number) { end_attempt(number); }};
    }));
    worker_ =
        std::make_shared<entity_detail::task_worker>(entity_detail::task_worker::of<sagas::act>(
            worker, {.first_backoff = milliseconds(10), .max_attempts = 2}));
  }

  void end_attempt(uint64_t number) {
    auto attempt = attempts_.extract(number);
    if (!attempt) return;  // the guests have left
    auto& [a, promise] = attempt.mapped();
    if (a.fails || where().chance.chance(0.2)) {
      promise.deliver(make_error(raft_errc::busy));
      return;
    }
    tasks_[a.run].add(a);
    promise.deliver(std::string(a.answer_bytes, 'a'));
  }

  void go_on() {
    stores_.follow_faults();
    if (where().calm) replace_slow_disks();
    call_after(where().chance.between(duration(), milliseconds(100)), [this] { go_on(); });
    if (!where().stopped && open_runs_ < 6) start_run();
  }

  void start_run() {
    auto& chance = where().chance;
    ++open_runs_;
    const auto key = std::to_string(++last_run_);
    const sagas::saga input{chance.any(), 0, std::string(sagas::draw_size(chance), 'i')};
    const auto send_later = [=, this, &chance](auto m) {
      call_after(chance.between(duration(), milliseconds(200)), [=, this] { send_write(key, m); });
    };
    send_write(key, input, [=, this, &chance](bool has_started) {
      if (!has_started) return static_cast<void>(--open_runs_);
      await_end(key);
      if (chance.chance(0.4)) send_later(cancel_workflow{});
      if (chance.chance(0.4)) send_later(sagas::note{std::string(sagas::draw_size(chance), 'n')});
    });
  }

  // A value may be too large, and a run may have ended or be erased.
  template <class M>
  void send_write(
      const std::string& key, const M& m,
      const std::function<void(bool is_taken)>& then = [](bool /*is_taken*/) {}) {
    const auto on_error = [=, this, present = presence()](const caf::error& e) {
      if (!*present) return;
      if (e == raft_errc::read_only || e == raft_errc::not_ready || e == raft_errc::busy)
        return call_after(milliseconds(100), [=, this] { send_write(key, m, then); });
      const auto status = http_status_in(e);
      const bool needs_open_run = std::same_as<M, cancel_workflow> || std::same_as<M, sagas::note>;
      if (status != 413 && !(needs_open_run && (status == 404 || status == 409)) &&
          !(std::same_as<M, retry_workflow> && status == 409 &&
            !to_text(e).contains("only a failed")))
        complain("a caller got " + to_text(e));
      then(false);
    };
    const auto& handle = std::same_as<M, sagas::forget> ? records_ : runs_;
    keep(
        system().spawn([=, to = caf::actor_cast<caf::actor>(handle)](caf::event_based_actor* self) {
          self->request(to, caf::infinite, key, m).then([then] { then(true); }, on_error);
        }));
  }

  void await_end(const std::string& key) {
    const auto on_error = [=, this, present = presence()](const caf::error& e) {
      if (!*present) return;
      if (e == raft_errc::not_ready || e == raft_errc::read_only)
        return call_after(milliseconds(100), [=, this] { await_end(key); });
      if (http_status_in(e) != 410 && http_status_in(e) != 422)
        complain("a waiter got " + to_text(e));
      failed_.insert(key);
      on_end(key);
    };
    const auto waiting =
        untyped::with_wait(caf::actor_cast<caf::actor>(runs_), std::chrono::seconds(3),
                           [](const caf::message&) -> caf::expected<bool> { return true; });
    keep(system().spawn([=, this](caf::event_based_actor* self) {
      self->request(waiting, caf::infinite, key, workflow_result{})
          .then([=, this](const std::string& /*result*/) { on_end(key); }, on_error);
    }));
  }

  void on_end(const std::string& key) {
    count_answer();
    const auto on_record = [=, this](const sagas::record& of_calls) {
      check(key, of_calls);
      find_in_list(key, [=, this](std::optional<run_phase> phase) { repair(key, phase); });
    };
    insist<sagas::record>(records_, on_record, key, sagas::view{});
  }

  // The keys of its children and of later runs may begin with this one.
  void find_in_list(const std::string& key,
                    const std::function<void(std::optional<run_phase>)>& then,
                    const std::string& after = {}) {
    const auto on_page = [=, this](const run_page& page) {
      const auto found = std::ranges::find(page.runs, key, &run_summary::key);
      if (found != page.runs.end()) return then(found->phase);
      return page.next ? find_in_list(key, then, *page.next) : then(std::nullopt);
    };
    insist<run_page>(runs_, on_page, list_runs{.prefix = key, .after = after, .limit = 3});
  }

  // Retries the run that has ended, erases it, or leaves it.
  void repair(const std::string& key, std::optional<run_phase> phase) {
    if (phase < run_phase::finished || (phase != run_phase::finished) != failed_.contains(key))
      complain("the list disagrees with the result of the run " + key);
    if (phase == run_phase::failed && !where().stopped && where().chance.chance(0.6))
      return retry(key);
    if (where().chance.chance(0.7)) return static_cast<void>(--open_runs_);
    send_write(key, erase_workflow{}, [=, this](bool /*is_taken*/) {
      find_in_list(key, [=, this](std::optional<run_phase> left) {
        --open_runs_;
        if (left) complain("the list still has the erased run " + key);
      });
    });
  }

  // The run and its children may act again after their undo steps.
  void retry(const std::string& key) {
    std::erase_if(tasks_, [&](const auto& of_run) {
      const bool is_repeated = of_run.first == key || of_run.first.starts_with(key + "/");
      if (is_repeated) check(of_run.first, of_run.second);
      return is_repeated;
    });
    failed_.erase(key);
    send_write(key, sagas::forget{}, [=, this](bool /*is_taken*/) {
      send_write(key, retry_workflow{}, [=, this](bool is_taken) {
        if (!is_taken) return static_cast<void>(--open_runs_);
        await_end(key);
      });
    });
  }

  void check(const std::string& run, const sagas::record& acts) const {
    if (acts.has_late_act) complain("a step of the run " + run + " has acted after its undo step");
    if (failed_.contains(run) && !acts.standing.empty())
      complain("the run " + run + " has failed, and a step of it is still in effect");
  }

  entity_stores stores_;
  caf::actor_addr runs_, records_;
  std::shared_ptr<const entity_detail::task_worker> worker_;
  std::map<std::string, sagas::record> tasks_;  // by run
  std::map<uint64_t, std::pair<sagas::act, caf::typed_response_promise<std::string>>> attempts_;
  std::set<std::string> failed_;
  uint64_t last_run_ = 0, open_runs_ = 0, last_attempt_ = 0;
};

}  // namespace

std::unique_ptr<guests> random_sagas() { return std::make_unique<saga_callers>(); }

}  // namespace troupe::sim
