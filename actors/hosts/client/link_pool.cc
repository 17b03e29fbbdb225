#include "actors/hosts/client/link_pool.h"

#include <tuple>
#include <utility>

#include "actors/network/certificate_watcher.h"
#include "actors/network/peer_link.h"
#include "actors/protocol/messages/addressing.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/runtime/compat/actor.h"
#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"

namespace troupe {
namespace {

// Stands in for the server as the owner of a client's peer_links. A link exits with its owner and
// asks it who leads, and a client has no server. It also stands in when no link is usable.
caf::behavior link_owner(compat::event_actor* self) {
  lifetime::manage(self);
  return {[](const read& m) { return no_replica(m); },
          [](const propose& m) { return no_replica(m); }};
}

}  // namespace

link_pool::link::link(const link_pool& of, const std::string& address, bool reconnects) {
  const auto note = [attempt = attempt_](const std::string& failure) {
    const std::lock_guard lock(attempt->mutex);
    attempt->failure = failure;
  };
  actor_ = spawn_peer_link(of.owner_.home_system(),
                           {.owner = caf::actor_cast<server_actor>(of.owner_),
                            .address = address,
                            .security = of.security_,
                            .is_client = true,
                            .reconnects = reconnects,
                            .on_attempt = note},
                           of.network_);
  actor_->attach_functor([attempt = attempt_] { attempt->has_exited = true; });
}

link_pool::link::~link() { caf::anon_send_exit(actor_, caf::exit_reason::user_shutdown); }

std::string link_pool::link::failure() const {
  const std::lock_guard lock(attempt_->mutex);
  return attempt_->failure;
}

absl::StatusOr<std::shared_ptr<link_pool>> link_pool::of(caf::actor_system& system,
                                                         const tls_files& tls,
                                                         const std::string& tls_name,
                                                         const network_options& network) {
  using key = std::tuple<const void*, network_kind, std::string, std::string, std::string,
                         std::string, std::string, std::string>;
  static auto& all = *new shared_objects<key, link_pool>;
  absl::Status error;
  const auto make = [&]() -> std::shared_ptr<link_pool> {
    auto how = network.is_middleman() ? security() : load_security(tls);
    error = how.status();
    if (!how.ok()) return nullptr;
    how->name = tls_name;
    return std::make_shared<link_pool>(system, *std::move(how), network);
  };
  // Two functions that find peers cannot be compared. Their links have no sockets of their own.
  auto pool = network.find_peer
                  ? make()
                  : all.get({&system, network.kind, tls.certificate, tls.key, tls.authorities,
                             tls.secret_file, tls_name, network.cluster_name},
                            make);
  if (pool) return pool;
  return error;
}

link_pool::link_pool(caf::actor_system& system, security how, network_options network)
    : security_(std::move(how)), network_(std::move(network)), owner_(system.spawn(link_owner)) {
  lifetime::stop_at_exit(owner_);
  warn_of_middleman_settings(system, network_);
  if (security_.tls) spawn_certificate_watcher(system, security_.tls);
}

link_pool::~link_pool() { caf::anon_send_exit(owner_, caf::exit_reason::user_shutdown); }

std::shared_ptr<link_pool::link> link_pool::open(const std::string& address, bool reconnects) {
  return links_.get({address, reconnects},
                    [&] { return std::make_shared<link>(*this, address, reconnects); });
}

}  // namespace troupe
