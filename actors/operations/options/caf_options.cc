// The table's options on CAF's command line and in its configuration file.
#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <set>
#include <sstream>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "actors/operations/options/config_file.h"
#include "actors/operations/options/misspelling.h"
#include "actors/operations/options/option_table.h"
#include "actors/runtime/compat/options.h"
#include "actors/runtime/tuned_scheduler.h"
#include "storage/try.h"

namespace troupe {
namespace {

using options::option;

// By their names in the group "troupe".
std::vector<std::pair<std::string, option>> options_of_programs(options::option_values& values) {
  std::vector<std::pair<std::string, option>> all;
  for (const auto& section : options::option_table(values))
    for (const auto& o : section.options)
      if ((o.used_by & options::programs) != 0) all.emplace_back(o.name_in_programs(), o);
  return all;
}

// Another group may be the program's own, with such names as `address`.
absl::Status check_other_groups(const caf::actor_system_config& config,
                                const std::vector<std::pair<std::string, option>>& known) {
  for (const auto& path : compat::undeclared_settings(config)) {
    const auto name = path.substr(path.rfind('.') + 1);
    if (path == "troupe." + name ||
        std::ranges::none_of(known, [&](const auto& o) { return o.first == name; }))
      continue;
    const auto why = absl::CHexEscape(path) + ": Troupe reads its options only in the group troupe";
    if (absl::AsciiStrToLower(path).ends_with("troupe." + name))
      return absl::InvalidArgumentError(why);
    TROUPE_EVENT(warn) << why;
  }
  return absl::OkStatus();
}

void warn_of_misspelled_variables(const std::vector<std::pair<std::string, option>>& known) {
  std::vector<std::string> variables;
  for (const auto& [name, o] : known) {
    const auto& own = variables.emplace_back(compat::variable_of_option(name));
    if (const auto of_node = compat::variable_of_option(o.name);
        of_node != own && !compat::text_of_variable(o.name).empty())
      TROUPE_EVENT(warn) << of_node << ": sets no option of a program; use " << own;
  }
  for (const auto& [name, hint] : options::misspelled_variables("TROUPE_", variables))
    TROUPE_EVENT(warn) << absl::CHexEscape(name) << ": sets no option" << hint;
}

// `source` is the option or the variable that has the text.
absl::Status set_from(const std::string& source, const std::string& text, const option& o) {
  if (o.set(text)) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      source, ": '", absl::CHexEscape(text.substr(0, 100)), "' is not ", o.kind_of_value()));
}

}  // namespace

host_config::host_config() {
  prepare_remote(*this);
  runtime::run_quick_actors_in_loop_by_default(*this);
  runtime::set_low_latency(*this);
  add_options(custom_options_);
}

caf::error host_config::parse(int argc, char** argv) { return parse(argc, argv, nullptr); }

caf::error host_config::parse(int argc, char** argv, const char* file) {
  const std::vector<std::string> arguments(argv + std::min(argc, 1), argv + argc);
  const auto text = options::read_config_file(*this, arguments, file);
  if (!text.ok()) {
    std::cerr << text.status().message() << "\n";
    std::_Exit(2);
  }
  std::istringstream lines(*text);
  auto why = parse(argc, argv, lines);
  // CAF's error does not always name the option, so each is tried alone.
  for (int i = 1; why && i < argc; ++i) {
    std::vector<std::string> words{argv[i]};
    if (i + 1 < argc && argv[i + 1][0] != '-') words.emplace_back(argv[i + 1]);
    if (!words[0].starts_with("--troupe.")) continue;
    if (absl::StrContains(words[0], '=')) words.resize(1);
    std::istringstream no_file;
    if (!host_config().parse(words, no_file)) continue;
    std::cerr << absl::CHexEscape(words[0])
              << ": is no option, or its value has another form; a duration is a whole number with "
                 "a unit, such as 5s or 1min\n";
    std::_Exit(2);
  }
  return why;
}

// Programs may read an option from their config, so it has CAF's type where there is one.
void add_options(caf::config_option_set& custom_options) {
  options::option_values defaults;
  for (const auto& [name, o] : options_of_programs(defaults)) {
    const auto by_default = o.value_as_text();
    const auto help = by_default.empty() ? o.help : absl::StrCat(o.help, " (", by_default, ")");
    // A flag of CAF takes no value, so it cannot be switched off.
    if (std::holds_alternative<bool*>(o.variable) && by_default == "false")
      compat::add_typed_option<bool>(custom_options, "troupe", name, help);
    else if (std::holds_alternative<duration*>(o.variable))
      compat::add_typed_option<caf::timespan>(custom_options, "troupe", name, help);
    else if (std::holds_alternative<uint64_t*>(o.variable))
      compat::add_typed_option<uint64_t>(custom_options, "troupe", name, help);
    else
      compat::add_text_option(custom_options, "troupe", name, help);
  }
}

// CAF checks the names on the command line, but takes any from a configuration file.
absl::StatusOr<member_options> options_of(const caf::actor_system_config& config) {
  options::option_values values;
  const auto known = options_of_programs(values);
  warn_of_misspelled_variables(known);
  TROUPE_TRY(check_other_groups(config, known));
  std::set<std::string> given;
  for (const auto& [name, text] : compat::settings_as_text(config, "troupe")) {
    const auto found = std::ranges::find(known, name, &decltype(known)::value_type::first);
    if (found == known.end())
      return absl::InvalidArgumentError(absl::CHexEscape(name) +
                                        ": is no option of the group troupe");
    const auto& o = found->second;
    given.insert(o.name);
    TROUPE_TRY(set_from(name, text, o));
  }
  for (const auto& [name, o] : known)
    if (const auto text = compat::text_of_variable(name);
        !text.empty() && given.insert(o.name).second)
      TROUPE_TRY(set_from(compat::variable_of_option(name), text, o));
  auto made =
      options::complete(std::move(values), [&](const auto& name) { return given.contains(name); });
  if (made.ok()) return made;
  const std::string error(made.status().message());
  const auto colon = error.find(':');
  return absl::InvalidArgumentError(absl::StrReplaceAll(error.substr(0, colon), {{"_", "-"}}) +
                                    error.substr(colon));
}

}  // namespace troupe
