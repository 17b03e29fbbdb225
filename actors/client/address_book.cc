#include "actors/client/address_book.h"

#include <algorithm>

namespace troupe {

void address_book::on_answer(const std::vector<std::string>& named, instant now) {
  if (named.empty()) return;
  answered_ = now;
  for (const auto& address : named)
    if (named_.size() < max_addresses || named_.contains(address)) named_[address] = now;
  for (auto& [address, at] : named_)
    if (at && now >= *at + lifetime) at.reset();
  std::erase_if(named_, [this](const auto& entry) {
    return !entry.second && std::ranges::count(given_, entry.first) == 0;
  });
}

void address_book::on_failure(instant now) {
  if (now >= answered_ + max_silence)
    std::erase_if(named_, [](const auto& entry) { return !entry.second; });
}

std::vector<std::string> address_book::addresses() const {
  std::vector<std::string> all;
  for (const auto& address : given_)
    if (!named_.contains(address) || named_.at(address)) all.push_back(address);
  for (const auto& [address, at] : named_)
    if (std::ranges::count(given_, address) == 0) all.push_back(address);
  return all;
}

}  // namespace troupe
