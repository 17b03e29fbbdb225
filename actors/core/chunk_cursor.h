// How much of a snapshot a follower has, and which piece to send next (thesis 5.3).
//
// The leader first asks the follower how much it has: it may have a part from before a connection
// broke, or from an earlier leader. Then several pieces are under way, each starting where the one
// before ends; the window says how many bytes. The follower takes them in order and answers with
// the offset of the first byte that it lacks. When a piece gets lost, or the follower lacks more
// than before, the leader asks again. When the follower has everything, the leader asks it to
// install the snapshot.
//
// A value, not thread safe. Time is an argument.
#pragma once

#include <deque>
#include <optional>

#include "../../proto/ids.h"
#include "timing.h"
#include "window.h"

namespace troupe::core {

// How long a follower may take to verify a snapshot of `size` bytes; after that the leader asks
// again.
constexpr duration time_to_install(const timing& t, uint64_t size) {
  constexpr duration slowest_per_byte{1'000'000'000 / (16 << 20)};
  return t.rpc_timeout() + static_cast<int64_t>(size) * slowest_per_byte;
}

class chunk_cursor {
 public:
  // The size of a piece, apart from the last. Heartbeats to the same follower wait behind a piece,
  // so pieces are longer only where the path holds more.
  static constexpr uint64_t shortest = 16 << 10, longest = 256 << 10;
  static constexpr byte_count most{2 << 20};  // unacknowledged bytes, on any path

  // `size`: that of the snapshot, in bytes.
  explicit chunk_cursor(uint64_t size) : size_(size), window_(most) {}

  // The piece to send now. A piece without bytes asks how much the follower has.
  struct piece {
    uint64_t ticket;
    uint64_t offset;
    uint64_t length;
  };
  std::optional<piece> next() const;
  void sent(const piece& p, instant now);

  // Each ticket is answered at most once, by one of these calls. Answers from before the leader
  // asked again are ignored.
  void on_wanted(uint64_t ticket, uint64_t offset, instant now);
  void on_failure(uint64_t ticket);
  // When a piece was sent whose answer still counts; else nullopt.
  std::optional<instant> sent_at(uint64_t ticket) const;

  // The follower has all bytes before this offset.
  uint64_t acknowledged() const { return acknowledged_; }
  bool all_there() const { return known_ && acknowledged_ == size_; }
  byte_count under_way() const { return under_way_; }

 private:
  struct flight {
    uint64_t ticket;
    uint64_t offset;
    uint64_t length;
    window::mark mark;
  };
  void ask_anew();

  uint64_t size_;
  window window_;
  bool known_ = false;  // how much the follower has
  uint64_t acknowledged_ = 0;
  uint64_t next_ = 0;
  uint64_t tickets_ = 0;
  std::deque<flight> flights_;
  byte_count under_way_;
};

}  // namespace troupe::core
