#include "tools/flags/flags.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <optional>

#include "absl/flags/commandlineflag.h"
#include "absl/flags/reflection.h"
#include "absl/functional/function_ref.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "actors/protocol/messages/version.h"
#include "tools/flags/path.h"
#include "tools/flags/printable.h"
#include "tools/flags/settings_file.h"
#include "tools/flags/values.h"

// Null in binaries that do not link :commit.
extern "C" [[gnu::weak]] const char* const troupe_commit;

namespace troupe::tools {
namespace {

using flags_by_name = std::map<std::string, known_flag, std::less<>>;

// The flag that names the file of settings, in tools that have one.
constexpr std::string_view config_flag = "config";

flags_by_name known_flags(const program& p) {
  flags_by_name found;
  for (const auto& flag : flags_of(p)) found.emplace(flag.name, flag);
  return found;
}

// "Data-Dir" is "data_dir".
std::string normalize_name(std::string name) {
  std::ranges::replace(name, '-', '_');
  return absl::AsciiStrToLower(name);
}

std::string normalize_value(const absl::CommandLineFlag& flag, const std::string& value) {
  if (flag.IsOfType<absl::Duration>()) return options::normalize_duration(value);
  return flag.IsOfType<bool>() ? options::normalize_switch(value) : value;
}

// Describes the values that the flag takes.
const char* kind_of_value(const absl::CommandLineFlag& flag) {
  if (flag.IsOfType<absl::Duration>()) return "a duration such as 5s or 150ms";
  if (flag.IsOfType<bool>()) return "true or false";
  if (flag.IsOfType<byte_size>() || flag.IsOfType<std::optional<byte_size>>())
    return "a size such as 64MiB or 4096";
  if (flag.IsOfType<uint64_t>() || flag.IsOfType<uint32_t>()) return "a whole number";
  if (flag.IsOfType<path>()) return "a path where $HOME is not set";
  return "a number";
}

bool set_flag(absl::CommandLineFlag* flag, const std::string& value) {
  std::string why;
  // Abseil would take this for no value, but it is more likely a variable that was not set.
  const bool is_empty = value.empty() && flag->IsOfType<std::optional<byte_size>>();
  return !is_empty && flag->ParseFrom(normalize_value(*flag, value), &why);
}

[[noreturn]] void mistake(const program& p, const std::string& what) {
  print_mistake(p.name, what);
  std::exit(2);
}

std::vector<std::string> names(const flags_by_name& flags) {
  std::vector<std::string> all;
  for (const auto& [name, flag] : flags) all.push_back(name);
  return all;
}

[[noreturn]] void help(const program& p) {
  std::printf("%s\n\nFlags:\n", p.usage.c_str());
  for (const auto& flag : flags_of(p)) {
    const auto &name = flag.name, &standard = flag.by_default;
    std::printf("  --%s%s\n      %s\n", name.c_str(),
                standard.empty() ? "" : absl::StrCat(" (", standard, ")").c_str(),
                flag.help.c_str());
  }
  std::exit(0);
}

// One flag, with the value that it is given.
struct setting {
  const known_flag* flag = nullptr;
  std::string given_as;  // "--id", "TROUPE_ID", or "FILE: line 3: id"
  std::string value;
};

// What sets each flag, by the flag's name. The flags are global, and so is this.
std::map<std::string, std::string, std::less<>>& sources() {
  static std::map<std::string, std::string, std::less<>> all;
  return all;
}

void apply(const program& p, const setting& s) {
  constexpr size_t shown = 100;
  if (!s.flag->set(s.value))
    mistake(p, absl::StrCat(s.given_as, ": '", s.value.substr(0, shown),
                            s.value.size() > shown ? "…" : "", "' is not ", s.flag->kind_of_value));
  sources().insert_or_assign(s.flag->name, s.given_as);
}

// Reads the flag `text` of the command line, which "--" preceded. `next` returns the next word, or
// null.
setting read_flag(const program& p, const flags_by_name& known, std::string_view text,
                  absl::FunctionRef<const char*()> next) {
  const auto equals = text.find('=');
  const std::string typed(text.substr(0, equals));
  const auto name = normalize_name(typed);
  const auto given_as = "--" + typed;
  const auto flag = known.find(name);
  if (equals != std::string_view::npos && flag != known.end())
    return {&flag->second, given_as, std::string(text.substr(equals + 1))};
  if (flag != known.end() && flag->second.is_switch) return {&flag->second, given_as, "true"};
  if (flag != known.end()) {
    const char* value = next();
    if (value == nullptr) mistake(p, given_as + ": needs a value");
    return {&flag->second, given_as, value};
  }
  if (equals == std::string_view::npos && name.starts_with("no")) {
    const auto off = known.find(name.substr(name.starts_with("no_") ? 3 : 2));
    if (off != known.end() && off->second.is_switch) return {&off->second, given_as, "false"};
  }
  mistake(p, absl::StrCat(given_as, ": no such flag", did_you_mean(name, names(known)),
                          "; --help lists them"));
}

void warn_of_slips(const program& p, const flags_by_name& known) {
  std::vector<std::string> variables;
  for (const auto& [name, flag] : known)
    variables.push_back(p.variables + absl::AsciiStrToUpper(name));
  for (const auto& [name, hint] : options::misspelled_variables(p.variables, variables))
    print_mistake(p.name, absl::StrCat(name, ": sets no flag", hint));
}

std::vector<setting> read_environment(const program& p, const flags_by_name& known) {
  std::vector<setting> found;
  if (p.variables.empty()) return found;
  for (const auto& [name, flag] : known) {
    const auto variable = p.variables + absl::AsciiStrToUpper(name);
    if (const char* value = std::getenv(variable.c_str()))
      found.push_back({&flag, variable, value});
  }
  warn_of_slips(p, known);
  return found;
}

std::vector<setting> read_file(const program& p, const flags_by_name& known,
                               const std::string& file) {
  const auto lines = read_settings(file);
  if (!lines.ok()) mistake(p, std::string(lines.status().message()));
  std::vector<setting> found;
  for (const auto& [line, name, value] : *lines) {
    const auto given_as = absl::StrCat(file, ": line ", line, ": ", name);
    const auto flag = known.find(normalize_name(name));
    if (flag == known.end())
      mistake(p, absl::StrCat(given_as, ": no such flag", did_you_mean(name, names(known))));
    if (name == config_flag) mistake(p, given_as + ": a file cannot name another one");
    if (std::ranges::any_of(found,
                            [&](const auto& s) { return s.flag->name == flag->second.name; }))
      mistake(p, absl::StrCat(given_as, ": an earlier line sets ", flag->second.name, " already"));
    found.push_back({&flag->second, given_as, value});
  }
  return found;
}

// The program may have been started with some of these closed. A connection would then get one of
// their numbers, and receive what the program prints.
void open_standard_descriptors() {
  int fd = ::open("/dev/null", O_RDWR);
  while (fd >= 0 && fd <= STDERR_FILENO) fd = ::open("/dev/null", O_RDWR);
  ::close(fd);
}

}  // namespace

std::vector<known_flag> flags_of(const program& p) {
  std::vector<known_flag> all;
  for (const auto& [name, flag] : absl::GetAllFlags())
    if (absl::StrContains(flag->Filename(), p.folder))
      all.push_back({std::string(name), flag->Help(), flag->DefaultValue(), kind_of_value(*flag),
                     flag->IsOfType<bool>(), std::bind_front(set_flag, flag)});
  for (const auto& o : p.options)
    all.push_back({o.name, o.help, o.value_as_text(), o.kind_of_value(),
                   std::holds_alternative<bool*>(o.variable),
                   std::bind_front(&options::option::set, o)});
  std::ranges::sort(all, {}, &known_flag::name);
  return all;
}

std::vector<std::string> parse_flags(const program& p, int argc, char** argv) {
  open_standard_descriptors();
  const auto known = known_flags(p);
  std::vector<std::string> words;
  std::vector<setting> line;
  for (int i = 1; i < argc; ++i) {
    std::string_view text = argv[i];
    if (!text.starts_with("--")) {
      words.emplace_back(text);
      continue;
    }
    text.remove_prefix(2);
    if (text.empty()) {
      words.insert(words.end(), argv + i + 1, argv + argc);
      break;
    }
    if (text == "help") help(p);
    if (text == "version") {
      std::printf("troupe %s (commit %s)\n", version, commit());
      std::exit(0);
    }
    line.push_back(read_flag(p, known, text, [&] { return ++i < argc ? argv[i] : nullptr; }));
  }
  auto given = read_environment(p, known);
  given.insert(given.end(), line.begin(), line.end());
  sources().clear();
  // What is applied later wins, and the file has to be known first.
  for (const auto& s : given)
    if (s.flag->name == config_flag) apply(p, s);
  const auto file = known.contains(config_flag)
                        ? absl::FindCommandLineFlag(std::string(config_flag))->CurrentValue()
                        : "";
  if (!file.empty())
    for (const auto& s : read_file(p, known, file)) apply(p, s);
  for (const auto& s : given) apply(p, s);
  return words;
}

const char* commit() { return &troupe_commit != nullptr ? troupe_commit : "not recorded"; }

bool is_given(std::string_view flag) { return sources().contains(flag); }

std::string as_given(const std::string& error) {
  const auto colon = error.find(':');
  if (!error.starts_with("--") || colon == std::string::npos) return error;
  const auto source = sources().find(error.substr(2, colon - 2));
  return source == sources().end() ? error : source->second + error.substr(colon);
}

void print_mistake(const std::string& program, const std::string& why) {
  std::fprintf(stderr, "%s: %s\n", program.c_str(), printable_line(why).c_str());
}

}  // namespace troupe::tools
