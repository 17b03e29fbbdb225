#include "actors/remote.h"

#include <algorithm>

#include "actors/network/listener.h"
#include "actors/network/middleman_certificates.h"
#include "actors/network/peer_link.h"
#include "actors/runtime/compat/io.h"
#include "actors/runtime/compat/middleman.h"
#include "actors/runtime/compat/openssl.h"
#include "actors/runtime/compat/options.h"
#include "actors/runtime/compat/system.h"
#include "actors/runtime/strands.h"
#include "actors/runtime/tuned_scheduler.h"
#include "caf/actor_system.hpp"
#include "caf/actor_system_config.hpp"
#include "caf/io/middleman.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "proto/check.h"
#include "proto/trace.h"
#include "storage/env/home_directory.h"

namespace troupe {

namespace {

bool chooses_middleman_tls(const caf::actor_system_config& parsed) {
  return parse_network(compat::text_of_option(parsed, "network")) == network_kind::middleman_tls;
}

// A config is made before its options are parsed, so the module is loaded when the system starts.
// Without certificates CAF would authenticate nobody, so that is left to the program.
void load_openssl_if_chosen(caf::actor_system& system) {
  // The system's constructor was given a mutable config.
  auto& config = const_cast<caf::actor_system_config&>(system.config());
  if (!chooses_middleman_tls(config)) return;
  auto files = compat::openssl_settings_of(config);
  const auto choose = [&](const std::string& option, std::string& file) {
    if (auto given = compat::text_of_option(config, option); !given.empty())
      file = storage::expand_home(given).value_or(given);
    return !file.empty();
  };
  if (choose("tls-cert", files.certificate) && choose("tls-key", files.key) &&
      choose("tls-ca", files.authorities))
    compat::load_openssl_module(config, files.certificate, files.key, files.authorities);
}

}  // namespace

void prepare_remote(caf::actor_system_config& config, const core::timing&) {
  prepare(config);
  compat::load_middleman(config);
  compat::add_node_lookup(config);
  compat::at_start(config, [is_first = true](caf::actor_system& system) mutable {
    if (std::exchange(is_first, false)) load_openssl_if_chosen(system);
  });
  pin_openssl_files(config, chooses_middleman_tls);
}

void allow_openssl_renewal(caf::actor_system_config& config) {
  pin_openssl_files(config, [](const caf::actor_system_config&) { return true; });
}

void tune(caf::actor_system_config& config) {
  runtime::run_quick_actors_in_loop(config);
  runtime::set_low_latency(config);
  // CAF starts at least four threads on any machine. More threads than cores only wake each other,
  // but a user's machine may keep one for itself.
  put(config.content, compat::setting("scheduler.max-threads"),
      std::max<size_t>(2, runtime::threads_of(config)));
}

resolver remote_resolver(caf::actor_system& system, const core::timing& timing, node_id self,
                         const security& how, const network_options& network) {
  TROUPE_CHECK(system.has_middleman(), "nodes that talk over TCP need prepare_remote");
  return resolver_of_links(system, {.timing = timing, .self = self, .security = how}, network);
}

absl::StatusOr<uint16_t> publish(const raft& node, caf::actor_system& system, const endpoint& at,
                                 const security& how, const network_options& network) {
  network_identity here{node.id(), node.server(), how};
  // CAF may never destroy a broker at the end of its system, and the board holds the span sink.
  here.address_of = [weak = std::weak_ptr(node.board())](node_id id) {
    const auto board = weak.lock();
    const auto members = board ? board->read(&metrics::members) : core::membership();
    const auto it = members.nodes().find(id);
    return it == members.nodes().end() ? "" : it->second.address;
  };
  here.access.format_of = [format = raft(node).extension<format_of_node>().format](group_id) {
    return format;
  };
  here.timeout = connection_timeout(node.config().timing);
  return accept_connections(system, at, std::move(here), network);
}

}  // namespace troupe
