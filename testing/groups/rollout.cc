#include "testing/groups/rollout.h"

#include "absl/strings/str_cat.h"
#include "actors/hosts/host_vitals.h"
#include "testing/simulator/cluster/host_site.h"

namespace troupe::sim {
namespace {

std::string why_host_is_unready(const std::optional<group_host>& host, instant now) {
  if (!host) return "it is down";
  const auto why = host_vitals::parts_of(*host).why_unplaced();
  return why.empty() ? monitoring::host_readiness().update(host_vitals::health_of(*host), now)
                     : why;
}

}  // namespace

void rollout::pursue() {
  if (obstacle_.empty()) return;
  const auto why =
      current_ ? why_host_is_unready(cluster_.host_at(current_).handle(), cluster_.now()) : "";
  obstacle_ = why.empty() && left_.empty()
                  ? ""
                  : absl::StrCat("the rollout waits for n", current_.value, ": ", why);
  if (!why.empty() || left_.empty()) return;
  current_ = left_.back();
  left_.pop_back();
  cluster_.wipe(current_);
}

}  // namespace troupe::sim
