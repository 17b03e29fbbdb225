#include "actors/network/tls/pem_files.h"

#include <algorithm>
#include <memory>
#include <string>

#include <openssl/err.h>
#include <openssl/pem.h>

#include "absl/strings/str_cat.h"
#include "actors/network/tls/faults.h"
#include "storage/env/text_file.h"

namespace troupe {
namespace {

absl::Status unusable(const std::string& file, const std::string& why) {
  ::ERR_clear_error();
  return absl::InvalidArgumentError(absl::StrCat(file, ": ", why));
}

int no_passphrase(char*, int, int, void*) { return -1; }

// OpenSSL's own loader takes all of a file or nothing, so this gives it one block at a time.
void load_intact_authorities(SSL_CTX* context, const std::string& text) {
  for (size_t begin = 0, end = 0; begin < text.size(); begin = end) {
    end = std::min(text.find("\n-----BEGIN", begin + 1), text.size());
    const std::unique_ptr<BIO, decltype(&::BIO_free)> block(
        ::BIO_new_mem_buf(text.data() + begin, static_cast<int>(end - begin)), &::BIO_free);
    if (X509* ca = block ? ::PEM_read_bio_X509_AUX(block.get(), nullptr, no_passphrase, nullptr)
                         : nullptr) {
      ::X509_STORE_add_cert(::SSL_CTX_get_cert_store(context), ca);
      ::X509_free(ca);
    }
  }
}

}  // namespace

absl::Status load_own_certificate(SSL_CTX* context, const tls_files& paths,
                                  const tls_files& names) {
  if (paths.certificate.empty()) return absl::OkStatus();
  ::ERR_clear_error();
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

absl::Status load_authorities(SSL_CTX* context, const tls_files& paths, const tls_files& names) {
  ::ERR_clear_error();
  if (paths.authorities.empty() ||
      ::SSL_CTX_load_verify_file(context, paths.authorities.c_str()) == 1)
    return absl::OkStatus();
  const auto why = file_fault("certificate");
  const auto text = storage::read_bounded_file(paths.authorities, max_pem_file_size);
  if (absl::IsResourceExhausted(text.status())) return text.status();
  load_intact_authorities(context, text.value_or(""));
  return unusable(names.authorities, why);
}

}  // namespace troupe
