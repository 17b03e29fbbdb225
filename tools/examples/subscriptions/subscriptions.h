// Two types of entities, with a call, its response and a timer (tools/docs/guide/entities.md).
#pragma once

#include <troupe/actors/entity.h>

struct credit {
  uint32_t cents = 0;
};
struct debit {
  uint32_t cents = 0;
};
struct subscribe {};
struct renew {};
struct view {};

struct account {
  using messages = troupe::types<credit, debit, view>;
  using public_messages = troupe::types<credit, view>;
  int64_t cents = 0;

  int64_t on(const credit& m) { return cents += m.cents; }
  int64_t on(const view& /*m*/) const { return cents; }
  int64_t on(const debit& m) {
    if (m.cents > cents) throw std::runtime_error("not enough money");
    return cents -= m.cents;
  }
};

struct subscription {
  using messages = troupe::types<subscribe, view>;
  using public_messages = messages;
  using timers = troupe::types<renew>;
  using effects = troupe::entity_effects<subscription>;
  bool is_active = false;

  bool on(const view& /*m*/) const { return is_active; }
  void on(const subscribe& /*m*/, effects& fx) {
    if (!is_active) on(renew{}, fx);
  }
  void on(const renew& /*m*/, effects& fx) {
    is_active = true;
    fx.call<account>(fx.key(), debit{100});
  }
  void on(const troupe::response<debit, int64_t>& r, effects& fx) {
    is_active = r.result.has_value();
    if (is_active) fx.after(std::chrono::seconds(10), renew{});
  }
};

auto inspect(auto& f, credit& m) { return TROUPE_FIELDS(f, m.cents); }
auto inspect(auto& f, debit& m) { return TROUPE_FIELDS(f, m.cents); }
auto inspect(auto& f, account& a) { return TROUPE_FIELDS(f, a.cents); }
auto inspect(auto& f, subscription& s) { return TROUPE_FIELDS(f, s.is_active); }
TROUPE_MESSAGE_TYPES(200, credit, debit, subscribe, view);
