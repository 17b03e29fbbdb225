#include "actors/replicated/actor_machine.h"

#include <stdexcept>

#include "absl/strings/str_cat.h"
#include "actors/messages/errors.h"
#include "actors/replicated/actor_format.h"
#include "actors/replicated/actor_snapshot.h"
#include "actors/replicated/typed_state.h"
#include "caf/sec.hpp"
#include "storage/try.h"

namespace troupe {
namespace {

using own_kind = own_request::kind;

std::string result_with(const auto& value) { return value_follows + codec::encode(value); }

std::string refusal(std::string why) {
  return error_result(make_error(raft_errc::invalid, std::move(why)));
}

client sender_in(const types_envelope& e, size_t position) {
  if (position >= e.senders.size() || e.senders[position] == 0) return {};
  return {e.source, e.senders[position], e.client_timeout_ms};
}

}  // namespace

std::string result_of_exception() {
  std::string what = "an exception that is no std::exception";
  try {
    throw;
  } catch (const std::exception& e) {
    what = e.what();
  } catch (...) {  // NOLINT(bugprone-empty-catch): it has no text of its own
  }
  return error_result(make_error(caf::sec::runtime_error, what));
}

void add_type(actor_description& to, std::string name, const std::string& schema,
              const std::string& result) {
  const auto id = id_of_name(name);
  to.all_names.push_back(name);
  to.types.messages.emplace(id, message_type{std::move(name), schema, result});
}

// Decodes the entry's envelope into `into`, or returns false. The envelope's answer has the schemas
// of those results that differ from what the sender expects, so that the sender can convert them.
bool actor_machine::open(const own_entry& entry, open_envelope& into) const {
  auto next = codec::decode<types_envelope>(entry.payload);
  into.count = next ? entry.request.id : 0;
  if (!next) return false;
  if (next->types != into.what.types || into.answer.empty()) {
    into.to_own = translator(next->types, own_types());
    used_types results;
    for (const auto& [id, used] : codec::decode<used_types>(next->types).value_or(used_types()))
      if (const auto* own = own_types().find_handled(id);
          own != nullptr && codec::hash_of(own->result) != used.expected_result)
        results[id] = {own->result};
    into.answer = results.empty() ? "" : codec::encode(results);
    into.answer = result_with(types_envelope{.types = into.answer});
  }
  into.what = *std::move(next);
  return true;
}

// -- commands -------------------------------------------------------------------------------------

void actor_machine::apply(log_index first, frames_view commands, frames& results) {
  for (const auto command : commands) {
    apply_one(std::exchange(first, first.next()), command);
    results.add(result_);
  }
}

void actor_machine::apply_one(log_index at, std::string_view command) {
  const auto entry = parse_entry(command);
  const auto position = at.value - commands_.at.value - 1;
  if (!entry)
    result_ = error_result(make_error(raft_errc::invalid));
  else if (const auto own = own_entry_in(*entry))
    apply_own(at, *own);
  else if (entry->since > version_)
    result_ = too_early(*entry);
  else if (agenda_.is_full())
    result_ = error_result(make_error(raft_errc::busy));
  else if (position >= commands_.count)
    write(*entry);
  else
    write(*entry, commands_.to_own, sender_in(commands_.what, position));
}

void actor_machine::apply_own(log_index at, const own_entry& entry) {
  const auto what = entry.request.what;
  result_.clear();
  if (what == own_kind::acknowledge && entry.payload.empty()) agenda_.acknowledge(entry.request.id);
  if (what == own_kind::refused) result_ = refusal(std::string(entry.payload));
  if (what == own_kind::client_report) apply_report(entry.payload);
  if (!entry.request.has_envelope() || !open(entry, commands_)) return;
  commands_.at = at;
  if (entry.is_approved) agenda_.set_upgraded();
  if (entry.is_approved && commands_.what.spreads_ids)
    agenda_.spread_ids(codec::hash_of(entry.payload));
  if (what == own_kind::types)
    result_ = commands_.answer;
  else if (entry.is_approved && what == own_kind::calls)
    apply_calls(commands_);
  else if (entry.is_approved)
    apply_responses(commands_);
}

// Applies the calls in order, and stops at one that has to wait. The calling actor sends again each
// call that gets no result, including those whose results do not fit into the answer.
void actor_machine::apply_calls(const open_envelope& calls) {
  auto& table = agenda_.calls();
  const auto caller = calls.what.source;
  auto done = value_in_result<types_envelope>(calls.answer).value_or(types_envelope());
  if (!calls.what.messages.empty()) table.begin_batch(caller, calls.what.messages.front().first);
  std::string obstacle = error_result(make_error(raft_errc::busy));
  size_t result_bytes = 0;
  for (const auto& [id, bytes] : calls.what.messages) {
    auto result = table.earlier_result(caller, id);
    if (!result) {
      const auto entry = parse_entry(bytes);
      if (entry && entry->since > version_) obstacle = too_early(*entry);
      if (!entry || entry->since > version_ || !agenda_.takes_calls()) break;
      write(*entry, calls.to_own);
      table.keep_result(caller, id, entry->id, *(result = result_));
    }
    if (result->size() > call_table::max_entry_bytes) result = call_table::lost_result();
    if (std::exchange(result_bytes, result_bytes + result->size()) < call_table::max_entry_bytes)
      done.messages.emplace_back(id, *std::move(result));
  }
  result_ = done.messages.empty() ? obstacle : result_with(done);
}

void actor_machine::apply_responses(const open_envelope& responses) {
  agenda_.calls().identify(responses.what.source);
  for (const auto& [id, bytes] : responses.what.messages)
    if (const auto entry = parse_entry(bytes);
        entry && agenda_.calls().finish(responses.what.target, id))
      write(*entry, responses.to_own);
  result_.assign(1, value_follows);
}

void actor_machine::apply_report(std::string_view payload) {
  const auto report = codec::decode<client_report>(payload);
  if (!report) return;
  tell_gone(agenda_.clients().on_report(*report, agenda_.now()));
  result_ = news_for(*report);
}

void actor_machine::tell_gone(const std::vector<client>& gone) {
  for (const auto& who : gone) write({id_of<client_down>(), codec::encode(client_down{who})});
}

// The error for a message that needs a later machine version. The entry itself names that version,
// so programs that lack its handler give the same answer.
std::string actor_machine::too_early(const message_entry& entry) const {
  return error_result(make_error(
      raft_errc::not_ready,
      absl::StrCat("requires version ", entry.since.value, "; the cluster runs ", version_.value)));
}

// Gives a message to its handler, and throws if this program cannot read it. Other nodes may be
// able to, so skipping the message would make this replica differ from theirs. The node exits
// instead, as it does for any machine that throws.
void actor_machine::write(message_entry entry, const translator& to_own, client sender) {
  const auto give_up = [](const auto&... why) {
    throw std::runtime_error(absl::StrCat("this program cannot read a message in the log: ", why...,
                                          "; run the version that wrote it"));
  };
  absl::StatusOr<std::string> converted = std::string();
  if (!to_own.keeps(entry.id)) {
    converted = to_own.convert(entry.id, entry.body);
    if (!converted.ok()) give_up(converted.status().message());
    entry.body = *converted;
  }
  result_.clear();
  if (state_->write(entry, {&agenda_, version_, sender}, result_)) return;
  if (const auto* own = own_types().find_handled(entry.id))
    give_up(own->name, " does not take its bytes");
  give_up("it has no handler for message ", absl::Hex(entry.id, absl::kZeroPad8));
}

void actor_machine::set_time(log_time now) {
  agenda_.set_time(now);
  auto& clients = agenda_.clients();
  while (clients.due() && clients.due() <= agenda_.now()) tell_gone(clients.expire(agenda_.now()));
  while (const auto due = agenda_.take_due())
    if (const auto entry = parse_entry(*due)) write(*entry);
}

// -- queries --------------------------------------------------------------------------------------

// A read changes nothing, so an exception in its handler only becomes an error for the caller.
void actor_machine::query(std::string_view question, frames& results) {
  result_.clear();
  try {
    const auto entry = parse_entry(question);
    if (!entry || !answer(*entry)) result_ = error_result(make_error(raft_errc::invalid));
  } catch (...) {
    result_ = result_of_exception();
  }
  results.add(result_);
}

bool actor_machine::answer(message_entry entry) {
  if (const auto own = own_entry_in(entry)) return answer_own(*own);
  const bool is_described = queries_.count > 0;
  queries_.count -= is_described ? 1 : 0;
  if (entry.since > version_) {
    result_ = too_early(entry);
    return true;
  }
  if (!is_described || queries_.to_own.keeps(entry.id)) return state_->read(entry, result_);
  const auto converted = queries_.to_own.convert(entry.id, entry.body);
  if (!converted.ok()) {
    result_ = refusal(std::string(converted.status().message()));
    return true;
  }
  entry.body = *converted;
  return state_->read(entry, result_);
}

bool actor_machine::answer_own(const own_entry& entry) {
  const auto what = entry.request.what;
  if (what == own_kind::known_messages) {
    std::vector<type_hash> ids;
    for (const auto& name : state_->description().messages) ids.push_back(id_of_name(name));
    result_ = codec::encode(ids);
  } else if (what == own_kind::outputs_after) {
    result_ = codec::encode(agenda_.outputs_after(entry.request.id));
  } else if (what == own_kind::description) {
    result_ = own_types().bytes();
  } else if (what == own_kind::types && open(entry, queries_)) {
    result_ = queries_.answer;
  } else if (what == own_kind::pending_calls) {
    using targets = std::set<std::string>;
    auto next = agenda_.calls().oldest(codec::decode<targets>(entry.payload).value_or(targets()));
    next.now = agenda_.now().value;
    result_ = result_with(next);
  } else if (what == own_kind::client_news) {
    result_ = news_for(codec::decode<client_report>(entry.payload).value_or(client_report()));
  }
  return !result_.empty();
}

std::string actor_machine::news_for(const client_report& report) const {
  auto news = agenda_.clients().news_for(report);
  used_types used;
  for (const auto& [id, n] : news.notices)
    if (const auto entry = parse_entry(n.entry))
      if (const auto* own = own_types().find(entry->id)) used[entry->id] = {own->schema};
  news.types = codec::encode(used);
  return result_with(news);
}

// -- the whole state ------------------------------------------------------------------------------

std::unique_ptr<snapshot_source> actor_machine::begin_snapshot() {
  return snapshot_of(*state_, agenda_);
}

absl::Status actor_machine::restore(snapshot_source& from) {
  TROUPE_TRY_LET(agenda_, restore_into(*state_, from));
  commands_.count = 0;
  return absl::OkStatus();
}

std::unique_ptr<digest_source> actor_machine::begin_digest() { return digest_of(*state_, agenda_); }

std::shared_ptr<const command_format> actor_machine::format() const {
  return make_format(state_->description(), {is_group_, state_->streams()});
}

}  // namespace troupe
