// Options of a program's config whose values Troupe parses itself.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "caf/fwd.hpp"

namespace troupe::compat {

// It takes a value of any type from a file, where CAF would silently drop a number that is given
// for a string.
void add_text_option(caf::config_option_set& options, const std::string& group,
                     const std::string& name, const std::string& help);

// The same for an option that has the type T on the command line: bool, uint64_t or caf::timespan.
template <class T>
void add_typed_option(caf::config_option_set& options, const std::string& group,
                      const std::string& name, const std::string& help);

// The configuration file that a variable names, as CAF 1.x has it; null if none does.
const char* config_file_of_environment(const caf::actor_system_config& config);
// Where CAF looks for a configuration file that is not named. A null `file` is CAF's usual one.
std::vector<std::string> usual_config_files(caf::actor_system_config& config, const char* file);
// Why CAF refuses this text of a configuration file, with the line; empty if it does not.
std::string error_in_config(const caf::actor_system_config& config, const std::string& text);

// TROUPE_DATA_DIR for data-dir.
std::string variable_of_option(std::string name);
std::string text_of_variable(const std::string& option);
// From the group "troupe", or else from that variable; empty if neither has it.
std::string text_of_option(const caf::actor_system_config& config, const std::string& name);

// The full names, such as "group.name", of the settings for which the config has no option.
std::vector<std::string> undeclared_settings(const caf::actor_system_config& config);

// All that is set in this group, by name, except what a variable has set.
std::map<std::string, std::string> settings_as_text(const caf::actor_system_config& config,
                                                    const std::string& group);

}  // namespace troupe::compat
