#include "tools/flags/path.h"

#include "storage/env/home_directory.h"

namespace troupe::tools {

bool AbslParseFlag(absl::string_view text, path* to, std::string* why) {
  const auto expanded = storage::expand_home(text);
  if (expanded)
    to->text = *expanded;
  else
    *why = "$HOME is not set";
  return expanded.has_value();
}

std::string AbslUnparseFlag(const path& p) { return p.text; }

}  // namespace troupe::tools
