#include "tools/node/gateway/advertisement.h"

#include "absl/strings/str_cat.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/text.h"

namespace troupe::tools {

std::optional<advertisement> advertisement::parse(const std::string& text) {
  std::string_view rest = text;
  const auto at = parse_endpoint(std::string(cut(rest, " ")));
  if (!at) return std::nullopt;
  advertisement found{*at};
  while (!rest.empty()) {
    auto value = cut(rest, " ");
    const auto name = cut(value, "=");
    if (int64_t port = 0; name == "sentinel" && kv::parse_integer(value, port))
      found.sentinel_port = static_cast<uint16_t>(port);
    found.as_replica |= name == "replica";
  }
  return found;
}

std::string advertisement::text_of(std::string address, uint16_t sentinel_port, bool as_replica) {
  if (sentinel_port != 0) absl::StrAppend(&address, " sentinel=", sentinel_port);
  if (as_replica) address += " replica";
  return address;
}

}  // namespace troupe::tools
