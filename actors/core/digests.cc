#include "actors/core/digests.h"

#include <algorithm>

namespace troupe::core {

digest_verdict compare(const std::map<node_id, state_digest>& digests,
                       const std::set<node_id>& voters) {
  std::map<state_digest, size_t> votes;
  for (const auto& [id, digest] : digests) votes[digest] += voters.count(id);
  const auto winner =
      std::ranges::find_if(votes, [&](const auto& v) { return 2 * v.second > voters.size(); });
  digest_verdict verdict;
  for (const auto& [id, digest] : digests) {
    const auto contradicts = [&own = digest](const auto& other) {
      return other.first.scheme == own.scheme && other.first.value != own.value;
    };
    if (winner != votes.end() && winner->first.scheme == digest.scheme)
      (contradicts(*winner) ? verdict.minority : verdict.majority).insert(id);
    else
      verdict.disputed |= std::ranges::any_of(votes, contradicts);
  }
  return verdict;
}

}  // namespace troupe::core
