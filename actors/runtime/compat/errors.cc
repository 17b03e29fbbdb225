#include "actors/runtime/compat/errors.h"

#include "actors/runtime/compat/type_ids.h"
#include "caf/actor_system_config.hpp"
#include "caf/exit_reason.hpp"
#include "caf/message.hpp"
#include "caf/sec.hpp"

#if TROUPE_CAF_1
#include "caf/binary_deserializer.hpp"
#include "caf/binary_serializer.hpp"
#else
#include "caf/atom.hpp"
#endif

namespace troupe::compat {
namespace {

std::string text_in(const caf::message& context) {
  return context.match_elements<std::string>() ? context.get_as<std::string>(0) : "";
}

caf::message context_with(const std::string& text) {
  return text.empty() ? caf::message() : caf::make_message(text);
}

}  // namespace

#if TROUPE_CAF_1

namespace {

constexpr std::string_view separator = ": ";
// CAF 0.17 had one more exit reason, with the code 1.
constexpr uint8_t exit_reason_offset = 1;

// Only deserialization makes an error whose enum is known at run time.
caf::error error_of_enum(caf::type_id_t category, const plain_error& error) {
  caf::byte_buffer bytes;
  caf::binary_serializer sink(bytes);
  caf::error made;
  const bool ok = sink.begin_field("data", true) && sink.value(error.code) &&
                  sink.value(category) && sink.apply(context_with(error.text)) &&
                  caf::binary_deserializer(bytes).apply(made);
  return ok ? made : caf::error(caf::sec::runtime_error);
}

}  // namespace

plain_error to_plain(const caf::error& error) {
  if (!error) return {};
  const auto& context = error.context();
  if (error == caf::sec::runtime_error && context.match_elements<std::string, uint8_t>()) {
    const auto& text = context.get_as<std::string>(0);
    if (const auto end = text.find(separator); end != std::string::npos)
      return {context.get_as<uint8_t>(1), text.substr(0, end), text.substr(end + separator.size())};
  }
  if (error.category() == caf::type_id_v<caf::sec>)
    return {error.code(), "system", text_in(context)};
  if (error.category() == caf::type_id_v<caf::exit_reason>)
    return {static_cast<uint8_t>(error.code() + exit_reason_offset), "exit", text_in(context)};
  return {error.code(), std::string(caf::query_type_name(error.category())), text_in(context)};
}

caf::error from_plain(const plain_error& error) {
  // Only before any actor system, since that may move CAF's table.
  if (caf::detail::global_meta_objects().empty()) register_types();
  if (error.code == 0) return {};
  if (error.category == "system") return {caf::sec(error.code), context_with(error.text)};
  if (error.category == "exit" && error.code > exit_reason_offset)
    return {caf::exit_reason(error.code - exit_reason_offset), context_with(error.text)};
  // The search by name is linear, and Troupe's own errors are frequent.
  const auto id = error.category == "raft" || error.category.empty()
                      ? caf::invalid_type_id
                      : caf::query_type_id(error.category);
  if (id != caf::invalid_type_id && caf::detail::global_meta_object(id).simple_size == 1)
    return error_of_enum(id, error);
  return caf::make_error(caf::sec::runtime_error,
                         error.category + std::string(separator) + error.text, error.code);
}

std::string render(const caf::error& error) { return to_string(error); }

void add_category(caf::actor_system_config& /*config*/, const char* /*category*/,
                  std::string (* /*to_text*/)(const caf::error&)) {}

#else

plain_error to_plain(const caf::error& error) {
  if (!error) return {};
  return {error.code(), to_string(error.category()), text_in(error.context())};
}

caf::error from_plain(const plain_error& error) {
  return {error.code, caf::atom_from_string(error.category), context_with(error.text)};
}

std::string render(const caf::error& error) { return caf::actor_system_config::render(error); }

void add_category(caf::actor_system_config& config, const char* category,
                  std::string (*to_text)(const caf::error&)) {
  config.add_error_category(caf::atom_from_string(std::string_view(category)),
                            [to_text](uint8_t code, caf::atom_value of, const caf::message& text) {
                              return to_text({code, of, text});
                            });
}

#endif

}  // namespace troupe::compat
