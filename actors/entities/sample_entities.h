// For tests: three types of entities.
#pragma once

#include <chrono>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/entities.h"

namespace samples {

struct add {
  int64_t n = 0;  // a negative one throws

  friend auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.n); }
};
struct get {
  friend auto inspect(auto& f, get& /*m*/) { return troupe::fields(f); }
};
// What a handler does, in the order of the fields.
struct plan {
  int64_t add = 0;
  uint64_t cancel = 0;
  int64_t delay_ms = 0;              // of a timer that carries out `later`
  std::vector<plan> later = {};      // one for each timer
  std::vector<std::string> to = {};  // each gets `add{pay}`
  int64_t pay = 1;
  std::string next = {};  // this key carries out `then`
  std::vector<plan> then = {};
  uint64_t padding = 0;
  bool erases = false, refuses = false;
  int64_t throws_below = 0;
  bool cancels_tasks = false;

  friend auto inspect(auto& f, plan& p) {
    return TROUPE_FIELDS(f, p.add, p.cancel, p.delay_ms, p.later, p.to, p.pay, p.next, p.then,
                         p.padding, p.erases, p.refuses, p.throws_below, p.cancels_tasks);
  }
};

struct counter {
  using messages = troupe::types<add, get, plan>;
  using timers = troupe::types<plan>;
  static constexpr size_t shard_count = 4;
  int64_t total = 0;
  std::string padding;

  int64_t on(const add& m) {
    if (m.n < 0) throw std::invalid_argument("negative");
    return total += m.n;
  }
  int64_t on(const get& /*m*/) const { return total; }
  // Returns the id of the last timer, or whether one was cancelled.
  caf::expected<int64_t> on(const plan& p, troupe::entity_effects<counter>& fx) {
    total += p.add;
    uint64_t result = fx.cancel(p.cancel) ? 1 : 0;
    for (const auto& t : p.later) result = fx.after(std::chrono::milliseconds(p.delay_ms), t);
    for (const auto& key : p.to) fx.call(key, add{p.pay});
    for (const auto& step : p.then) fx.call(p.next, step);
    padding.append(p.padding, 'x');
    if (p.erases) fx.erase();
    if (p.refuses) return troupe::make_error(troupe::raft_errc::not_allowed);
    if (total < p.throws_below) throw std::runtime_error("too low");
    return static_cast<int64_t>(result);
  }

  friend auto inspect(auto& f, counter& c) { return TROUPE_FIELDS(f, c.total, c.padding); }
};

struct notes {
  friend auto inspect(auto& f, notes& /*m*/) { return troupe::fields(f); }
};

// Calls counters, and notes their responses.
struct payer {
  using messages = troupe::types<plan, notes>;
  using responses = troupe::types<troupe::response<add, int64_t>>;
  static constexpr size_t shard_count = 4;
  std::string text;

  static void on(const plan& p, troupe::entity_effects<payer>& fx) {
    for (const auto& key : p.to) fx.call<counter>(key, add{p.pay});
    if (p.erases) fx.erase();
  }
  std::string on(const notes& /*m*/) const { return text; }
  void on(const troupe::response<add, int64_t>& r, troupe::entity_effects<payer>& fx) {
    text += fx.sender() + "=" + (r.result ? std::to_string(*r.result) : "error") + ";";
  }

  friend auto inspect(auto& f, payer& p) { return TROUPE_FIELDS(f, p.text); }
};

struct mail {
  using result = int64_t;
  std::string to;
  friend auto inspect(auto& f, mail& t) { return TROUPE_FIELDS(f, t.to); }
};

// Has a feed, and runs a task for each of `plan::to`. It adds up their results, with -1 for an
// error.
struct clerk {
  using messages = troupe::types<plan, get>;
  using timers = troupe::types<plan>;
  using tasks = troupe::types<mail>;
  static constexpr size_t shard_count = 4;
  static constexpr std::chrono::hours feed_retention{1};
  int64_t total = 0;

  int64_t on(const get& /*m*/) const { return total; }
  int64_t on(const plan& p, troupe::entity_effects<clerk>& fx) {
    total += p.add;
    uint64_t result = fx.cancel(p.cancel) ? 1 : 0;
    for (const auto& t : p.later) result = fx.after(std::chrono::milliseconds(p.delay_ms), t);
    for (const auto& to : p.to) fx.run(mail{to});
    if (p.cancels_tasks) fx.cancel_tasks();
    if (p.erases) fx.erase();
    if (p.refuses) throw std::runtime_error("refused");
    return static_cast<int64_t>(result);
  }
  void on(const troupe::response<mail, int64_t>& r) {
    total += r.result.value_or(-1);
    if (total < -10) throw std::runtime_error("too low");
  }
  friend auto inspect(auto& f, clerk& c) { return TROUPE_FIELDS(f, c.total); }
};

}  // namespace samples

TROUPE_MESSAGE_TYPES(400, samples::add, samples::get, samples::plan, samples::notes, samples::mail,
                     troupe::changes<samples::clerk>);
