// Loads CAF's OpenSSL module.
#pragma once

#include <string>

#include "caf/fwd.hpp"

namespace troupe::compat {

// False for a CAF 1.x that was built without the module.
bool has_openssl_module();
// The arguments are the paths of PEM files.
void load_openssl_module(caf::actor_system_config& config, const std::string& certificate,
                         const std::string& key, const std::string& authorities);

}  // namespace troupe::compat
