#include "actors/programs/description/response.h"

#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"

namespace troupe::codec {

// CAF 0.17 prints `system_error(runtime_error, ("text"))`, and 1.x `runtime_error("text")`.
std::string bare_text_of_error(std::string_view printed) {
  absl::string_view rest(printed.data(), printed.size());
  if (absl::ConsumePrefix(&rest, "raft: ")) return std::string(rest);
  if (const auto end = rest.find(": "); printed.starts_with("http ") && end != rest.npos)
    return std::string(rest.substr(end + 2));
  const auto begin = rest.find("(\"");
  if (begin == rest.npos) return std::string(printed);
  const absl::string_view end = rest.find('(') == begin ? ")" : "))";
  rest.remove_prefix(begin + 2);
  if (absl::ConsumeSuffix(&rest, end) && !absl::ConsumeSuffix(&rest, "\""))
    return '"' + std::string(rest);  // CAF neither quotes nor escapes a text that begins so
  return absl::StrReplaceAll(
      rest, {{R"(\\)", R"(\)"}, {R"(\")", R"(")"}, {R"(\n)", "\n"}, {R"(\t)", "\t"}});
}

}  // namespace troupe::codec
