// The entities of a shop. purchase.h makes an order of a cart, and first_release.h has the
// handlers that only the data of an earlier release needs.
#pragma once

#include <map>
#include <stdexcept>
#include <string>
#include <utility>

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
struct record {
  std::string status;
  int64_t cents = 0;
};

struct order {
  using messages = troupe::types<place, view, record>;
  using public_messages = troupe::types<view, troupe::list_entities, troupe::read_changes>;
  using tasks = troupe::types<charge, cancel_charge>;
  using retired = troupe::types<place, charge, cancel_charge>;
  static constexpr std::chrono::hours feed_retention{24};
  using effects = troupe::entity_effects<order>;
  static constexpr int64_t cents_per_item = 250;

  std::string status = "unknown", card;
  item_counts awaited, reserved;
  int64_t cents = 0;

  std::string on(const view& /*m*/) const { return status; }
  void on(const record& m) {
    if (status != "unknown") throw std::invalid_argument("an earlier order has this key");
    *this = {.status = m.status, .cents = m.cents};
  }

  void on(const place& m, effects& fx);
  void on(const troupe::response<reserve, bool>& r, effects& fx);
  void on(const troupe::response<charge, bool>& r, effects& fx);
  void give_back(const char* why, effects& fx);
};

// -- the cart of one customer ---------------------------------------------------------------------

struct add {
  std::string item;
  uint16_t count = 1;
};
struct take {};
struct checkout {
  std::string card;
};

struct cart {
  using messages = troupe::types<add, checkout, view, take>;
  using public_messages = troupe::types<add, view>;
  using retired = troupe::types<checkout>;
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

  item_counts on(const take& /*m*/) { return std::exchange(items, {}); }

  std::string on(const checkout& m, troupe::entity_effects<cart>& fx);
};

auto inspect(auto& f, restock& m) { return TROUPE_FIELDS(f, m.count); }
auto inspect(auto& f, reserve& m) { return TROUPE_FIELDS(f, m.count); }
auto inspect(auto& f, stock& s) { return TROUPE_FIELDS(f, s.available); }
auto inspect(auto& f, place& m) { return TROUPE_FIELDS(f, m.items, m.card); }
auto inspect(auto& f, charge& t) { return TROUPE_FIELDS(f, t.order, t.card, t.cents); }
auto inspect(auto& f, cancel_charge& t) { return TROUPE_FIELDS(f, t.charge_id); }
auto inspect(auto& f, record& m) { return TROUPE_FIELDS(f, m.status, m.cents); }
auto inspect(auto& f, order& o) {
  return TROUPE_FIELDS(f, o.status, o.card, o.awaited, o.reserved, o.cents);
}
auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.item, m.count); }
auto inspect(auto& f, checkout& m) { return TROUPE_FIELDS(f, m.card); }
auto inspect(auto& f, cart& c) { return TROUPE_FIELDS(f, c.items, c.orders); }
TROUPE_MESSAGE_TYPES(200, view, restock, reserve, place, charge, cancel_charge, add, checkout,
                     item_counts, troupe::changes<order>, record, take);
