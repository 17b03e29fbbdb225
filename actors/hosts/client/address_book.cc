#include "actors/hosts/client/address_book.h"

#include <algorithm>

namespace troupe {

bool address_book::on_answer(const std::string& from, const address_report& report, instant now) {
  const bool is_named = is_named_node(from, report.own_incarnation);
  if (!is_named && !accepts_any_node_at(from)) return false;
  if (report.incarnations.empty()) return true;
  // This node is of a cluster that has replaced the silent one, whose nodes must not count any
  // more.
  if (!is_named && is_cluster_silent(now)) {
    named_.clear();
    given_but_left_.clear();
  }
  given_without_news_.erase(from);
  last_answer_ = now;
  for (const auto& [address, incarnation] : report.incarnations)
    note_mention(address, incarnation, now);
  drop_old_mentions(now);
  return true;
}

void address_book::on_tick(instant now) {
  if (!is_cluster_silent(now)) return;
  given_without_news_.insert(given_.begin(), given_.end());
  given_but_left_.clear();
}

std::vector<std::string> address_book::addresses() const {
  std::vector<std::string> all;
  for (const auto& address : given_)
    if (!given_but_left_.contains(address)) all.push_back(address);
  for (const auto& [address, last] : named_)
    if (!is_given(address)) all.push_back(address);
  return all;
}

bool address_book::is_given(const std::string& address) const {
  return std::ranges::count(given_, address) != 0;
}

// A learned address must have the node that was named with it. A given one may be a load balancer
// or another name, so any named node may answer there. If the cluster does not know a node's
// incarnation, only the user's word for its address counts.
bool address_book::is_named_node(const std::string& address, uint64_t incarnation) const {
  return std::ranges::any_of(named_, [&](const auto& entry) {
    const auto& [named_address, last] = entry;
    if (last.incarnation == 0) return named_address == address && is_given(address);
    return last.incarnation == incarnation && (named_address == address || is_given(address));
  });
}

// A member that does not know an incarnation does not erase what another one has told.
void address_book::note_mention(const std::string& address, uint64_t incarnation, instant now) {
  const bool is_known = named_.contains(address) || given_but_left_.contains(address);
  if (!is_known && named_.size() + given_but_left_.size() >= max_addresses) return;
  given_without_news_.erase(address);
  given_but_left_.erase(address);
  auto& last = named_[address];
  last.at = now;
  if (incarnation != 0) last.incarnation = incarnation;
}

void address_book::drop_old_mentions(instant now) {
  const auto is_old = [now](const auto& entry) { return now >= entry.second.at + lifetime; };
  for (const auto& entry : named_)
    if (is_old(entry) && is_given(entry.first)) given_but_left_.insert(entry.first);
  std::erase_if(named_, is_old);
}

}  // namespace troupe
