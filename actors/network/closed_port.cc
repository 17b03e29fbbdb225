#include "actors/network/closed_port.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "actors/network/loopback.h"
#include "actors/runtime/compat/middleman.h"
#include "caf/actor_system.hpp"

namespace troupe {

absl::Status refusal_of_open_port(const endpoint& at, network_kind network,
                                  option_spelling spelling) {
  const char* remedy =
      network == network_kind::troupe
          ? "Make a secret with `openssl rand -hex 32 >secret`, and give that file to all nodes, "
            "clients and ctl: $0secret$1file=secret. Or use certificates: $0tls$1cert"
          : "CAF's middleman takes no secret, so use certificates: $0network=middleman-tls and "
            "$0tls$1cert";
  const bool is_program = spelling == option_spelling::of_programs;
  return absl::InvalidArgumentError(absl::StrCat(
      "the raft port at ", at.host, ":", at.port,
      " would let other machines read and change all data. ",
      absl::Substitute(absl::StrCat(remedy, ". To leave it open: $0insecure$1raft$1port"),
                       is_program ? "--troupe." : "--", is_program ? "-" : "_")));
}

absl::Status check_raft_port(caf::actor_system& system, const endpoint& at, const security& how,
                             const network_options& network) {
  const bool caf_has_certificate =
      network.kind == network_kind::middleman_tls &&
      !compat::openssl_settings_of(system.config()).certificate.empty();
  if (!network.opens_port() || caf_has_certificate || !needs_loopback(how)) return absl::OkStatus();
  const auto is_open = resolves_beyond_loopback(at);
  // CAF resolves the name again, and might then get an address that is not loopback.
  if (!is_open.ok() && network.is_middleman())
    return {is_open.status().code(),
            absl::StrCat("cannot listen at ", at.host, ": ", is_open.status().message())};
  return is_open.value_or(false) ? refusal_of_open_port(at, network.kind) : absl::OkStatus();
}

}  // namespace troupe
