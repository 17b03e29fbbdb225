#include "actors/hosts/monitoring/outage_watch.h"

#include <memory>

#include "actors/hosts/all_groups.h"

namespace troupe::monitoring {

std::optional<std::set<std::string>> outage_watch::update(const planning::host_parts& host,
                                                          bool has_outage) {
  if (!has_outage) {
    survey_ = {};
    return down_ = std::nullopt;
  }
  if (survey_.valid() && survey_.wait_for(duration()) == std::future_status::ready)
    down_ = survey_.get();
  const auto now = host.threads->now();
  if (survey_.valid() || now < next_survey_) return down_;
  // A survey of thousands of groups keeps the hosts busy.
  next_survey_ =
      now + std::chrono::seconds(1) +
      static_cast<int64_t>(host.replicas->count_records()) * std::chrono::milliseconds(2);
  const auto result = std::make_shared<std::promise<std::set<std::string>>>();
  survey_ = result->get_future();
  const auto survey = [host, result] {
    result->set_value(groups_down_everywhere(survey_all(host.admin(std::chrono::seconds(2)))));
  };
  if (!host.threads->launch(*host.system, "troupe.outage", survey).ok()) result->set_value({});
  return down_;
}

}  // namespace troupe::monitoring
