#include "actors/hosts/start/waiting_room.h"

#include <atomic>
#include <mutex>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/hosts/host_access.h"
#include "actors/hosts/routing.h"
#include "actors/network/listener.h"
#include "actors/operations/service/startup.h"
#include "actors/protocol/messages/lifetime.h"
#include "caf/event_based_actor.hpp"
#include "storage/try.h"

namespace troupe {

struct waiting_room::state {
  proto::HostReply::Newcomer get() {
    const std::lock_guard lock(mutex);
    return shown;
  }

  // Every answer but that to the order is a refusal, so that nothing takes this for a running host.
  admin_reply answer(const host_command& command) {
    proto::HostRequest request;
    const bool is_order =
        !command.is_pulse && request.ParseFromString(command.bytes) && request.has_found();
    if (is_order) has_order = true;
    proto::HostReply reply;
    const auto& now = *reply.mutable_newcomer() = get();
    return {is_order ? raft_errc::none : raft_errc::busy,
            {},
            {},
            now.waits_for(),
            reply.SerializeAsString()};
  }

  std::mutex mutex;
  proto::HostReply::Newcomer shown;
  std::atomic<bool> has_order = false;
};

waiting_room::waiting_room(const std::string& address) : state_(std::make_shared<state>()) {
  state_->shown.set_address(address);
  state_->shown.set_waits_for("the host is starting");
}

waiting_room::~waiting_room() {
  if (router_) router::of(router_).close();
}

absl::Status waiting_room::open_probes(const status_pages::server_options& where) {
  http::server_options o{.at = where.at, .names = where.names};
  for (const auto* path : {"/", "/cluster", "/status", "/readyz", "/may-stop"})
    o.pages[path] = [s = state_](auto) { return http_response{503, s->get().waits_for() + "\n"}; };
  o.pages["/healthz"] = [](auto) { return http_response{200, "ok\n"}; };
  o.pages["/metrics"] = [](auto) {
    return http_response{200, "# TYPE troupe_ready gauge\ntroupe_ready 0\n"};
  };
  for (const auto& [path, page] : o.pages) o.probes.insert(path);
  auto started = http::server::start(std::move(o));
  if (!started.ok())
    return {started.status().code(), absl::StrCat("http-address: ", started.status().message())};
  probes_ = *std::move(started);
  return absl::OkStatus();
}

absl::Status waiting_room::open_raft_port(caf::actor_system& system, const endpoint& at,
                                          const security& how, const network_options& network) {
  const auto clerk = system.spawn([s = state_](caf::event_based_actor* self) -> caf::behavior {
    lifetime::manage(self);
    return {[s](const admin_request& m) { return s->answer(std::get<host_command>(m.command)); }};
  });
  router_ = router::make(system, std::make_shared<cluster_identity>(cluster_identity::options()));
  router_->attach_functor([clerk] { caf::anon_send_exit(clerk, caf::exit_reason::user_shutdown); });
  const auto receiver = caf::actor_cast<caf::strong_actor_ptr>(clerk);
  router::of(router_).open(receiver, receiver);
  return accept_connections(system, at,
                            {.server = router_,
                             .security = how,
                             .has_groups = true,
                             .access = access_rules_of_host({})},
                            network)
      .status();
}

void waiting_room::show(const std::string& waits_for, const std::string& founder) {
  if (waits_for != state_->get().waits_for()) {
    TROUPE_EVENT(info) << absl::Utf8SafeCHexEscape(waits_for);
    service::startup::report_waiting(waits_for);
  }
  const std::lock_guard lock(state_->mutex);
  state_->shown.set_waits_for(waits_for);
  state_->shown.set_founder(founder);
}

bool waiting_room::take_order() { return state_->has_order.exchange(false); }

}  // namespace troupe
