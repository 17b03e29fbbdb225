#include "tools/ctl/common/member_words.h"

#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "actors/network/dialer.h"
#include "storage/try.h"
#include "tools/flags/address.h"

namespace troupe::tools {
namespace {

absl::Status bad(absl::string_view word, absl::string_view what) {
  return absl::InvalidArgumentError(absl::StrCat("'", word, "' is not ", what));
}

}  // namespace

absl::StatusOr<std::string> parse_address(absl::string_view word) {
  auto address = complete_address(word);
  if (address.ok() && is_wildcard(*parse_endpoint(*address)))
    return bad(word, "an address at which other hosts reach the node");
  return address;
}

absl::StatusOr<std::map<node_id, core::member>> parse_nodes(std::span<const std::string> words) {
  TROUPE_TRY_LET(const auto members, parse_members(words, parse_address, /*allow_id_alone=*/true));
  std::map<node_id, core::member> nodes;
  for (const auto& [id, address] : members) nodes[id].address = address;
  return nodes;
}

absl::StatusOr<log_id> parse_log_id(absl::string_view word) {
  const auto refusal = bad(word, "a log id such as T3.N1/57");
  absl::string_view rest = word;
  if (!absl::ConsumePrefix(&rest, "T")) return refusal;
  const std::vector<absl::string_view> halves = absl::StrSplit(rest, absl::ByString(".N"));
  if (halves.size() != 2) return refusal;
  const std::vector<absl::string_view> node_and_index = absl::StrSplit(halves[1], '/');
  log_id id;
  if (node_and_index.size() != 2 || !absl::SimpleAtoi(halves[0], &id.leader.in.value) ||
      !absl::SimpleAtoi(node_and_index[0], &id.leader.node.value) ||
      !absl::SimpleAtoi(node_and_index[1], &id.index.value))
    return refusal;
  return id;
}

}  // namespace troupe::tools
