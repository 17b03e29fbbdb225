// The signals that stop a service or make it reload its files.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>

namespace troupe::service {

// While one of these objects lives, SIGTERM, SIGINT and SIGHUP only wake the threads in await(). So
// a second SIGTERM changes nothing. Each object gets every signal.
class stop_signals {
 public:
  stop_signals();
  ~stop_signals();
  stop_signals(const stop_signals&) = delete;
  stop_signals& operator=(const stop_signals&) = delete;

  // Whether SIGTERM or SIGINT has come, and the process has not acted on it to the end yet.
  static bool is_stopping();

  // Returns a function that ends await() as SIGTERM does. Any thread may call it, at any time.
  std::function<void()> trigger() const;
  // Also takes signals that the program has blocked in all its threads.
  void await(const std::function<void()>& on_hangup);

 private:
  const std::shared_ptr<std::atomic<bool>> is_triggered_ = std::make_shared<std::atomic<bool>>();
  uint32_t hangups_seen_;
};

}  // namespace troupe::service
