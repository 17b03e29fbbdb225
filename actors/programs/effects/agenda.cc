#include "actors/programs/effects/agenda.h"

#include <tuple>

#include "actors/programs/description/entries.h"
#include "actors/programs/effects/timer_format.h"
#include "actors/types/codec.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe {

uint64_t agenda::add_output(std::string entry) {
  output_bytes_ += cost_(entry);
  outputs_.emplace_hint(outputs_.end(), ++last_id_, std::move(entry));
  return last_id_;
}

bool agenda::cancel_output(uint64_t id) {
  const auto cancelled = outputs_.extract(id);
  if (cancelled) output_bytes_ -= cost_(cancelled.mapped());
  TROUPE_CHECK(!outputs_.empty() || output_bytes_ == 0, "an output frees the bytes that it took");
  return !cancelled.empty();
}

output_batch agenda::outputs_after(uint64_t id) const {
  constexpr size_t enough = 64 << 10;
  auto it = outputs_.upper_bound(id);
  if (it == outputs_.end() || is_held()) return {};
  output_batch batch{lives_.request(now_), lives_.identity_of(it->first)};
  for (size_t bytes = 0; it != outputs_.end() && bytes < enough; ++it) {
    if (lives_.identity_of(it->first) != batch.life) break;
    batch.outputs.emplace_back(*it);
    bytes += cost_of(it->second);
  }
  return batch;
}

void agenda::acknowledge(uint64_t up_to) {
  while (!outputs_.empty() && outputs_.begin()->first <= up_to)
    output_bytes_ -= cost_(outputs_.extract(outputs_.begin()).mapped());
  TROUPE_CHECK(!outputs_.empty() || output_bytes_ == 0, "an output frees the bytes that it took");
}

uint64_t agenda::add_call(const std::string& target, std::string entry) {
  calls_.add(target, ++last_id_, std::move(entry), now_);
  return last_id_;
}

uint64_t agenda::pause_calls(uint64_t ms, log_index at) {
  constexpr uint64_t longest_ms = 3'600'000;
  const auto began_at = pauses_calls() ? pause_.began_at : at.value;
  pause_ = ms == 0 ? call_pause() : call_pause{began_at, now_ + std::min(ms, longest_ms)};
  return began_at;
}

void agenda::begin_life(uint64_t last) {
  lives_.begin_life(last_id_);
  last_id_ = last_id_ < least_spread_id ? std::max(last_id_, last) : last_id_ + last;
  clients_.raise_version(last);
  pause_ = {};
  hold_ = hold_state::undecided;
}

// The ids stay below 2^63, since programs may keep them in signed numbers.
void agenda::spread_ids(uint64_t random) {
  if (last_id_ < least_spread_id) last_id_ = least_spread_id + (random >> 2);
}

void agenda::follow(const agreed_types& agreed, const program_types& own) {
  if (agreed.cluster < cluster_version::agenda_rules) return;
  require(agreed.cluster);
  cost_ = entry_cost(own, agreed.types);
  output_bytes_ = 0;
  for (const auto& [id, entry] : outputs_) output_bytes_ += cost_(entry);
  timers_.count_by(cost_);
  jobs_.count_by(cost_);
  calls_.count_by(cost_);
  clients_.count_by(cost_);
}

uint64_t agenda::add_timer(log_time due, std::string entry) {
  timers_.add(++last_id_, {due.value, std::move(entry)});
  return last_id_;
}

uint64_t agenda::add_job(std::string entry) {
  jobs_.add(++last_id_, std::move(entry));
  return last_id_;
}

void agenda::separate_jobs() {
  const auto& by_time = timers_.by_time();
  while (!by_time.empty() && by_time.rbegin()->first == job_table::stored_due) {
    const auto id = by_time.rbegin()->second;
    jobs_.add(id, timers_.take(id).value());
  }
}

// A log may begin without a time. Timers that were set before the first
// time arrived count their delay from that time.
void agenda::set_time(log_time now) {
  if (now_ == 0) {
    auto later = timers_.all();
    for (const auto& [id, t] : timers_.all()) later[id].first += now.value;
    timers_ = timer_table(std::move(later));
    timers_.count_by(cost_);
  }
  now_ = std::max(now_, now.value);
  if (now_ >= pause_.until) pause_ = {};
}

log_time agenda::timer_due() const {
  return log_time(is_held() || holds_timers_back() ? 0 : timers_.first_due());
}

log_time agenda::due() const {
  return earlier_of(earlier_of(timer_due(), clients_.due()), end_of_pause());
}

std::optional<std::string> agenda::take_due() {
  if (!timer_due() || timer_due() > now()) return std::nullopt;
  return timers_.take_first();
}

bool agenda::has_calls_or_clients() const {
  return lives_.first() != 0 || !calls_.empty() || callers_.size() != 0 || !clients_.empty();
}

cluster_version agenda::required_version() const {
  return std::max(required_,
                  has_calls_or_clients() ? cluster_version::envelopes : cluster_version::none);
}

pending_types agenda::pending() const {
  pending_types found{.calls = calls_.types(), .notices = clients_.notice_types()};
  for (const auto& [id, t] : timers_.all()) found.timers.insert(type_of_entry(t.second));
  for (const auto& [id, entry] : jobs_.all()) found.timers.insert(type_of_entry(entry));
  for (const auto& [id, entry] : outputs_) found.outputs.insert(type_of_entry(entry));
  if (clients_.monitors_any()) found.timers.insert(id_of<client_down>());
  return found;
}

byte_pieces agenda::outline() const {
  auto before = codec::encode(std::tie(now_, last_id_));
  for (const auto& [id, entry] : outputs_)
    codec::append(before, std::pair(id, type_of_entry(entry)));
  std::string after;
  if (has_calls_or_clients()) {
    codec::append(after, lives_.first());
    for (const auto& life : lives_.later()) codec::append(after, life);
    after += calls_.outline() + callers_.outline() + clients_.outline();
  }
  return outline_timers(std::move(before), timers_, jobs_, std::move(after));
}

absl::Status agenda::adopt(const program_types& written, const program_types& own) {
  using part = translator::part;
  const translator messages(all_types_of(written, part::message), own);
  output_bytes_ = 0;
  for (auto& [id, entry] : outputs_) {
    TROUPE_TRY_LET(entry, messages.convert_entry(entry));
    output_bytes_ += cost_(entry);
  }
  if (!messages.keeps_all()) {
    timer_table converted;
    for (const auto& [id, t] : timers_.all()) {
      TROUPE_TRY_LET(auto entry, messages.convert_entry(t.second));
      converted.add(id, {t.first, std::move(entry)});
    }
    timers_ = std::move(converted);
  }
  TROUPE_TRY(clients_.adopt(messages));
  callers_.adopt({all_types_of(written, part::result), own, part::result});
  return calls_.adopt(messages);
}

}  // namespace troupe
