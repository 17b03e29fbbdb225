#include "tools/flags/path.h"

#include "actors/options/value_text.h"

namespace troupe::tools {

bool AbslParseFlag(absl::string_view text, path* to, std::string* why) {
  const auto expanded = options::expand_home(text);
  if (expanded)
    to->text = *expanded;
  else
    *why = "$HOME is not set";
  return expanded.has_value();
}

std::string AbslUnparseFlag(const path& p) { return p.text; }

}  // namespace troupe::tools
