#include "actors/runtime/compat/middleman.h"

#include "actors/runtime/compat/system.h"
#include "caf/actor_registry.hpp"
#include "caf/actor_system.hpp"
#include "caf/binary_deserializer.hpp"
#include "caf/defaults.hpp"
#include "caf/event_based_actor.hpp"
#include "caf/io/middleman.hpp"
#include "caf/send.hpp"
#include "caf/system_messages.hpp"

// The module is optional in CAF 1.x. Its header is enough here, so no program has to link it.
#if !TROUPE_CAF_1 || __has_include("caf/detail/openssl_export.hpp")
#include "caf/openssl/manager.hpp"
#endif

namespace troupe::compat {
namespace {

#if TROUPE_CAF_1
constexpr char registered_name[] = "troupe";
#else
constexpr auto registered_name = caf::atom("troupe");
#endif

caf::actor_factory_result look_up_node(caf::actor_system& system) {
  return {caf::actor_cast<caf::strong_actor_ptr>(registered_greeter(system)), {}};
}

}  // namespace

caf::actor middleman_actor_of(caf::actor_system& system, bool tls) {
  if (!tls) return caf::actor_cast<caf::actor>(system.middleman().actor_handle());
#if !TROUPE_CAF_1 || __has_include("caf/detail/openssl_export.hpp")
  if (system.has_openssl_manager())
    return caf::actor_cast<caf::actor>(system.openssl_manager().actor_handle());
#endif
  return nullptr;
}

// The actor of CAF 0.17 has no message for it, but takes the notice of an exit from anybody.
void forget_published(const caf::actor& middleman, [[maybe_unused]] const std::string& host,
                      [[maybe_unused]] uint16_t port,
                      [[maybe_unused]] const caf::actor& published) {
#if TROUPE_CAF_1
  caf::anon_send(middleman, caf::delete_atom_v, host, port);
#else
  caf::anon_send(middleman, caf::down_msg{published.address(), caf::exit_reason::unknown});
#endif
}

// The broker of CAF 0.17 leaves its mailbox open when it stops. A later connect stays there with a
// reference to the middleman's actor, and ~actor_system waits for that actor's thread for ever.
// The request to close port 0 takes the way of a connect, and the broker refuses it.
void hold_during_connects([[maybe_unused]] const caf::actor& middleman,
                          [[maybe_unused]] const std::shared_ptr<void>& held) {
#if !TROUPE_CAF_1
  middleman.home_system().spawn([middleman, held](caf::event_based_actor* self) {
    constexpr std::chrono::minutes timeout(5);  // Linux gives up a connect after two
    self->request(middleman, timeout, caf::close_atom_v, uint16_t{0})
        .then([] {}, [held](const caf::error&) {});
  });
#endif
}

openssl_settings openssl_settings_of(const caf::actor_system_config& config) {
#if TROUPE_CAF_1
  const auto get = [&](const char* name) { return caf::get_or(config, setting(name), ""); };
  return {get("openssl.certificate"), get("openssl.key"), get("openssl.cafile"),
          get("openssl.passphrase")};
#else
  return {config.openssl_certificate, config.openssl_key, config.openssl_cafile,
          config.openssl_passphrase};
#endif
}

void set_openssl_files(caf::actor_system_config& config, const std::string& certificate,
                       const std::string& key, const std::string& authorities) {
#if TROUPE_CAF_1
  put(config.content, "caf.openssl.certificate", certificate);
  put(config.content, "caf.openssl.key", key);
  put(config.content, "caf.openssl.cafile", authorities);
#else
  config.openssl_certificate = certificate;
  config.openssl_key = key;
  config.openssl_cafile = authorities;
#endif
}

bool closes_silent_connections(const caf::actor_system_config& config) {
  namespace defaults = caf::defaults::middleman;
  const auto is_on = [&](const char* name, caf::timespan by_default) {
    return caf::get_or(config, setting(name), by_default).count() > 0;
  };
  return is_on("middleman.heartbeat-interval", defaults::heartbeat_interval) &&
         is_on("middleman.connection-timeout", defaults::connection_timeout);
}

// A header has the size of its payload at offset 4, in big-endian order.
std::optional<std::vector<std::string>> applications_in_handshake(std::string_view bytes) {
  constexpr size_t header_size = 32, max_payload = 64 << 10;
  if (bytes.size() < header_size) return std::nullopt;
  size_t size = 0;
  for (const unsigned char byte : bytes.substr(4, 4)) size = size << 8 | byte;
  std::vector<std::string> applications;
  if (bytes[0] != 0 || size > max_payload) return applications;
  if (bytes.size() < header_size + size) return std::nullopt;
  caf::node_id process;
#if TROUPE_CAF_1
  caf::binary_deserializer source(bytes.data() + header_size, size);
  if (!source.apply(process) || !source.apply(applications)) applications.clear();
#else
  caf::binary_deserializer source(nullptr, bytes.data() + header_size, size);
  if (source(process, applications)) applications.clear();
#endif
  return applications;
}

caf::actor registered_greeter(caf::actor_system& system) {
  return system.registry().get<caf::actor>(registered_name);
}

void register_greeter(caf::actor_system& system, const caf::actor& greeter) {
  if (greeter)
    system.registry().put(registered_name, greeter);
  else
    system.registry().erase(registered_name);
}

void add_node_lookup(caf::actor_system_config& config) {
#if TROUPE_CAF_1
  config.add_actor_factory(node_lookup, [](caf::actor_system& system, caf::actor_config&,
                                           caf::message&) { return look_up_node(system); });
#else
  config.add_actor_factory(node_lookup, [](caf::actor_config& spawn, caf::message&) {
    return look_up_node(spawn.host->system());
  });
#endif
}

}  // namespace troupe::compat
