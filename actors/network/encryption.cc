#include "actors/network/encryption.h"

#include <algorithm>

#include "actors/network/dialer.h"
#include "actors/network/tls/caf_module.h"

namespace troupe {

std::string security::own_fault(const std::string& address) const {
  if (!tls || tls->files().certificate.empty()) return {};
  const auto is_own = [this](const std::string& allowed) { return tls->is_for(allowed); };
  if (!allowed_names.empty() && std::ranges::none_of(allowed_names, is_own))
    return "it has none of the allowed names";
  return tls->own_fault(name_at(address));
}

std::string security::name_at(const std::string& address) const {
  const auto at = parse_endpoint(address);
  return name.empty() && at ? at->host : name;
}

std::vector<security> security::ways_to_connect() const {
  std::vector<security> ways(std::max<size_t>(1, tls ? tls->secret_count() : 0), *this);
  for (size_t i = 0; i < ways.size(); ++i) ways[i].offered_secret = i;
  if (tls && insecure) ways.emplace_back();
  return ways;
}

encryption encryption::to(const std::string& address, const security& how) {
  encryption e;
  if (how.tls) e.session_ = how.tls->connect(how.name_at(address), how.offered_secret);
  return e;
}

encryption encryption::accept(const security& how) {
  encryption e;
  if (how.tls) e.session_ = how.tls->accept();
  e.optional_ = how.insecure;
  return e;
}

absl::StatusOr<std::string_view> encryption::decrypt(std::string_view bytes,
                                                     std::vector<char>& wire) {
  if (!bytes.empty()) {
    // No frame of BASP and no command of Redis begins like a TLS record.
    const bool encrypted = begins_tls_record(bytes);
    if (std::exchange(optional_, false) && !encrypted) session_ = nullptr;
    if (!session_ && !begun_ && encrypted)
      return absl::FailedPreconditionError("the other side speaks TLS, and this one does not");
    begun_ = true;
  }
  if (!session_) return bytes;
  // Idle connections hold no large buffer.
  if (plain_.capacity() > 4096 + 8 * bytes.size()) std::vector<char>().swap(plain_);
  plain_.clear();
  status_ = session_->receive(bytes, plain_, wire);
  if (!status_.ok() && plain_.empty()) return status_;
  return std::string_view(plain_.data(), plain_.size());
}

absl::Status encryption::encrypt(std::string_view plain, std::vector<char>& wire) {
  if (session_) return session_->send(plain, wire);
  wire.insert(wire.end(), plain.begin(), plain.end());
  return absl::OkStatus();
}

void encryption::close(std::vector<char>& wire) {
  if (session_) session_->close(wire);
}

}  // namespace troupe
