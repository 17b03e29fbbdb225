// Bounds the bytes that the answers of all connections of a gateway take together. An answer counts
// from the moment when a connection requests it until it is sent.
//
// Each connection has a share of the budget. The first `free_bytes` of a share do not count, so
// small answers never wait for others. Shares that want more than there is wait in line, in the
// order in which they asked. A client that reads nothing may hold up large answers of others, but
// no small ones.
//
// One thread at a time uses a budget with all its shares. The budget outlives the shares.
#pragma once

#include <cstddef>
#include <deque>
#include <functional>

namespace troupe::redis {

class budget {
 public:
  // These bytes of each share do not count.
  static constexpr size_t free_bytes = 8 << 10;

  explicit budget(size_t bound) : bound_(bound) {}
  budget(const budget&) = delete;
  budget& operator=(const budget&) = delete;

  class share {
   public:
    // `wake` is called when it is worth asking again after a refusal. The call comes from within a
    // call of another share, so `wake` may only leave a note.
    share(budget& of, std::function<void()> wake) : of_(of), wake_(std::move(wake)) {}
    ~share();
    share(const share&) = delete;
    share& operator=(const share&) = delete;

    // The share holds `bytes` from now on, even if that exceeds the budget.
    void hold(size_t bytes);
    // Does the same if the budget has enough left. If not, returns false, and the share waits in
    // line.
    bool try_hold(size_t bytes);
    // Leaves the line: the share wants no more bytes.
    void leave_line();
    // Whether the share holds more than its free bytes while the budget is used up.
    bool pressed() const { return counted_ > 0 && of_.used_ >= of_.bound_; }

   private:
    friend class budget;
    static size_t counted(size_t bytes) { return bytes > free_bytes ? bytes - free_bytes : 0; }

    budget& of_;
    std::function<void()> wake_;
    size_t counted_ = 0;  // what it holds beyond its free bytes
    size_t wanted_ = 0;   // the same for what it waits for
    bool waits_ = false;  // it is in line
    bool woken_ = false;
  };

  // Whether any share waits in line.
  bool crowded() const { return !line_.empty(); }
  size_t used() const { return used_; }

  // Of all input buffers (input_buffer.h).
  size_t unread = 0, max_unread = 128 << 20;

 private:
  // A share that is the only one to hold anything may exceed the budget.
  bool has_room(const share& s, size_t counted) const {
    const size_t others = used_ - s.counted_;
    return counted <= s.counted_ || others == 0 || others + counted <= bound_;
  }
  void wake_first();

  const size_t bound_;
  size_t used_ = 0;  // sum of all `counted_`
  std::deque<share*> line_;
};

}  // namespace troupe::redis
