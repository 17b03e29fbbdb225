// The programs of payments.h: four releases of an account.
#pragma once

#include <algorithm>
#include <functional>
#include <random>
#include <stdexcept>
#include <string>

#include "actors/entities.h"
#include "testing/bank/actor_guests.h"

namespace payments {

// All replicas draw from it, so two runs of a handler differ. Each seed of the simulation sets it.
inline thread_local std::minstd_rand rng;  // NOLINT(cert-msc32-c,cert-msc51-cpp)

struct credit {
  static constexpr std::string_view log_name = "credit";
  int64_t cents = 0;
  std::string note = {};

  friend auto inspect(auto& f, credit& m) { return TROUPE_FIELDS(f, m.cents, m.note); }
};
struct credit_with_fee : credit {
  int64_t fee = 0;

  friend auto inspect(auto& f, credit_with_fee& m) {
    return TROUPE_FIELDS(f, m.cents, m.note, m.fee);
  }
};
struct credit_with_moved_field : credit {
  friend auto inspect(auto& f, credit_with_moved_field& m) {
    return TROUPE_FIELDS(f, m.note, m.cents);
  }
};

struct pay {
  std::string to;
  int64_t cents = 0, delay_ms = 0;
  bool throws = false, needs_approval = false;

  friend auto inspect(auto& f, pay& m) {
    return TROUPE_FIELDS(f, m.to, m.cents, m.delay_ms, m.throws, m.needs_approval);
  }
};
// Its money has left when it was set.
template <int Name>
struct payment_due {
  static constexpr std::string_view log_name = Name == 0 ? "payment_due" : "renamed";
  std::string to;
  int64_t cents = 0;

  friend auto inspect(auto& f, payment_due& m) { return TROUPE_FIELDS(f, m.to, m.cents); }
};
// A task. The payment goes on at its response, so a lost or doubled one shows in the balances.
struct approve {
  using result = int64_t;  // its `cents`
  std::string to;
  int64_t cents = 0;
  uint64_t nonce = 0;
  friend auto inspect(auto& f, approve& t) { return TROUPE_FIELDS(f, t.to, t.cents, t.nonce); }
};
// Lets the simulation compare each response with what the worker has done.
using approval = troupe::response<approve, int64_t>;
inline thread_local std::function<void(const approval&)> on_approval;
struct stop_waiting {
  uint64_t task = 0;
  friend auto inspect(auto& f, stop_waiting& m) { return TROUPE_FIELDS(f, m.task); }
};

struct balance {
  friend auto inspect(auto& f, balance& /*m*/) { return TROUPE_FIELDS(f); }
};

// A row: one change of a balance. The later releases append a field, so their rows are converted.
template <bool HasFee>
struct booking {
  static constexpr std::string_view log_name = "booking";
  using key = uint64_t;
  int64_t cents = 0, fee = 0;

  bool operator==(const booking&) const = default;
  friend auto inspect(auto& f, booking& b) {
    if constexpr (!HasFee) TROUPE_TRANSIENT(f, b.fee);
    if constexpr (HasFee)
      return TROUPE_FIELDS(f, b.cents, b.fee);
    else
      return TROUPE_FIELDS(f, b.cents);
  }
};

// What an account's state knows of its rows. Their keys are `first` up to before `next`, and with
// the opening balance they add up to the account's.
struct statement {
  static constexpr uint64_t rows_kept = 6;
  static constexpr uint64_t many_rows = 1100;  // their purge takes three steps
  uint64_t first = 0, next = 0;
  int64_t opening = 0;

  // It swallows all errors, as a careless program would. If the library let such a handler succeed
  // after a failure of the disk, a row would be missing.
  template <class R>
  void book(troupe::row_writer<R> rows, int64_t cents, uint64_t count) try {
    for (uint64_t i = 0; i < count; ++i) rows.put(next++, {cents});
    if (next - first <= rows_kept) return;
    const auto oldest = first++;
    opening += rows.get(oldest).value().cents;
    rows.erase(oldest);
  } catch (...) {  // NOLINT(bugprone-empty-catch): see above
  }

  // Empty if the rows fit.
  template <class R>
  std::string misfit(troupe::row_reader<R> rows, int64_t balance) const try {
    const auto all = rows.scan();
    if (all.size() != next - first || rows.size() != all.size()) return "have a wrong number";
    auto expected_key = first;
    for (const auto& [key, row] : all) {
      if (key != expected_key++) return "have a wrong key";
      balance -= row.cents;
    }
    if (balance != opening) return "have a wrong sum";
    auto newest = all;
    std::ranges::reverse(newest);
    newest.resize(std::min<size_t>(newest.size(), 4));
    return rows.scan_backward({.limit = 4}) == newest ? "" : "differ in a backward scan";
  } catch (...) {
    return "cannot be read";
  }

  friend auto inspect(auto& f, statement& s) {
    return TROUPE_FIELDS(f, s.first, s.next, s.opening);
  }
};

template <class Credit, class Timer = payment_due<0>>
struct account {
  static constexpr std::string_view log_name = "account";
  using messages = troupe::types<Credit, pay, balance>;
  using timers = troupe::types<Timer, stop_waiting>;
  using tasks = troupe::types<approve>;
  using responses = troupe::types<troupe::response<Credit, int64_t>>;
  using effects = troupe::entity_effects<account>;
  static constexpr size_t shard_count = 2;
  // A slow reader misses erasures, and no jump of a clock ends a key's window.
  static constexpr std::chrono::seconds feed_retention{2};
  static constexpr std::chrono::years idempotency_window{100};
  static constexpr bool has_fees = std::is_same_v<Credit, credit_with_fee>;
  using row = booking<has_fees>;
  using rows = troupe::types<row>;
  int64_t cents = 0, fees = 0;
  statement booked;

  void add(int64_t change, effects& fx, uint64_t times = 1) {
    cents += change * static_cast<int64_t>(times);
    booked.book(fx.template rows<row>(), change, times);
  }
  void clear_rows(effects& fx) {
    fx.template rows<row>().clear();
    booked = {booked.next, booked.next, cents};
  }

  int64_t on(const Credit& m, effects& fx) {
    if (m.note == "clear") clear_rows(fx);
    add(m.cents, fx, m.note == "many" ? statement::many_rows : 1);
    if constexpr (has_fees) fees += m.fee;
    if (m.note == "erase") fx.erase();
    if (fx.key() == "closed") throw std::runtime_error("closed");
    return cents;
  }
  // Pays a random part, and returns that. The releases decline different payments.
  int64_t on(const pay& m, effects& fx) {
    const auto paid = 1 + static_cast<int64_t>(rng() % m.cents);
    add(-paid, fx);
    if (m.needs_approval) {
      const auto task = fx.run(approve{m.to, paid, rng()});
      if (m.delay_ms > 0) fx.after(std::chrono::milliseconds(rng() % 20), stop_waiting{task});
    } else if (m.delay_ms > 0) {
      fx.after(std::chrono::milliseconds(rng() % m.delay_ms), Timer{m.to, paid});
    } else {
      on(Timer{m.to, paid}, fx);
    }
    if (m.throws || m.cents % 10 == (has_fees ? 1 : 0))
      throw std::runtime_error(troupe::sim::actor_guests::expected_error);
    return paid;
  }
  // The later releases use more ids.
  static void on(const Timer& m, effects& fx) {
    const auto ahead = has_fees ? static_cast<int64_t>(rng() % m.cents) : 0;
    if (ahead > 0) fx.call(m.to, Credit{credit{ahead}});
    fx.call(m.to, Credit{credit{m.cents - ahead}});
  }
  void on(const troupe::response<Credit, int64_t>& r, effects& fx) {
    if (!r.result) add(r.request.cents, fx);
  }
  static void on(const stop_waiting& m, effects& fx) { fx.cancel(m.task); }
  static void on(const approval& r, effects& fx) {
    if (on_approval) on_approval(r);
    on(Timer{r.request.to, r.result.value_or(r.request.cents)}, fx);
  }
  int64_t on(const balance& /*m*/, const troupe::entity_context& context) const {
    const auto misfit = booked.misfit(context.rows<row>(), cents);
    if (!misfit.empty()) throw std::runtime_error("the rows of " + context.key() + " " + misfit);
    return cents;
  }

  friend auto inspect(auto& f, account& a) {
    if constexpr (!has_fees) TROUPE_TRANSIENT(f, a.fees);
    if constexpr (has_fees)
      return TROUPE_FIELDS(f, a.cents, a.booked, a.fees);
    else
      return TROUPE_FIELDS(f, a.cents, a.booked);
  }
};

using first_release = account<credit>;
using second_release = account<credit_with_fee>;
using release_with_moved_field = account<credit_with_moved_field>;
using release_with_renamed_timer = account<credit_with_fee, payment_due<1>>;

}  // namespace payments

TROUPE_MESSAGE_TYPES(410, payments::credit, payments::pay, payments::balance);
TROUPE_MESSAGE_TYPES(440, payments::approve, troupe::changes<payments::first_release>);
