#include "actors/hosts/placement/group_jobs.h"

#include <algorithm>
#include <memory>

#include "absl/strings/escaping.h"
#include "proto/trace.h"

namespace troupe::planning {
namespace {

constexpr std::chrono::seconds job_timeout(5);

absl::Status find_or_create_system_group(const host_parts& host) {
  const auto is_managed = [](const auto& other) { return has_kind(other.second, system_kind); };
  const auto found = host.admin(job_timeout).look_for(system_group);
  if (found.leader()) return absl::OkStatus();
  if (!std::ranges::all_of(found.replies, is_managed))
    return absl::UnavailableError("not all hosts have manage-hosts yet");
  return host.admin(job_timeout)
      .create(system_group, system_kind, host.founders_of(system_group, system_kind));
}

absl::Status fulfil(const proto::ClusterMap::Group& wish, const host_parts& host) {
  if (wish.is_removed()) return host.admin(job_timeout).remove(wish.name(), wish.generation());
  auto founders = host.links->addresses();
  std::erase_if(founders, [&](const auto& h) {
    return std::ranges::count(wish.wished(), h.first.value) == 0;
  });
  return host.admin(job_timeout).create(wish.name(), wish.kind(), founders);
}

}  // namespace

bool group_jobs::collect() {
  if (!result_.valid()) return true;
  if (result_.wait_for(duration()) != std::future_status::ready) return false;
  const auto status = result_.get();
  const std::string why(status.message());
  if (group_ == system_group) has_found_system_group_ = status.ok();
  if (status.ok())
    failures_.erase(group_);
  else if (std::exchange(failures_[group_], why) != why && !host_.is_stopping())
    TROUPE_EVENT(warn) << absl::CHexEscape("the group " + group_ + " has to wait: " + why);
  return true;
}

void group_jobs::create_system_group() { launch(system_group, find_or_create_system_group); }

void group_jobs::run_next(const std::vector<proto::ClusterMap::Group>& wishes) {
  const bool is_idle = collect();
  std::erase_if(failures_, [&](const auto& f) {
    return std::ranges::count(wishes, f.first, &proto::ClusterMap::Group::name) == 0;
  });
  if (wishes.empty() || !is_idle) return;
  const auto next = std::ranges::min(
      wishes, {}, [this](const auto& w) { return std::pair(w.name() <= group_, w.name()); });
  launch(next.name(), std::bind_front(fulfil, next));
}

// The promise outlives a thread that does not start or is killed, so its future never throws.
void group_jobs::launch(const std::string& group,
                        std::function<absl::Status(const host_parts&)> job) {
  group_ = group;
  promise_ = std::make_shared<std::promise<absl::Status>>();
  result_ = promise_->get_future();
  const auto run = [host = host_, job = std::move(job), promise = promise_] {
    promise->set_value(job(host));
  };
  if (const auto started = host_.threads->launch(*host_.system, "troupe.groups", run);
      !started.ok())
    promise_->set_value(started);
}

}  // namespace troupe::planning
