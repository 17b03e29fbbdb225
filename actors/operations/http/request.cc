#include "actors/operations/http/request.h"

#include <charconv>
#include <span>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"

namespace troupe::http {
namespace {

std::string without_port(absl::string_view host) {
  if (absl::StartsWith(host, "[")) return std::string(host.substr(1, host.find(']') - 1));
  return std::string(host.substr(0, host.find(':')));
}

std::string percent_decoded(const std::string& text) {
  std::string decoded;
  for (size_t at = 0; at < text.size(); ++at) {
    auto byte = static_cast<unsigned char>(text[at]);
    if (byte == '%' && absl::ascii_isxdigit(text[at + 1]) && absl::ascii_isxdigit(text[at + 2])) {
      std::from_chars(&text[at + 1], &text[at + 3], byte, 16);
      at += 2;
    }
    decoded += static_cast<char>(byte);
  }
  return decoded;
}

}  // namespace

std::optional<request> parse_request(std::string_view head) {
  const size_t end = head.find("\n\r\n");
  if (end == std::string_view::npos) return std::nullopt;
  const std::vector<std::string> lines = absl::StrSplit(std::string(head.substr(0, end)), '\n');
  const std::vector<std::string> words =
      absl::StrSplit(lines[0], absl::ByAnyChar(" \r"), absl::SkipEmpty());
  if (words.size() != 3 || (words[2] != "HTTP/1.1" && words[2] != "HTTP/1.0")) return std::nullopt;
  std::optional<std::string> host;
  for (const auto& line : std::span(lines).subspan(1)) {
    if (!absl::StartsWithIgnoreCase(line, "host:")) continue;
    const auto named = without_port(absl::StripAsciiWhitespace(line.substr(line.find(':') + 1)));
    if (host && *host != named) return std::nullopt;
    host = named;
  }
  const std::pair<std::string, std::string> target =
      absl::StrSplit(words[1].substr(0, words[1].find('#')), absl::MaxSplits('?', 1));
  return request{words[0], percent_decoded(target.first), target.second, host.value_or("")};
}

}  // namespace troupe::http
