// The tutorial's wallet with message structs, since clang must compile the simulation.
#pragma once

#include <stdexcept>
#include <string>

#include <troupe/actors/entity.h>

struct deposit {
  uint32_t cents = 0;
};
struct pay {
  std::string to;
  uint32_t cents = 0;
};
struct balance {};
struct send_receipt {
  std::string payer;
  uint32_t cents = 0;
};

struct wallet {
  using messages = troupe::types<deposit, pay, balance>;
  using public_messages = messages;
  using tasks = troupe::types<send_receipt>;
  static constexpr uint32_t max_payment = 500, max_balance = 10'000;
  int64_t cents = 0;

  int64_t on(const deposit& m) {
    if (cents + m.cents > max_balance) throw std::runtime_error("the wallet is full");
    return cents += m.cents;
  }
  int64_t on(const balance& /*m*/) const { return cents; }
  int64_t on(const pay& m, troupe::entity_effects<wallet>& fx) {
    if (m.cents > max_payment) throw std::runtime_error("above the limit");
    if (m.cents > cents) throw std::runtime_error("not enough money");
    fx.call(m.to, deposit{m.cents});
    fx.run(send_receipt{fx.key(), m.cents});
    return cents -= m.cents;
  }
  void on(const troupe::response<deposit, int64_t>& r) {
    if (!r.result) cents += r.request.cents;
  }
};

auto inspect(auto& f, deposit& m) { return TROUPE_FIELDS(f, m.cents); }
auto inspect(auto& f, pay& m) { return TROUPE_FIELDS(f, m.to, m.cents); }
auto inspect(auto& f, send_receipt& t) { return TROUPE_FIELDS(f, t.payer, t.cents); }
auto inspect(auto& f, wallet& w) { return TROUPE_FIELDS(f, w.cents); }
