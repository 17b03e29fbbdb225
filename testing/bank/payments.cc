#include "testing/bank/payments.h"

#include <algorithm>
#include <map>
#include <stdexcept>
#include <string>

#include "actors/entities.h"
#include "actors/entities/key_router.h"
#include "actors/replicated/effects/call_courier.h"
#include "actors/replicated/effects/couriers.h"
#include "testing/bank/actor_guests.h"
#include "testing/simulator/cluster/scenario.h"

namespace payments {

struct credit {
  int64_t cents = 0;

  friend auto inspect(auto& f, credit& m) { return TROUPE_FIELDS(f, m.cents); }
};
struct pay {
  std::string to;
  int64_t cents = 0, delay_ms = 0;
  bool throws = false;

  friend auto inspect(auto& f, pay& m) {
    return TROUPE_FIELDS(f, m.to, m.cents, m.delay_ms, m.throws);
  }
};
struct balance {
  friend auto inspect(auto& f, balance& /*m*/) { return TROUPE_FIELDS(f); }
};

struct account {
  using messages = troupe::types<credit, pay, balance>;
  using timers = troupe::types<pay>;
  using responses = troupe::types<troupe::response<credit, int64_t>>;
  using effects = troupe::entity_effects<account>;
  static constexpr size_t shard_count = 2;
  int64_t cents = 0;

  int64_t on(const credit& m, effects& fx) {
    cents += m.cents;
    if (fx.key() == "closed") throw std::runtime_error("closed");
    return cents;
  }
  // The timer has a negative delay. Its money has left when it was set.
  int64_t on(const pay& m, effects& fx) {
    if (m.delay_ms >= 0) cents -= m.cents;
    if (m.delay_ms > 0)
      fx.after(std::chrono::milliseconds(m.delay_ms), pay{m.to, m.cents, -1});
    else
      fx.call(m.to, credit{m.cents});
    if (m.throws) throw std::runtime_error("as asked");
    return cents;
  }
  void on(const troupe::response<credit, int64_t>& r) {
    if (!r.result && !r.is_result_lost) cents += r.request.cents;
  }
  int64_t on(const balance& /*m*/) const { return cents; }

  friend auto inspect(auto& f, account& a) { return TROUPE_FIELDS(f, a.cents); }
};

}  // namespace payments

TROUPE_MESSAGE_TYPES(410, payments::credit, payments::pay, payments::balance);

namespace troupe::sim {
namespace {

class payers final : public actor_guests {
 public:
  payers() : actor_guests(entity_detail::shard_description<payments::account>()) {}

  void adapt(scenario& plan, dice chance) override { adapt_to_two_groups(plan, chance); }
  bool at_rest() const override { return pending_ == 0 && settled_ == expected_.size() + 1; }

 private:
  static constexpr int64_t first_balance = 1'000'000;
  static constexpr size_t account_count = 6;

  static std::string name_of(uint64_t number) { return "account-" + std::to_string(number); }

  void start_clients() override {
    const auto& client = entity_detail::handle_description<payments::account>::get();
    const auto& groups = where().nodes.groups();
    handle_ = keep(entity_detail::route_by_key(
                       {open_handle(groups.at(0), client), open_handle(groups.at(1), client)}))
                  .address();
    for (size_t i = 0; i < account_count; ++i) {
      expected_[name_of(i)] = first_balance;
      ask<int64_t>([](int64_t /*balance*/) {}, name_of(i), payments::credit{first_balance});
    }
    go_on();
  }

  void attend(raft replica) override {
    for (size_t i = 0; i < payments::account::shard_count; ++i)
      replica.extension<call_targets>().add(
          entity_detail::group_of_shard(i),
          [links = links_to(where().nodes.groups().at(i))] { return links; });
    attach_couriers(system(), replica, program(), nullptr);
  }

  void go_on() {
    if (where().stopped && pending_ == 0) return audit_all();
    call_after(where().chance.between(duration(0), std::chrono::milliseconds(40)),
               [this] { go_on(); });
    if (!where().stopped && pending_ < 16) send_money();
  }

  void send_money() {
    auto& chance = where().chance;
    const auto from = name_of(chance.below(account_count));
    const payments::pay m{chance.chance(0.8) ? name_of(chance.below(account_count)) : "closed",
                          static_cast<int64_t>(1 + chance.below(100)),
                          chance.chance(0.3) ? static_cast<int64_t>(1 + chance.below(500)) : 0,
                          chance.chance(0.1)};
    if (!m.throws && m.to != "closed") expected_[from] -= m.cents, expected_[m.to] += m.cents;
    const auto on_result = [this, m](int64_t /*balance*/) {
      if (m.throws) complain("a handler that threw has a result");
    };
    ask<int64_t>(on_result, from, m);
  }

  void audit_all() {
    for (const auto& [key, cents] : expected_) audit(key);
    const auto on_page = [this](const entity_keys& page) {
      if (!std::ranges::equal(page.keys, expected_, {}, {}, [](const auto& a) { return a.first; }))
        complain("the listing has other keys than the accounts");
      ++settled_;
    };
    ask<entity_keys>(on_page, list_entities{});
  }

  // No money leaves an account any more, so a balance only grows. Money that is lost never arrives,
  // and the simulation does not come to rest.
  void audit(const std::string& key) {
    const auto on_balance = [this, key](int64_t balance) {
      if (balance > expected_.at(key)) complain("money was made at " + key);
      if (balance == expected_.at(key))
        ++settled_;
      else
        call_after(std::chrono::milliseconds(100), [this, key] { audit(key); });
    };
    ask<int64_t>(on_balance, key, payments::balance{});
  }

  template <class Result>
  void ask(std::function<void(Result)> then, auto... request) {
    ++pending_;
    const auto on_result = [this, then](Result result) {
      --pending_;
      count_answer();
      then(std::move(result));
    };
    const auto on_error = [this, then, request...](const caf::error& e) {
      if (to_text(e).find("as asked") != std::string::npos) return static_cast<void>(--pending_);
      if (e != raft_errc::read_only) return complain("a caller got " + to_text(e));
      call_after(std::chrono::milliseconds(100), [this, then, request...] {
        --pending_;
        ask<Result>(then, request...);
      });
    };
    keep(system().spawn(
        [=, to = caf::actor_cast<caf::actor>(handle_)](caf::event_based_actor* self) {
          self->request(to, caf::infinite, request...).then(on_result, on_error);
        }));
  }

  caf::actor_addr handle_;
  std::map<std::string, int64_t> expected_;  // when all accepted payments are done
  uint64_t pending_ = 0, settled_ = 0;
};

}  // namespace

std::unique_ptr<guests> entity_payments() { return std::make_unique<payers>(); }

}  // namespace troupe::sim
