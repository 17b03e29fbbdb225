#include "actors/hosts/start/founding.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace troupe {

void founding::on_cluster_seen() {
  has_seen_cluster_ = true;
  is_ordered_ = false;
  choice_.clear();
}

// A silent host may have a cluster, or may meet others. So most must answer.
std::string founding::on_meeting(meeting met) {
  if (has_seen_cluster_ && !is_ordered_)
    return "the hosts that had a cluster do not answer any more; if it is gone, run `ctl init`";
  // The others can have seen the choice only if it was made before this round.
  const bool was_candidate = choice_ == address_;
  met.choices[address_] = choice_;
  // An order overrides the choice of a founder that does not answer.
  for (auto& [host, choice] : met.choices)
    if (is_ordered_ && !met.choices.contains(choice)) choice.clear();
  choice_ = met.choices[address_];
  const auto needed = std::max(expected_, met.addresses / 2 + 1);
  choose(met, expected_ != 0 && met.choices.size() >= needed);
  const auto count = [&](const std::string& choice) -> size_t {
    return std::ranges::count_if(met.choices,
                                 [&](const auto& host) { return host.second == choice; });
  };
  const bool has_no_rival = count(address_) + count("") == met.choices.size();
  if (was_candidate && choice_ == address_ &&
      (is_ordered_ ? has_no_rival : count(address_) >= needed))
    return "";
  if (!choice_.empty())
    return absl::StrCat("the host at ", choice_,
                        " is to found the cluster; if it is gone, run `ctl init`");
  if (expected_ == 0) return "no host of `join` has a cluster; `ctl init` founds one";
  return absl::StrCat(met.choices.size(), " of the ", needed,
                      " hosts that found a cluster have met");
}

// A choice changes only to a lower address. So a founder that has chosen a lower one than its own
// never founds, and its supporters may follow it.
void founding::choose(const meeting& met, bool are_enough) {
  if (!choice_.empty() && choice_ != address_) {
    const auto founder = met.choices.find(choice_);
    if (founder != met.choices.end() && !founder->second.empty())
      choice_ = std::min(choice_, founder->second);
    return;
  }
  for (const auto& [host, choice] : met.choices)
    if (!choice.empty() && (choice_.empty() || choice < choice_)) choice_ = choice;
  if (choice_.empty() && (is_ordered_ || are_enough))
    choice_ = is_ordered_ ? address_ : met.choices.begin()->first;
}

}  // namespace troupe
