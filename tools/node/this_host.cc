#include "tools/node/this_host.h"

#include <ifaddrs.h>
#include <unistd.h>

#include <climits>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "actors/network/loopback.h"
#include "actors/network/sockets.h"

namespace troupe::tools {
namespace {

// Either name may lack the domain, as the pod troupe-0 does in troupe-0.troupe.default.svc.
bool is_host_name(const std::string& name) {
  char own[HOST_NAME_MAX + 1] = {};
  ::gethostname(own, HOST_NAME_MAX);
  const auto a = absl::StrCat(own, "."), b = absl::StrCat(name, ".");
  return absl::StartsWithIgnoreCase(a, b) || absl::StartsWithIgnoreCase(b, a);
}

std::string ip_text(const sockaddr& address) {
  char text[NI_MAXHOST] = {};
  ::getnameinfo(&address, address.sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6),
                text, sizeof text, nullptr, 0, NI_NUMERICHOST);
  return text;
}

std::set<std::string> interface_addresses() {
  std::set<std::string> all;
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return all;
  for (const auto* i = first; i != nullptr; i = i->ifa_next)
    if (const auto* a = i->ifa_addr; a && (a->sa_family == AF_INET || a->sa_family == AF_INET6))
      all.insert(ip_text(*a));
  ::freeifaddrs(first);
  return all;
}

bool has_own_address(const address_list& addresses) {
  const auto own = interface_addresses();
  for (const auto* a = addresses.get(); a != nullptr; a = a->ai_next)
    if (own.contains(ip_text(*a->ai_addr)) || is_loopback(*a->ai_addr)) return true;
  return false;
}

}  // namespace

absl::StatusOr<std::set<node_id>> members_on_this_host(const std::map<node_id, endpoint>& members) {
  std::set<node_id> by_name, by_address;
  for (const auto& [id, at] : members)
    if (is_host_name(at.host)) by_name.insert(id);
  if (by_name.size() == 1) return by_name;
  absl::Status unresolved;
  for (const auto& [id, at] : members) {
    const auto addresses = resolve_endpoint(at);
    if (addresses.ok() && has_own_address(*addresses)) by_address.insert(id);
    if (absl::IsUnavailable(addresses.status()))
      unresolved.Update(absl::UnavailableError(
          absl::StrCat("cannot resolve ", at.host, ": ", addresses.status().message())));
  }
  if (by_address.empty() && !unresolved.ok()) return unresolved;
  return by_address;
}

}  // namespace troupe::tools
