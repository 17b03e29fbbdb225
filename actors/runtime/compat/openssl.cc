#include "actors/runtime/compat/openssl.h"

#include "actors/runtime/compat/middleman.h"
#include "actors/runtime/compat/version.h"
#include "caf/actor_system_config.hpp"

#if !defined(TROUPE_WITHOUT_CAF_OPENSSL) && \
    (!TROUPE_CAF_1 || __has_include("caf/detail/openssl_export.hpp"))
#include "caf/openssl/manager.hpp"

namespace troupe::compat {

bool has_openssl_module() { return true; }

void load_openssl_module(caf::actor_system_config& config, const std::string& certificate,
                         const std::string& key, const std::string& authorities) {
  config.load<caf::openssl::manager>();
  set_openssl_files(config, certificate, key, authorities);
}

}  // namespace troupe::compat

#else

namespace troupe::compat {

bool has_openssl_module() { return false; }

void load_openssl_module(caf::actor_system_config& /*config*/, const std::string& /*certificate*/,
                         const std::string& /*key*/, const std::string& /*authorities*/) {}

}  // namespace troupe::compat

#endif
