#include "actors/types/json/json_document.h"

#include "actors/types/json/json_parser.h"

namespace troupe {

std::expected<json_document, std::string> json_document::parse(std::string_view text) {
  const auto parsed = codec::parse_json(text);
  if (!parsed.ok()) return std::unexpected(std::string(parsed.status().message()));
  json_document made;
  if (!parsed->root().is_null()) made.text_ = parsed->root().on_one_line();
  return made;
}

}  // namespace troupe
