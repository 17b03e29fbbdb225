#include "actors/types/json/protobuf_json.h"

#include <memory>
#include <set>
#include <utility>

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>
#include <google/protobuf/util/json_util.h>

#include "absl/strings/str_cat.h"

namespace troupe::codec {
namespace {

namespace pb = google::protobuf;

std::unique_ptr<pb::Message> new_protobuf(const pb::Descriptor& type) {
  return std::unique_ptr<pb::Message>(
      pb::MessageFactory::generated_factory()->GetPrototype(&type)->New());
}

// Protobuf 3.21 has a status type of its own.
absl::Status protobuf_error(const auto& status) {
  constexpr size_t max_shown = 300;
  return absl::InvalidArgumentError(std::string(status.message()).substr(0, max_shown));
}

// Protobuf's JSON allows the number of an enumerator, and null for the default.
bool is_protobuf_enumerator(const pb::EnumDescriptor& type, const nlohmann::json& value) {
  if (value.is_string()) return type.FindValueByName(value.get<std::string>()) != nullptr;
  if (!value.is_number_integer()) return value.is_null();
  return std::in_range<int>(value.get<int64_t>()) &&
         type.FindValueByNumber(value.get<int>()) != nullptr;
}

// `value` is that of a singular field, or one element. Returns what follows the field's name.
std::string why_no_enumerator_in(const pb::FieldDescriptor& field, const nlohmann::json& value) {
  if (field.message_type() != nullptr) {
    const auto why = why_no_enumerator(*field.message_type(), value);
    return why.empty() ? why : "." + why;
  }
  if (field.enum_type() == nullptr || is_protobuf_enumerator(*field.enum_type(), value)) return "";
  return ": expected an enumerator of " + std::string(field.enum_type()->full_name());
}

std::string why_no_enumerator_in_all(const pb::FieldDescriptor& field,
                                     const nlohmann::json& value) {
  if (!field.is_repeated()) return why_no_enumerator_in(field, value);
  const auto& element = field.is_map() ? *field.message_type()->map_value() : field;
  for (const auto& one : value)
    if (auto why = why_no_enumerator_in(element, one); !why.empty()) return why;
  return "";
}

nlohmann::json schema_of_single(const pb::FieldDescriptor& field, nlohmann::json& all) {
  using kind = pb::FieldDescriptor;
  switch (field.cpp_type()) {
    case kind::CPPTYPE_MESSAGE:
      return add_protobuf_schema(*field.message_type(), all);
    case kind::CPPTYPE_BOOL:
      return {{"type", "boolean"}};
    case kind::CPPTYPE_INT32:
    case kind::CPPTYPE_UINT32:
      return {{"type", "integer"}, {"format", "int64"}};
    case kind::CPPTYPE_FLOAT:
    case kind::CPPTYPE_DOUBLE:
      return {{"type", "number"}};
    default:
      return {{"type", "string"}, {"description", std::string(field.type_name())}};
  }
}

nlohmann::json schema_of_field(const pb::FieldDescriptor& field, nlohmann::json& all) {
  if (field.is_map())
    return {{"type", "object"},
            {"additionalProperties", schema_of_single(*field.message_type()->map_value(), all)}};
  if (field.is_repeated()) return {{"type", "array"}, {"items", schema_of_single(field, all)}};
  return schema_of_single(field, all);
}

}  // namespace

const pb::Descriptor* find_protobuf(const std::string& name) {
  return name.empty() ? nullptr : pb::DescriptorPool::generated_pool()->FindMessageTypeByName(name);
}

absl::StatusOr<std::string> protobuf_from_json(const pb::Descriptor& type, const std::string& text,
                                               bool ignores_unknown_fields) {
  const auto message = new_protobuf(type);
  pb::util::JsonParseOptions options;
  options.ignore_unknown_fields = ignores_unknown_fields;
  const auto parsed = pb::util::JsonStringToMessage(text, message.get(), options);
  if (!parsed.ok()) return protobuf_error(parsed);
  return message->SerializePartialAsString();
}

std::string why_no_enumerator(const pb::Descriptor& type, const nlohmann::json& value) {
  if (type.well_known_type() != pb::Descriptor::WELLKNOWNTYPE_UNSPECIFIED) return "";
  for (int i = 0; i < type.field_count(); ++i) {
    const auto& field = *type.field(i);
    if (field.enum_type() == nullptr && field.message_type() == nullptr) continue;
    for (const auto& name : std::set{std::string(field.json_name()), std::string(field.name())})
      if (const auto member = value.find(name); member != value.end())
        if (const auto why = why_no_enumerator_in_all(field, *member); !why.empty())
          return absl::StrCat(name, why);
  }
  return "";
}

absl::StatusOr<std::string> protobuf_to_json(const pb::Descriptor& type, const std::string& bytes) {
  const auto message = new_protobuf(type);
  if (!message->ParsePartialFromString(bytes) || !message->IsInitialized())
    return absl::DataLossError("Protobuf does not parse the message");
  std::string text;
  const auto printed = pb::util::MessageToJsonString(*message, &text);
  if (!printed.ok()) return protobuf_error(printed);
  return text;
}

// Each well-known type, such as Timestamp, has a form of its own, so its schema allows any value.
nlohmann::json add_protobuf_schema(const pb::Descriptor& type, nlohmann::json& all) {
  if (type.well_known_type() != pb::Descriptor::WELLKNOWNTYPE_UNSPECIFIED)
    return {{"description", std::string(type.full_name())}};
  const auto name = "protobuf-" + std::string(type.full_name());
  if (all.emplace(name, nlohmann::json{{"type", "object"}}).second)
    for (int i = 0; i < type.field_count(); ++i)
      all[name]["properties"][std::string(type.field(i)->json_name())] =
          schema_of_field(*type.field(i), all);
  return reference_to_schema(name);
}

}  // namespace troupe::codec
