#include "actors/network/tls/certificates.h"

#include <ctime>

#include <openssl/x509v3.h>

namespace troupe {

std::vector<X509*> own_chain(SSL_CTX* context) {
  X509* own = ::SSL_CTX_get0_certificate(context);
  if (own == nullptr) return {};
  std::vector<X509*> all{own};
  STACK_OF(X509)* more = nullptr;
  SSL_CTX_get0_chain_certs(context, &more);
  for (int i = 0; i < sk_X509_num(more); ++i) all.push_back(sk_X509_value(more, i));
  return all;
}

std::vector<X509*> trusted_cas(SSL_CTX* context) {
  std::vector<X509*> all;
  X509_STORE* store = ::SSL_CTX_get_cert_store(context);
  // A handshake in another thread may sort the store.
  ::X509_STORE_lock(store);
  const auto* objects = ::X509_STORE_get0_objects(store);
  for (int i = 0; i < sk_X509_OBJECT_num(objects); ++i)
    if (X509* ca = ::X509_OBJECT_get0_X509(sk_X509_OBJECT_value(objects, i))) all.push_back(ca);
  ::X509_STORE_unlock(store);
  return all;
}

std::optional<std::chrono::sys_seconds> earliest_expiry(const std::vector<X509*>& certificates) {
  std::optional<std::chrono::sys_seconds> earliest;
  for (const X509* certificate : certificates) {
    std::tm date{};
    if (::ASN1_TIME_to_tm(::X509_get0_notAfter(certificate), &date) != 1) continue;
    const std::chrono::sys_seconds at{std::chrono::seconds(::timegm(&date))};
    if (!earliest || at < *earliest) earliest = at;
  }
  return earliest;
}

std::string date_fault(const X509* certificate) {
  if (::X509_cmp_current_time(::X509_get0_notAfter(certificate)) < 0) return "has expired";
  if (::X509_cmp_current_time(::X509_get0_notBefore(certificate)) > 0) return "is not valid yet";
  return {};
}

tls_name_match match_name(X509* certificate, const std::string& name) {
  if (certificate == nullptr || !is_host(name)) return tls_name_match::none;
  const auto has_host = [&](unsigned flags) {
    return ::X509_check_host(certificate, name.data(), name.size(), flags, nullptr) == 1;
  };
  if (::X509_check_ip_asc(certificate, name.c_str(), 0) == 1 ||
      has_host(X509_CHECK_FLAG_NO_WILDCARDS))
    return tls_name_match::exact;
  return has_host(0) ? tls_name_match::wildcard : tls_name_match::none;
}

}  // namespace troupe
