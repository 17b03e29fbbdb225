#include "actors/runtime/compat/options.h"

#include <array>
#include <cctype>
#include <charconv>
#include <cstdlib>
#include <sstream>

#include "actors/runtime/compat/version.h"
#include "caf/actor_system_config.hpp"
#include "caf/config_option_set.hpp"
#include "caf/make_config_option.hpp"

namespace troupe::compat {
namespace {

std::string text_of_setting(const caf::config_value& value) {
  const auto& data = value.get_data();
#if TROUPE_CAF_1
  using std::get_if;
#else
  using caf::get_if;
#endif
  if (const auto* text = get_if<std::string>(&data)) return *text;
  if (const auto* time = get_if<caf::timespan>(&data)) return std::to_string(time->count()) + "ns";
  if (const auto* number = get_if<double>(&data)) {
    std::array<char, 32> digits{};
    return {digits.data(), std::to_chars(digits.begin(), digits.end(), *number).ptr};
  }
  const auto* list = get_if<caf::config_value::list>(&data);
  if (list == nullptr) return to_string(value);
  std::string items;
  for (const auto& item : *list) items += (items.empty() ? "" : ",") + text_of_setting(item);
  return items;
}

// CAF 0.17 has no accessor.
struct config_with_options : caf::actor_system_config {
  using actor_system_config::custom_options_;
};

void add_undeclared(const caf::settings& group, const std::string& prefix,
                    const caf::config_option_set& declared, std::vector<std::string>& to) {
  for (const auto& [name, value] : group) {
    if (const auto* inner = caf::get_if<caf::settings>(&value))
      add_undeclared(*inner, prefix + name + ".", declared, to);
    else if (declared.qualified_name_lookup((prefix.empty() ? "global." : prefix) + name) ==
             nullptr)
      to.push_back(prefix + name);
  }
}

}  // namespace

void add_text_option(caf::config_option_set& options, const std::string& group,
                     const std::string& name, const std::string& help) {
#if TROUPE_CAF_1
  static const caf::config_option::meta_state any_value{
      [](void*, caf::config_value&) { return caf::error(); }, nullptr, "string"};
#else
  static const caf::config_option::meta_state any_value{
      [](const caf::config_value&) { return caf::error(); }, nullptr, nullptr,
      caf::detail::parse_impl_delegate<std::string>, "string"};
#endif
  options.add(caf::config_option(group, name, help, &any_value));
}

template <class T>
void add_typed_option(caf::config_option_set& options, const std::string& group,
                      const std::string& name, const std::string& help) {
  static const auto any_value = [] {
    auto typed = *caf::detail::option_meta_state_instance<T>();
#if TROUPE_CAF_1
    typed.sync = [](void* to, caf::config_value& value) {
      static_cast<void>(caf::detail::sync_impl<T>(to, value));
      return caf::error();
    };
#else
    typed.check = [](const caf::config_value&) { return caf::error(); };
#endif
    return typed;
  }();
  options.add(caf::config_option(group, name, help, &any_value));
}

using option_adder = void(caf::config_option_set&, const std::string&, const std::string&,
                          const std::string&);
template option_adder add_typed_option<bool>;
template option_adder add_typed_option<uint64_t>;
template option_adder add_typed_option<caf::timespan>;

std::vector<std::string> undeclared_settings(const caf::actor_system_config& config) {
  std::vector<std::string> found;
  add_undeclared(config.content, "", config.*&config_with_options::custom_options_, found);
  return found;
}

std::string variable_of_option(std::string name) {
  for (auto& c : name) c = c == '-' ? '_' : static_cast<char>(std::toupper(c));
  return "TROUPE_" + name;
}

std::string text_of_option(const caf::actor_system_config& config, const std::string& name) {
  if (auto all = settings_as_text(config, "troupe"); all.contains(name)) return all[name];
  return text_of_variable(name);
}

const char* config_file_of_environment([[maybe_unused]] const caf::actor_system_config& config) {
#if TROUPE_CAF_1
  const auto& declared = config.*&config_with_options::custom_options_;
  // NOLINTNEXTLINE(concurrency-mt-unsafe): Troupe sets no variable
  return std::getenv(declared.qualified_name_lookup("global.config-file")->env_var_name_cstr());
#else
  return nullptr;
#endif
}

std::vector<std::string> usual_config_files(caf::actor_system_config& config, const char* file) {
  if (file != nullptr) return {file};
#if TROUPE_CAF_1
  const auto paths = config.config_file_paths();
  if (paths.empty()) return {"caf-application.conf"};
  return {paths.begin(), paths.end()};
#else
  return {config.config_file_path};
#endif
}

std::string error_in_config(const caf::actor_system_config& config, const std::string& text) {
  std::istringstream source(" " + text);  // CAF does not count a line feed at the very start
  const auto parsed =
      caf::actor_system_config::parse_config(source, config.*&config_with_options::custom_options_);
  if (parsed) return "";
#if TROUPE_CAF_1
  return std::string(parsed.error().what());
#else
  const auto& context = parsed.error().context();
  if (!context.match_elements<caf::settings>())
    return caf::actor_system_config::render(parsed.error());
  const auto& place = context.get_as<caf::settings>(0);
  // For CAF, a line feed is the first column of the next line.
  const bool is_at_line_feed = caf::get_or(place, "column", 0) == 1;
  return "invalid syntax in line " +
         std::to_string(caf::get_or(place, "line", 0) - (is_at_line_feed ? 1 : 0));
#endif
}

std::string text_of_variable(const std::string& option) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): Troupe sets no variable
  const char* value = std::getenv(variable_of_option(option).c_str());
  return value != nullptr ? value : "";
}

std::map<std::string, std::string> settings_as_text(const caf::actor_system_config& config,
                                                    const std::string& group) {
  std::map<std::string, std::string> all;
  if (const auto given = caf::get_if<caf::settings>(&config.content, group))
    for (const auto& [name, value] : *given) all[name] = text_of_setting(value);
  // CAF 1.x copies the variables into the config.
  std::erase_if(all, [](const auto& s) {
    return !s.second.empty() && s.second == text_of_variable(s.first);
  });
  return all;
}

}  // namespace troupe::compat
