// A lock service. A lock passes to the next client when its holder releases it or is gone.
#pragma once

#include <troupe/actors/replicated_actor.h>

namespace locks {

struct acquire {
  std::string lock;
};
struct release {
  std::string lock;
};
struct granted {
  std::string lock;
  uint64_t token = 0;  // grows, so that what the lock protects can refuse an earlier holder
};

struct service {
  using messages = troupe::types<acquire, release>;
  using notices = troupe::types<granted>;
  static constexpr std::chrono::seconds client_timeout{4};
  std::map<std::string, std::vector<troupe::client>> queues;  // the holder is the first
  uint64_t last_token = 0;

  void on(const acquire& m, troupe::effects<service>& fx) {
    if (!fx.monitor(fx.sender())) return;
    auto& queue = queues[m.lock];
    if (queue.empty()) fx.send(fx.sender(), granted{m.lock, ++last_token});
    if (std::ranges::count(queue, fx.sender()) == 0) queue.push_back(fx.sender());
  }
  void on(const release& m, troupe::effects<service>& fx) { leave(m.lock, fx.sender(), fx); }
  void on(const troupe::client_down& m, troupe::effects<service>& fx) {
    for (auto next = queues.begin(); next != queues.end();) leave((next++)->first, m.who, fx);
  }
  void leave(const std::string& lock, troupe::client who, troupe::effects<service>& fx) {
    auto& queue = queues[lock];
    if (queue.size() > 1 && queue[0] == who) fx.send(queue[1], granted{lock, ++last_token});
    std::erase(queue, who);
    if (queue.empty()) queues.erase(queues.find(lock));
  }
};
auto inspect(auto& f, acquire& m) { return TROUPE_FIELDS(f, m.lock); }
auto inspect(auto& f, release& m) { return TROUPE_FIELDS(f, m.lock); }
auto inspect(auto& f, granted& m) { return TROUPE_FIELDS(f, m.lock, m.token); }
auto inspect(auto& f, service& s) { return TROUPE_FIELDS(f, s.queues, s.last_token); }

}  // namespace locks

TROUPE_MESSAGE_TYPES(210, locks::acquire, locks::release, locks::granted);
