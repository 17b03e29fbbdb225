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

// A null `file` is CAF's usual one.
caf::error parse_command_line(caf::actor_system_config& config, int argc, char** argv,
                              const char* file);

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
