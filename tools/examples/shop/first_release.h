// The shop's first release had no workflow: an order reserved its items and charged the card by
// itself. These handlers are retired, and finish the orders that were under way at the upgrade.
#pragma once

#include <string>
#include <utility>

#include "tools/examples/shop/entities.h"

inline std::string cart::on(const checkout& m, troupe::entity_effects<cart>& fx) {
  if (items.empty()) throw std::invalid_argument("the cart is empty");
  if (m.card.empty() || m.card.size() > 100)
    throw std::invalid_argument("a card has 1 to 100 bytes");
  auto key = fx.key() + "-" + std::to_string(++orders);
  fx.call<order>(key, place{std::exchange(items, {}), m.card});
  return key;
}

inline void order::on(const place& m, effects& fx) {
  *this = {"reserving", m.card, m.items};
  for (const auto& [item, count] : m.items) fx.call<stock>(item, reserve{count});
}

inline void order::on(const troupe::response<reserve, bool>& r, effects& fx) {
  awaited.erase(fx.sender());
  if (r.result.value_or(false)) reserved[fx.sender()] = r.request.count;
  if (!r.result.value_or(false) || status == "sold out") return give_back("sold out", fx);
  cents += cents_per_item * r.request.count;
  if (!awaited.empty()) return;
  status = "paying";
  fx.run(charge{fx.key(), card, cents});
}

inline void order::on(const troupe::response<charge, bool>& r, effects& fx) {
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

inline void order::give_back(const char* why, effects& fx) {
  status = why;
  cents = 0;
  for (const auto& [item, count] : std::exchange(reserved, {}))
    fx.call<stock>(item, restock{count});
}
