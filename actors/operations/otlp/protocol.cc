#include "actors/operations/otlp/protocol.h"

#include <arpa/inet.h>

#include <algorithm>
#include <regex>

#include <nlohmann/json.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"

namespace troupe::otlp {
namespace {

using nlohmann::json;

std::chrono::seconds parse_retry_after(const std::string& text, absl::Time now) {
  int64_t seconds = 0;
  if (absl::Time date; absl::ParseTime("%a, %d %b %Y %H:%M:%S GMT", text, &date, nullptr))
    seconds = absl::ToInt64Seconds(absl::Ceil(date - now, absl::Seconds(1)));
  else if (!absl::SimpleAtoi(text, &seconds))
    return {};
  return std::chrono::seconds(std::clamp<int64_t>(seconds, 0, max_retry_after.count()));
}

// Empty if the body of a successful response rejects no span.
std::string rejection_in(const std::string& body) {
  const json response = json::parse(body, nullptr, /*allow_exceptions=*/false);
  const auto partial = response.find("partialSuccess");
  if (partial == response.end()) return "";
  const auto count = partial->find("rejectedSpans");
  if (count == partial->end()) return "";
  // A 64-bit number may come as text or as a number.
  int64_t rejected = count->is_number_integer() ? count->get<int64_t>() : 0;
  if (count->is_string() && !absl::SimpleAtoi(count->get<std::string>(), &rejected)) return "";
  if (rejected <= 0) return "";
  std::string text = absl::StrCat("the collector rejected ", rejected);
  if (const auto why = partial->find("errorMessage"); why != partial->end() && why->is_string())
    absl::StrAppend(&text, ": ", absl::CHexEscape(why->get<std::string>().substr(0, 200)));
  return text;
}

}  // namespace

std::optional<endpoint> parse_endpoint(const std::string& url) {
  const std::regex grammar(
      R"(http(s)?://(?:([\w.-]+)|\[([\da-fA-F:.]+)(?:%25([\w.-]+))?\])(:(\d{1,5}))?(/[!-~]*)?)");
  std::smatch parts;
  if (url.size() > 1024 || !std::regex_match(url, parts, grammar)) return std::nullopt;
  const bool tls = parts[1].matched;
  const std::string name = parts[2], ipv6 = parts[3], zone = parts[4], path = parts[7];
  const int default_port = tls ? 443 : 80;
  const int port = parts[6].matched ? std::stoi(parts[6]) : default_port;
  if (port == 0 || port > UINT16_MAX) return std::nullopt;
  if (in6_addr parsed{}; name.empty() && ::inet_pton(AF_INET6, ipv6.c_str(), &parsed) != 1)
    return std::nullopt;
  return endpoint{.tls = tls,
                  .host = name + ipv6 + (zone.empty() ? "" : "%" + zone),
                  .port = port,
                  .host_header = (name.empty() ? "[" + ipv6 + "]" : name) + parts[5].str(),
                  .path = path.size() > 1 ? path : "/v1/traces"};
}

outcome outcome_of(int status, const std::string& retry_after, const std::string& body,
                   absl::Time now) {
  if (status / 100 == 2) return {.problem = rejection_in(body)};
  const bool retryable = status == 429 || status == 502 || status == 503 || status == 504;
  return {.problem = absl::StrCat("HTTP status ", status),
          .retryable = retryable,
          .retry_after = retryable ? parse_retry_after(retry_after, now) : std::chrono::seconds(0)};
}

}  // namespace troupe::otlp
