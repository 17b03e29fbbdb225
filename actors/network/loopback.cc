#include "actors/network/loopback.h"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <algorithm>

#include "actors/network/sockets.h"

namespace troupe {
namespace {

bool is_loopback_v4(in_addr ip) { return ntohl(ip.s_addr) >> 24 == IN_LOOPBACKNET; }

bool is_loopback_v6(const in6_addr& ip) {
  return IN6_IS_ADDR_LOOPBACK(&ip) ||
         (IN6_IS_ADDR_V4MAPPED(&ip) && ip.s6_addr[12] == IN_LOOPBACKNET);
}

}  // namespace

bool is_loopback(const sockaddr& address) {
  if (address.sa_family == AF_INET)
    return is_loopback_v4(reinterpret_cast<const sockaddr_in&>(address).sin_addr);
  return address.sa_family == AF_INET6 &&
         is_loopback_v6(reinterpret_cast<const sockaddr_in6&>(address).sin6_addr);
}

bool is_loopback(const std::string& ip) {
  if (in_addr v4{}; ::inet_pton(AF_INET, ip.c_str(), &v4) == 1) return is_loopback_v4(v4);
  in6_addr v6{};
  return ::inet_pton(AF_INET6, ip.c_str(), &v6) == 1 && is_loopback_v6(v6);
}

bool is_bound_to_loopback(int socket) {
  sockaddr_storage storage{};
  auto& own = reinterpret_cast<sockaddr&>(storage);
  socklen_t size = sizeof storage;
  return ::getsockname(socket, &own, &size) == 0 && is_loopback(own);
}

absl::StatusOr<bool> resolves_beyond_loopback(const endpoint& at) {
  if (at.host.empty()) return true;  // CAF takes it for all addresses
  const auto ips = own_ips_of(at);
  if (!ips.ok()) return ips.status();
  return !std::ranges::all_of(*ips, [](const auto& ip) { return is_loopback(ip); });
}

bool listens_beyond_loopback(const endpoint& at) {
  return resolves_beyond_loopback(at).value_or(false);
}

}  // namespace troupe
