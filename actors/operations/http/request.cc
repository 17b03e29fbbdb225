#include "actors/operations/http/request.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"

namespace troupe::http {
namespace {

std::string without_port(absl::string_view host) {
  if (absl::StartsWith(host, "[")) return std::string(host.substr(1, host.find(']') - 1));
  return std::string(host.substr(0, host.find(':')));
}

}  // namespace

std::string request::header(const std::string& name) const {
  const auto found = headers.find(name);
  return found != headers.end() ? found->second : "";
}

bool set_target(std::string target, request& of) {
  std::set<std::string> hosts;
  for (const auto host : absl::StrSplit(of.header("host"), ','))
    hosts.insert(of.host = without_port(absl::StripAsciiWhitespace(host)));
  // A client that is set up for a proxy sends the whole URL, whose host counts then.
  if (absl::StartsWithIgnoreCase(target, "http://") ||
      absl::StartsWithIgnoreCase(target, "https://")) {
    target.erase(0, target.find("//") + 2);
    const auto end = target.find_first_of("/?#");
    of.host = without_port(target.substr(0, end));
    if (!target.erase(0, end).starts_with('/')) target.insert(0, "/");
  }
  target.resize(std::min(target.size(), target.find('#')));
  of.path = target.substr(0, target.find('?'));
  of.query = target.erase(0, of.path.size() + 1);
  return hosts.size() <= 1;
}

std::optional<std::string> percent_decoded(std::string_view text) {
  std::string decoded;
  for (; !text.empty(); text.remove_prefix(text[0] == '%' ? 3 : 1)) {
    auto byte = static_cast<unsigned char>(text[0]);
    if (byte == '%' &&
        (text.size() < 3 ||
         std::from_chars(text.data() + 1, text.data() + 3, byte, 16).ptr != text.data() + 3))
      return std::nullopt;
    decoded += static_cast<char>(byte);
  }
  return decoded;
}

bool may_be_of_web_site(const std::string& host) {
  in6_addr any{};
  return !host.empty() && !absl::EqualsIgnoreCase(host, "localhost") &&
         ::inet_pton(AF_INET, host.c_str(), &any) != 1 &&
         ::inet_pton(AF_INET6, host.c_str(), &any) != 1;
}

}  // namespace troupe::http
