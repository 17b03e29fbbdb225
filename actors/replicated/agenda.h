// What the handlers of a replicated actor have asked for: messages to send, and timers. Replicated
// state, like the actor's own.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "proto/ids.h"

namespace troupe {

class agenda {
 public:
  // Beyond either, writes are answered `busy`. Part of the log's meaning: all nodes and versions
  // must have the same numbers.
  static constexpr size_t max_output_bytes = 64 << 20, max_timer_bytes = 1 << 30;

  using output = std::pair<uint64_t, std::string>;  // its id and its entry (entries.h)

  // These two return an id that is greater than all before it.
  uint64_t add_output(std::string entry);
  uint64_t add_timer(duration delay, std::string entry);
  bool cancel_timer(uint64_t id);

  bool is_full() const {
    return output_bytes_ >= max_output_bytes || timer_bytes_ >= max_timer_bytes;
  }
  // The next few outputs after this id.
  std::vector<output> outputs_after(uint64_t id) const;
  void acknowledge(uint64_t up_to);

  log_time now() const { return log_time(now_); }
  void set_time(log_time now);
  // Of the next timer; 0: there is none. Timers wait while the outputs are at their bound.
  log_time due() const;
  // The entry of a timer that is due.
  std::optional<std::string> take_due();

  void raise_ids(uint64_t least) { last_id_ = std::max(last_id_, least); }
  // Ids, due times and types. Equal messages may have different bytes, so these are left out.
  std::string outline() const;
  std::string save() const;
  static std::optional<agenda> load(std::string_view bytes);

 private:
  using timer = std::pair<uint64_t, std::string>;  // when it is due, and its entry

  void index();

  uint64_t now_ = 0, last_id_ = 0;
  std::map<uint64_t, std::string> outputs_;
  std::map<uint64_t, timer> timers_;
  // These follow from the above.
  std::set<std::pair<uint64_t, uint64_t>> by_time_;
  size_t output_bytes_ = 0, timer_bytes_ = 0;
};

}  // namespace troupe
