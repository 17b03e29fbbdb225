#include "actors/replicated/effects/timer_table.h"

#include <bit>
#include <tuple>

#include "actors/replicated/types/codec.h"
#include "actors/replicated/types/entries.h"

namespace troupe {
namespace {

using timer_entry = timer_table::timers_by_id::value_type;

// As codec::append_number writes it.
uint64_t saved_size(uint64_t number) { return (std::bit_width(number | 1) + 6) / 7; }

uint64_t saved_size(uint64_t id, const timer_table::timer& t) {
  return saved_size(id) + saved_size(t.first) + saved_size(t.second.size()) + t.second.size();
}

byte_pieces pieces_of(std::string before, const timer_table::timers_by_id& timers,
                      void (*append)(std::string&, const timer_entry&), std::string after) {
  return [before = std::move(before), from = timer_table::timers_by_id::reader(timers), append,
          after = std::move(after)]() mutable {
    constexpr size_t step_bytes = 32 << 10;
    auto piece = std::exchange(before, {});
    while (piece.size() < step_bytes)
      if (!from.next([&](const timer_entry& t) { append(piece, t); }))
        return piece + std::exchange(after, {});
    return piece;
  };
}

}  // namespace

timer_table::timer_table(timers_by_id all) : timers_(std::move(all)) {
  for (const auto& [id, t] : timers_) index(id, t);
}

void timer_table::add(uint64_t id, timer t) { index(id, timers_[id] = std::move(t)); }

void timer_table::index(uint64_t id, const timer& t) {
  by_time_.emplace(t.first, id);
  bytes_ += cost_(t.second);
  saved_bytes_ += saved_size(id, t);
}

std::optional<std::string> timer_table::take(uint64_t id) {
  const auto found = timers_.find(id);
  if (found == timers_.end()) return std::nullopt;
  auto t = found->second;
  timers_.erase(id);
  by_time_.erase({t.first, id});
  bytes_ -= cost_(t.second);
  saved_bytes_ -= saved_size(id, t);
  return std::move(t.second);
}

std::string timer_table::take_first() { return take(by_time_.begin()->second).value_or(""); }

section_content timer_table::save(std::string before) const {
  codec::append_number(before, timers_.size());
  const auto size = before.size() + saved_bytes_;
  const auto append = [](std::string& to, const timer_entry& t) { codec::append(to, t); };
  return {size, pieces_of(std::move(before), timers_, append, "")};
}

byte_pieces timer_table::outline(std::string before, std::string after) const {
  const auto append = [](std::string& to, const timer_entry& t) {
    codec::append(to, std::tuple(t.first, t.second.first, type_of_entry(t.second.second)));
  };
  return pieces_of(std::move(before), timers_, append, std::move(after));
}

void timer_table::count_by(const entry_cost& cost) {
  cost_ = cost;
  bytes_ = 0;
  for (const auto& [id, t] : timers_) bytes_ += cost_(t.second);
}

}  // namespace troupe
