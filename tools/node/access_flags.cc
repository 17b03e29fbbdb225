#include "tools/node/access_flags.h"

#include <string>
#include <utility>

#include "absl/flags/flag.h"
#include "absl/strings/str_cat.h"
#include "actors/network/peer_role.h"
#include "actors/operations/join/member_list.h"
#include "storage/try.h"
#include "tools/flags/path.h"
#include "tools/flags/tls_flags.h"

ABSL_FLAG(troupe::tools::path, client_tls_cert, {},
          "PEM file with the certificate for Redis clients: they must then use TLS");
ABSL_FLAG(troupe::tools::path, client_tls_key, {}, "PEM file with the key of that certificate");
ABSL_FLAG(troupe::tools::path, client_tls_ca, {},
          "PEM file with CAs: Redis clients then need a certificate from one of them");
ABSL_FLAG(troupe::tools::path, users, {},
          "ACL file for Redis clients, in Redis' syntax; reloaded on SIGHUP and by ACL LOAD (all "
          "clients may do everything)");
ABSL_FLAG(bool, protected_mode, true,
          "refuse Redis clients of other machines while they need neither a password nor a "
          "certificate; false is insecure");

namespace troupe::tools {
namespace {

absl::StatusOr<security> read_raft_security(const member_options& given) {
  auto how = read_tls(given.tls, given.tls_name, given.insecure_raft_port);
  const auto& names = given.tls_allowed_names;
  if (!how.ok() || names.empty()) return how;
  if (!how->tls || !given.tls.secret_file.empty())
    return absl::InvalidArgumentError(
        "--tls_allowed_names: needs --tls_cert, and does not go with --secret_file");
  how->allowed_names = split_list(names);
  if (how->allowed_names.empty())
    return absl::InvalidArgumentError("--tls_allowed_names: has no name");
  return how;
}

}  // namespace

absl::StatusOr<access> read_access(const options::option_values& given) {
  access a;
  TROUPE_TRY_LET(a.nodes, read_raft_security(given.member));
  TROUPE_TRY_LET(a.network, read_network(given.network, given.member.tls, a.nodes));
  const auto& m = given.member;
  a.nodes.roles = {split_list(m.tls_members), split_list(m.tls_operators),
                   split_list(m.tls_clients)};
  if (!(m.tls_members + m.tls_operators + m.tls_clients).empty())
    if (const auto valid = check_roles(a.nodes); !valid.ok())
      return absl::InvalidArgumentError("--tls_members: " + std::string(valid.message()));
  a.network.options.cluster_name = m.network.cluster_name;
  // Only Redis clients have a use for this node, and they need the file descriptors.
  a.network.options.max_clients = 16;
  const tls_files for_clients{absl::GetFlag(FLAGS_client_tls_cert).text,
                              absl::GetFlag(FLAGS_client_tls_key).text,
                              absl::GetFlag(FLAGS_client_tls_ca).text};
  TROUPE_TRY_LET(a.clients.tls, load_tls("client_tls", for_clients, /*anybody=*/true));
  a.protected_mode = absl::GetFlag(FLAGS_protected_mode) && for_clients.authorities.empty();
  if (const auto file = absl::GetFlag(FLAGS_users).text; !file.empty()) {
    auto users = users_file::open(file);
    if (!users.ok())
      return absl::InvalidArgumentError(absl::StrCat("--users: ", users.status().message()));
    a.users = *std::move(users);
  }
  return a;
}

absl::Status check_certificates(const access& a, const std::string& raft_address) {
  if (const auto why = a.nodes.own_fault(raft_address); !why.empty())
    return absl::InvalidArgumentError("--tls_cert: other nodes will refuse this certificate: " +
                                      why);
  if (const auto why = a.clients.tls ? a.clients.tls->server_fault() : ""; !why.empty())
    return absl::InvalidArgumentError(
        "--client_tls_cert: Redis clients will refuse this certificate: " + why);
  return absl::OkStatus();
}

std::vector<std::string> access_warnings(const access& a) {
  const bool one_ca = a.nodes.tls && a.clients.tls && a.nodes.tls->shares_ca_with(*a.clients.tls);
  if (!one_ca || !a.nodes.allowed_names.empty() || !a.nodes.roles.empty()) return {};
  return {
      "--tls_ca and --client_tls_ca have the same CA: every Redis client's certificate is an "
      "administrator's at the raft port; use two CAs, or --tls_allowed_names"};
}

std::vector<certificate_expiry> certificate_expiries(const access& a) {
  std::vector<certificate_expiry> all;
  const auto add = [&](const std::string& prefix, const security& how) {
    const auto expiry = how.tls ? how.tls->expiry() : tls_expiry{};
    if (expiry.certificate) all.push_back({prefix + "_cert", *expiry.certificate});
    if (expiry.authorities) all.push_back({prefix + "_ca", *expiry.authorities});
  };
  add("tls", a.nodes);
  add("client_tls", a.clients);
  return all;
}

}  // namespace troupe::tools
