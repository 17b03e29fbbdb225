#include "actors/replicated/effects/agenda.h"

#include <tuple>

#include "actors/replicated/types/codec.h"
#include "actors/replicated/types/entries.h"
#include "storage/try.h"

namespace troupe {
namespace {

constexpr char agenda_part[] = "agenda", pause_part[] = "pause of calls";

}  // namespace

uint64_t agenda::add_output(std::string entry) {
  output_bytes_ += cost_of(entry);
  outputs_.emplace_hint(outputs_.end(), ++last_id_, std::move(entry));
  return last_id_;
}

output_batch agenda::outputs_after(uint64_t id) const {
  constexpr size_t enough = 64 << 10;
  auto it = outputs_.upper_bound(id);
  if (it == outputs_.end()) return {};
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
    output_bytes_ -= cost_of(outputs_.extract(outputs_.begin()).mapped());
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
}

// The ids stay below 2^63, since programs may keep them in signed numbers.
void agenda::spread_ids(uint64_t random) {
  if (last_id_ < least_spread_id) last_id_ = least_spread_id + (random >> 2);
}

// A timer is due at least a millisecond from now, so that one that sets itself again cannot loop.
uint64_t agenda::add_timer(duration delay, std::string entry) {
  const auto ms = std::chrono::ceil<std::chrono::milliseconds>(delay).count();
  const auto due = now_ + static_cast<uint64_t>(std::max<int64_t>(ms, 1));
  timers_.add(++last_id_, {due, std::move(entry)});
  return last_id_;
}

// A log written by release 0.3.0 may begin without a time. Timers that were set before the first
// time arrived count their delay from that time.
void agenda::set_time(log_time now) {
  if (now_ == 0) {
    auto later = timers_.all();
    for (const auto& [id, t] : timers_.all()) later[id].first += now.value;
    timers_ = timer_table(std::move(later));
  }
  now_ = std::max(now_, now.value);
  if (now_ >= pause_.until) pause_ = {};
}

log_time agenda::timer_due() const {
  return log_time(holds_timers_back() ? 0 : timers_.first_due());
}

log_time agenda::due() const {
  log_time first;
  for (const auto at : {timer_due(), clients_.due(), log_time(pause_.until)})
    if (at && (!first || at < first)) first = at;
  return first;
}

std::optional<std::string> agenda::take_due() {
  if (!timer_due() || timer_due() > now()) return std::nullopt;
  return timers_.take_first();
}

void agenda::count_output_bytes() {
  output_bytes_ = 0;
  for (const auto& [id, entry] : outputs_) output_bytes_ += cost_of(entry);
}

bool agenda::has_calls_or_clients() const {
  return lives_.first() != 0 || !calls_.empty() || callers_.size() != 0 || !clients_.empty();
}

own_entry_id agenda::newest_id() const {
  return std::max(newest_id_, has_calls_or_clients() ? own_entry_id::since_0_4 : own_entry_id::any);
}

pending_types agenda::pending() const {
  pending_types found{.calls = calls_.types(), .notices = clients_.notice_types()};
  for (const auto& [id, t] : timers_.all()) found.timers.insert(type_of_entry(t.second));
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
  return timers_.outline(std::move(before), std::move(after));
}

section_content agenda::save() const {
  return timers_.save(codec::encode(std::tie(now_, last_id_, outputs_)));
}

std::optional<agenda> agenda::load(std::string_view bytes) {
  agenda a;
  timer_table::timers_by_id timers;
  auto parts = std::tie(a.now_, a.last_id_, a.outputs_, timers);
  if (!codec::reader(bytes).get_all(parts)) return std::nullopt;
  a.timers_ = timer_table(std::move(timers));
  a.count_output_bytes();
  return a;
}

std::string agenda::save_more() const {
  const bool is_upgraded = newest_id_ != own_entry_id::any;
  const auto identity = lives_.first();
  return codec::encode(std::tie(is_upgraded, identity, calls_, callers_, clients_));
}

void agenda::save_appendix(format_appendix& into) const {
  into[agenda_part] =
      codec::encode(std::tuple(newest_id_, lives_, calls_.save_more(), callers_.save_more()));
  if (pauses_calls()) into[pause_part] = codec::encode(pause_);
}

bool agenda::load_more(std::string_view more, const format_appendix& added) {
  bool is_upgraded = false;
  uint64_t identity = 0;
  auto parts = std::tie(is_upgraded, identity, calls_, callers_, clients_);
  if (!codec::reader(more).get_all(parts)) return false;
  note_entry(is_upgraded ? own_entry_id::since_0_4 : own_entry_id::any);
  lives_.name_first(identity);
  if (added.contains(pause_part) && !codec::reader(added.at(pause_part)).get_all(pause_))
    return false;
  if (!added.contains(agenda_part)) return true;
  std::string of_calls, of_callers;
  auto newer_parts = std::tie(newest_id_, lives_, of_calls, of_callers);
  return codec::reader(added.at(agenda_part)).get_all(newer_parts) && calls_.load_more(of_calls) &&
         callers_.load_more(of_callers);
}

absl::Status agenda::adopt(std::string_view more, const format_appendix& added,
                           const program_types& written, const program_types& own) {
  if (!load_more(more, added))
    return absl::FailedPreconditionError("its calls and clients cannot be read");
  using part = translator::part;
  const translator messages(all_types_of(written, part::message), own);
  for (auto& [id, entry] : outputs_) {
    TROUPE_TRY_LET(entry, messages.convert_entry(entry));
  }
  count_output_bytes();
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
