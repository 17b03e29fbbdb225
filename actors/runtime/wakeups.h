// Puts off the waking of other threads while this one has more to do.
//
// A wake-up costs more than most messages, and where all cores are busy the woken thread preempts
// this one, handles one message and sleeps again. With many groups that takes most of the CPU.
#pragma once

#include <memory>
#include <mutex>
#include <vector>

namespace troupe::runtime {

// Threads that sleep until there is work in their queue. Always owned by a shared_ptr.
class sleeper : public std::enable_shared_from_this<sleeper> {
 public:
  virtual ~sleeper() = default;

  // Wakes a thread, unless the queue is empty or one is awake for it.
  virtual void wake() = 0;

 protected:
  // The same, but later if this thread defers its wake-ups.
  void request_wakeup();
};

// The wake-ups that were deferred. Thread safe.
class wakeups {
 public:
  // While it lives, the wake-ups that this thread requests go to `to`. It flushes them at its end.
  class deferral {
   public:
    explicit deferral(wakeups& to);
    ~deferral();
    deferral(const deferral&) = delete;
    deferral& operator=(const deferral&) = delete;

   private:
    wakeups* const outer_;
  };

  void add(sleeper& whom);
  void flush();

 private:
  std::mutex mutex_;
  std::vector<std::shared_ptr<sleeper>> owed_;  // each at most once
};

}  // namespace troupe::runtime
