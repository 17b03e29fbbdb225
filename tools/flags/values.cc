#include "tools/flags/values.h"

namespace troupe::tools {

bool AbslParseFlag(absl::string_view text, byte_size* to, std::string* /*why*/) {
  const auto size = options::parse_size(text);
  if (size) to->bytes = *size;
  return size.has_value();
}

std::string AbslUnparseFlag(byte_size size) { return options::text_of_size(size.bytes); }

}  // namespace troupe::tools
