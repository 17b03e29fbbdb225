// A shop: a cart becomes an order, which reserves its items and then charges a card. If either
// fails, the order gives back what it has taken.
#pragma once

#include <map>
#include <stdexcept>
#include <string>

#include <troupe/actors/entity.h>

using item_counts = std::map<std::string, uint32_t>;

struct view {};

// -- the stock of one item ------------------------------------------------------------------------

struct restock {
  uint32_t count = 0;
};
struct reserve {
  uint32_t count = 0;
};

struct stock {
  using messages = troupe::types<restock, reserve, view>;
  using public_messages = troupe::types<restock, view>;
  int64_t available = 0;

  int64_t on(const restock& m) { return available += m.count; }
  int64_t on(const view& /*m*/) const { return available; }
  bool on(const reserve& m) {
    if (m.count > available) return false;
    available -= m.count;
    return true;
  }
};

// -- an order -------------------------------------------------------------------------------------

struct place {
  item_counts items;
  std::string card;
};
struct charge {
  using result = bool;  // false: the card is declined
  std::string order, card;
  int64_t cents = 0;
};
struct cancel_charge {
  std::string charge_id;
};

struct order {
  using messages = troupe::types<place, view>;
  using public_messages = troupe::types<view>;
  using tasks = troupe::types<charge, cancel_charge>;
  static constexpr std::chrono::hours feed_retention{24};
  using effects = troupe::entity_effects<order>;
  static constexpr int64_t cents_per_item = 250;

  std::string status = "unknown", card;
  item_counts awaited, reserved;
  int64_t cents = 0;

  std::string on(const view& /*m*/) const { return status; }

  void on(const place& m, effects& fx) {
    *this = {"reserving", m.card, m.items};
    for (const auto& [item, count] : m.items) fx.call<stock>(item, reserve{count});
  }

  void on(const troupe::response<reserve, bool>& r, effects& fx) {
    awaited.erase(fx.sender());
    if (r.result.value_or(false)) reserved[fx.sender()] = r.request.count;
    if (!r.result.value_or(false) || status == "sold out") return give_back("sold out", fx);
    cents += cents_per_item * r.request.count;
    if (!awaited.empty()) return;
    status = "paying";
    fx.run(charge{fx.key(), card, cents});
  }

  void on(const troupe::response<charge, bool>& r, effects& fx) {
    if (!r.result) {
      // An attempt without an answer may have charged the card.
      fx.run(cancel_charge{fx.sender()});
      give_back("payment failed", fx);
    } else if (*r.result) {
      status = "paid";
    } else {
      give_back("declined", fx);
    }
  }

  void give_back(const char* why, effects& fx) {
    status = why;
    cents = 0;
    for (const auto& [item, count] : std::exchange(reserved, {}))
      fx.call<stock>(item, restock{count});
  }
};

// -- the cart of one customer ---------------------------------------------------------------------

struct add {
  std::string item;
  uint16_t count = 1;
};
struct checkout {
  std::string card;
};

struct cart {
  using messages = troupe::types<add, checkout, view>;
  using public_messages = messages;
  item_counts items;
  int64_t orders = 0;

  item_counts on(const view& /*m*/) const { return items; }

  // The limits leave the order no reason to fail.
  item_counts on(const add& m) {
    if (m.item.empty() || m.item.size() > 100)
      throw std::invalid_argument("an item has 1 to 100 bytes");
    items[m.item] += m.count;
    if (items.size() > 100 || items[m.item] > 1000) throw std::length_error("the cart is full");
    return items;
  }

  // Returns the key of the order.
  std::string on(const checkout& m, troupe::entity_effects<cart>& fx) {
    if (items.empty()) throw std::invalid_argument("the cart is empty");
    if (m.card.empty() || m.card.size() > 100)
      throw std::invalid_argument("a card has 1 to 100 bytes");
    auto key = fx.key() + "-" + std::to_string(++orders);
    fx.call<order>(key, place{std::exchange(items, {}), m.card});
    return key;
  }
};

auto inspect(auto& f, restock& m) { return TROUPE_FIELDS(f, m.count); }
auto inspect(auto& f, reserve& m) { return TROUPE_FIELDS(f, m.count); }
auto inspect(auto& f, stock& s) { return TROUPE_FIELDS(f, s.available); }
auto inspect(auto& f, place& m) { return TROUPE_FIELDS(f, m.items, m.card); }
auto inspect(auto& f, charge& t) { return TROUPE_FIELDS(f, t.order, t.card, t.cents); }
auto inspect(auto& f, cancel_charge& t) { return TROUPE_FIELDS(f, t.charge_id); }
auto inspect(auto& f, order& o) {
  return TROUPE_FIELDS(f, o.status, o.card, o.awaited, o.reserved, o.cents);
}
auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.item, m.count); }
auto inspect(auto& f, checkout& m) { return TROUPE_FIELDS(f, m.card); }
auto inspect(auto& f, cart& c) { return TROUPE_FIELDS(f, c.items, c.orders); }
TROUPE_MESSAGE_TYPES(200, view, restock, reserve, place, charge, cancel_charge, add, checkout,
                     item_counts, troupe::changes<order>);
