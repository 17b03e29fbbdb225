#include "testing/bank/customers.h"

#include <algorithm>
#include <map>

#include "actors/replicated/couriers.h"
#include "actors/replicated_actor.h"
#include "testing/bank/actor_guests.h"
#include "testing/simulator/cluster/scenario.h"

namespace troupe::sim {
namespace banking {

struct deposit {
  uint64_t account = 0;
};
struct balance_of {
  uint64_t account = 0;
};
// A timer, and then an output.
struct receipt {
  uint64_t account = 0, balance = 0;

  auto operator<=>(const receipt&) const = default;
};

struct bank {
  using messages = types<deposit, balance_of>;
  using timers = types<receipt>;
  using outputs = types<receipt>;
  static constexpr size_t outputs_in_flight = 4;
  std::map<uint64_t, uint64_t> balances;

  uint64_t on(const deposit& d, effects<bank>& fx) {
    fx.after(std::chrono::milliseconds(50), receipt{d.account, ++balances[d.account]});
    return balances[d.account];
  }
  uint64_t on(const balance_of& b) const {
    return balances.contains(b.account) ? balances.at(b.account) : 0;
  }
  static void on(const receipt& r, effects<bank>& fx) { fx.send(r); }
};

auto inspect(auto& f, deposit& m) { return troupe::fields(f, m.account); }
auto inspect(auto& f, balance_of& m) { return troupe::fields(f, m.account); }
auto inspect(auto& f, receipt& m) { return troupe::fields(f, m.account, m.balance); }
auto inspect(auto& f, bank& b) { return troupe::fields(f, b.balances); }

}  // namespace banking
}  // namespace troupe::sim

TROUPE_MESSAGE_TYPES(200, troupe::sim::banking::deposit, troupe::sim::banking::balance_of,
                     troupe::sim::banking::receipt);

namespace troupe::sim {
namespace {

using std::chrono::milliseconds;
using namespace banking;

class customers final : public actor_guests {
 public:
  customers() : actor_guests(typed_state<bank>::describe()) {}

  // A leader must have started its work, which first waits for the lease of the one before.
  bool at_rest() const override {
    // With a greater drift, a lease may be shorter than the time between heartbeats.
    const bool has_leases = checks_leases() && where().plan.cluster.limits.clock_drift < 2;
    return pending_ == 0 && received_.size() == deposits_ && (fencing_token_ != 0 || !has_leases);
  }

 private:
  void start_clients() override {
    receiver_ = keep(system().spawn([this]() -> caf::behavior {
      return {[this](uint64_t id, const receipt& r) { on_receipt(id, r); }};
    }));
    for (uint64_t session = 1; session <= 2; ++session) {
      const auto teller = open_handle(where().nodes.main());
      for (const uint64_t account : {2 * session, 2 * session + 1})
        keep(system().spawn([this, teller, account](caf::event_based_actor* self) {
          return customer(self, teller, account);
        }));
    }
  }

  bool checks_leases() const {
    return std::ranges::count(where().plan.reads, read_mode::lease) > 0;
  }

  // It does not wait for its answers, and still knows each of them: they come in order, so it has
  // heard of all earlier deposits that were refused.
  caf::behavior customer(caf::event_based_actor* self, const caf::actor& teller, uint64_t account) {
    self->send(self, caf::tick_atom_v);
    return {[this, self, teller, account, balance = uint64_t{0}](caf::tick_atom) mutable {
      if (where().stopped) return;
      self->delayed_send(self, where().chance.between(milliseconds(0), milliseconds(80)),
                         caf::tick_atom_v);
      if (pending_ >= 16) return;
      if (where().chance.chance(0.4)) return ask(self, teller, balance_of{account}, balance);
      ++deposits_;
      ask(self, teller, deposit{account}, ++balance);
    }};
  }

  template <class Message>
  void ask(caf::event_based_actor* self, const caf::actor& teller, Message m, uint64_t sent) {
    ++pending_;
    const uint64_t account = m.account;
    self->request(teller, caf::infinite, m)
        .then(
            [this, account, sent](uint64_t balance) {
              --pending_;
              count_answer();
              if (const auto expected = sent - refused_[account]; balance != expected)
                complain("a balance of " + std::to_string(balance) + " for " +
                         std::to_string(expected));
            },
            [this, account](const caf::error& e) {
              if (e != raft_errc::read_only) return complain("a caller got " + to_string(e));
              --pending_;
              if (std::is_same_v<Message, deposit>) {
                --deposits_;
                ++refused_[account];
              }
            });
  }

  void on_receipt(uint64_t id, const receipt& r) {
    const auto [known, is_new] = received_.emplace(r, id);
    if (known->second != id) complain("one output has two ids");
    if (is_new && id <= std::exchange(newest_output_, id)) complain("an output came out of order");
  }

  void attend(raft node) override {
    attach_couriers(system(), node, program(), receiver_);
    if (!checks_leases()) return;
    node.while_leading(
        [this, present = presence()](const leader_lease& l) {
          if (*present) on_start(l);
        },
        [this, present = presence()](const leader_lease& l) {
          if (*present) working_.erase(l.id);
        });
  }

  void on_start(const leader_lease& lease) {
    // A frozen process cannot stop its work when its lease ends. The token protects against that.
    const auto freezes_of = [this](leader_id l) { return where().nodes.at(l.node).freezes(); };
    for (const auto& [other, freezes] : working_)
      if (freezes == freezes_of(other)) complain("two leaders are at work");
    working_[lease.id] = freezes_of(lease.id);
    if (lease.fencing_token < std::exchange(fencing_token_, lease.fencing_token))
      complain("a fencing token is smaller than the one before");
  }

  caf::actor receiver_;
  std::map<uint64_t, uint64_t> refused_;  // deposits, by account
  std::map<receipt, uint64_t> received_;
  uint64_t newest_output_ = 0, fencing_token_ = 0;
  uint64_t pending_ = 0, deposits_ = 0;
  std::map<leader_id, uint64_t> working_;  // how often its node had been frozen when it began
};

}  // namespace

std::unique_ptr<guests> bank_customers() { return std::make_unique<customers>(); }

}  // namespace troupe::sim
