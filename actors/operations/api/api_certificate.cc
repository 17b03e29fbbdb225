#include "actors/operations/api/api_certificate.h"

#include "proto/trace.h"

namespace troupe {

void api_certificate::refresh() {
  if (fault().empty()) return current()->refresh_or_warn();
  const auto loaded = tls_settings::load(files_);
  if (const auto why = loaded.ok() ? (*loaded)->server_fault() : ""; !why.empty())
    TROUPE_EVENT(warn) << "api-tls-cert: clients will refuse it: " << why;
  const std::lock_guard lock(mutex_);
  fault_ = std::string(loaded.status().message());
  if (loaded.ok()) settings_ = *loaded;
}

std::string api_certificate::fault() const {
  const std::lock_guard lock(mutex_);
  return fault_;
}

std::unique_ptr<tls_session> api_certificate::accept() const { return current()->accept(); }

std::shared_ptr<tls_settings> api_certificate::current() const {
  const std::lock_guard lock(mutex_);
  return settings_;
}

}  // namespace troupe
