// The shop's checkout: it reserves the items of a cart, charges a card, and records the order. If a
// step fails or the run is cancelled, it gives the items back to the stock and cancels the charge.
#pragma once

#include <stdexcept>
#include <string>

#include <troupe/actors/workflow.h>

#include "tools/examples/shop/entities.h"

struct purchase {
  using tasks = troupe::types<charge, cancel_charge>;
  using public_messages = troupe::types<purchase, troupe::workflow_result, troupe::cancel_workflow>;
  std::string customer, card;

  std::string run(troupe::flow<purchase>& w) const {
    const auto conclude = [&](const std::string& status, int64_t cents = 0) {
      if (status != "paid") w.undo();
      w.call<order>("record", w.key(), record{status, cents}).get();
      return status;
    };
    if (card.empty() || card.size() > 100) throw std::invalid_argument("a card has 1 to 100 bytes");
    const auto items = w.call<cart>("take", customer, take{}).get();
    if (items.empty()) throw std::invalid_argument("the cart is empty");
    int64_t cents = 0;
    for (const auto& [item, count] : items) {
      if (!w.call<stock>("reserve " + item, item, reserve{count}).get())
        return conclude("sold out");
      w.on_undo().call<stock>("give back " + item, item, restock{count});
      cents += order::cents_per_item * count;
    }
    const auto payment = w.run("charge", charge{w.key(), card, cents});
    // An attempt without an answer may have charged the card.
    w.on_undo().run("cancel the charge", cancel_charge{payment.task_id()});
    if (payment.fails()) return conclude("payment failed");
    return payment.get() ? conclude("paid", cents) : conclude("declined");
  }
};
auto inspect(auto& f, purchase& p) { return TROUPE_FIELDS(f, p.customer, p.card); }
TROUPE_MESSAGE_TYPES(220, purchase);
