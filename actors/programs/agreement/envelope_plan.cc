#include "actors/programs/agreement/envelope_plan.h"

#include "actors/types/value_hash.h"

namespace troupe {
namespace {

std::optional<std::pair<codec::schema, codec::conversion>> conversion_if_narrower(
    const std::string& sent, const std::string& first) {
  if (codec::conversion::check_not_narrower(sent, first, "").ok()) return std::nullopt;
  auto schema = codec::schema::parse(first);
  auto how = conversion_for_log(sent, {"", first, ""});
  if (!schema || !how.ok()) return std::nullopt;
  return std::pair(*std::move(schema), *std::move(how));
}

}  // namespace

absl::StatusOr<codec::conversion> conversion_for_log(const std::string& sent,
                                                     const message_type& agreed) {
  return codec::conversion::between(sent, agreed.schema, codec::printable_name(agreed.name),
                                    codec::conversion::purpose::logged);
}

envelope_plan::envelope_plan(const std::string& types, const actor_description& own,
                             const type_agreement& members)
    : logged_types_(plan_types(types, own.types, members.agreed())),
      as_sent_(types, own, members),
      as_logged_(logged_types_, own, members) {
  for (auto& [id, type] : types_) type.is_as_own = as_sent_.is_as_own(id);
}

// Fills `types_`, and returns the logged types.
std::string envelope_plan::plan_types(const std::string& types, const program_types& own,
                                      const agreed_types* agreed) {
  auto logged = codec::decode<used_types>(types).value_or(used_types());
  for (auto& [id, used] : logged) {
    const auto* wanted = agreed != nullptr ? agreed->types.find_handled(id) : nullptr;
    auto& type = types_[id] = {used.schema, wanted != nullptr};
    if (wanted == nullptr) continue;
    if (auto how = conversion_for_log(used.schema, *wanted); how.ok())
      type.to_agreed = *std::move(how);
    const auto& firsts = agreed->first_schemas;
    type.narrower =
        conversion_if_narrower(used.schema, firsts.contains(id) ? firsts.at(id) : wanted->schema);
    const auto* leaders = own.find(id);
    type.wants_all_fields = leaders != nullptr && !codec::conversion::other_initial_value(
                                                       wanted->schema, used.schema, leaders->schema)
                                                       .empty();
    used.schema = wanted->schema;
  }
  return logged.empty() ? types : codec::encode(logged);
}

std::optional<uint64_t> envelope_plan::sent_type::fingerprint_of(std::string_view body) const {
  if (!narrower) return std::nullopt;
  const auto value = narrower->second(body);
  return value.ok() ? std::optional(codec::hash_of_value(narrower->first, *value)) : std::nullopt;
}

std::optional<std::string> envelope_plan::sent_type::convert(std::string_view body) const {
  if (!to_agreed) return std::nullopt;
  auto converted = (*to_agreed)(body);
  return converted.ok() ? std::optional(*std::move(converted)) : std::nullopt;
}

}  // namespace troupe
