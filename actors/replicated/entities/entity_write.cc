#include "actors/replicated/entities/entity_write.h"

#include <algorithm>
#include <atomic>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/protocol/messages/errors.h"
#include "proto/trace.h"

namespace troupe::entity_detail {
namespace {

// Keys and errors are what users wrote.
std::string printable(const std::string& text) {
  constexpr size_t max_shown = 200;
  return absl::CHexEscape(text.substr(0, max_shown)) + (text.size() > max_shown ? "..." : "");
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
  if ((extra_calls[target] -= extra) == 0) extra_calls.erase(target);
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

// Another entity's call is not refused for a full target: that entity has acted on it, and could
// not try again.
uint64_t entity_write::add_call(const entity_id& to, std::string entry, bool is_readable,
                                const parsed_schema& schema) {
  auto target = group_of_shard(shard_of(to.key, shard_.shard_count));
  refuse(check_key(to.key));
  if (std::ranges::find(shard_.entity_types, to.type) == shard_.entity_types.end())
    refuse(make_error(raft_errc::invalid, "it calls a type that is none of the host's entities"));
  const auto body = parse_entry(entry).value_or(message_entry{}).body;
  const auto size = is_readable && body.size() >= bytes_per_call ? size_of_value(body, schema) : 0;
  if (size > entity_limits::call_bytes || entry.size() > call_table::max_entry_bytes)
    refuse(make_error(raft_errc::too_large,
                      absl::StrCat("a call has at most ", entity_limits::call_bytes, " bytes")));
  const auto extra = size / bytes_per_call;
  if ((held_calls_ += 1 + extra) > max_waiting_calls)
    refuse(make_error(raft_errc::too_large,
                      absl::StrCat("a write makes at most ", max_waiting_calls, " calls")));
  const auto& large = shard_.index.extra_calls;
  const auto waiting =
      shard_.asked.calls().count(target) + (large.contains(target) ? large.at(target) : 0);
  if (origin_ != origin::other_entity && waiting >= max_waiting_calls / shard_.shard_count)
    refuse(make_error(raft_errc::busy, "too many calls wait for " + target));
  return hold({std::move(entry), std::move(target), {}, extra}, is_readable);
}

uint64_t entity_write::hold(held_effect effect, bool is_readable) {
  if (!is_readable)
    refuse(make_error(raft_errc::invalid, "a timer or call could not be decoded again"));
  const auto id = next_id();
  held_.push_back(std::move(effect));
  return id;
}

void entity_write::refuse(caf::error why) {
  if (!refusal_) refusal_ = std::move(why);
}

bool entity_write::cancel_timer(uint64_t id) {
  const auto first_held = shard_.asked.last_id() + 1;
  const bool is_pending = id >= first_held && id < next_id()
                              ? held_[id - first_held].target.empty()
                              : shard_.index.pending.contains({self_, id});
  return is_pending && cancelled_.insert(id).second;
}

bool entity_write::sets_timer() const {
  return std::ranges::any_of(held_, [](const held_effect& e) { return e.target.empty(); });
}

// Cancelled timers are added too, so that all ids are those that the handler got.
void entity_write::commit() {
  auto& pending = shard_.index.pending;
  for (auto& e : held_) {
    if (e.target.empty()) {
      const auto id = shard_.asked.add_timer(e.delay, std::move(e.entry));
      pending[{self_, id}] = id;
    } else {
      const auto id = shard_.asked.add_call(e.target, std::move(e.entry));
      if (e.extra_calls == 0) continue;
      shard_.index.large_calls[id] = {e.target, e.extra_calls};
      shard_.index.extra_calls[e.target] += e.extra_calls;
    }
  }
  if (erases_)
    for (auto t = pending.lower_bound({self_, 0}); t != pending.end() && t->first.first == self_;
         ++t)
      cancelled_.insert(t->first.second);
  for (const auto id : cancelled_) remove_timer(id);
}

void entity_write::remove_timer(uint64_t id) {
  auto& pending = shard_.index.pending;
  shard_.asked.cancel_timer(std::as_const(pending).at({self_, id}));
  pending.erase({self_, id});
  shard_.index.failing.erase(id);
}

// A response is not in `pending`, so it outlives its entity: it may bring a refund.
void entity_write::retry(uint64_t id, std::string entry, const std::string& type,
                         const caf::error& why) {
  const auto again = shard_.asked.add_timer(retry_delay, std::move(entry));
  if (origin_ == origin::timer) shard_.index.pending[{self_, id}] = again;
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
