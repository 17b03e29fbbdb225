// The steps by which members and hosts alike start from their member_options. See member.cc.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "actors/member.h"
#include "storage/try.h"

namespace troupe {

// Checks that the system fits the options, and sets the level of the log.
absl::Status prepare_start(caf::actor_system& system, const member_options& options);

// The error of a start with node_config::founds_alone, on data that has other members. `addresses`
// are those of all members, as far as they are known.
absl::Status refusal_of_lone_options(const std::vector<std::string>& addresses);

// Loads the certificates, and checks that other nodes will accept them at this address.
absl::StatusOr<security> security_of(caf::actor_system& system, const member_options& options,
                                     const std::string& address);
// On its middleman, CAF has its own copy of the certificates.
inline security for_own_connections(const security& loaded, const network_options& network) {
  return network.is_middleman() ? security{.insecure = loaded.insecure, .roles = loaded.roles}
                                : loaded;
}

absl::Status serve_pages(const auto& node_or_host, status_page_options options,
                         const status_pages::server_options& where,
                         const std::shared_ptr<tls_settings>& tls) {
  options.certificates.emplace("tls", tls);
  TROUPE_TRY_LET(const auto pages, status_pages::of(node_or_host, std::move(options)));
  const auto served = pages.serve(where).status();
  return {served.code(), served.ok() ? "" : absl::StrCat("http-address: ", served.message())};
}

// For the watchdog, so that systemd restarts what a probe of /healthz would. The pages have a
// thread, so they are made only when the watchdog first asks.
auto health_check_of(const auto& node_or_host) {
  return [&node_or_host, pages = std::optional<status_pages>()]() mutable {
    if (!pages)
      if (auto made = status_pages::of(node_or_host); made.ok()) pages = *std::move(made);
    return pages && pages->respond("/healthz").status == 200;
  };
}

}  // namespace troupe
