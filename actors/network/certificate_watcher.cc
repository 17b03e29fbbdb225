#include "actors/network/certificate_watcher.h"

#include <exception>
#include <utility>

#include "actors/messages/lifetime.h"
#include "actors/messages/messages.h"
#include "actors/messages/placement.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

class certificate_watcher {
 public:
  static constexpr const char* actor_name = "certificate_watcher";
  using handle = caf::typed_actor<reacts_to<tick>>;
  using options = std::weak_ptr<tls_settings>;

  certificate_watcher(handle::pointer self, options settings)
      : self_(self), settings_(std::move(settings)) {}

  handle::behavior_type behavior() {
    self_->send(self_, tick{});
    return {[this](const tick&) { on_tick(); }};
  }

 private:
  void on_tick() {
    const auto settings = settings_.lock();
    if (!settings) return self_->quit();
    try {
      settings->refresh_or_warn();
    } catch (const std::exception& e) {
      TROUPE_EVENT(warn) << "the old certificate stays in use: " << e.what();
    }
    self_->delayed_send(self_, std::chrono::seconds(1), tick{});
  }

  handle::pointer self_;
  std::weak_ptr<tls_settings> settings_;
};

}  // namespace

void spawn_certificate_watcher(caf::actor_system& system, std::weak_ptr<tls_settings> settings) {
  const auto watcher =
      spawn_at<certificate_watcher>(system, {.pool = pool_of(system, 1)}, std::move(settings));
  lifetime::stop_at_exit(caf::actor_cast<caf::actor>(watcher));
}

}  // namespace troupe
