// Lets code that clang has compiled add options to a CAF 0.17 that g++ has compiled.
//
// CAF describes each type of option in a static variable of a template. g++ fills most of it at
// compile time, and clang all of it at run time. So if CAF's library initializes the copy that a
// clang program exports, its function pointers stay null. Hidden copies are not exported. The
// linker hides a symbol if any file does, so this also covers the program's own options.
#include "actors/compat/version.h"

#if !TROUPE_CAF_1

#include <string>
#include <vector>

#include "caf/make_config_option.hpp"

namespace caf::detail {

// The types of CAF's own options.
template __attribute__((visibility("hidden"))) auto option_meta_state_instance<bool>()
    -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto option_meta_state_instance<size_t>()
    -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto option_meta_state_instance<timespan>()
    -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto option_meta_state_instance<atom_value>()
    -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto option_meta_state_instance<std::string>()
    -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto
option_meta_state_instance<std::vector<size_t>>() -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto
option_meta_state_instance<std::vector<atom_value>>() -> config_option::meta_state*;
template __attribute__((visibility("hidden"))) auto
option_meta_state_instance<std::vector<std::string>>() -> config_option::meta_state*;

}  // namespace caf::detail

#endif
