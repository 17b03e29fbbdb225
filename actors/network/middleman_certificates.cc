#include "actors/network/middleman_certificates.h"

#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <utility>

#include "actors/network/tls/pinned_files.h"
#include "actors/network/tls/renewal_warning.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/protocol/messages/messages.h"
#include "actors/protocol/messages/placement.h"
#include "actors/runtime/compat/middleman.h"
#include "actors/runtime/compat/system.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

// The copies that no actor watches yet. A config owns its copies, since it outlives the middleman.
class unwatched_copies {
 public:
  static unwatched_copies& instance() {
    static auto& all = *new unwatched_copies;
    return all;
  }

  void put(const caf::actor_system_config& config, const std::shared_ptr<pinned_files>& files) {
    const std::lock_guard lock(mutex_);
    by_config_[&config] = files;
  }
  std::shared_ptr<pinned_files> take(const caf::actor_system_config& config) {
    const std::lock_guard lock(mutex_);
    const auto found = by_config_.extract(&config);
    return found ? found.mapped().lock() : nullptr;
  }

 private:
  std::mutex mutex_;
  std::map<const caf::actor_system_config*, std::weak_ptr<pinned_files>> by_config_;
};

// Null if the module has no certificate, or has copies already.
std::shared_ptr<pinned_files> pin(caf::actor_system_config& config) {
  const auto given = compat::openssl_settings_of(config);
  if (given.certificate.empty() || given.certificate.starts_with("/proc/self/fd/")) return nullptr;
  auto files =
      pinned_files::load({given.certificate, given.key, given.authorities}, given.passphrase);
  if (!files.ok()) {
    TROUPE_EVENT(warn) << "CAF's OpenSSL module aborts the process at a connection if it cannot "
                       << "load its files: " << files.status().message();
    return nullptr;
  }
  const auto copies = (*files)->paths();
  compat::set_openssl_files(config, copies.certificate, copies.key, copies.authorities);
  return *std::move(files);
}

class openssl_file_watcher {
 public:
  static constexpr const char* actor_name = "openssl_file_watcher";
  using handle = caf::typed_actor<reacts_to<tick>>;
  using options = std::shared_ptr<pinned_files>;

  openssl_file_watcher(handle::pointer self, options files)
      : self_(self), files_(std::move(files)) {}

  handle::behavior_type behavior() {
    self_->send(self_, tick{});
    return {[this](const tick&) { on_tick(); }};
  }

 private:
  // Handshakes fail during a renewal, so it begins only when the middleman is not blocked.
  void on_tick() {
    const auto is_due = prepare_renewal();
    const auto fault = is_due.ok() ? files_->fault() : is_due.status();
    const bool is_news = std::exchange(last_status_, fault) != fault;
    if (is_news && !fault.ok()) TROUPE_EVENT(warn) << renewal_warning(fault);
    if (is_due.value_or(false))
      after_readers(&openssl_file_watcher::begin_renewal);
    else
      check_later();
  }

  absl::StatusOr<bool> prepare_renewal() {
    try {
      return files_->prepare_renewal();
    } catch (const std::exception& e) {
      return absl::InternalError(e.what());
    }
  }

  void begin_renewal() {
    files_->begin_renewal();
    after_readers(&openssl_file_watcher::finish_renewal);
  }

  void finish_renewal() {
    files_->finish_renewal();
    if (last_status_.ok()) TROUPE_EVENT(info) << "new certificates are in use on CAF's middleman";
    check_later();
  }

  // CAF reads the files in the middleman's actor when it connects, and in its broker's thread when
  // it accepts. The request to close port 0 passes through both, and has no effect.
  void after_readers(void (openssl_file_watcher::*next)()) {
    using closes_ports = caf::typed_actor<reacts_to<caf::close_atom, uint16_t>>;
    const auto middleman =
        caf::actor_cast<closes_ports>(compat::middleman_actor_of(self_->system(), /*tls=*/true));
    self_->request(middleman, caf::infinite, caf::close_atom_v, uint16_t{0})
        .then([this, next] { (this->*next)(); },
              [this, next](const caf::error&) { (this->*next)(); });
  }

  void check_later() { self_->delayed_send(self_, std::chrono::seconds(1), tick{}); }

  handle::pointer self_;
  std::shared_ptr<pinned_files> files_;
  absl::Status last_status_;
};

}  // namespace

void pin_openssl_files(caf::actor_system_config& config,
                       bool (*is_wanted)(const caf::actor_system_config&)) {
  std::shared_ptr<pinned_files> files;
  compat::at_start(config, [is_wanted, files](caf::actor_system& system) mutable {
    // The system's constructor was given a mutable config, which may have been moved since this
    // call.
    auto& started = const_cast<caf::actor_system_config&>(system.config());
    if (!files && is_wanted(started)) files = pin(started);
    // Another system with this config may have the watcher.
    if (files.use_count() == 1) unwatched_copies::instance().put(started, files);
  });
}

// The actor has its own thread, because the disk may hang.
void watch_openssl_files(caf::actor_system& system) {
  auto files = unwatched_copies::instance().take(system.config());
  if (!files || !compat::middleman_actor_of(system, /*tls=*/true)) return;
  const auto watcher =
      spawn_at<openssl_file_watcher>(system, {.pool = pool_of(system, 1)}, std::move(files));
  lifetime::stop_at_exit(caf::actor_cast<caf::actor>(watcher));
}

}  // namespace troupe
