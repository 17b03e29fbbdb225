#include "tools/flags/network_flag.h"

#include "actors/runtime/compat/openssl.h"
#include "actors/runtime/compat/system.h"
#include "actors/system_config.h"

namespace troupe::tools {

void chosen_network::configure(caf::actor_system_config& config) const {
  using namespace std::chrono_literals;
  if (!options.is_middleman()) return;
  put(config.content, compat::setting("middleman.heartbeat-interval"), caf::timespan(1s));
  put(config.content, compat::setting("middleman.connection-timeout"), caf::timespan(5s));
  // To pass a message to another thread costs more than to decode it.
  put(config.content, compat::setting("middleman.workers"), size_t{0});
  if (options.kind != network_kind::middleman_tls) return;
  compat::load_openssl_module(config, files.certificate, files.key, files.authorities);
  allow_openssl_renewal(config);
}

absl::StatusOr<chosen_network> read_network(const std::string& name, const tls_files& files,
                                            const security& how) {
  const auto wrong = [](const std::string& why) {
    return absl::InvalidArgumentError("--network: " + why);
  };
  const auto kind = parse_network(name);
  if (!kind) return wrong("must be troupe, middleman or middleman-tls");
  if (kind != network_kind::troupe && !files.secret_file.empty())
    return wrong("with --secret_file it must be troupe; CAF's middleman needs certificates");
  if (kind == network_kind::middleman && how.tls)
    return wrong("with --tls_cert it must be troupe or middleman-tls");
  if (kind == network_kind::middleman_tls) {
    if (!compat::has_openssl_module()) return wrong("this CAF was built without OpenSSL");
    if (!how.tls) return wrong("middleman-tls needs --tls_cert");
    if (!how.name.empty() || !how.allowed_names.empty() || how.insecure)
      return wrong("CAF takes any certificate of --tls_ca, and has no use for the other TLS flags");
  }
  return chosen_network{{*kind}, files};
}

}  // namespace troupe::tools
