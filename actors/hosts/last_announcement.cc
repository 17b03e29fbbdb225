#include "actors/hosts/last_announcement.h"

#include <algorithm>
#include <utility>

#include "actors/hosts/host_survey.h"

namespace troupe {
namespace {

using announced_host = proto::Announcement::Host;

constexpr char unseen_by_planner[] = "the planner has not seen it yet";

std::string what_new_host_awaits(const proto::Announcement& news, node_id id,
                                 uint64_t incarnation) {
  const auto own = std::ranges::find(news.hosts(), id.value, &announced_host::id);
  if (own == news.hosts().end() || own->state() != "up") return unseen_by_planner;
  return own->has_awaits() && own->incarnation() == incarnation ? own->awaits() : unseen_by_planner;
}

}  // namespace

last_announcement::last_announcement(std::shared_ptr<host_links> links, node_id id,
                                     const proto::HostRecord& stored, instant now)
    : links_(std::move(links)),
      id_(id),
      incarnation_(stored.incarnation()),
      awaits_(stored.is_new() ? unseen_by_planner : "") {
  proto::Announcement first;
  *first.mutable_cluster_map() = stored.cluster_map();
  set(first, now);
}

bool last_announcement::set(const proto::Announcement& next, instant now) {
  const std::lock_guard lock(mutex_);
  const auto &cluster_map = next.cluster_map(), &known = last_.cluster_map();
  if (cluster_map.id() == 0 || links_->identity()->is_foreign(cluster_map.id()) ||
      cluster_map.hosts().empty() ||
      std::pair(cluster_map.generation(), cluster_map.version()) <
          std::pair(known.generation(), known.version()))
    return false;
  host_addresses cluster;
  for (const auto& host : cluster_map.hosts()) cluster[node_id(host.id())] = host.address();
  links_->set_cluster(std::move(cluster));
  last_ = next;
  at_ = now;
  if (!awaits_.empty()) awaits_ = what_new_host_awaits(next, id_, incarnation_);
  return true;
}

std::optional<proto::Announcement> last_announcement::get(instant now) const {
  const std::lock_guard lock(mutex_);
  if (!last_.has_cluster_map()) return std::nullopt;
  auto copy = last_;
  copy.set_age_ms(std::max(now - at_, duration()) / std::chrono::milliseconds(1));
  return copy;
}

bool last_announcement::is_new() const {
  const std::lock_guard lock(mutex_);
  return !awaits_.empty();
}

std::string last_announcement::why_unready() const {
  const std::lock_guard lock(mutex_);
  if (!awaits_.empty()) return "the host is new, and " + awaits_;
  const auto own = std::ranges::find(last_.hosts(), id_.value, &announced_host::id);
  const bool is_empty = own != last_.hosts().end() && own->replicas() == 0;
  if (is_empty && is_drained(last_.cluster_map(), id_))
    return "the host is drained; stop it, or run `ctl undrain`";
  return "";
}

}  // namespace troupe
