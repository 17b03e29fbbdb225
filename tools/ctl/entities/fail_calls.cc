// `fail-calls` for a shard. Only the target knows which calls it has handled, so ctl has it refuse
// the others. The senders then get their responses as usual, and each refusal is true.
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "actors/entities/program/keys.h"
#include "actors/entities/program/shard_requests.h"
#include "actors/programs/effects/call_table.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/command.h"
#include "tools/ctl/entities/shard_set.h"

namespace troupe::tools {
namespace {

// The oldest calls that the shard of `s` has for `target`; nullopt if it cannot tell yet.
std::optional<entity_detail::calls_to_refuse> oldest_calls_to(session& s, const std::string& target,
                                                              size_t shard_count) {
  wanted_calls asked;
  for (size_t i = 0; i < shard_count; ++i) asked.busy.insert(entity_detail::group_of_shard(i));
  asked.busy.erase(target);
  const auto answer =
      ask_for_outcome(s, read{{}, only({own_request::pending_calls{}, codec::encode(asked)})});
  if (!answer || answer->results.empty()) return std::nullopt;
  auto found = value_in_result<call_batches>(*answer->results.begin());
  if (!found || found->unnamed) return std::nullopt;
  return entity_detail::calls_to_refuse::of(found->of_target[target]);
}

}  // namespace

absl::Status fail_calls_of_shard(session& s, const std::string& target, uint64_t count,
                                 uint64_t& failed) {
  using entity_detail::shard_request;
  TROUPE_TRY_LET(auto shards, shard_set::of(s));
  size_t shard = 0;
  while (shard < shards.size() && entity_detail::group_of_shard(shard) != target) ++shard;
  if (shard == shards.size()) return absl::NotFoundError("the target is no shard of these hosts");
  uint64_t last_settled = 0;
  // The next calls become the oldest when the courier has fetched the results of the last ones.
  const auto are_new = [&](const auto& oldest) {
    return oldest && (oldest->calls.empty() || oldest->calls.front().first > last_settled);
  };
  while (count > 0) {
    auto next = ask_until(
        s, [&] { return oldest_calls_to(s, target, shards.size()); }, are_new);
    if (!next || !are_new(next)) return absl::UnavailableError("the calling shard does not go on");
    auto& calls = next->calls;
    calls.resize(std::min<uint64_t>(calls.size(), count));
    TROUPE_TRY_LET(
        const auto receipt,
        shards.ask<entity_detail::refused_calls>(
            shard, {entity_detail::for_shard(shard_request::refuse_calls), codec::encode(*next)}));
    if (calls.empty()) break;  // the target has confirmed that no backup pauses them
    failed += receipt.refused;
    // If none is settled, the first is a response, which the courier delivers.
    const auto settled = std::clamp<uint64_t>(receipt.settled, 1, calls.size());
    last_settled = calls[settled - 1].first;
    count -= settled;
  }
  return absl::OkStatus();
}

}  // namespace troupe::tools
