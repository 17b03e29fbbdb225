// The messages, descriptions and snapshots of replicated actors, which clients and nodes send.
#include "actors/types/codec.h"

#include <algorithm>
#include <map>
#include <set>

#include "actors/types/conversion.h"
#include "actors/types/describe.h"
#include "actors/types/json/json.h"
#include "testing/fuzz/fuzz.h"

namespace troupe::fuzz {
namespace {

template <class Number>
struct sample_tree {
  Number number = 0;
  std::map<std::string, std::optional<float>> values;
  std::variant<bool, std::set<int8_t>, std::array<char, 2>> choice;
  std::vector<sample_tree> children;

  friend auto inspect(auto& f, sample_tree& t) {
    return TROUPE_FIELDS(f, t.number, t.values, t.choice, t.children);
  }
};
using narrow_tree = sample_tree<uint16_t>;
using wide_tree = sample_tree<int64_t>;

void read_value(std::string_view bytes) {
  const auto value = codec::decode_stored<narrow_tree>(bytes);
  const auto whole = value ? codec::encode(*value) : std::string(bytes);
  static const auto widen = codec::conversion::between(
      codec::description_of<narrow_tree>().schema, codec::description_of<wide_tree>().schema, "");
  const auto converted = widen.value()(whole);
  if (!value) return;
  const auto again = codec::decode<narrow_tree>(whole);
  must(again && codec::encode(*again) == whole, "a value that was read is written as it is");
  const auto wide = converted.ok() ? codec::decode<wide_tree>(*converted) : std::nullopt;
  must(wide && wide->number == value->number && wide->children.size() == value->children.size(),
       "a wider type reads the same value");
}

// The first byte says where the value begins. The description before it is a change of a real one.
void read_described(std::string_view bytes) {
  if (bytes.empty()) return;
  const auto changes = bytes.substr(1, static_cast<uint8_t>(bytes[0]));
  const auto value = bytes.substr(1 + changes.size());
  const auto& own = codec::description_of<wide_tree>().schema;
  auto theirs = codec::description_of<narrow_tree>().schema;
  for (size_t i = 0; i + 1 < changes.size(); i += 2)
    theirs[static_cast<uint8_t>(changes[i]) % theirs.size()] = changes[i + 1];
  for (const auto& how : {codec::conversion::between(theirs, own, "tree"),
                          codec::conversion::between(own, theirs, "tree")}) {
    const auto converted = how.ok() ? (*how)(value) : how.status();
    if (converted.ok()) codec::decode_stored<wide_tree>(*converted);
    const std::string why(converted.status().message());
    must(converted.ok() || (why.starts_with("tree: ") && why.find('\n') == std::string::npos),
         "a refusal is one line that names the type");
  }
}

// The input is tried both as JSON and as the bytes of a value.
void translate_json(std::string_view input) {
  static const auto type = codec::schema::parse(codec::description_of<wide_tree>().schema).value();
  const auto read = codec::from_json(type, input);
  const auto bytes = read.value_or(std::string(input));
  const auto text = codec::to_json(type, bytes);
  const auto value = codec::decode<wide_tree>(bytes);
  must(text.ok() || !(read.ok() || value), "each value has a JSON form");
  if (!read.ok() || !value) return;
  const auto again = codec::decode<wide_tree>(codec::from_json(type, *text).value_or("\xff"));
  // The fields that were missing may nest too deeply.
  must(
      again ? codec::encode(*again) == codec::encode(*value) : std::ranges::count(input, '[') >= 30,
      "a value is the same after its way through JSON");
}

const decoder codecs[] = {
    {"json", translate_json}, {"value", read_value}, {"schema", read_described}};

}  // namespace
}  // namespace troupe::fuzz
