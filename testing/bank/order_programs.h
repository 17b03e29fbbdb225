// The programs of orders.h.
#pragma once

#include <stdexcept>
#include <string>

#include "actors/entities.h"
#include "actors/workflow.h"

namespace orders {

struct reserve {
  int64_t count = 0;  // a negative one gives items back
  friend auto inspect(auto& f, reserve& m) { return TROUPE_FIELDS(f, m.count); }
};
struct view {};

// That for two items is so large that a journal keeps it in a row.
inline std::string ticket_for(const std::string& item, int64_t count) {
  return item + std::string(count == 2 ? 300 : 0, item.front());
}

struct stock {
  static constexpr size_t shard_count = 2;
  static constexpr int64_t at_first = 60;
  using messages = troupe::types<reserve, view>;
  int64_t available = at_first, changes = 0;

  // Returns a ticket, which is empty if too few items are left.
  std::string on(const reserve& m, troupe::entity_effects<stock>& fx) {
    if (m.count > available) return "";
    available -= m.count;
    ++changes;
    return ticket_for(fx.key(), m.count);
  }
  stock on(const view& /*m*/) const { return *this; }
  friend auto inspect(auto& f, stock& s) { return TROUPE_FIELDS(f, s.available, s.changes); }
};

struct charge {
  using result = bool;
  std::string order;
  std::string cancels = {};  // the id of a charge, if this task is to cancel one
  friend auto inspect(auto& f, charge& t) { return TROUPE_FIELDS(f, t.order, t.cancels); }
};

enum class audit : uint8_t { never, in_new_runs, in_all_runs };

template <audit Audits>
struct purchase {
  static constexpr std::string_view log_name = "purchase";
  static constexpr size_t shard_count = 2;
  static constexpr std::chrono::years result_retention{100};  // beyond any jump of a clock
  using tasks = troupe::types<charge>;
  int64_t count = 0;

  // Returns whether it is paid.
  bool run(troupe::flow<purchase>& w) const {
    const std::array<std::string, 2> items{"tea", "cup"};
    const std::vector reservations{w.template call<stock>("tea", items[0], reserve{count}),
                                   w.template call<stock>("cup", items[1], reserve{count})};
    const auto tickets = w.all_of(reservations);
    for (const size_t i : {0, 1}) {
      if (tickets[i].empty()) continue;
      if (tickets[i] != ticket_for(items[i], count)) throw std::runtime_error("a wrong ticket");
      w.on_undo().template call<stock>("give back", items[i], reserve{-count});
    }
    const bool is_paid = !tickets[0].empty() && !tickets[1].empty() && pay(w);
    if (!is_paid) w.undo();
    return is_paid;
  }
  static bool pay(troupe::flow<purchase>& w) {
    if (Audits == audit::in_all_runs || (Audits == audit::in_new_runs && !w.is_next("charge")))
      w.sleep("audit", std::chrono::milliseconds(10));
    const auto payment = w.run("charge", charge{w.key()});
    w.on_undo().run("refund", charge{w.key(), payment.task_id()});
    return payment.get();
  }
  friend auto inspect(auto& f, purchase& p) { return TROUPE_FIELDS(f, p.count); }
};

using first_purchase = purchase<audit::never>;

}  // namespace orders

TROUPE_MESSAGE_TYPES(460, orders::reserve, orders::view, orders::stock, orders::charge,
                     orders::first_purchase);
