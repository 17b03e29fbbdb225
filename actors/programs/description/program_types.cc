#include "actors/programs/description/program_types.h"

#include <algorithm>
#include <ranges>

#include "storage/try.h"

namespace troupe {
namespace {

constexpr char retired_part[] = "retired", keyed_part[] = "entities", reads_part[] = "reads",
               public_part[] = "public", request_rules_part[] = "request rules";

using rules_by_message = std::map<type_hash, codec::request_rules>;

}  // namespace

std::optional<program_types> program_types::parse(std::string_view bytes) {
  auto parsed = codec::decode<program_types>(bytes);
  if (!parsed || parsed->state_name.empty()) return std::nullopt;
  auto more = parsed->take_appendix();
  if (!more) return parsed;
  using ids = std::set<type_hash>;
  using reads = decltype(is_read);
  parsed->retired = codec::decode<ids>((*more)[retired_part]).value_or(ids());
  parsed->keyed =
      codec::decode<keyed_version_ranges>((*more)[keyed_part]).value_or(keyed_version_ranges());
  parsed->is_read = codec::decode<reads>((*more)[reads_part]).value_or(reads());
  parsed->load_public_forms(*more);
  return parsed;
}

std::string program_types::bytes() const {
  format_appendix more{{retired_part, codec::encode(retired)}};
  if (!keyed.empty()) more[keyed_part] = codec::encode(keyed);
  if (!is_read.empty()) more[reads_part] = codec::encode(is_read);
  save_public_forms(more);
  return codec::encode(with(more));
}

void program_types::save_public_forms(format_appendix& into) const {
  if (!public_forms) return;
  into[public_part] = codec::encode(*public_forms);
  rules_by_message rules;
  for (const auto& [id, form] : *public_forms)
    if (form.rules != codec::request_rules()) rules[id] = form.rules;
  if (!rules.empty()) into[request_rules_part] = codec::encode(rules);
}

void program_types::load_public_forms(const format_appendix& from) {
  if (from.contains(public_part))
    public_forms = codec::decode<std::map<type_hash, public_form>>(from.at(public_part));
  if (!public_forms || !from.contains(request_rules_part)) return;
  auto rules =
      codec::decode<rules_by_message>(from.at(request_rules_part)).value_or(rules_by_message());
  for (auto& [id, form] : *public_forms) form.rules = std::move(rules[id]);
}

program_types program_types::with(const format_appendix& more) const {
  auto carrier = *this;
  carrier.messages[own_message] = {"", codec::encode(more), ""};
  return carrier;
}

std::optional<format_appendix> program_types::take_appendix() {
  const auto carrier = messages.extract(own_message);
  return carrier ? codec::decode<format_appendix>(carrier.mapped().schema) : std::nullopt;
}

std::optional<codec::schema> program_types::schema_from(const std::string& bytes) const {
  const auto own = own_schemas.find(bytes);
  return own != own_schemas.end() ? *own->second : codec::schema::parse(bytes);
}

const message_type* program_types::find(type_hash id) const {
  const auto found = messages.find(id);
  return found == messages.end() ? nullptr : &found->second;
}

const message_type* program_types::find_handled(type_hash id) const {
  const auto* found = find(id);
  return found != nullptr && !found->result.empty() ? found : nullptr;
}

bool program_types::is_other_than(const program_types& other) const {
  bool both_have_handlers = false;
  for (const auto& [id, type] : messages) {
    if (type.result.empty()) continue;
    if (other.find_handled(id) != nullptr) return false;
    both_have_handlers = !other.messages.empty();
  }
  return both_have_handlers;
}

absl::Status program_types::can_read(const program_types& writer) const {
  if (is_other_than(writer))
    return absl::FailedPreconditionError(
        "it is of another program: " + codec::printable_name(writer.state_name) +
        " has no message in common with " + state_name);
  if (!state.empty() && !writer.state.empty())
    TROUPE_TRY(codec::conversion::check_not_narrower(writer.state, state, state_name));
  for (const auto& [id, written] : writer.messages)
    if (const auto* own = find_handled(id); own != nullptr && !written.result.empty())
      TROUPE_TRY(codec::conversion::check_not_narrower(written.schema, own->schema, own->name));
  return absl::OkStatus();
}

absl::Status program_types::check_covers(type_hash id, const message_type& other) const {
  const auto name = codec::printable_name(other.name);
  const bool is_handled = !other.result.empty();
  const auto* own = is_handled ? find_handled(id) : find(id);
  if (own == nullptr)
    return absl::FailedPreconditionError(
        name + (is_handled ? ": it has no such handler" : ": it has no such type"));
  TROUPE_TRY(codec::conversion::check_covers(other.schema, own->schema, name));
  // Nobody reads the result of a handler that returns nothing.
  if (!is_handled || other.result == codec::description_of<std::monostate>().schema)
    return absl::OkStatus();
  return codec::conversion::check_covers(other.result, own->result, "the result of " + name);
}

absl::Status program_types::check_covers_state(const std::string& other) const {
  if (state.empty() || other.empty()) return absl::OkStatus();
  return codec::conversion::check_covers(other, state, codec::printable_name(state_name));
}

translator::translator(std::string_view written, const program_types& into, part which) {
  using purpose = codec::conversion::purpose;
  const bool is_result = which == part::result || which == part::client_result;
  const auto use = which == part::message         ? purpose::stored
                   : which == part::client_result ? purpose::client_reply
                                                  : purpose::reply;
  for (const auto& [id, type] : codec::decode<used_types>(written).value_or(used_types())) {
    const auto* own = into.find(id);
    if (own == nullptr) continue;
    const auto name = (is_result ? "the result of " : "") + codec::printable_name(own->name);
    auto how =
        codec::conversion::between(type.schema, is_result ? own->result : own->schema, name, use);
    if (!how.ok() || !how->keeps_bytes()) conversions_.emplace(id, std::move(how));
  }
}

absl::StatusOr<std::string> translator::convert(type_hash id, std::string_view bytes) const {
  const auto& how = conversions_.at(id);
  return how.ok() ? (*how)(bytes) : how.status();
}

absl::StatusOr<std::string> translator::convert_entry(std::string_view entry) const {
  const auto parsed = parse_entry(entry);
  if (!parsed || keeps(parsed->id)) return std::string(entry);
  TROUPE_TRY_LET(const auto body, convert(parsed->id, parsed->body));
  return std::string(entry.substr(0, entry.size() - parsed->body.size())) + body;
}

absl::StatusOr<std::string> translator::convert_result(type_hash id,
                                                       std::string_view result) const {
  if (keeps(id) || !result.starts_with(value_follows)) return std::string(result);
  TROUPE_TRY_LET(const auto value, convert(id, result.substr(1)));
  return value_follows + value;
}

std::string all_types_of(const program_types& program, translator::part which) {
  used_types all;
  for (const auto& [id, type] : program.messages)
    if (const auto& s = which == translator::part::result ? type.result : type.schema; !s.empty())
      all[id] = {s};
  return codec::encode(all);
}

}  // namespace troupe
