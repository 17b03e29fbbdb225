#include "actors/hosts/start/founding.h"

#include <algorithm>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace troupe {

// A pod of a StatefulSet has the address NAME-ORDINAL.SERVICE.NAMESPACE.svc, and perhaps a domain.
bool founding::is_later_pod(const std::string& address) const {
  const std::vector<std::string> labels = absl::StrSplit(address, absl::ByAnyChar(".:"));
  if (expected_ == 0 || labels.size() < 4 || labels[3] != "svc") return false;
  const auto dash = labels[0].rfind('-');
  uint64_t ordinal = 0;
  return dash != std::string::npos && absl::SimpleAtoi(labels[0].substr(dash + 1), &ordinal) &&
         ordinal >= expected_;
}

// A later pod that has chosen itself has had an order.
void founding::leave_out_later_pods(meeting& met) const {
  const auto is_left_out = [this](const auto& entry) {
    return is_later_pod(entry.first) && entry.second != entry.first;
  };
  met.addresses -= std::min(met.addresses, std::erase_if(met.choices, is_left_out));
}

void founding::on_cluster_seen() {
  has_seen_cluster_ = true;
  is_ordered_ = false;
  choice_.clear();
}

founding::verdict founding::on_meeting(meeting met) {
  if (has_seen_cluster_ && !is_ordered_)
    return {.why_not =
                "the hosts that had a cluster do not answer any more; if it is gone, run "
                "`ctl init`"};
  if (is_later_pod(address_) && !is_ordered_)
    return {.why_not = absl::StrCat("no host of `join` has a cluster, and only the pods 0 to ",
                                    expected_ - 1, " found one without `ctl init`")};
  leave_out_later_pods(met);
  const bool was_candidate = choice_ == address_;
  met.choices[address_] = choice_;
  // An order overrides the choice of a founder that does not answer.
  for (auto& [host, choice] : met.choices)
    if (is_ordered_ && !met.choices.contains(choice)) choice.clear();
  choice_ = met.choices[address_];
  choose(met);
  if (is_elected_founder(met, was_candidate)) return {.founds = true};
  return {.why_not = why_waiting(met)};
}

// A silent host may have a cluster, or may meet others. So most must answer.
size_t founding::needed_hosts(const meeting& met) const {
  return std::max(expected_, met.addresses / 2 + 1);
}

// The rule that founds a cluster. The others can have seen that this host is a candidate only if it
// was one before the scan. After an order it needs no supporters, but no host may support another.
bool founding::is_elected_founder(const meeting& met, bool was_candidate) const {
  if (!was_candidate || choice_ != address_) return false;
  size_t supporters = 0, opponents = 0;
  for (const auto& [host, choice] : met.choices)
    if (!choice.empty()) ++(choice == address_ ? supporters : opponents);
  if (is_ordered_) return opponents == 0;
  return supporters >= needed_hosts(met);
}

std::string founding::why_waiting(const meeting& met) const {
  if (!choice_.empty())
    return absl::StrCat("the host at ", choice_,
                        " is to found the cluster; if it is gone, run `ctl init`");
  if (expected_ == 0) return "no host of `join` has a cluster; `ctl init` founds one";
  return absl::StrCat(met.choices.size(), " of the ", needed_hosts(met),
                      " hosts that found a cluster have met");
}

// A choice changes only to a lower address. So a founder that has chosen a lower one than its own
// never founds, and its supporters may follow it.
void founding::choose(const meeting& met) {
  if (!choice_.empty() && choice_ != address_) {
    const auto founder = met.choices.find(choice_);
    if (founder != met.choices.end() && !founder->second.empty())
      choice_ = std::min(choice_, founder->second);
    return;
  }
  for (const auto& [host, choice] : met.choices)
    if (!choice.empty() && (choice_.empty() || choice < choice_)) choice_ = choice;
  const bool are_enough = expected_ != 0 && met.choices.size() >= needed_hosts(met);
  if (choice_.empty() && (is_ordered_ || are_enough))
    choice_ = is_ordered_ ? address_ : met.choices.begin()->first;
}

}  // namespace troupe
