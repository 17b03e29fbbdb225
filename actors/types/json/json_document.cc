#include "actors/types/json/json_document.h"

#include "actors/types/describe.h"
#include "actors/types/json/json.h"

namespace troupe::codec {

std::expected<json_document, std::string> json_document::parse(std::string_view text) {
  const auto bytes = from_json(description_of<json_document>().with_cpp_names, text);
  if (!bytes.ok()) return std::unexpected(std::string(bytes.status().message()));
  return decode<json_document>(*bytes).value();
}

}  // namespace troupe::codec
