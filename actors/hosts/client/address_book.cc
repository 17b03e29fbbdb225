#include "actors/hosts/client/address_book.h"

#include <algorithm>

namespace troupe {

bool address_book::is_given(const std::string& address) const {
  return std::ranges::count(given_, address) != 0;
}

// A given address may be another name of any member.
bool address_book::expects(const std::string& address, uint64_t incarnation) const {
  const auto is_named = [&](const auto& entry) {
    const auto& [at, last] = entry;
    if (!last) return false;
    if (last->incarnation == 0) return at == address && is_given(address);
    return last->incarnation == incarnation && (at == address || is_given(address));
  };
  return std::ranges::any_of(named_, is_named);
}

bool address_book::on_answer(const std::string& from, const cluster_roll& roll, instant now) {
  const bool is_expected = expects(from, roll.own_incarnation);
  if (!is_expected && !trusts(from)) return false;
  if (roll.incarnations.empty()) return true;
  if (!is_expected && now >= answered_ + max_silence) named_.clear();
  unchecked_.erase(from);
  answered_ = now;
  for (const auto& [address, incarnation] : roll.incarnations) {
    if (named_.size() >= max_addresses && !named_.contains(address)) continue;
    unchecked_.erase(address);
    auto& last = named_[address];
    last = {now, incarnation == 0 && last ? last->incarnation : incarnation};
  }
  for (auto& [address, last] : named_)
    if (last && now >= last->at + lifetime) last.reset();
  std::erase_if(named_,
                [this](const auto& entry) { return !entry.second && !is_given(entry.first); });
  return true;
}

void address_book::on_tick(instant now) {
  if (now < answered_ + max_silence) return;
  unchecked_.insert(given_.begin(), given_.end());
  std::erase_if(named_, [](const auto& entry) { return !entry.second; });
}

std::vector<std::string> address_book::addresses() const {
  std::vector<std::string> all;
  for (const auto& address : given_)
    if (!named_.contains(address) || named_.at(address)) all.push_back(address);
  for (const auto& [address, last] : named_)
    if (!is_given(address)) all.push_back(address);
  return all;
}

}  // namespace troupe
