#include "actors/programs/agreement/command_filter.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/client_table.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe {
namespace {

std::string refused_entry(const absl::Status& why) {
  const own_request::refused request{absl::IsUnavailable(why) ? 1U : 0U};
  return bytes_of({request, {why.message().data(), why.message().size()}});
}

}  // namespace

command_filter::command_filter(const actor_description& own, format_options options,
                               const command_format::readers& members)
    : own_(own),
      agreement_(own, members),
      decide_(members.decide),
      version_(members.version),
      founding_(members.founding),
      cluster_(members.cluster),
      spreads_ids_(options.is_group && !own.outputs.empty()),
      approves_types_(spreads_ids_ || options.streams) {}

// A message may cause a decision after its envelope was already rewritten for the old agreed types.
// So after each decision, the filter starts again with the first command.
std::optional<frames> command_filter::operator()(frames_view commands) {
  constexpr size_t max_plan_bytes = 256 << 10;
  if (plan_bytes_ > max_plan_bytes) forget_plans();
  if (!commands.empty() && !std::exchange(has_caught_up_, true))
    has_decided_ = agreement_.catch_up();
  for (;;) {
    if (std::exchange(has_decided_, false)) {
      TROUPE_CHECK(agreement_.agreed() != nullptr, "a decision leaves agreed types");
      decide_(agreement_.agreed()->command());
      forget_plans();
    }
    auto replaced = replace_all(commands);
    if (!has_decided_) return replaced;
  }
}

std::optional<frames> command_filter::replace_all(frames_view commands) {
  std::optional<frames> replaced;
  uint32_t done = 0;
  described_ = 0;
  for (const auto command : commands) {
    const bool is_described = described_ > 0;
    if (is_described) --described_;
    const auto entry = parse_entry(command);
    const auto own = entry ? own_entry_in(*entry) : std::nullopt;
    replacement made = std::nullopt;
    if (own)
      made = replace_own(*own, is_described);
    else if (entry)
      made = is_described ? replace_described(*entry) : replace_undescribed(*entry);
    if (has_decided_) break;
    if (!made.ok()) made = refused_entry(made.status());
    if (*made && !replaced) replaced.emplace(commands.first(done));
    if (replaced) replaced->add(*made ? **made : command);
    ++done;
  }
  return replaced;
}

// -- entries for the library ----------------------------------------------------------------------

command_filter::replacement command_filter::replace_own(const own_entry& entry, bool is_described) {
  if (entry.approved_for != cluster_version::none || entry.is<own_request::decision>())
    return absl::InvalidArgumentError("only a leader approves");
  if (entry.has_envelope()) return replace_envelope(entry);
  if (const auto* report = entry.as<own_request::report>())
    return replace_report(*report, entry.payload);
  if (entry.needed_version() == cluster_version::none) return std::nullopt;
  if (entry.needed_version() > cluster_)
    return absl::UnavailableError(
        absl::StrCat("requires cluster version ", cluster_version_number(entry.needed_version())));
  if (entry.is<own_request::idempotent>()) return replace_idempotent(entry, is_described);
  return bytes_of({entry.request, entry.payload, entry.needed_version()});
}

command_filter::replacement command_filter::replace_idempotent(const own_entry& entry,
                                                               bool is_described) {
  auto request = codec::decode<idempotent_request>(entry.payload).value_or(idempotent_request());
  const auto message = parse_entry(request.entry);
  if (!message || is_own(message->id))
    return absl::InvalidArgumentError("the bytes are no message");
  TROUPE_TRY_LET(auto converted,
                 is_described ? replace_described(*message) : replace_undescribed(*message));
  if (const auto* type = is_described && !has_decided_ ? plan_->find(message->id) : nullptr)
    request.fingerprint = type->fingerprint_of(message->body).value_or(request.fingerprint);
  if (converted) request.entry = *std::move(converted);
  const uint64_t window_ms = std::max<int64_t>(own_.idempotency_window.count(), 0);
  return bytes_of(
      {own_request::idempotent{window_ms}, codec::encode(request), entry.needed_version()});
}

command_filter::replacement command_filter::replace_envelope(const own_entry& entry) {
  auto envelope = codec::decode<types_envelope>(entry.payload);
  described_ = envelope ? entry.described() : 0;
  if (!envelope) return std::nullopt;
  plan_ = &plan_for(envelope->types);
  const bool carries_messages = !entry.is<own_request::types>();
  const bool has_calls = entry.is<own_request::calls>();
  const bool approves = carries_messages || approves_types_;
  if (!approves && plan_->logged_types() == envelope->types) return std::nullopt;
  if (carries_messages) {
    if (has_calls && agreement_.begin_bounding_callers()) has_decided_ = true;
    for (auto& [id, message] : envelope->messages)
      if (!has_decided_) TROUPE_TRY(replace_carried(/*is_response=*/!has_calls, message));
  }
  envelope->types = plan_->logged_types();
  envelope->spreads_ids = spreads_ids_;
  return bytes_of({entry.request, codec::encode(*envelope),
                   approves ? cluster_version::envelopes : cluster_version::none});
}

// A report about another life names notices and clients that mean nothing in this one. The answer
// to an empty report tells the client of the new life.
command_filter::replacement command_filter::replace_report(own_request::report request,
                                                           std::string_view payload) const {
  if (request.life == 0 || founding_ == 0 || request.life == founding_) return std::nullopt;
  const auto report = codec::decode<client_report>(payload).value_or(client_report());
  return bytes_of({own_request::report{}, codec::encode(client_report{report.session})});
}

// Converts a call or response that an envelope carries. If a member cannot read a response, that
// waits for the rollout. But one that no handler takes loses its result, and holds up no later
// call. Retired types are accepted for responses and for calls that this program makes itself:
// groups of one program call each other, and may still have such calls under way.
absl::Status command_filter::replace_carried(bool is_response, std::string& message) {
  if (own_.logs_outcomes && is_response && message.empty())
    return absl::OkStatus();  // it comes later
  const auto entry = parse_entry(message);
  if (!entry) return absl::InvalidArgumentError("the bytes are no message");
  is_response |= own_.is_late_response(entry->id);
  auto made = replace_described(*entry, is_response || own_.calls.contains(entry->id));
  if (!made.ok() && own_.unhandled_responses.contains(entry->id) &&
      plan_->as_sent().is_as_own(entry->id)) {
    auto lost = own_.lose_result.at(entry->id)(entry->body);
    if (!lost) return made.status();
    message = *std::move(lost);
    made = replace_described(parse_entry(message).value_or(message_entry{}), is_response);
  }
  if (made.ok() && *made) message = std::move(**made);
  return made.status();
}

// -- messages -------------------------------------------------------------------------------------

// Plans are cached, because a cluster's clients use only a few different sets of types.
envelope_plan& command_filter::plan_for(const std::string& types) {
  const auto [plan, is_new] = plans_.try_emplace(types, types, own_, agreement_);
  if (is_new) plan_bytes_ += cost_of(types);
  return plan->second;
}

void command_filter::forget_plans() {
  plans_.clear();
  plan_bytes_ = 0;
  plan_ = own_plan_ = nullptr;
}

// Every member refuses a message of a later machine version, whatever its fields are.
bool command_filter::needs_agreement(const message_entry& entry) const {
  return agreement_.agreed() != nullptr && entry.since <= version_ &&
         own_.types.find_handled(entry.id) != nullptr;
}

// Every member that is not refused can read the agreed types. So a message is checked against each
// member's types only if it does not fit the agreed ones.
command_filter::replacement command_filter::replace_described(const message_entry& entry,
                                                              bool may_be_retired) {
  const auto id = entry.id;
  auto* type = plan_->find(id);
  if (type == nullptr) return replace_undescribed(entry);
  if (type->is_as_own && type->keeps_bytes()) return std::nullopt;
  const auto has_all_fields = [&](const message_type& wider) {
    return codec::conversion::check_covers(type->schema, wider.schema, wider.name);
  };
  // One attempt is enough, since a plan ends when the members or the agreed types change.
  if (std::exchange(type->wants_all_fields, false) && widen(id, has_all_fields).ok())
    return std::nullopt;
  if (const auto body = type->convert(entry.body)) return with_agreed_body(entry, *body);

  TROUPE_TRY(plan_->as_sent().at_all(entry));
  const bool is_exempt =
      !needs_agreement(entry) || (may_be_retired && agreement_.agreed()->retired.contains(id));
  if (type->is_agreed || !is_exempt)
    TROUPE_TRY(widen_to_fit(entry, type->schema, /*is_described=*/true));
  return std::nullopt;
}

command_filter::replacement command_filter::with_agreed_body(const message_entry& entry,
                                                             const std::string& body) const {
  if (body == entry.body && plan_->as_sent().is_as_own(entry.id)) return std::nullopt;
  TROUPE_TRY(plan_->as_logged().at_leader({entry.id, body, entry.since}));
  std::string converted;
  begin_entry(entry.id, entry.since, converted);
  return converted.append(body);
}

// A message without an envelope is assumed to have the leader's types. It cannot be converted,
// since there is no envelope to tell the members its new type. So the agreed type must read its
// bytes as they are, with initial values for any further fields.
command_filter::replacement command_filter::replace_undescribed(const message_entry& entry) {
  TROUPE_TRY(undescribed_.at_all(entry));
  if (!needs_agreement(entry)) return std::nullopt;
  if (own_plan_ == nullptr)
    own_plan_ = &plan_for(all_types_of(own_.types, translator::part::message));
  const auto& type = *own_plan_->find(entry.id);
  if (type.keeps_bytes()) return std::nullopt;
  if (const auto body = type.convert(entry.body); !body || !body->starts_with(entry.body))
    TROUPE_TRY(widen_to_fit(entry, type.schema, /*is_described=*/false));
  return std::nullopt;
}

absl::Status command_filter::widen_to_fit(const message_entry& entry,
                                          const std::string& sent_schema, bool is_described) {
  return widen(entry.id, [&](const message_type& wider) -> absl::Status {
    const auto refuse = [](const auto&... what) {
      return absl::FailedPreconditionError(absl::StrCat("the cluster cannot read ", what...));
    };
    const auto how = conversion_for_log(sent_schema, wider);
    const auto body = how.ok() ? (*how)(entry.body) : how.status();
    if (!body.ok()) return refuse(body.status().message());
    if (!is_described && !body->starts_with(entry.body))
      return refuse(wider.name, " without a description");
    return wider.result.empty() ? refuse(wider.name) : absl::OkStatus();
  });
}

absl::Status command_filter::widen(type_hash id, const type_agreement::test& suffices) {
  TROUPE_TRY(agreement_.widen(id, suffices));
  has_decided_ = true;
  return absl::OkStatus();
}

}  // namespace troupe
