#include "actors/programs/effects/timer_format.h"

#include <bit>
#include <tuple>
#include <utility>

#include "actors/programs/description/entries.h"
#include "actors/types/codec.h"

namespace troupe {
namespace {

// As codec::append_number writes it.
uint64_t saved_size_of_number(uint64_t number) { return (std::bit_width(number | 1) + 6) / 7; }

struct timer_pieces {
  std::string operator()() {
    constexpr size_t step_bytes = 32 << 10;
    auto piece = std::exchange(before, {});
    auto timer = timers.upper_bound(last_id);
    auto job = jobs.upper_bound(last_id);
    while (piece.size() < step_bytes) {
      const bool has_timer = timer != timers.end(), has_job = job != jobs.end();
      if (!has_timer && !has_job) return piece + std::exchange(after, {});
      if (has_timer && (!has_job || timer->first < job->first)) {
        last_id = timer->first;
        append(piece, last_id, timer->second.first, timer->second.second);
        ++timer;
      } else {
        last_id = job->first;
        append(piece, last_id, job_table::stored_due, job->second);
        ++job;
      }
    }
    return piece;
  }

  std::string before;
  const timer_table::timers_by_id timers;
  const cow_map<uint64_t, std::string> jobs;
  void (*append)(std::string& to, uint64_t id, uint64_t due, const std::string& entry);
  std::string after = {};
  uint64_t last_id = 0;
};

}  // namespace

uint64_t saved_size_of_timer(uint64_t id, uint64_t due, const std::string& entry) {
  return saved_size_of_number(id) + saved_size_of_number(due) + saved_size_of_number(entry.size()) +
         entry.size();
}

section_content save_timers(std::string before, const timer_table& timers, const job_table& jobs) {
  codec::append_number(before, timers.all().size() + jobs.all().size());
  const auto size = before.size() + timers.saved_bytes() + jobs.saved_bytes();
  const auto append = [](std::string& to, uint64_t id, uint64_t due, const std::string& entry) {
    codec::append(to, std::tie(id, due, entry));
  };
  return {size, timer_pieces{std::move(before), timers.all(), jobs.all(), append}};
}

byte_pieces outline_timers(std::string before, const timer_table& timers, const job_table& jobs,
                           std::string after) {
  const auto append = [](std::string& to, uint64_t id, uint64_t due, const std::string& entry) {
    codec::append(to, std::tuple(id, due, type_of_entry(entry)));
  };
  return timer_pieces{std::move(before), timers.all(), jobs.all(), append, std::move(after)};
}

}  // namespace troupe
