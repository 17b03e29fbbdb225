// The certificate of the API port and its key. Thread safe.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "actors/network/tls/tls.h"

namespace troupe {

class api_certificate {
 public:
  explicit api_certificate(tls_files files) : files_(std::move(files)) {}

  // Reads the files. Once they have been usable, an error is only logged, and they stay in use.
  void refresh();
  // Why the files have never been usable; empty: they have.
  std::string fault() const;
  // Until then, each handshake fails.
  std::unique_ptr<tls_session> accept() const;

 private:
  std::shared_ptr<tls_settings> current() const;

  const tls_files files_;
  mutable std::mutex mutex_;
  std::string fault_ = "it has not been read";
  std::shared_ptr<tls_settings> settings_ = tls_settings::load({}).value();  // reads no file
};

}  // namespace troupe
