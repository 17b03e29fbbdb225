#include "actors/operations/join/member_list.h"

#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "storage/try.h"

namespace troupe {

std::vector<std::string> split_list(absl::string_view list) {
  std::vector<std::string> items = absl::StrSplit(list, ',', absl::SkipWhitespace());
  for (auto& item : items) absl::StripAsciiWhitespace(&item);
  return items;
}

absl::StatusOr<node_id> parse_id(absl::string_view word) {
  if (uint64_t id = 0; absl::SimpleAtoi(word, &id) && id != 0) return node_id(id);
  return absl::InvalidArgumentError(absl::StrCat("'", word, "' is not a node id, a number from 1"));
}

absl::StatusOr<std::map<node_id, std::string>> parse_members(std::span<const std::string> words,
                                                             address_parser parse_address,
                                                             bool allow_id_alone) {
  std::map<node_id, std::string> members;
  for (const auto& word : words) {
    const std::vector<std::string> parts = absl::StrSplit(word, absl::MaxSplits('=', 1));
    const auto id = parse_id(parts[0]);
    if (!allow_id_alone && (!id.ok() || parts.size() == 1))
      return absl::InvalidArgumentError(absl::StrCat("'", word, "' is not ID=HOST:PORT"));
    TROUPE_TRY(id.status());
    TROUPE_TRY_LET(const auto address, parts.size() == 1 ? std::string() : parse_address(parts[1]));
    if (!members.emplace(*id, address).second)
      return absl::InvalidArgumentError(absl::StrCat("node ", id->value, " is listed twice"));
  }
  return members;
}

absl::StatusOr<std::map<node_id, std::string>> parse_cluster(absl::string_view list,
                                                             address_parser parse_address) {
  TROUPE_TRY_LET(auto members, parse_members(split_list(list), parse_address));
  std::set<std::string> addresses;
  for (const auto& [id, address] : members)
    if (!addresses.insert(address).second)
      return absl::InvalidArgumentError(absl::StrCat("has ", address, " twice"));
  return members;
}

}  // namespace troupe
