// What the files of a tls_settings held when they were read.
#pragma once

#include <memory>

#include <openssl/ssl.h>

namespace troupe {

struct tls_credentials {
  std::shared_ptr<SSL_CTX> context;
};

}  // namespace troupe
