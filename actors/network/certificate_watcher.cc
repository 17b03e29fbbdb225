#include "actors/network/certificate_watcher.h"

#include <exception>
#include <mutex>
#include <set>
#include <utility>

#include "actors/protocol/messages/lifetime.h"
#include "actors/protocol/messages/messages.h"
#include "actors/protocol/messages/placement.h"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

using watcher_actor = caf::typed_actor<reacts_to<tick>, reacts_to<wake>>;

struct all_watchers {
  static all_watchers& instance() {
    static auto& all = *new all_watchers;
    return all;
  }

  std::mutex mutex;
  std::set<caf::actor_addr> running;
};

class certificate_watcher {
 public:
  static constexpr const char* actor_name = "certificate_watcher";
  using handle = watcher_actor;
  using options = std::function<bool()>;

  certificate_watcher(handle::pointer self, options refresh)
      : self_(self), refresh_(std::move(refresh)) {
    const std::lock_guard lock(all_.mutex);
    all_.running.insert(self_->address());
  }
  ~certificate_watcher() {
    const std::lock_guard lock(all_.mutex);
    all_.running.erase(self_->address());
  }
  certificate_watcher(const certificate_watcher&) = delete;
  certificate_watcher& operator=(const certificate_watcher&) = delete;

  handle::behavior_type behavior() {
    self_->send(self_, tick{});
    return {[this](const tick&) {
              self_->delayed_send(self_, std::chrono::seconds(1), tick{});
              refresh();
            },
            [this](const wake&) { refresh(); }};
  }

 private:
  void refresh() {
    try {
      if (!refresh_()) self_->quit();
    } catch (const std::exception& e) {
      TROUPE_EVENT(warn) << "the old credentials stay in use: " << e.what();
    }
  }

  all_watchers& all_ = all_watchers::instance();
  handle::pointer self_;
  options refresh_;
};

}  // namespace

void spawn_credential_watcher(caf::actor_system& system, std::function<bool()> refresh) {
  const auto watcher =
      spawn_at<certificate_watcher>(system, {.pool = pool_of(system, 1)}, std::move(refresh));
  lifetime::stop_at_exit(caf::actor_cast<caf::actor>(watcher));
}

void spawn_certificate_watcher(caf::actor_system& system, std::weak_ptr<tls_settings> settings) {
  spawn_credential_watcher(system, [weak = std::move(settings)] {
    const auto watched = weak.lock();
    if (watched) watched->refresh_or_warn();
    return watched != nullptr;
  });
}

// The lock keeps each watcher, and with it its system, from ending meanwhile.
void reload_certificates() {
  auto& all = all_watchers::instance();
  const std::lock_guard lock(all.mutex);
  for (const auto& watcher : all.running)
    caf::anon_send(caf::actor_cast<watcher_actor>(watcher), wake{});
}

}  // namespace troupe
