#include "testing/bank/payments.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "actors/entities/hosted_shard.h"
#include "actors/entities/tasks/task_courier.h"
#include "actors/entities/tasks/task_runner.h"
#include "actors/entities/tasks/task_worker.h"
#include "actors/protocol/messages/task_messages.h"
#include "actors/replicated/couriers.h"
#include "testing/bank/deployment.h"
#include "testing/bank/entity_stores.h"
#include "testing/bank/payment_programs.h"
#include "testing/bank/side_shards.h"
#include "testing/redis/later.h"
#include "testing/simulator/cluster/scenario.h"

namespace troupe::sim {
namespace {

using entity_detail::shard_description;

class payers final : public actor_guests {
 public:
  payers() : actor_guests(shard_description<payments::first_release>()) {}
  payers(const payers&) = delete;
  payers& operator=(const payers&) = delete;
  ~payers() override { payments::on_approval = nullptr; }

  void adapt(scenario& plan, dice chance) override {
    adapt_to_two_groups(plan, chance);
    if (!plan.cluster.is_managed() && chance.chance(0.5)) choose_managed_hosts(chance, plan);
    choose_disk_errors(chance, plan);
    plan.cluster.guest = [this](node_id id) {
      return stores_.make_machine(releases_.program_at(id));
    };
    // A request first waits until the evaluation before it is committed.
    plan.syncs_per_request *= 2;
    deploy_chance_ = chance.chance(0.7) ? 0.1 : 0;
    restores_ = chance.chance(0.2);
    payments::rng.seed(chance.below(1 << 30));
    stores_.seed(chance.any());
  }
  bool served() const override {
    const auto is_upgraded = [this](node_id id) { return releases_.at(id) == release::second; };
    return actor_guests::served() && stores_.have_settled() &&
           std::ranges::all_of(where().nodes.ids(), is_upgraded);
  }
  bool at_rest() const override { return open_requests() == 0 && settled_ == expected_.size() + 1; }

 private:
  static constexpr int64_t first_balance = 1'000'000;
  static constexpr size_t account_count = 6, guest_count = 8;

  static std::string name_of(uint64_t number) { return "account-" + std::to_string(number); }
  static std::string guest_of(uint64_t number) { return "guest-" + std::to_string(number); }

  void connect(const std::vector<peer_actor>& first_shard,
               const std::vector<peer_actor>& second_shard) {
    const auto& client = entity_detail::handle_description<payments::first_release>::get();
    for (auto* handle : {&handle_, &second_handle_})
      *handle = open_entities({first_shard, second_shard}, client).address();
    follow(handle_);
  }

  // -- tasks --

  void start_worker() {
    const auto worker = keep(system().spawn([this](caf::event_based_actor* self) -> caf::behavior {
      return {[this, self](const std::string& id, const payments::approve& t) {
                approve(self, id, t);
                return caf::delegated<int64_t>();
              },
              [](const call_later& m) { m.what(); }};
    }));
    const auto max_attempts = where().chance.below(4);
    payments::on_approval = [=, this](const payments::approval& r) {
      const auto nonce = r.request.nonce;
      if (r.result && !approved_.contains(nonce)) complain("a task has a result of no worker");
      if (!r.may_have_run() && attempts_[nonce] != 0)
        complain("a cancelled task has run after all");
      if (!r.may_have_run()) never_run_.insert(nonce);
      if (!r.result && !r.is_cancelled() && (max_attempts == 0 || attempts_[nonce] < max_attempts))
        complain("a task has failed before its last attempt");
    };
    using std::chrono::milliseconds;
    worker_ = std::make_shared<entity_detail::task_worker>(
        entity_detail::task_worker::of<payments::approve>(
            worker, {.timeout = milliseconds(200),
                     .first_backoff = milliseconds(20),
                     .longest_backoff = milliseconds(100),
                     .max_attempts = max_attempts,
                     .max_running = 2 + where().chance.below(30)}));
    worker->attach_functor([board = side_workers_] { board->close(); });
  }

  // All hosts share one worker.
  void serve_tasks_at(raft replica, const actor_description& release) {
    if (!worker_) start_worker();
    auto& board = replica.extension<other_groups_of_host>().workers;
    if (!board) board = side_workers_;
    if (const auto runner = entity_detail::task_runner_of(system(), board))
      caf::anon_send(runner, entity_detail::serve_worker{worker_});
    attach_task_courier(replica, entity_detail::program_of_shard(release));
  }

  void approve(caf::event_based_actor* worker, const std::string& id, const payments::approve& t) {
    auto promise = worker->make_response_promise();
    if (task_ids_.emplace(t.nonce, id).first->second != id) complain("a task has two ids");
    if (nonces_.emplace(id, t.nonce).first->second != t.nonce) complain("two tasks have one id");
    if (never_run_.contains(t.nonce)) complain("a task runs that was cancelled in time");
    ++attempts_[t.nonce];
    auto& chance = where().chance;
    if (chance.chance(0.3)) return promise.deliver(make_error(raft_errc::unreachable));
    approved_.insert(t.nonce);
    // A promise uses the execution unit of its actor, so only the worker itself may deliver it.
    worker->delayed_send(
        worker, std::chrono::milliseconds(chance.chance(0.1) ? 300 : 1),
        call_later{[promise, cents = t.cents]() mutable { promise.deliver(cents); }});
  }

  // -- the feed --

  // It ends with its handle, or when the accounts are audited.
  void follow(const caf::actor_addr& handle) {
    if (handle != handle_) return;
    const bool is_last = is_audited();
    const auto on_page = [=, this](const changes<payments::first_release>& page) {
      if (handle != handle_) return;
      auto& chance = where().chance;
      if (is_last || chance.chance(0.8)) apply(page);
      if (is_last && page.is_caught_up) return audit_read_model();
      call_after(std::chrono::milliseconds(!where().calm && chance.chance(0.05) ? 3000 : 100),
                 [=, this] { follow(handle); });
    };
    const auto on_error = [=, this, present = presence()](const caf::error& e) {
      if (!*present) return;
      if (e != raft_errc::not_ready) complain("the reader got " + to_text(e));
      call_after(std::chrono::milliseconds(100), [=, this] { follow(handle); });
    };
    keep(system().spawn([=, to = caf::actor_cast<caf::actor>(handle),
                         cursor = cursor_](caf::event_based_actor* self) {
      self->request(to, caf::infinite, read_changes{cursor}).then(on_page, on_error);
    }));
  }

  void apply(const changes<payments::first_release>& page) {
    if (page.starts_over) read_model_.clear();
    for (const auto& [key, state] : page.all) {
      if (state)
        read_model_[key] = state->cents;
      else
        read_model_.erase(key);
    }
    cursor_ = page.cursor;
  }

  void audit_read_model() {
    const auto on_page = [this](const entity_keys& page) {
      if (!std::ranges::equal(page.keys, read_model_, {}, {},
                              [](const auto& a) { return a.first; }))
        complain("the listing has other keys than the read model");
      std::erase_if(read_model_, [](const auto& a) { return a.first.starts_with("guest"); });
      if (read_model_ != expected_) complain("the read model differs from the accounts");
      settle();
    };
    insist<entity_keys>(handle_, on_page, list_entities{});
  }

  // -- the cluster --

  void begin_side_life(const actor_description& release) {
    if (const auto begun = side_.begin_life(where().nodes, release, backup_); !begun.ok())
      return complain(begun.ToString());
    never_run_.clear();
    for (const auto& node : side_.nodes()) serve_tasks_at(node, release);
    connect({side_.server(0)}, {side_.server(1)});
  }

  // A backup has exactly the payments that were answered before it, whichever release replays it.
  void save_or_restore() {
    auto& chance = where().chance;
    if (chance.chance(0.1)) {
      backup_ = side_.take_backup();
      expected_in_backup_ = expected_;
    } else if (backup_.front() && chance.chance(0.05)) {
      expected_ = expected_in_backup_;
      begin_side_life(chance.chance(0.5) ? program()
                                         : shard_description<payments::second_release>());
    }
  }

  void inspect_all_groups() override { compare_digests(where().nodes); }

  void start_clients() override {
    stores_.begin(where());
    const auto& groups = where().nodes.groups();
    if (restores_)
      begin_side_life(program());
    else
      connect(links_to(groups.at(0)), links_to(groups.at(1)));
    for (size_t i = 0; i < account_count; ++i) {
      expected_[name_of(i)] = first_balance;
      insist<int64_t>(
          handle_, [](int64_t /*balance*/) {}, name_of(i), payments::credit{first_balance});
    }
    go_on();
    change_releases();
  }

  void attend(raft replica) override {
    add_shards_as_call_targets(replica, payments::first_release::shard_count);
    attach_couriers(system(), replica, releases_.program_at(replica.id()), nullptr);
    serve_tasks_at(replica, releases_.program_at(replica.id()));
  }

  void change_releases() {
    // A payment takes up to six commits in a row, which such disks would not finish in time.
    if (where().calm) replace_slow_disks();
    stores_.follow_faults();
    call_after(std::chrono::milliseconds(100), [this] { change_releases(); });
    auto& nodes = where().nodes;
    for (const auto& g : nodes.groups())
      for (const auto id : nodes.ids()) check_release(g, id);
    const auto has_agreed = [&](const group& g) { return has_agreed_on_types(nodes, g); };
    may_deploy_ = may_deploy_ || std::ranges::all_of(nodes.groups(), has_agreed);
    if (where().calm)
      releases_.deploy_everywhere(nodes, release::second);
    else if (may_deploy_ && where().chance.chance(deploy_chance_))
      releases_.deploy_at_random(nodes);
  }

  void check_release(const group& g, node_id id) {
    const auto& seen = g.rules.seen();
    if (!releases_.is_faulty_at(id)) {
      unfit_.erase({g.id, id});
      check_good_release_runs(where().nodes, g, id);
      check_program_is_not_blamed(where().nodes, g, id);
    } else if (!seen.members.contains(id) && seen.disks.at(id).log.empty()) {
      unfit_.insert({g.id, id});
    } else if (unfit_.contains({g.id, id}) && seen.members.is_voter(id)) {
      complain(g.name + " has moved to a host with a faulty release");
    }
  }

  // -- payments --

  void go_on() {
    if (where().stopped && open_requests() == 0) return audit_all();
    call_after(where().chance.between(duration(0), std::chrono::milliseconds(40)),
               [this] { go_on(); });
    if (restores_ && open_requests() == 0) save_or_restore();
    if (!where().stopped && open_requests() < 16) send_money();
  }

  void send_money() {
    auto& chance = where().chance;
    const auto from = name_of(chance.below(account_count));
    const payments::pay m{chance.chance(0.8) ? name_of(chance.below(account_count)) : "closed",
                          static_cast<int64_t>(1 + chance.below(100)),
                          chance.chance(0.3) ? static_cast<int64_t>(1 + chance.below(500)) : 0,
                          chance.chance(0.1), chance.chance(0.2)};
    const auto on_result = [this, from, m, first = std::make_shared<int64_t>(0)](int64_t paid) {
      if (m.throws) complain("a handler that threw has a result");
      const auto earlier = std::exchange(*first, paid);
      if (earlier != 0 && earlier != paid) complain("a repeated payment has another result");
      if (m.to == "closed" || earlier != 0) return;
      expected_[from] -= paid;
      expected_[m.to] += paid;
    };
    if (chance.chance(0.1)) credit_guest(guest_of(chance.below(guest_count)));
    if (chance.chance(0.2)) check_rows(from);
    if (chance.chance(0.8)) return insist<int64_t>(handle_, on_result, from, m);
    const auto key = std::to_string(++last_key_);
    for (const auto& handle : {handle_, second_handle_})
      insist<int64_t>(
          keep(untyped::with_idempotency_key(caf::actor_cast<caf::actor>(handle), key)).address(),
          on_result, from, m);
  }

  // A guest's rows are purged while it gets new ones. Small disks have no room for that many.
  void credit_guest(const std::string& key) {
    auto& chance = where().chance;
    const auto send = [=, this](const char* note) {
      insist<int64_t>(
          handle_, [](int64_t /*balance*/) {}, key, payments::credit{1, note});
    };
    const bool sends_many = where().plan.small_disks.empty() && chance.chance(0.1);
    if (sends_many) send("many");
    if (sends_many || chance.chance(0.5)) send(chance.chance(0.7) ? "erase" : "clear");
    if (chance.chance(0.5)) send("");
    check_rows(key);
  }

  // If they do not fit the state, the answer is an error.
  void check_rows(const std::string& key) {
    insist<int64_t>(
        handle_, [](int64_t /*balance*/) {}, key, payments::balance{});
  }

  bool is_audited() const { return settled_ == account_count; }
  void settle() {
    if (++settled_ > expected_.size()) side_.remove();
  }

  void audit_all() {
    for (size_t i = 0; i < guest_count; ++i) check_rows(guest_of(i));
    for (const auto& [key, cents] : expected_) audit(key);
  }

  // No money leaves an account any more, so a balance only grows. Money that is lost never arrives,
  // and the simulation does not come to rest.
  void audit(const std::string& key) {
    const auto on_balance = [this, key](int64_t balance) {
      if (balance > expected_.at(key)) complain("money was made at " + key);
      if (balance == expected_.at(key))
        settle();
      else
        call_after(std::chrono::milliseconds(100), [this, key] { audit(key); });
    };
    insist<int64_t>(handle_, on_balance, key, payments::balance{});
  }

  deployment releases_{{&program(), &shard_description<payments::second_release>(),
                        &shard_description<payments::release_with_moved_field>(),
                        &shard_description<payments::release_with_renamed_timer>()}};
  entity_stores stores_;
  double deploy_chance_ = 0;
  bool may_deploy_ = false;
  std::set<std::pair<group_id, node_id>>
      unfit_;  // hosts that were faulty before they had a replica

  bool restores_ = false;  // the payments go to `side_`
  side_shards side_;
  side_shards::backup backup_{nullptr, nullptr};
  std::map<std::string, int64_t> expected_in_backup_;

  std::shared_ptr<const entity_detail::task_worker> worker_;
  const std::shared_ptr<worker_board> side_workers_ = std::make_shared<worker_board>();
  std::map<uint64_t, std::string> task_ids_;
  std::map<std::string, uint64_t> nonces_;
  std::map<uint64_t, uint64_t> attempts_;  // by nonce
  std::set<uint64_t> approved_, never_run_;
  std::map<std::string, int64_t> read_model_;
  std::string cursor_;
  uint64_t last_key_ = 0;
  caf::actor_addr handle_, second_handle_;
  std::map<std::string, int64_t> expected_;  // when all accepted payments are done
  uint64_t settled_ = 0;
};

}  // namespace

std::unique_ptr<guests> entity_payments() { return std::make_unique<payers>(); }

}  // namespace troupe::sim
