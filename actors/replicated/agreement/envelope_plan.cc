#include "actors/replicated/agreement/envelope_plan.h"

namespace troupe {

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
    const auto* leaders = own.find(id);
    type.wants_all_fields = leaders != nullptr && !codec::conversion::other_initial_value(
                                                       wanted->schema, used.schema, leaders->schema)
                                                       .empty();
    used.schema = wanted->schema;
  }
  return logged.empty() ? types : codec::encode(logged);
}

std::optional<std::string> envelope_plan::sent_type::convert(std::string_view body) const {
  if (!to_agreed) return std::nullopt;
  auto converted = (*to_agreed)(body);
  return converted.ok() ? std::optional(*std::move(converted)) : std::nullopt;
}

}  // namespace troupe
