#include "tools/ctl/common/command.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <iostream>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "tools/flags/flags.h"
#include "tools/flags/printable.h"

namespace troupe::tools {

exit_code say(exit_code code, absl::string_view why) {
  print_mistake("ctl", std::string(why));
  return code;
}

exit_code say_why(const absl::Status& why) {
  return say(absl::IsInvalidArgument(why) ? usage : refused, as_given(std::string(why.message())));
}

exit_code conclude(const command_result& end) {
  const auto code = end.ok() ? *end : say_why(end.status());
  if ((code != refused && code != usage) || !may_have_changed_anything()) return code;
  return say(unknown, "a part of the command, or an earlier attempt, may have taken effect");
}

void print(absl::string_view text) { print_raw(printable_lines({text.data(), text.size()})); }

void print_note(absl::string_view text) {
  std::fputs(printable_lines({text.data(), text.size()}).c_str(), stderr);
}

bool confirmed(uint64_t number) {
  print_note(absl::StrCat("type ", number, " to go on: "));
  std::string typed;
  std::getline(std::cin, typed);
  return absl::StripAsciiWhitespace(typed) == absl::StrCat(number);
}

// A reader that has seen enough, as `head`, is no failure.
void print_raw(absl::string_view bytes) {
  if (std::fwrite(bytes.data(), 1, bytes.size(), stdout) == bytes.size() &&
      std::fflush(stdout) == 0)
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
