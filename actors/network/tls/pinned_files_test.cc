#include "actors/network/tls/pinned_files.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>
#include <openssl/err.h>
#include <openssl/ssl.h>

#include "absl/strings/match.h"
#include "actors/network/tls/test_certificates.h"

namespace troupe {
namespace {

// Reads the files one after the other, as CAF's OpenSSL module does.
class pem_reader {
 public:
  explicit pem_reader(tls_files files) : files_(std::move(files)) {
    EXPECT_EQ(SSL_CTX_use_certificate_chain_file(context_.get(), files_.certificate.c_str()), 1);
  }
  ~pem_reader() { ERR_clear_error(); }

  bool loads_key() {
    return SSL_CTX_use_PrivateKey_file(context_.get(), files_.key.c_str(), SSL_FILETYPE_PEM) == 1;
  }

 private:
  tls_files files_;
  std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context_{SSL_CTX_new(TLS_method()),
                                                             SSL_CTX_free};
};

class pinned_files_test : public testing::Test {
 protected:
  bool serves(const std::string& host) const {
    const auto loaded = tls_settings::load(pinned_->paths());
    return loaded.ok() && (*loaded)->own_fault(host).empty();
  }

  const std::string stem_ = testing::TempDir() + "/pinned";
  test_authority authority_{stem_ + "-ca.crt"};
  const tls_files originals_ = authority_.issue(stem_, {.hosts = {"old"}});
  std::unique_ptr<pinned_files> pinned_ = pinned_files::load(originals_, "").value();
};

TEST_F(pinned_files_test, a_reader_can_load_the_files_at_each_step_of_a_renewal) {
  EXPECT_FALSE(pinned_->prepare_renewal().value());
  for (const bool rsa : {false, true, true}) {
    pem_reader before(pinned_->paths());
    authority_.issue(stem_, {.hosts = {"new"}, .rsa = rsa});
    ASSERT_TRUE(pinned_->prepare_renewal().value());
    pinned_->begin_renewal();
    pem_reader early(pinned_->paths()), late(pinned_->paths());
    EXPECT_TRUE(before.loads_key());
    EXPECT_TRUE(early.loads_key());
    pinned_->finish_renewal();
    EXPECT_TRUE(late.loads_key());
    EXPECT_TRUE(serves("new"));
    EXPECT_FALSE(pinned_->prepare_renewal().value());
  }
}

TEST_F(pinned_files_test, the_certificate_stays_until_the_originals_are_usable_again) {
  const auto renewed = authority_.issue(stem_ + "-renewed", {.hosts = {"new"}});
  const auto expect_refusal = [&](const std::string& file) {
    EXPECT_FALSE(pinned_->prepare_renewal().value());
    EXPECT_TRUE(absl::StartsWith(pinned_->fault().message(), file)) << file;
    EXPECT_TRUE(serves("old"));
  };
  std::filesystem::remove(originals_.certificate);
  expect_refusal(originals_.certificate);
  std::ofstream(originals_.certificate) << "-----BEGIN CERT";
  expect_refusal(originals_.certificate);
  std::filesystem::rename(renewed.certificate, originals_.certificate);
  expect_refusal(originals_.key);
  std::filesystem::rename(renewed.key, originals_.key);
  ASSERT_TRUE(pinned_->prepare_renewal().value());
  pinned_->begin_renewal();
  pinned_->finish_renewal();
  EXPECT_TRUE(serves("new"));
}

TEST_F(pinned_files_test, only_the_intact_cas_of_the_file_count_though_the_key_is_gone) {
  const auto serves_after_renewal = [&] {
    EXPECT_TRUE(pinned_->prepare_renewal().value());
    pinned_->begin_renewal();
    pinned_->finish_renewal();
    EXPECT_FALSE(pinned_->prepare_renewal().value());
    EXPECT_TRUE(tls_settings::load(pinned_->paths()).ok()) << "CAF would abort";
    return serves("old");
  };
  std::filesystem::remove(originals_.key);
  std::filesystem::rename(originals_.authorities, stem_ + "-moved");
  EXPECT_FALSE(serves_after_renewal());
  std::filesystem::rename(stem_ + "-moved", originals_.authorities);
  std::ofstream(originals_.authorities, std::ios::app) << "-----BEGIN CERTIFICATE-----\nMIIB\n";
  EXPECT_TRUE(serves_after_renewal());
}

}  // namespace
}  // namespace troupe
