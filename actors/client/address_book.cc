#include "actors/client/address_book.h"

#include <algorithm>

namespace troupe {

bool address_book::is_given(const std::string& address) const {
  return std::ranges::count(given_, address) != 0;
}

bool address_book::on_answer(const std::string& from, const cluster_roll& roll, instant now) {
  const auto known = named_.find(from);
  const auto expected = known != named_.end() && known->second ? known->second->incarnation : 0;
  if (!is_given(from) && (expected == 0 || expected != roll.own_incarnation)) return false;
  if (roll.incarnations.empty()) return true;
  answered_ = now;
  for (const auto& [address, incarnation] : roll.incarnations) {
    if (named_.size() >= max_addresses && !named_.contains(address)) continue;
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
  if (now >= answered_ + max_silence)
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
