// A command such as BLPOP, whose client waits until there is something for it.
//
// The command is asked like others, and again whenever the client is invited (kv/engine/lines.h).
// The client gets the first reply that is not nil, or nil when its time is over.
#pragma once

#include <chrono>
#include <string_view>
#include <utility>

namespace troupe::redis {

class patience {
 public:
  // Zero: without end.
  using time = std::chrono::milliseconds;

  void begin(time longest) {
    *this = {};
    longest_ = longest;
    on_ = is_asked_ = true;
  }
  bool on() const { return on_; }
  // Whether the command is to be asked now, or is already.
  bool is_asked() const { return is_asked_; }

  // Whether there was nothing yet. From then on the client waits so long at most.
  bool waits() const { return waits_; }
  time longest() const { return longest_; }

  // There may be something now.
  void try_again() { again_ |= std::exchange(is_asked_, true); }
  // The time is over. Returns whether the client gets its nil now, and not with the next reply.
  bool end() { return over_ = true, !is_asked_; }
  bool is_over() const { return over_; }
  // Returns whether the reply is for the client: then this is off.
  bool on_reply(std::string_view reply);

 private:
  time longest_{};
  bool on_ = false;
  bool is_asked_ = false;
  bool again_ = false;  // there may have been something since it was asked
  bool waits_ = false;
  bool over_ = false;
};

}  // namespace troupe::redis
