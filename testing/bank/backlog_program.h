// The program of backlogs.h: an entity that takes time for each piece of work, and counts it.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "actors/entities.h"
#include "proto/mix_hash.h"

namespace backlog {

// Work that must keep its order forms a stream, and is numbered from 1 within it.
inline std::string calls_from(const std::string& sender) { return "calls from " + sender; }
inline std::string responses_from(const std::string& target) { return "responses from " + target; }
inline constexpr char timer_stream[] = "timers", write_stream[] = "writes";

struct work_id {
  std::string key, stream;
  uint64_t number = 0;

  auto operator<=>(const work_id&) const = default;
};

// What an entity has handled of one stream.
struct tally {
  uint64_t count = 0, checksum = 0, highest = 0;
  std::vector<uint64_t> overtaken = {};

  void add(uint64_t number) {
    ++count;
    checksum += troupe::mix_hash(1, number);
    if (number <= highest) overtaken.push_back(number);
    highest = std::max(highest, number);
  }
  friend auto inspect(auto& f, tally& t) {
    return TROUPE_FIELDS(f, t.count, t.checksum, t.highest, t.overtaken);
  }
};
struct tallies {
  std::map<std::string, tally> by_stream;

  friend auto inspect(auto& f, tallies& t) { return TROUPE_FIELDS(f, t.by_stream); }
};

// The simulation, as the handlers see it.
class observer {
 public:
  virtual ~observer() = default;
  virtual void spend(const work_id& on, std::chrono::milliseconds time) = 0;
  virtual void on_failed_call(const std::string& sender, const std::string& error) = 0;
};
inline observer* simulation = nullptr;

template <bool HasResponseHandler>
struct call {
  static constexpr std::string_view log_name = HasResponseHandler ? "call" : "one_way_call";
  uint64_t number = 0;  // 0: the next one, so that many calls have equal bytes
  int64_t work_ms = 0, response_ms = 0;

  friend auto inspect(auto& f, call& m) {
    return TROUPE_FIELDS(f, m.number, m.work_ms, m.response_ms);
  }
};
struct timer {
  uint64_t number = 0;
  int64_t work_ms = 0;

  friend auto inspect(auto& f, timer& m) { return TROUPE_FIELDS(f, m.number, m.work_ms); }
};
struct slow_write {
  uint64_t number = 0;
  int64_t work_ms = 0;

  friend auto inspect(auto& f, slow_write& m) { return TROUPE_FIELDS(f, m.number, m.work_ms); }
};

// The other messages take no time.
struct make_calls {
  std::string to;
  uint64_t count = 0;
  int64_t work_ms = 0, response_ms = 0;
  bool is_one_way = false, has_equal_bytes = false;

  friend auto inspect(auto& f, make_calls& m) {
    return TROUPE_FIELDS(f, m.to, m.count, m.work_ms, m.response_ms, m.is_one_way,
                         m.has_equal_bytes);
  }
};
struct set_timers {
  uint64_t count = 0;
  int64_t work_ms = 0;

  friend auto inspect(auto& f, set_timers& m) { return TROUPE_FIELDS(f, m.count, m.work_ms); }
};
struct touch {
  friend auto inspect(auto& f, touch& /*m*/) { return TROUPE_FIELDS(f); }
};
struct get_tallies {
  friend auto inspect(auto& f, get_tallies& /*m*/) { return TROUPE_FIELDS(f); }
};

struct worker {
  using messages = troupe::types<call<true>, call<false>, slow_write, make_calls, set_timers, touch,
                                 get_tallies>;
  using timers = troupe::types<timer>;
  using responses = troupe::types<troupe::response<call<true>, uint64_t>>;
  using effects = troupe::entity_effects<worker>;
  static constexpr size_t shard_count = 2;
  tallies handled;
  std::map<std::string, uint64_t> calls_to;
  uint64_t timers_set = 0, touches = 0;

  // These two return the number of the last call or timer.
  uint64_t on(const make_calls& m, effects& fx) {
    auto& last = calls_to[m.to];
    for (const auto end = last + m.count; last < end; ++last) {
      const auto number = m.has_equal_bytes ? 0 : last + 1;
      if (m.is_one_way)
        fx.call(m.to, call<false>{number, m.work_ms});
      else
        fx.call(m.to, call<true>{number, m.work_ms, m.response_ms});
    }
    return last;
  }
  uint64_t on(const set_timers& m, effects& fx) {
    for (uint64_t i = 0; i < m.count; ++i)
      fx.after(std::chrono::milliseconds(100), timer{++timers_set, m.work_ms});
    return timers_set;
  }
  uint64_t on(const touch& /*m*/) { return ++touches; }
  tallies on(const get_tallies& /*m*/) const { return handled; }

  uint64_t on(const call<true>& m, effects& fx) { return handle_call(m.number, m.work_ms, fx); }
  uint64_t on(const call<false>& m, effects& fx) { return handle_call(m.number, m.work_ms, fx); }
  // The result is the call's number, so the order of calls with equal bytes shows here.
  void on(const troupe::response<call<true>, uint64_t>& r, effects& fx) {
    if (r.result)
      handle({fx.key(), responses_from(fx.sender()), *r.result}, r.request.response_ms);
    else if (simulation != nullptr)
      simulation->on_failed_call(fx.key(), r.error);
  }
  void on(const timer& m, effects& fx) { handle({fx.key(), timer_stream, m.number}, m.work_ms); }
  uint64_t on(const slow_write& m, effects& fx) {
    return handle({fx.key(), write_stream, m.number}, m.work_ms);
  }

  uint64_t handle_call(uint64_t number, int64_t ms, effects& fx) {
    const auto stream = calls_from(fx.sender());
    if (number == 0) number = handled.by_stream[stream].count + 1;
    return handle({fx.key(), stream, number}, ms);
  }
  uint64_t handle(const work_id& work, int64_t ms) {
    if (simulation != nullptr && ms > 0) simulation->spend(work, std::chrono::milliseconds(ms));
    handled.by_stream[work.stream].add(work.number);
    return work.number;
  }

  friend auto inspect(auto& f, worker& w) {
    return TROUPE_FIELDS(f, w.handled, w.calls_to, w.timers_set, w.touches);
  }
};

}  // namespace backlog

TROUPE_MESSAGE_TYPES(450, backlog::call<true>, backlog::call<false>, backlog::slow_write,
                     backlog::make_calls, backlog::set_timers, backlog::touch, backlog::get_tallies,
                     backlog::tallies);
