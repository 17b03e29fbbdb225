#include "testing/bank/orders.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/entities/tasks/task_courier.h"
#include "actors/entities/tasks/task_runner.h"
#include "actors/protocol/messages/task_messages.h"
#include "actors/replicated/couriers.h"
#include "testing/bank/actor_guests.h"
#include "testing/bank/deployment.h"
#include "testing/bank/entity_stores.h"
#include "testing/bank/order_programs.h"
#include "testing/simulator/cluster/scenario.h"

namespace troupe::sim {
namespace {

using orders::audit;
using orders::stock;
using std::chrono::milliseconds;

template <audit Audits>
const actor_description* shop_with() {
  return &entity_detail::shard_description<stock, workflow<orders::purchase<Audits>>>();
}

class buyers final : public actor_guests {
 public:
  buyers() : actor_guests(*shop_with<audit::never>()) {}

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
    stores_.seed(chance.any());
  }
  bool served() const override {
    const auto is_upgraded = [this](node_id id) { return releases_.at(id) == release::second; };
    return actor_guests::served() && stores_.have_settled() &&
           std::ranges::all_of(where().nodes.ids(), is_upgraded);
  }
  bool at_rest() const override {
    const auto has_newest = [this](const auto& watcher) {
      const auto last = last_changes_.find(watcher.first.first);
      return last != last_changes_.end() && watcher.second == last->second;
    };
    return open_requests() == 0 && std::ranges::all_of(watchers_, has_newest);
  }

 private:
  void inspect_all_groups() override { compare_digests(where().nodes); }

  void start_clients() override {
    stores_.begin(where());
    purchases_ =
        open_two_shards(entity_detail::handle_description<workflow<orders::first_purchase>>::get());
    for (const int number : {0, 1}) {
      stocks_ = open_two_shards(entity_detail::handle_description<stock>::get());
      for (const auto* item : {"tea", "cup"}) watch(item, number);
    }
    go_on();
    change_releases();
  }

  void attend(raft replica) override {
    add_shards_as_call_targets(replica, stock::shard_count);
    const auto& release = releases_.program_at(replica.id());
    attach_couriers(system(), replica, release, nullptr);
    if (!worker_) start_worker();
    const auto& board = replica.extension<other_groups_of_host>().workers;
    if (const auto runner = entity_detail::task_runner_of(system(), board))
      caf::anon_send(runner, entity_detail::serve_worker{worker_});
    attach_task_courier(replica, entity_detail::program_of_shard(release));
  }

  void change_releases() {
    // An order takes a dozen commits in a row, which such disks would not finish in time.
    if (where().calm) replace_slow_disks();
    stores_.follow_faults();
    call_after(milliseconds(100), [this] { change_releases(); });
    auto& nodes = where().nodes;
    for (const auto& g : nodes.groups()) {
      for (const auto id : nodes.ids()) {
        check_good_release_runs(nodes, g, id);
        check_program_is_not_blamed(nodes, g, id);
      }
    }
    if (where().calm)
      releases_.deploy_everywhere(nodes, release::second);
    else if (where().chance.chance(deploy_chance_))
      releases_.deploy_at_random(nodes);
  }

  // -- the payment service --

  // All hosts share one worker. It charges no id after that was cancelled.
  void start_worker() {
    const auto work = [this](const std::string& id, const orders::charge& t) -> caf::result<bool> {
      if (!t.cancels.empty())
        cancelled_.insert(t.cancels);
      else if (charge_ids_.emplace(t.order, id).first->second != id)
        complain("an order is charged under two ids");
      if (where().chance.chance(0.3)) return make_error(raft_errc::unreachable);
      return !is_declined(t.order);
    };
    const auto worker = keep(system().spawn([work]() -> caf::behavior { return {work}; }));
    worker_ =
        std::make_shared<entity_detail::task_worker>(entity_detail::task_worker::of<orders::charge>(
            worker, {.timeout = milliseconds(200),
                     .first_backoff = milliseconds(20),
                     .longest_backoff = milliseconds(100)}));
  }
  static bool is_declined(const std::string& order) { return order.ends_with('7'); }
  bool is_charged(const std::string& order) const {
    return charge_ids_.contains(order) && !cancelled_.contains(charge_ids_.at(order)) &&
           !is_declined(order);
  }

  // -- orders --

  void go_on() {
    if (where().stopped && open_orders_ == 0) return audit_stock();
    call_after(where().chance.between(duration(0), milliseconds(100)), [this] { go_on(); });
    if (!where().stopped && open_orders_ < 6) start_order();
  }

  void start_order() {
    ++open_orders_;
    const auto key = std::to_string(++last_order_);
    const orders::first_purchase input{static_cast<int64_t>(1 + where().chance.below(2))};
    const bool cancels = where().chance.chance(0.3);
    send_write(key, input, [=, this] {
      await_result(key, input.count, cancels);
      if (cancels)
        call_after(where().chance.between(duration(0), milliseconds(100)),
                   [=, this] { send_write(key, cancel_workflow{}, [] {}); });
    });
  }

  // A run that has ended refuses its cancellation with 409.
  template <class M>
  void send_write(const std::string& key, const M& m, const std::function<void()>& then) {
    const auto on_error = [=, this](const caf::error& e) {
      if (e == raft_errc::read_only)
        call_after(milliseconds(100), [=, this] { send_write(key, m, then); });
      else if (http_status_in(e) != 409 || !std::same_as<M, cancel_workflow>)
        complain("a caller got " + to_text(e));
    };
    keep(system().spawn(
        [=, to = caf::actor_cast<caf::actor>(purchases_)](caf::event_based_actor* self) {
          self->request(to, caf::infinite, key, m).then([then] { then(); }, on_error);
        }));
  }

  void await_result(const std::string& key, int64_t count, bool may_be_cancelled) {
    const auto on_result = [=, this](bool is_paid) {
      if (is_paid != is_charged(key)) complain("order " + key + " differs from its charge");
      sold_ += is_paid ? count : 0;
      ended_[key] = is_paid;
      --open_orders_;
      count_answer();
    };
    const auto on_error = [=, this, present = presence()](const caf::error& e) {
      if (!*present) return;
      if (e == raft_errc::not_ready) return await_result(key, count, may_be_cancelled);
      // A full disk refuses reads too, while work is due.
      if (e == raft_errc::read_only)
        return call_after(milliseconds(100),
                          [=, this] { await_result(key, count, may_be_cancelled); });
      if (http_status_in(e) == 410 && may_be_cancelled) return on_result(false);
      complain("a waiter got " + to_text(e));
    };
    const auto waiting =
        untyped::with_wait(caf::actor_cast<caf::actor>(purchases_), std::chrono::seconds(3),
                           [](const caf::message&) -> caf::expected<bool> { return true; });
    keep(system().spawn([=](caf::event_based_actor* self) {
      self->request(waiting, caf::infinite, key, workflow_result{}).then(on_result, on_error);
    }));
  }

  // -- the stock --

  void watch(const std::string& item, int number) {
    auto& seen = watchers_[{item, number}] = -1;
    const auto receiver =
        keep(system().spawn([this, &seen, present = presence()]() -> caf::behavior {
          return {
              [=, this, &seen](const std::string& /*item*/, orders::view /*m*/, const stock& s) {
                if (!*present) return;
                if (std::exchange(seen, s.changes) > s.changes)
                  complain("a watcher has got an older answer");
                count_answer();
              },
              [](const std::string& /*item*/, orders::view /*m*/, const caf::error& /*why*/) {}};
        }));
    watches_.push_back(keep(untyped::watch_read(caf::actor_cast<caf::actor>(stocks_), receiver,
                                                caf::make_message(item, orders::view{})))
                           .address());
  }

  void audit_stock() {
    for (const auto& [key, is_paid] : ended_)
      if (is_paid != is_charged(key)) complain("the charge of order " + key + " has changed");
    for (const std::string item : {"tea", "cup"}) {
      const auto check = [this, item](stock s) {
        if (s.available + sold_ != stock::at_first)
          complain("the stock of " + item + " is not conserved");
        last_changes_[item] = s.changes;
      };
      insist<stock>(stocks_, check, item, orders::view{});
    }
    end_watches_at_rest();
  }

  // Their repeats would keep the shards awake.
  void end_watches_at_rest() {
    if (!at_rest()) return call_after(milliseconds(100), [this] { end_watches_at_rest(); });
    for (const auto& watch : watches_) caf::anon_send_exit(watch, caf::exit_reason::user_shutdown);
  }

  deployment releases_{{&program(), shop_with<audit::in_new_runs>(),
                        shop_with<audit::in_all_runs>(), shop_with<audit::in_all_runs>()}};
  entity_stores stores_;
  double deploy_chance_ = 0;
  caf::actor_addr purchases_, stocks_;
  std::vector<caf::actor_addr> watches_;
  std::shared_ptr<const entity_detail::task_worker> worker_;
  std::map<std::string, std::string> charge_ids_;  // by order
  std::set<std::string> cancelled_;
  std::map<std::string, bool> ended_;  // whether each order is paid
  uint64_t last_order_ = 0, open_orders_ = 0;
  int64_t sold_ = 0;
  // The stock::changes that each watcher has seen, and those of each item at the end.
  std::map<std::pair<std::string, int>, int64_t> watchers_;
  std::map<std::string, int64_t> last_changes_;
};

}  // namespace

std::unique_ptr<guests> workflow_orders() { return std::make_unique<buyers>(); }

}  // namespace troupe::sim
