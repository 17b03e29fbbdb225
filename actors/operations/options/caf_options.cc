// The table's options on CAF's command line and in its configuration file.
#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/operations/options/option_table.h"
#include "actors/runtime/compat/options.h"
#include "actors/runtime/tuned_scheduler.h"
#include "storage/try.h"

namespace troupe {
namespace {

using options::option;

std::string with_dashes(std::string name) {
  std::ranges::replace(name, '_', '-');
  return name;
}

// By their names in the group "troupe".
std::vector<std::pair<std::string, option>> options_of_programs(options::option_values& values) {
  std::vector<std::pair<std::string, option>> all;
  for (const auto& section : options::option_table(values))
    for (const auto& o : section.options) {
      if ((o.used_by & options::programs) == 0) continue;
      all.emplace_back(with_dashes(o.name), o);
      if (!o.caf_alias.empty()) all.emplace_back(o.caf_alias, o);
    }
  return all;
}

absl::Status wrong_option(const std::string& name, absl::string_view why) {
  return absl::InvalidArgumentError(absl::StrCat(with_dashes(name), why));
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

// Programs may read an option from their config, so it has CAF's type where there is one.
void add_options(caf::config_option_set& custom_options) {
  options::option_values defaults;
  for (const auto& [name, o] : options_of_programs(defaults)) {
    const auto by_default = o.value_as_text();
    auto help = by_default.empty() ? o.help : absl::StrCat(o.help, " (", by_default, ")");
    if (name == o.caf_alias) help = "the same as " + with_dashes(o.name);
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
  TROUPE_TRY(check_other_groups(config, known));
  std::set<std::string> given;
  for (const auto& [name, text] : compat::settings_as_text(config, "troupe")) {
    const auto found = std::ranges::find(known, name, &decltype(known)::value_type::first);
    if (found == known.end())
      return absl::InvalidArgumentError(absl::CHexEscape(name) +
                                        ": is no option of the group troupe");
    const auto& o = found->second;
    if (!given.insert(o.name).second)
      return wrong_option(o.name, ": does not go with its other name, " + o.caf_alias);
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
  return wrong_option(error.substr(0, colon), error.substr(colon));
}

}  // namespace troupe
