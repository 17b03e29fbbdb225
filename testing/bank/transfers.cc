#include "testing/bank/transfers.h"

#include <array>

#include "actors/programs/effects/call_courier.h"
#include "actors/replicated/couriers.h"
#include "testing/bank/actor_guests.h"
#include "testing/simulator/cluster/scenario.h"
#include "tools/examples/branches.h"

namespace troupe::sim {
namespace {

class transfers final : public actor_guests {
 public:
  transfers() : actor_guests(typed_state<branches::branch>::describe()) {}

  void adapt(scenario& plan, dice chance) override { adapt_to_two_groups(plan, chance); }
  bool at_rest() const override {
    return open_requests() == 0 && std::ranges::all_of(accounts_, &account::is_settled);
  }

 private:
  static constexpr int64_t first_balance = 1'000'000;
  // Each branch has one.
  struct account {
    std::string branch;
    caf::actor_addr handle;
    int64_t expected = first_balance;  // when all accepted transfers are done
    bool is_open = false, is_settled = false;
  };

  void start_clients() override {
    for (size_t i = 0; i < accounts_.size(); ++i) {
      const auto& g = where().nodes.groups().at(i);
      auto& a = accounts_.at(i) = {g.name, open_handle(g).address()};
      insist<bool>(
          a.handle, [&a](bool is_new) { a.is_open = is_new; },
          branches::open_account{"ann", first_balance});
    }
    go_on();
  }

  void attend(raft replica) override {
    for (const auto& g : where().nodes.groups())
      replica.extension<call_targets>().add(g.name, [links = links_to(g)] { return links; });
    attach_couriers(system(), replica, program(), nullptr);
  }

  void go_on() {
    if (where().stopped && open_requests() == 0) {
      audit(accounts_[0]);
      return audit(accounts_[1]);
    }
    call_after(where().chance.between(duration(0), std::chrono::milliseconds(40)),
               [this] { go_on(); });
    if (!where().stopped && open_requests() < 16 &&
        std::ranges::all_of(accounts_, &account::is_open))
      send_money();
  }

  // Some transfers are to the sender's own branch, and some to an account that does not exist.
  void send_money() {
    auto& chance = where().chance;
    auto &from = accounts_.at(chance.below(2)), &to = accounts_.at(chance.below(2));
    const auto cents = static_cast<int64_t>(1 + chance.below(100));
    const bool arrives = chance.chance(0.8);
    if (arrives) {
      from.expected -= cents;
      to.expected += cents;
    }
    insist<int64_t>(
        from.handle, [](int64_t /*balance*/) {},
        branches::transfer{"ann", to.branch, arrives ? "ann" : "nobody", cents});
  }

  // No money leaves an account any more, so a balance only grows. Money that is lost never arrives,
  // and the simulation does not come to rest.
  void audit(account& a) {
    const auto on_balance = [this, &a](int64_t balance) {
      if (balance > a.expected) complain(std::to_string(balance - a.expected) + " cents were made");
      a.is_settled = balance == a.expected;
      if (!a.is_settled) call_after(std::chrono::milliseconds(100), [this, &a] { audit(a); });
    };
    insist<int64_t>(a.handle, on_balance, branches::balance_of{"ann"});
  }

  std::array<account, 2> accounts_;
};

}  // namespace

std::unique_ptr<guests> bank_transfers() { return std::make_unique<transfers>(); }

}  // namespace troupe::sim
