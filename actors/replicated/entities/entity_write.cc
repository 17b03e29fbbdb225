#include "actors/replicated/entities/entity_write.h"

#include <algorithm>
#include <atomic>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/errors.h"
#include "proto/check.h"
#include "proto/trace.h"

namespace troupe::entity_detail {
namespace {

// Keys and errors are what users wrote, so they are escaped and shortened for the log.
std::string printable(const std::string& text) {
  constexpr size_t max_shown = 200;
  return absl::CHexEscape(text.substr(0, max_shown)) + (text.size() > max_shown ? "..." : "");
}

// The size that the limits count. A call that is shorter than `bytes_per_call` reaches none of
// them, so it is not decoded, and counts as 0.
size_t counted_size_of_call(std::string_view entry, const parsed_schema& schema) {
  const auto body = parse_entry(entry).value_or(message_entry{}).body;
  return body.size() >= entity_write::bytes_per_call ? size_of_value(body, schema) : 0;
}

compat::inspect_error inspect_index(auto& f, agenda_index& i) {
  return TROUPE_FIELDS(f, i.pending, i.failing, i.large_calls, i.extra_calls);
}

// A million timers may fail at once, so the process logs one failure a second.
bool may_log_failure() {
  static std::atomic<int64_t> last_second = 0;
  const auto now = std::chrono::steady_clock::now().time_since_epoch() / std::chrono::seconds(1);
  return last_second.exchange(now) != now;
}

}  // namespace

const parsed_schema& parse_schema(const codec::description& of) {
  return *new parsed_schema(codec::schema::parse(of.schema));
}

agenda_index::agenda_index() = default;
agenda_index::agenda_index(agenda_index&& other) noexcept = default;
agenda_index& agenda_index::operator=(agenda_index&& other) noexcept = default;
agenda_index::~agenda_index() = default;

caf::error inspect(codec::reader& f, agenda_index& i) { return inspect_index(f, i); }
caf::error inspect(codec::writer& f, agenda_index& i) { return inspect_index(f, i); }
caf::error inspect(codec::describer& f, agenda_index& i) { return inspect_index(f, i); }

void agenda_index::on_response(uint64_t id) {
  const auto call = large_calls.find(id);
  if (call == large_calls.end()) return;
  const auto& [target, extra] = call->second;
  auto& sum = extra_calls[target];
  TROUPE_CHECK(sum >= extra, "the sum of a target includes each of its large calls");
  sum -= extra;
  if (sum == 0) extra_calls.erase(target);
  large_calls.erase(id);
}

std::string agenda_index::problem() const {
  if (failing.empty()) return "";
  const auto& [type, key] = failing.begin()->second;
  return absl::StrCat(
      "a timer or response of ", type, " '", printable(key), "' keeps failing",
      failing.size() > 1 ? absl::StrCat(", and ", failing.size() - 1, " more") : "");
}

entity_write::entity_write(const shard_parts& shard, type_hash type, const std::string& key,
                           origin from, const std::string& sender)
    : shard_(shard), self_{type, key}, origin_(from), sender_(sender) {}

entity_write::~entity_write() = default;

void entity_write::forget_timer(uint64_t id) { shard_.index.pending.erase({self_, id}); }
void entity_write::note_success(uint64_t id) { shard_.index.failing.erase(id); }

uint64_t entity_write::add_timer(duration delay, std::string entry, bool is_readable) {
  return hold({std::move(entry), "", delay}, is_readable);
}

uint64_t entity_write::add_call(const entity_id& to, std::string entry, bool is_readable,
                                const parsed_schema& schema) {
  auto target = group_of_shard(shard_of(to.key, shard_.shard_count));
  const auto size = is_readable ? counted_size_of_call(entry, schema) : 0;
  // A large call counts as several, so that a bound on their number also bounds their memory.
  const auto extra = size / bytes_per_call;
  held_calls_ += 1 + extra;
  refuse(check_callee(to));
  if (size > entity_limits::call_bytes || entry.size() > call_table::max_entry_bytes)
    refuse(make_error(raft_errc::too_large,
                      absl::StrCat("a call has at most ", entity_limits::call_bytes, " bytes")));
  if (held_calls_ > max_waiting_calls)
    refuse(make_error(raft_errc::too_large,
                      absl::StrCat("a write makes at most ", max_waiting_calls, " calls")));
  // A client or a timer can try again later. An entity whose call we handle has acted on it
  // already, so refusing this write would lose what it sent.
  if (origin_ != origin::other_entity && is_full(target))
    refuse(make_error(raft_errc::busy, "too many calls wait for " + target));
  return hold({std::move(entry), std::move(target), {}, extra}, is_readable);
}

caf::error entity_write::check_callee(const entity_id& to) const {
  if (auto why = check_key(to.key)) return why;
  if (std::ranges::find(shard_.entity_types, to.type) != shard_.entity_types.end()) return {};
  return make_error(raft_errc::invalid, "it calls a type that is none of the host's entities");
}

// Each target has an equal share of the waiting calls. Otherwise one shard that is down would use
// them all up, and stop the calls to the others.
bool entity_write::is_full(const std::string& target) const {
  const auto& extra = shard_.index.extra_calls;
  const auto waiting =
      shard_.asked.calls().count(target) + (extra.contains(target) ? extra.at(target) : 0);
  return waiting >= max_waiting_calls / shard_.shard_count;
}

uint64_t entity_write::hold(held_effect effect, bool is_readable) {
  if (!is_readable)
    refuse(make_error(raft_errc::invalid, "a timer or call could not be decoded again"));
  const auto id = next_id();
  held_.push_back(std::move(effect));
  return id;
}

// The first reason counts, since the later ones may only follow from it. No error is no reason.
void entity_write::refuse(caf::error why) {
  if (!refusal_) refusal_ = std::move(why);
}

// Only a timer of this entity can be cancelled: one that this write has set, or an earlier one.
bool entity_write::cancel_timer(uint64_t id) {
  const auto first_held = shard_.asked.last_id() + 1;
  const bool is_held = id >= first_held && id < next_id();
  const bool is_own_timer =
      is_held ? held_[id - first_held].is_timer() : shard_.index.pending.contains({self_, id});
  return is_own_timer && cancelled_.insert(id).second;
}

bool entity_write::sets_timer() const { return std::ranges::any_of(held_, &held_effect::is_timer); }

// The agenda numbers effects in the order in which they are added, and the handler has got those
// ids already. So a timer that the same write has cancelled is added too, and then removed.
void entity_write::commit() {
  TROUPE_CHECK(!refusal_, "a refused write has no effects");
  const auto last_promised_id = next_id() - 1;
  for (auto& effect : held_) add_to_agenda(std::move(effect));
  TROUPE_CHECK(shard_.asked.last_id() == last_promised_id, "effects keep the ids that they got");
  if (erases_) cancel_all_timers();
  for (const auto id : cancelled_) remove_timer(id);
}

void entity_write::add_to_agenda(held_effect effect) {
  auto& index = shard_.index;
  if (effect.is_timer()) {
    const auto id = shard_.asked.add_timer(effect.delay, std::move(effect.entry));
    index.pending[{self_, id}] = id;
    return;
  }
  const auto id = shard_.asked.add_call(effect.target, std::move(effect.entry));
  if (effect.extra_calls == 0) return;
  index.large_calls[id] = {effect.target, effect.extra_calls};
  index.extra_calls[effect.target] += effect.extra_calls;
}

// A timer that outlived its entity would create it again.
void entity_write::cancel_all_timers() {
  const auto& pending = shard_.index.pending;
  for (auto timer = pending.lower_bound({self_, 0}); timer != pending.end(); ++timer) {
    const auto& [owner, id] = timer->first;
    if (owner != self_) break;
    cancelled_.insert(id);
  }
}

void entity_write::remove_timer(uint64_t id) {
  auto& pending = shard_.index.pending;
  shard_.asked.cancel_timer(std::as_const(pending).at({self_, id}));
  pending.erase({self_, id});
  shard_.index.failing.erase(id);
}

// A timer is entered in `pending` again, so that it can still be cancelled. A response is not, so
// that erasing the entity does not drop it: it may bring a refund.
void entity_write::retry(uint64_t id, std::string entry, const std::string& type,
                         const caf::error& why) {
  const auto again = shard_.asked.add_timer(retry_delay, std::move(entry));
  if (origin_ == origin::timer) shard_.index.pending[{self_, id}] = again;
  // A full target is no fault of the handler, and needs no operator.
  if (why == raft_errc::busy) return;
  shard_.index.failing[id] = {type, self_.key};
  if (may_log_failure())
    TROUPE_EVENT(warn) << "a " << (origin_ == origin::timer ? "timer" : "response") << " of "
                       << type << " '" << printable(self_.key)
                       << "' has failed, and will be repeated: " << printable(to_text(why));
}

void log_failed_call(const std::string& caller, const std::string& target,
                     const std::string& error) {
  if (may_log_failure())
    TROUPE_EVENT(warn) << "the entity '" << printable(caller)
                       << "' has no handler for the error of its call to '" << printable(target)
                       << "': " << printable(error);
}

}  // namespace troupe::entity_detail
