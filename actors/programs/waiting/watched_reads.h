// The reads of one group that have waiters: which of them to repeat, and who gets an answer. Equal
// reads share their repeats, and each runs once at a time, so no answer is older than the one
// before.
//
// It has no actor, clock or I/O.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "actors/programs/waiting/change_ring.h"
#include "actors/protocol/messages/errors.h"

namespace troupe {

struct watched_read {
  change_topic topic = 0;
  std::string entry;  // empty: the waiter reads by itself, and only wants to know when

  auto operator<=>(const watched_read&) const = default;
};

struct watched_answer {
  raft_errc code = raft_errc::none;
  std::string result = {};
  // What one waiter has made of the answer, for the others.
  std::shared_ptr<const void> rendered = nullptr;
};

class watched_reads {
 public:
  using callback = std::function<void(watched_answer& answer)>;

  // So that other requests take turns with the repeats.
  static constexpr size_t max_running = 32;

  bool empty() const { return reads_.empty(); }
  size_t size() const { return reads_.size(); }

  // The waiter gets the answer of a read that begins later, and then each answer that differs.
  void add(const watched_read& read, uint64_t waiter, callback then);
  void remove(const watched_read& read, uint64_t waiter);

  void on_change(change_topic topic);
  // Repeats the reads that have last begun at this time or before.
  void repeat_older(instant than);

  // Nothing if no read may begin now. Call on_answer for each.
  std::optional<watched_read> begin_next(instant now);
  void on_answer(const watched_read& read, watched_answer answer);
  // Gives each waiter this error, and forgets all of them.
  void end_all(raft_errc why);

 private:
  struct waiter {
    callback on_answer;
    uint64_t first_round = 0;
    bool has_answer = false;
  };
  struct shared_read {
    std::map<uint64_t, waiter> waiters;
    uint64_t round = 0;  // how often it has begun
    instant began;
    bool is_running = false, is_due = false;  // a due read is in `queue_`, unless it is running
    std::pair<raft_errc, uint64_t> last_answer = {};  // with the hash of its result
  };
  using position = std::map<watched_read, shared_read>::iterator;

  void make_due(position read);
  void finish(position read, watched_answer& answer);

  std::map<watched_read, shared_read> reads_;
  std::deque<position> queue_;
  size_t running_ = 0;
};

}  // namespace troupe
