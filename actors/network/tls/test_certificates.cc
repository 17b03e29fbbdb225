#include "actors/network/tls/test_certificates.h"

#include <cstdio>
#include <random>
#include <utility>

#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>
#include <openssl/x509v3.h>

#include "proto/check.h"

namespace troupe {
namespace {

template <class Write>
void replace_file(const std::string& path, Write write) {
  const auto fresh = path + ".new";
  std::FILE* f = std::fopen(fresh.c_str(), "w");
  TROUPE_CHECK(f != nullptr, "a test can write its certificates");
  const bool written = write(f) == 1;
  TROUPE_CHECK(std::fclose(f) == 0 && written, "a test can write its certificates");
  TROUPE_CHECK(std::rename(fresh.c_str(), path.c_str()) == 0, "a test can replace a file");
}

// As OpenSSL's configuration has it: "DNS:db1,IP:10.0.0.1".
std::string alternative_names(const std::vector<std::string>& hosts) {
  std::string all;
  for (const auto& host : hosts) {
    auto* ip = ::a2i_IPADDRESS(host.c_str());
    all += (all.empty() ? "" : ",") + std::string(ip != nullptr ? "IP:" : "DNS:") + host;
    ::ASN1_OCTET_STRING_free(ip);
  }
  return all;
}

}  // namespace

test_authority::test_authority(std::string file, const std::string& name)
    : file_(std::move(file)),
      key_(EVP_EC_gen("P-256"), &::EVP_PKEY_free),
      own_(nullptr, &::X509_free) {
  own_ = sign(key_.get(), name, {.from = std::chrono::hours(-1000)},
              {{NID_basic_constraints, "critical,CA:TRUE"},
               {NID_key_usage, "critical,keyCertSign"},
               {NID_subject_key_identifier, "hash"}});
  replace_file(file_, [&](std::FILE* f) { return ::PEM_write_X509(f, own_.get()); });
}

tls_files test_authority::issue(const std::string& stem, const wish& w) const {
  const key k(w.rsa ? EVP_RSA_gen(2048) : EVP_EC_gen("P-256"), &::EVP_PKEY_free);
  std::vector<std::pair<int, std::string>> extensions = {{NID_authority_key_identifier, "keyid"}};
  if (!w.hosts.empty()) extensions.emplace_back(NID_subject_alt_name, alternative_names(w.hosts));
  if (!w.usage.empty()) extensions.emplace_back(NID_ext_key_usage, w.usage);
  const auto name = w.common.empty() && !w.hosts.empty() ? w.hosts.front() : w.common;
  const auto signed_one = sign(k.get(), name, w, extensions);
  tls_files files{stem + ".crt", stem + ".key", file_};
  replace_file(files.certificate,
               [&](std::FILE* f) { return ::PEM_write_X509(f, signed_one.get()); });
  replace_file(files.key, [&](std::FILE* f) {
    return ::PEM_write_PrivateKey(f, k.get(), nullptr, nullptr, 0, nullptr, nullptr);
  });
  return files;
}

test_authority::certificate test_authority::sign(
    EVP_PKEY* owner, const std::string& name, const wish& w,
    const std::vector<std::pair<int, std::string>>& extensions) const {
  certificate made(::X509_new(), &::X509_free);
  auto* c = made.get();
  ::X509_set_version(c, X509_VERSION_3);
  ::ASN1_INTEGER_set_uint64(::X509_get_serialNumber(c), std::random_device()());
  ::X509_gmtime_adj(::X509_getm_notBefore(c), std::chrono::seconds(w.from).count());
  ::X509_gmtime_adj(::X509_getm_notAfter(c), std::chrono::seconds(w.until).count());
  ::X509_set_pubkey(c, owner);
  ::X509_NAME_add_entry_by_txt(::X509_get_subject_name(c), "CN", MBSTRING_UTF8,
                               reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0);
  // An authority signs its own certificate first.
  ::X509_set_issuer_name(c, ::X509_get_subject_name(own_ ? own_.get() : c));
  X509V3_CTX context{};
  ::X509V3_set_ctx(&context, own_.get(), made.get(), nullptr, nullptr, 0);
  for (const auto& [kind, value] : extensions) {
    auto* extension = ::X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str());
    TROUPE_CHECK(extension != nullptr, "the test's certificate makes sense");
    ::X509_add_ext(c, extension, -1);
    ::X509_EXTENSION_free(extension);
  }
  TROUPE_CHECK(::X509_sign(c, key_.get(), ::EVP_sha256()) > 0, "the test's certificate is signed");
  return made;
}

}  // namespace troupe
