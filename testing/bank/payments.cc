#include "testing/bank/payments.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "actors/replicated/effects/call_courier.h"
#include "actors/replicated/effects/couriers.h"
#include "actors/replicated/entities/key_router.h"
#include "testing/bank/deployment.h"
#include "testing/bank/payment_programs.h"
#include "testing/bank/side_shards.h"
#include "testing/simulator/cluster/scenario.h"

namespace troupe::sim {
namespace {

using entity_detail::shard_description;

class payers final : public actor_guests {
 public:
  payers() : actor_guests(shard_description<payments::first_release>()) {}

  void adapt(scenario& plan, dice chance) override {
    adapt_to_two_groups(plan, chance);
    if (!plan.cluster.is_managed() && chance.chance(0.5)) choose_managed_hosts(chance, plan);
    choose_disk_errors(chance, plan);
    plan.cluster.guest = [this](node_id id) { return releases_.make_machine(id); };
    // A request first waits until the evaluation before it is committed.
    plan.syncs_per_request *= 2;
    deploy_chance_ = chance.chance(0.7) ? 0.1 : 0;
    restores_ = chance.chance(0.2);
    payments::rng.seed(chance.below(1 << 30));
  }
  bool served() const override {
    const auto is_upgraded = [this](node_id id) { return releases_.at(id) == release::second; };
    return actor_guests::served() && std::ranges::all_of(where().nodes.ids(), is_upgraded);
  }
  bool at_rest() const override { return open_requests() == 0 && settled_ == expected_.size() + 1; }

 private:
  static constexpr int64_t first_balance = 1'000'000;
  static constexpr size_t account_count = 6;

  static std::string name_of(uint64_t number) { return "account-" + std::to_string(number); }

  void connect(std::vector<peer_actor> first_shard, std::vector<peer_actor> second_shard) {
    const auto& client = entity_detail::handle_description<payments::first_release>::get();
    handle_ = keep(entity_detail::route_by_key({open_handle(std::move(first_shard), client),
                                                open_handle(std::move(second_shard), client)}))
                  .address();
  }

  void begin_side_life(const actor_description& release) {
    if (const auto begun = side_.begin_life(where().nodes, release, backup_); !begun.ok())
      return complain(begun.ToString());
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

  void start_clients() override {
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
    for (size_t i = 0; i < payments::first_release::shard_count; ++i)
      replica.extension<call_targets>().add(
          entity_detail::group_of_shard(i),
          [links = links_to(where().nodes.groups().at(i))] { return links; });
    attach_couriers(system(), replica, releases_.program_at(replica.id()), nullptr);
  }

  void change_releases() {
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
    } else if (!seen.members.contains(id) && seen.disks.at(id).log.empty()) {
      unfit_.insert({g.id, id});
    } else if (unfit_.contains({g.id, id}) && seen.members.is_voter(id)) {
      complain(g.name + " has moved to a host with a faulty release");
    }
  }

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
                          chance.chance(0.1)};
    const auto on_result = [this, from, m](int64_t paid) {
      if (m.throws) complain("a handler that threw has a result");
      if (m.to == "closed") return;
      expected_[from] -= paid;
      expected_[m.to] += paid;
    };
    insist<int64_t>(handle_, on_result, from, m);
  }

  void settle() {
    if (++settled_ > expected_.size()) side_.remove();
  }

  void audit_all() {
    for (const auto& [key, cents] : expected_) audit(key);
    const auto on_page = [this](const entity_keys& page) {
      if (!std::ranges::equal(page.keys, expected_, {}, {}, [](const auto& a) { return a.first; }))
        complain("the listing has other keys than the accounts");
      settle();
    };
    insist<entity_keys>(handle_, on_page, list_entities{});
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
  double deploy_chance_ = 0;
  bool may_deploy_ = false;
  std::set<std::pair<group_id, node_id>>
      unfit_;  // hosts that were faulty before they had a replica

  bool restores_ = false;  // the payments go to `side_`
  side_shards side_;
  side_shards::backup backup_{nullptr, nullptr};
  std::map<std::string, int64_t> expected_in_backup_;

  caf::actor_addr handle_;
  std::map<std::string, int64_t> expected_;  // when all accepted payments are done
  uint64_t settled_ = 0;
};

}  // namespace

std::unique_ptr<guests> entity_payments() { return std::make_unique<payers>(); }

}  // namespace troupe::sim
