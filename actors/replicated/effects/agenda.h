// What the handlers of a replicated actor have asked for: outputs, timers, calls, and monitors of
// clients. Replicated state, like the actor's own.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "../../../proto/ids.h"
#include "call_table.h"
#include "client_table.h"

namespace troupe {

class agenda {
 public:
  // Beyond either, writes are answered `busy`; calls and notices have the bound of outputs, each.
  // Part of the log's meaning: all nodes and versions must have the same numbers.
  static constexpr size_t max_output_bytes = 64 << 20, max_timer_bytes = 1 << 30;

  using output = std::pair<uint64_t, std::string>;  // its id and its entry (entries.h)

  // These three return an id that is greater than all before it.
  uint64_t add_output(std::string entry);
  uint64_t add_timer(duration delay, std::string entry);
  uint64_t add_call(const std::string& target, std::string entry);
  bool cancel_timer(uint64_t id);

  call_table& calls() { return calls_; }
  client_table& clients() { return clients_; }
  const client_table& clients() const { return clients_; }

  bool is_full() const { return holds_timers_back() || timer_bytes_ >= max_timer_bytes; }
  // With twice the bound of calls, so that two actors that are full of calls to each other go on.
  bool takes_calls() const {
    return std::max({output_bytes_, clients_.bytes(), calls_.bytes() / 2}) < max_output_bytes &&
           timer_bytes_ < max_timer_bytes;
  }
  // The next few outputs after this id.
  std::vector<output> outputs_after(uint64_t id) const;
  void acknowledge(uint64_t up_to);

  log_time now() const { return log_time(now_); }
  void set_time(log_time now);
  // Of the next timer or session; 0: there is none.
  log_time due() const;
  // The entry of a timer that is due.
  std::optional<std::string> take_due();

  // A new cluster goes on with this state after the entry `last`, and must not repeat an id.
  void raise_ids(uint64_t last);
  // Moves the ids, once, to a range that no other group has.
  void spread_ids(uint64_t random);
  // The log has an entry that release 0.3.0 cannot read, so snapshots need not be for it either.
  void set_upgraded() { is_upgraded_ = true; }
  bool is_upgraded() const { return is_upgraded_ || !calls_.empty() || !clients_.empty(); }

  // Ids, due times and types. Equal messages may have different bytes, so these are left out.
  std::string outline() const;
  std::string save() const;
  static std::optional<agenda> load(std::string_view bytes);
  // The parts that release 0.3.0 lacks.
  std::string save_more() const;
  // Loads those, and converts all entries from the types of the program that has saved them.
  absl::Status adopt(std::string_view more, const program_types& written, const program_types& own);

 private:
  using timer = std::pair<uint64_t, std::string>;  // when it is due, and its entry

  static constexpr uint64_t least_spread_id = uint64_t{1} << 48;

  bool holds_timers_back() const {
    return std::max({output_bytes_, clients_.bytes(), calls_.bytes()}) >= max_output_bytes;
  }
  log_time timer_due() const;
  void index();

  uint64_t now_ = 0, last_id_ = 0;
  std::map<uint64_t, std::string> outputs_;
  std::map<uint64_t, timer> timers_;
  call_table calls_;
  client_table clients_;
  bool is_upgraded_ = false;
  // These follow from the above.
  std::set<std::pair<uint64_t, uint64_t>> by_time_;
  size_t output_bytes_ = 0, timer_bytes_ = 0;
};

}  // namespace troupe
