// The entity of the tutorial: a wallet for each key.
// clang-format off
#pragma once

#include <print>

#include <troupe/actors/reflect.h>

struct mailer {
  // A real one would send a mail. It may block, and if it throws, it is called again.
  void send_receipt(std::string payer, uint32_t cents) const {
    std::println(stderr, "{:?} has paid {}", payer, cents);
  }
};

struct [[=troupe::http_api]] wallet {
  using workers = troupe::types<mailer>;
  static constexpr uint32_t max_payment = 500, max_balance = 10'000;
  int64_t cents = 0;

  int64_t balance() const { return cents; }
  int64_t deposit(uint32_t cents) {
    if (balance() + cents > max_balance) throw std::runtime_error("the wallet is full");
    return this->cents += cents;
  }
  int64_t pay(std::string to, uint32_t cents, troupe::entity_effects<wallet>& fx) {
    if (cents > max_payment) throw std::runtime_error("above the limit");
    if (cents > balance()) throw std::runtime_error("not enough money");
    fx.call(to).deposit(cents);
    fx.run<mailer>().send_receipt(fx.key(), cents);
    return this->cents -= cents;
  }
  void on(const troupe::response_to<^^deposit>& r) {
    if (!r.result) cents += r.request.cents;
  }
};
