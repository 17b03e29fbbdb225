#include "tools/ctl/common/command.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "tools/flags/flags.h"

namespace troupe::tools {

exit_code say(exit_code code, absl::string_view why) {
  std::fprintf(stderr, "ctl: %.*s\n", static_cast<int>(why.size()), why.data());
  return code;
}

exit_code say_why(const absl::Status& why) {
  return say(absl::IsInvalidArgument(why) ? usage : refused, as_given(std::string(why.message())));
}

// A reader that has seen enough, as `head`, is no failure.
void print(absl::string_view text) {
  if (std::fwrite(text.data(), 1, text.size(), stdout) == text.size() && std::fflush(stdout) == 0)
    return;
  if (errno != EPIPE)
    std::_Exit(say(unknown, std::string("cannot print: ") + std::strerror(errno)));
}

exit_code print_result(const choices& chosen, const nlohmann::json& fields,
                       const std::string& text) {
  return print_result(chosen, chosen.json ? json_text(fields) + "\n" : text);
}

exit_code print_result(const choices& chosen, const std::string& lines) {
  if (chosen.output != nullptr)
    *chosen.output += lines;
  else
    print(lines);
  return done;
}

}  // namespace troupe::tools
