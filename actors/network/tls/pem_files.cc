#include "actors/network/tls/pem_files.h"

#include <string>

#include <openssl/err.h>

#include "absl/strings/str_cat.h"
#include "actors/network/tls/faults.h"
#include "storage/try.h"

namespace troupe {
namespace {

absl::Status unusable(const std::string& file, const std::string& why) {
  ::ERR_clear_error();
  return absl::InvalidArgumentError(absl::StrCat(file, ": ", why));
}

absl::Status use_certificate(SSL_CTX* context, const tls_files& paths, const tls_files& names) {
  if (::SSL_CTX_use_certificate_chain_file(context, paths.certificate.c_str()) != 1)
    return unusable(names.certificate, file_fault("certificate"));
  // OpenSSL compares a key of the certificate's algorithm with it at once, and another afterwards.
  const bool is_read =
      ::SSL_CTX_use_PrivateKey_file(context, paths.key.c_str(), SSL_FILETYPE_PEM) == 1;
  if (!is_read && ERR_GET_REASON(::ERR_peek_error()) != X509_R_KEY_VALUES_MISMATCH)
    return unusable(names.key, file_fault("private key"));
  if (!is_read || ::SSL_CTX_check_private_key(context) != 1)
    return unusable(names.key, "the key does not match the certificate " + names.certificate);
  return absl::OkStatus();
}

}  // namespace

absl::Status load_pem_files(SSL_CTX* context, const tls_files& paths, const tls_files& names) {
  ::ERR_clear_error();
  if (!paths.certificate.empty()) TROUPE_TRY(use_certificate(context, paths, names));
  if (!paths.authorities.empty() &&
      ::SSL_CTX_load_verify_file(context, paths.authorities.c_str()) != 1)
    return unusable(names.authorities, file_fault("certificate"));
  return absl::OkStatus();
}

}  // namespace troupe
