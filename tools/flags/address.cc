#include "tools/flags/address.h"

#include <arpa/inet.h>
#include <sys/socket.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace troupe::tools {
namespace {

bool is_name(const std::string& text) {
  return std::ranges::all_of(
      text, [](char c) { return absl::ascii_isalnum(c) || c == '.' || c == '-' || c == '_'; });
}

// With a zone, as in fe80::1%eth0, or without.
bool is_ipv6(const std::string& host) {
  const std::pair<std::string, std::string> parts = absl::StrSplit(host, absl::MaxSplits('%', 1));
  in6_addr parsed{};
  return ::inet_pton(AF_INET6, parts.first.c_str(), &parsed) == 1 && is_name(parts.second);
}

bool is_host(const std::string& host) {
  in_addr parsed{};
  if (host.find_first_not_of("0123456789.") == std::string::npos)
    return ::inet_aton(host.c_str(), &parsed) != 0;
  return is_name(host) || is_ipv6(host);
}

bool is_complete(const std::string& address) {
  const auto at = parse_endpoint(address);
  return at && at->port != 0 && is_host(at->host);
}

absl::Status no_address(absl::string_view text) {
  return absl::InvalidArgumentError(
      absl::StrCat("'", text.substr(0, most_endpoint_bytes), "' is not host:port",
                   absl::StrContains(text, "://") ? "; leave out the URL's scheme and path" : ""));
}

}  // namespace

absl::StatusOr<std::string> complete_address(absl::string_view text, uint16_t default_port) {
  std::string address(absl::StripAsciiWhitespace(text));
  if (is_complete(address)) return address;
  // A port alone would pass for an IPv4 address.
  if (std::ranges::all_of(address, absl::ascii_isdigit)) return no_address(text);
  address = absl::StrCat(is_ipv6(address) ? "[" + address + "]" : address, ":", default_port);
  if (!is_complete(address)) return no_address(text);
  return address;
}

absl::StatusOr<std::vector<std::string>> complete_addresses(absl::string_view list) {
  std::vector<std::string> all;
  for (const auto text : absl::StrSplit(list, absl::ByAnyChar(", \t\r\n"), absl::SkipEmpty())) {
    auto address = complete_address(text);
    if (!address.ok()) return address.status();
    all.push_back(*std::move(address));
  }
  if (all.empty()) return no_address(list);
  return all;
}

}  // namespace troupe::tools
