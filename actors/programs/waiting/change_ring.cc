#include "actors/programs/waiting/change_ring.h"

#include <algorithm>

#include "actors/types/describe.h"
#include "proto/check.h"

namespace troupe {

change_topic topic_of_key(std::string_view key) {
  return static_cast<change_topic>(codec::hash_of(key));
}

void change_ring::add(log_index at, change_topic topic) {
  TROUPE_CHECK(changes_.empty() || changes_.back().first <= at, "changes come in the log's order");
  changes_.emplace_back(at, topic);
  if (changes_.size() <= capacity) return;
  forgotten_up_to_ = changes_.front().first;
  changes_.pop_front();
}

void change_ring::reset(log_index at) {
  changes_.clear();
  forgotten_up_to_ = at;
}

std::optional<std::vector<change_topic>> change_ring::changed_after(log_index position) const {
  if (position < forgotten_up_to_) return std::nullopt;
  std::vector<change_topic> topics;
  for (auto c = changes_.rbegin(); c != changes_.rend() && c->first > position; ++c)
    topics.push_back(c->second);
  std::ranges::sort(topics);
  topics.erase(std::unique(topics.begin(), topics.end()), topics.end());
  return topics;
}

}  // namespace troupe
