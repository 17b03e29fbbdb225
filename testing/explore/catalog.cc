#include "testing/explore/catalog.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "proto/check.h"

namespace troupe::explore {
namespace {

// The identity comes first. In the advanced mode, the ids decide between the votes of one term.
std::vector<renaming> renamings_for(const setup& s) {
  renaming ids(s.nodes + 1);
  std::iota(ids.begin(), ids.end(), 0);
  if (!s.uses_symmetry || s.mode == core::vote_mode::advanced) return {ids};
  const auto keeps = [&](const std::string& voters) {
    const auto members = s.membership_with(voters);
    for (uint64_t set = 0; set < 1U << s.nodes; ++set) {
      const auto in = [&](node_id id) { return (set >> (id.value - 1) & 1) != 0; };
      const auto renamed_in = [&](node_id id) { return in(node_id(ids[id.value])); };
      for (const auto kind : {core::quorum_kind::read, core::quorum_kind::write})
        if (members.satisfied(kind, in) != members.satisfied(kind, renamed_in)) return false;
    }
    return true;
  };
  std::vector<renaming> all;
  do {
    const auto campaigns = [&](uint64_t id) { return id <= s.candidates; };
    if (std::ranges::is_partitioned(ids, campaigns) && keeps(s.quorum) &&
        (s.goal.empty() || keeps(s.goal)))
      all.push_back(ids);
  } while (std::next_permutation(ids.begin() + 1, ids.end()));
  return all;
}

uint64_t hash_of(const node& n, const renaming& ids) {
  fingerprint f(ids);
  n.add_to(f);
  return f.value();
}

uint64_t hash_of(const message& m, const renaming& ids) {
  fingerprint f(ids);
  f.add(UINT64_MAX, m);
  return f.value();
}

// The last block is filled with repetitions.
template <class Value>
void add_hashes(const Value& value, const std::vector<renaming>& renamings,
                std::vector<hash_block>& blocks) {
  for (size_t r = 0; r < renamings.size();)
    for (auto& hash : blocks.emplace_back())
      hash = hash_of(value, renamings[r++ % renamings.size()]);
}

}  // namespace

catalog::catalog(const setup& bounds)
    : renamings_(renamings_for(bounds)),
      blocks_((renamings_.size() - 1) / hash_block().size() + 1) {}

uint32_t catalog::number_of(const node& n) {
  const auto [known, is_new] = node_numbers_.emplace(hash_of(n, renamings_[0]), nodes_.size());
  if (!is_new) return known->second;
  nodes_.push_back(n);
  summaries_.push_back({n.is_damaged()});
  add_hashes(n, renamings_, node_hashes_);
  return known->second;
}

uint32_t catalog::number_of(const message& m) {
  const auto [known, is_new] =
      message_numbers_.emplace(hash_of(m, renamings_[0]), messages_.size());
  if (!is_new) return known->second;
  messages_.push_back(m);
  kinds_.push_back(static_cast<kind>(m.index()));
  add_hashes(m, renamings_, message_hashes_);
  return known->second;
}

// Without the steps that change nothing, or the same as another one.
reaction catalog::record(uint32_t from, std::vector<step> steps) {
  reaction r{.first = static_cast<uint32_t>(moves_.size()), .is_known = true};
  for (auto& s : steps) {
    move m{number_of(s.next)};
    TROUPE_CHECK(s.sent.size() <= m.sent.size(), "a move has room for all that a step sends");
    for (const auto& sent : s.sent) m.sent[m.sent_count++] = number_of(sent);
    if (m == move{from} || std::find(moves_.begin() + r.first, moves_.end(), m) != moves_.end())
      continue;
    moves_.push_back(m);
    texts_.push_back(std::move(s.text));
    ++r.count;
  }
  return r;
}

reaction catalog::own_moves(uint32_t n) {
  if (summaries_[n].own.is_known) return summaries_[n].own;
  const auto r = record(n, nodes_[n].own_steps());
  return summaries_[n].own = r;
}

reaction catalog::after_a_lease(uint32_t n) {
  if (summaries_[n].to_lease.is_known) return summaries_[n].to_lease;
  std::vector<step> steps;
  if (auto later = nodes_[n].after_a_lease()) steps.push_back(*std::move(later));
  const auto r = record(n, std::move(steps));
  return summaries_[n].to_lease = r;
}

// An answer is for one candidacy or leadership. If it changes nothing there now, it never will.
reaction catalog::deliver(uint32_t m, uint32_t n) {
  auto r = record(n, nodes_[n].steps_for(messages_[m]));
  if (kind_of(m) == kind::vote_answer || kind_of(m) == kind::acknowledgement)
    r.is_done = r.count == 0;
  else if (!is_history(kind_of(m)))
    r.is_done = nodes_[n].refuses_for_good(messages_[m]);
  auto& known = summaries_[n].to_message;
  if (m >= known.size()) known.resize(m + 1);
  return known[m] = r;
}

}  // namespace troupe::explore
