// The programs of releases.h: four releases of a bank, its clients, and a branch that calls it and
// is called by it. The handlers tell a witness what they do.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "actors/replicated_actor.h"

namespace troupe::sim::shop {

struct witness {
  void on_deposit(int64_t number, int64_t state) {
    if (states.emplace(number, state).first->second != state)
      complain("two replicas differ after deposit " + std::to_string(number));
  }
  void on_call(std::set<uint64_t>& handled, uint64_t token) {
    if (!handled.insert(token).second) complain("a call is handled twice");
    ran.insert(token);
  }
  void on_response(const auto& r) {
    if (r.outcome() == call_outcome::handled && !ran.contains(r.request.token))
      complain("a call is reported as handled, and has not run");
  }

  std::function<void(const std::string&)> complain;
  std::map<int64_t, int64_t> states;  // by the number of deposits
  std::set<uint64_t> ran;             // the tokens of calls
};
// A replicated struct takes no arguments, and a simulation has one thread.
inline witness* the_witness = nullptr;

// `stamp` stands for a field with a computed default: each release has another one.
struct first_deposit {
  static constexpr std::string_view log_name = "deposit";
  int64_t cents = 0, stamp = 1;
};
struct deposit_with_fee {
  static constexpr std::string_view log_name = "deposit";
  int64_t cents = 0, stamp = 2, fee = 0;
};
struct deposit_with_moved_field {
  static constexpr std::string_view log_name = "deposit";
  int64_t stamp = 1, cents = 0;
};
struct deposit_of_old_client {
  static constexpr std::string_view log_name = "deposit";
  int64_t cents = 0;
};
auto inspect(auto& f, first_deposit& m) { return TROUPE_FIELDS(f, m.cents, m.stamp); }
auto inspect(auto& f, deposit_with_fee& m) { return TROUPE_FIELDS(f, m.cents, m.stamp, m.fee); }
auto inspect(auto& f, deposit_with_moved_field& m) { return TROUPE_FIELDS(f, m.stamp, m.cents); }
auto inspect(auto& f, deposit_of_old_client& m) { return TROUPE_FIELDS(f, m.cents); }

struct reminder {};
struct renamed_reminder {};

struct pay {  // makes a call
  uint64_t token = 0;
};
struct credit {  // is that call
  uint64_t token = 0;
};
struct receipt {
  int64_t number = 0;
};
struct receipt_with_balance {
  int64_t number = 0, balance = 0;
};
struct open_calls {};
struct acquire {};
struct granted {};
auto inspect(auto& f, pay& m) { return TROUPE_FIELDS(f, m.token); }
auto inspect(auto& f, credit& m) { return TROUPE_FIELDS(f, m.token); }
auto inspect(auto& f, receipt& m) { return TROUPE_FIELDS(f, m.number); }
auto inspect(auto& f, receipt_with_balance& m) { return TROUPE_FIELDS(f, m.number, m.balance); }

template <class Deposit, class Timer = reminder, class Receipt = receipt>
struct bank {
  static constexpr std::string_view log_name = "bank";
  using messages = types<Deposit, pay, credit, open_calls>;
  using timers = types<Timer>;
  using responses = types<response<credit, receipt>>;
  int64_t deposits = 0, sum = 0, open = 0;
  std::set<uint64_t> credited;

  int64_t on(const Deposit& d, effects<bank>& fx) {
    sum += d.cents + d.stamp;
    if constexpr (requires { d.fee; }) sum -= d.fee;
    fx.after(std::chrono::milliseconds(500), Timer{});
    the_witness->on_deposit(++deposits, sum);
    return deposits;
  }
  void on(const Timer& /*due*/) { sum += 1000; }
  int64_t on(const pay& m, effects<bank>& fx) {
    fx.call("branch", credit{m.token});
    return ++open;
  }
  Receipt on(const credit& m) {
    the_witness->on_call(credited, m.token);
    Receipt made{std::ssize(credited)};
    if constexpr (requires { made.balance; }) made.balance = sum;
    return made;
  }
  void on(const response<credit, receipt>& r) {
    the_witness->on_response(r);
    --open;
  }
  int64_t on(const open_calls& /*m*/) const { return open; }

  friend auto inspect(auto& f, bank& b) {
    return TROUPE_FIELDS(f, b.deposits, b.sum, b.open, b.credited);
  }
};

using first_release = bank<first_deposit>;
using second_release = bank<deposit_with_fee, reminder, receipt_with_balance>;
using release_with_moved_field = bank<deposit_with_moved_field>;
using release_with_renamed_timer = bank<deposit_with_fee, renamed_reminder, receipt_with_balance>;

struct old_client {
  using messages = types<deposit_of_old_client>;

  static int64_t on(const deposit_of_old_client& /*m*/, effects<old_client>& /*fx*/) { return 0; }
};

struct branch {
  using messages = types<pay, credit, acquire, open_calls>;
  using responses = types<response<credit, receipt>>;
  using notices = types<granted>;
  static constexpr std::chrono::seconds client_timeout{2};
  int64_t open = 0;
  std::set<uint64_t> credited;

  // A request may take effect once in each life, and is another call there.
  int64_t on(const pay& m, effects<branch>& fx) {
    fx.call("bank", credit{codec::hash_of(codec::encode(std::pair(m.token, fx.now().value)))});
    return ++open;
  }
  receipt on(const credit& m) {
    the_witness->on_call(credited, m.token);
    return {std::ssize(credited)};
  }
  void on(const response<credit, receipt>& r) {
    the_witness->on_response(r);
    --open;
  }
  static void on(const acquire& /*m*/, effects<branch>& fx) {
    if (fx.monitor(fx.sender())) fx.send(fx.sender(), granted{});
  }
  void on(const client_down& /*m*/) {}
  int64_t on(const open_calls& /*m*/) const { return open; }

  friend auto inspect(auto& f, branch& b) { return TROUPE_FIELDS(f, b.open, b.credited); }
};

}  // namespace troupe::sim::shop

TROUPE_MESSAGE_TYPES(240, troupe::sim::shop::deposit_with_fee,
                     troupe::sim::shop::deposit_of_old_client, troupe::sim::shop::pay,
                     troupe::sim::shop::credit, troupe::sim::shop::receipt,
                     troupe::sim::shop::receipt_with_balance, troupe::sim::shop::open_calls,
                     troupe::sim::shop::acquire, troupe::sim::shop::granted);
