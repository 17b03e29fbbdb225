// Two types of entities, with a call, its response and a timer (tools/docs/guide/entities.md).
// clang-format off
#pragma once

#include <troupe/actors/reflect.h>

struct account {
  int64_t cents = 0;

  [[=troupe::http_api]] int64_t credit(uint32_t cents) { return this->cents += cents; }
  [[=troupe::http_api]] int64_t view() const { return cents; }
  std::expected<int64_t, std::string> debit(uint32_t cents) {
    if (cents > this->cents) return std::unexpected("not enough money");
    return this->cents -= cents;
  }
};

struct [[=troupe::http_api]] subscription {
  using effects = troupe::entity_effects<subscription>;
  bool is_active = false;

  bool view() const { return is_active; }
  void subscribe(effects& fx) {
    if (!std::exchange(is_active, true)) renew(fx);
  }
  void on(const troupe::response_to<^^account::debit>& r, effects& fx) {
    is_active = r.result.has_value();
    if (is_active) fx.after(std::chrono::seconds(10)).renew();
  }

 private:
  [[=troupe::timer_handler]] void renew(effects& fx) { fx.call<account>(fx.key()).debit(100); }
};
