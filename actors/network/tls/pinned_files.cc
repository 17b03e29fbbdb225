#include "actors/network/tls/pinned_files.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <tuple>
#include <utility>

#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

#include "absl/strings/str_cat.h"
#include "actors/network/tls/certificates.h"
#include "actors/network/tls/pem_files.h"
#include "storage/try.h"

namespace troupe {
namespace {

absl::StatusOr<std::string> read_pem_file(const std::string& path) {
  std::string content;
  if (path.empty()) return content;
  std::ifstream file(path, std::ios::binary);
  if (!file) return absl::ErrnoToStatus(errno, path);
  for (char piece[4096]; file.read(piece, sizeof piece).gcount() > 0;) {
    content.append(piece, file.gcount());
    if (content.size() > max_pem_file_size)
      return absl::InvalidArgumentError(path + ": it is larger than 16 MiB");
  }
  return content;
}

using owned_context = std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)>;

owned_context empty_context() { return {::SSL_CTX_new(::TLS_method()), ::SSL_CTX_free}; }

// Whether CAF can load these files. It does not check that the key belongs to the certificate.
bool loads_beside(const std::string& key, const std::string& certificate) {
  const auto context = empty_context();
  const bool loads =
      context && ::SSL_CTX_use_certificate_chain_file(context.get(), certificate.c_str()) == 1 &&
      ::SSL_CTX_use_PrivateKey_file(context.get(), key.c_str(), SSL_FILETYPE_PEM) == 1;
  ::ERR_clear_error();
  return loads;
}

// What `write` gives to its BIO. Empty if it fails.
std::string written_pem(const auto& write) {
  const std::unique_ptr<BIO, decltype(&::BIO_free)> pem(::BIO_new(::BIO_s_mem()), ::BIO_free);
  if (!pem || write(pem.get()) != 1) return {};
  char* bytes = nullptr;
  const auto size = BIO_get_mem_data(pem.get(), &bytes);
  return {bytes, static_cast<size_t>(size)};
}

using owned_key = std::unique_ptr<EVP_PKEY, decltype(&::EVP_PKEY_free)>;

// Empty if OpenSSL lacks the algorithm.
std::string generate_key(const char* algorithm, const char* curve) {
  const owned_key key(::EVP_PKEY_Q_keygen(nullptr, nullptr, algorithm, curve), ::EVP_PKEY_free);
  if (!key) return {};
  return written_pem([&](BIO* to) {
    return ::PEM_write_bio_PrivateKey(to, key.get(), nullptr, nullptr, 0, nullptr, nullptr);
  });
}

// OpenSSL loads no file without a CA, so this one stands for none: its key is discarded.
std::string generate_ca_of_nobody() {
  const owned_key key(EVP_EC_gen("P-256"), ::EVP_PKEY_free);
  const std::unique_ptr<X509, decltype(&::X509_free)> ca(::X509_new(), ::X509_free);
  if (!key || !ca) return {};
  ::X509_gmtime_adj(::X509_getm_notBefore(ca.get()), 0);
  ::X509_gmtime_adj(::X509_getm_notAfter(ca.get()), 0);
  ::X509_set_pubkey(ca.get(), key.get());
  ::X509_sign(ca.get(), key.get(), ::EVP_sha256());
  return written_pem([&](BIO* to) { return ::PEM_write_bio_X509(to, ca.get()); });
}

std::string trusted_cas_as_pem(SSL_CTX* context) {
  static const auto& nobody = *new std::string(generate_ca_of_nobody());
  std::string all;
  for (const X509* ca : trusted_cas(context))
    all += written_pem([ca](BIO* to) { return ::PEM_write_bio_X509_AUX(to, ca); });
  return all.empty() ? nobody : all;
}

}  // namespace

class pinned_files::memory_file {
 public:
  memory_file() = default;
  ~memory_file() {
    if (fd_ >= 0) ::close(fd_);
  }
  memory_file(const memory_file&) = delete;
  memory_file& operator=(const memory_file&) = delete;

  absl::Status create(std::string content) {
    content_ = std::move(content);
    if (fd_ >= 0) ::close(fd_);
    fd_ = ::memfd_create("troupe-tls", MFD_CLOEXEC);
    if (fd_ < 0 || ::write(fd_, content_.data(), content_.size()) != std::ssize(content_))
      return absl::ErrnoToStatus(errno, "cannot copy a TLS file to memory");
    return absl::OkStatus();
  }
  // Atomic. A reader that has opened the path already gets the old content.
  void replace_with(const memory_file& other) {
    ::dup3(other.fd_, fd_, O_CLOEXEC);
    content_ = other.content_;
  }
  std::string path() const { return absl::StrCat("/proc/self/fd/", fd_); }
  const std::string& content() const { return content_; }

 private:
  int fd_ = -1;
  std::string content_;
};

struct pinned_files::copies {
  auto contents() const {
    return std::tie(certificate.content(), key.content(), authorities.content());
  }

  memory_file certificate, key, authorities;
};

pinned_files::pinned_files(tls_files originals, std::string passphrase)
    : originals_(std::move(originals)), passphrase_(std::move(passphrase)) {}

pinned_files::~pinned_files() = default;

absl::StatusOr<std::unique_ptr<pinned_files>> pinned_files::load(tls_files originals,
                                                                 std::string passphrase) {
  std::unique_ptr<pinned_files> made(new pinned_files(std::move(originals), std::move(passphrase)));
  made->in_use_ = std::make_unique<copies>();
  TROUPE_TRY(made->copy_certificate(*made->in_use_));
  TROUPE_TRY(made->copy_authorities(*made->in_use_));
  TROUPE_TRY(made->fault_);
  return made;
}

tls_files pinned_files::paths_of(const copies& c) const {
  return {c.certificate.path(), c.key.path(),
          originals_.authorities.empty() ? "" : c.authorities.path()};
}

absl::Status pinned_files::copy_certificate(copies& to) {
  TROUPE_TRY_LET(auto certificate, read_pem_file(originals_.certificate));
  TROUPE_TRY_LET(auto key, read_pem_file(originals_.key));
  TROUPE_TRY(to.certificate.create(std::move(certificate)));
  TROUPE_TRY(to.key.create(std::move(key)));
  const auto context = empty_context();
  if (!context) return absl::ResourceExhaustedError("no memory for TLS");
  ::SSL_CTX_set_default_passwd_cb_userdata(context.get(), passphrase_.data());
  return load_own_certificate(context.get(), paths_of(to), originals_);
}

// A fault of the original goes to `fault_`. After an error, `to` cannot be used.
absl::Status pinned_files::copy_authorities(copies& to) {
  const auto original = read_pem_file(originals_.authorities);
  if (absl::IsResourceExhausted(original.status())) return original.status();
  fault_.Update(original.status());
  TROUPE_TRY(to.authorities.create(original.value_or("")));
  const auto context = empty_context();
  if (!context) return absl::ResourceExhaustedError("no memory for TLS");
  auto loaded = load_authorities(context.get(), paths_of(to), originals_);
  if (absl::IsResourceExhausted(loaded)) return loaded;
  fault_.Update(loaded);
  return loaded.ok() ? loaded : to.authorities.create(trusted_cas_as_pem(context.get()));
}

// OpenSSL compares a key only with a certificate of the same algorithm. So one of three algorithms
// loads beside both certificates.
absl::StatusOr<std::unique_ptr<pinned_files::memory_file>> pinned_files::make_placeholder_key(
    const copies& next) {
  for (const char* algorithm : {"ED448", "ED25519", "EC"}) {
    auto key = std::make_unique<memory_file>();
    TROUPE_TRY(key->create(generate_key(algorithm, "P-256")));
    if (loads_beside(key->path(), in_use_->certificate.path()) &&
        loads_beside(key->path(), next.certificate.path()))
      return key;
  }
  return absl::FailedPreconditionError("OpenSSL cannot generate a key of another algorithm");
}

// Compares contents and not times: a renewal fails handshakes, so a touched file must not cause
// one.
absl::StatusOr<bool> pinned_files::prepare_renewal() {
  const auto is_like = [](const std::string& path, const memory_file& copy) {
    const auto content = read_pem_file(path);
    return content.ok() && *content == copy.content();
  };
  fault_ = absl::OkStatus();
  if (is_like(originals_.certificate, in_use_->certificate) &&
      is_like(originals_.key, in_use_->key) &&
      is_like(originals_.authorities, in_use_->authorities))
    return false;
  auto next = std::make_unique<copies>();
  fault_ = copy_certificate(*next);
  if (!fault_.ok()) {
    TROUPE_TRY(next->certificate.create(in_use_->certificate.content()));
    TROUPE_TRY(next->key.create(in_use_->key.content()));
  }
  TROUPE_TRY(copy_authorities(*next));
  if (next->contents() == in_use_->contents()) return false;
  if (next->key.content() != in_use_->key.content()) {
    TROUPE_TRY_LET(placeholder_key_, make_placeholder_key(*next));
  }
  renewed_ = std::move(next);
  return true;
}

void pinned_files::begin_renewal() {
  if (placeholder_key_) in_use_->key.replace_with(*placeholder_key_);
  in_use_->certificate.replace_with(renewed_->certificate);
  in_use_->authorities.replace_with(renewed_->authorities);
}

void pinned_files::finish_renewal() {
  in_use_->key.replace_with(renewed_->key);
  renewed_.reset();
  placeholder_key_.reset();
}

}  // namespace troupe
