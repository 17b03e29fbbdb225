#include "actors/protocol/log/membership_log.h"

#include <algorithm>

#include "actors/protocol/messages/membership_codec.h"

namespace troupe {

bool membership_log::note(std::span<const batch_ptr> batches) {
  for (const batch_ptr& b : batches) {
    if (b->kind() != batch_kind::membership) continue;
    auto members = decode_membership(*b->entries().begin());
    if (!members) return false;
    if (b->first_index() == log_index(1)) cluster_ = b->checksum();
    all_.emplace_back(b->last(), std::move(*members));
  }
  return true;
}

void membership_log::truncate_after(log_index last) {
  while (!all_.empty() && all_.back().first.index > last) all_.pop_back();
  if (last < log_index(1)) cluster_ = 0;
}

void membership_log::purge(log_index upto) {
  const auto later =
      std::ranges::find_if(all_, [&](const auto& one) { return one.first.index > upto; });
  if (later - all_.begin() > 1) all_.erase(all_.begin(), later - 1);
}

bool membership_log::begin_behind(log_index begins, uint64_t cluster, const log_id& at,
                                  std::string_view membership) {
  cluster_ = cluster;
  if (at.index > begins) return true;  // the log has it
  auto members = decode_membership(membership);
  if (!members) return false;
  std::erase_if(all_, [&](const auto& one) { return one.first.index <= begins; });
  all_.emplace(all_.begin(), at, std::move(*members));
  return true;
}

}  // namespace troupe
