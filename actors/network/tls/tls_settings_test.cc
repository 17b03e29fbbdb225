// Files that are wrong, and files that change.
#include <fstream>

#include <openssl/pem.h>

#include "actors/network/tls/tls_fixture.h"

namespace troupe {
namespace {

class tls_settings_test : public tls_test {
 protected:
  void write(const std::string& file, const std::string& text) const {
    std::ofstream(file, std::ios::trunc) << text;
  }

  static std::string refusal(const tls_files& files) {
    const auto loaded = tls_settings::load(files);
    EXPECT_EQ(loaded.status().code(), absl::StatusCode::kInvalidArgument);
    return std::string(loaded.status().message());
  }
};

TEST_F(tls_settings_test, a_refusal_names_the_file_and_the_reason) {
  const auto none = path("none");
  const auto text = path("text");
  const auto& good = server_files_;
  write(text, "not PEM\n");
  EXPECT_EQ(refusal({none, good.key, good.authorities}), none + ": No such file or directory");
  EXPECT_EQ(refusal({good.certificate, none, good.authorities}),
            none + ": No such file or directory");
  EXPECT_EQ(refusal({good.certificate, good.key, none}), none + ": No such file or directory");
  for (const auto& [why, file] : {std::pair(refusal({text, good.key, good.authorities}), text),
                                  {refusal({good.key, good.key, good.authorities}), good.key},
                                  {refusal({good.certificate, good.key, text}), text}})
    EXPECT_TRUE(why.starts_with(file + ": it has no usable certificate in PEM (")) << why;
  const auto why = refusal({good.certificate, text, good.authorities});
  EXPECT_TRUE(why.starts_with(text + ": it has no usable private key in PEM (")) << why;
  EXPECT_EQ(refusal({good.certificate, "", good.authorities}),
            "a TLS certificate and its key go together: one is missing");
}

TEST_F(tls_settings_test, a_key_fits_its_certificate) {
  const auto rsa = authority_.issue(path("rsa"), {.rsa = true});
  for (const auto& other : {client_files_, rsa})
    EXPECT_EQ(refusal({server_files_.certificate, other.key, other.authorities}),
              other.key + ": the key does not match the certificate " + server_files_.certificate);
  meet(client_files_, rsa, "localhost");
  EXPECT_TRUE(client_.session->established());
}

TEST_F(tls_settings_test, nobody_is_asked_for_a_passphrase) {
  auto* in = ::BIO_new_file(server_files_.key.c_str(), "r");
  auto* key = ::PEM_read_bio_PrivateKey(in, nullptr, nullptr, nullptr);
  ::BIO_free(in);
  const auto secret = path("secret.key");
  std::string phrase = "phrase";
  for (auto* write : {&::PEM_write_bio_PrivateKey, &::PEM_write_bio_PrivateKey_traditional}) {
    auto* out = ::BIO_new_file(secret.c_str(), "w");
    EXPECT_EQ(write(out, key, ::EVP_aes_128_cbc(), nullptr, 0, nullptr, phrase.data()), 1);
    ::BIO_free(out);
    EXPECT_EQ(refusal({server_files_.certificate, secret, server_files_.authorities}),
              secret + ": it is encrypted with a passphrase");
  }
  ::EVP_PKEY_free(key);
}

TEST_F(tls_settings_test, new_files_are_for_new_sessions) {
  const auto client = load(client_files_);
  const auto server = load(server_files_);
  const auto meet_again = [&](const std::string& host) {
    client_ = {client->connect(host)};
    server_ = {server->accept()};
    talk(client_, server_);
    return client_.end.ok();
  };
  ASSERT_TRUE(meet_again("db1"));
  side old_client = std::move(client_);
  side old_server = std::move(server_);

  authority_.issue(path("db1"), {.hosts = {"db2"}});
  EXPECT_TRUE(meet_again("db1")) << "nobody has called refresh";
  EXPECT_TRUE(server->refresh().ok());
  EXPECT_FALSE(meet_again("db1"));
  EXPECT_TRUE(meet_again("db2"));

  old_client.say("still here");
  talk(old_client, old_server);
  EXPECT_EQ(text(old_server.plain), "still here");
}

TEST_F(tls_settings_test, expiry_is_the_earliest_of_each_file_in_use) {
  using std::chrono::hours;
  const auto hours_until = [](std::optional<std::chrono::sys_seconds> at) {
    return at ? std::chrono::round<hours>(*at - std::chrono::system_clock::now()).count() : -1;
  };
  const auto files = authority_.issue(path("own"), {.until = hours(9)});
  const auto settings = load(files);
  for (const auto& [file, left] : {std::pair(files.certificate, 3), {files.authorities, 5}}) {
    const auto more = authority_.issue(path("more"), {.until = hours(left)});
    std::ofstream(file, std::ios::app) << std::ifstream(more.certificate).rdbuf();
  }
  EXPECT_EQ(hours_until(settings->expiry().certificate), 9);
  EXPECT_EQ(hours_until(settings->expiry().authorities), 24);
  ASSERT_TRUE(settings->refresh().ok());
  EXPECT_EQ(hours_until(settings->expiry().certificate), 3);
  EXPECT_EQ(hours_until(settings->expiry().authorities), 5);
  EXPECT_FALSE(load({files.certificate, files.key, ""})->expiry().authorities);
  EXPECT_FALSE(load({"", "", files.authorities})->expiry().certificate);
}

TEST_F(tls_settings_test, the_own_certificate_is_checked_for_each_of_its_roles) {
  const auto expect = [&](const test_authority::wish& w, const char* as_peer,
                          const char* as_server) {
    const auto settings = load(authority_.issue(path("own"), w));
    EXPECT_EQ(settings->own_fault("localhost"), as_peer);
    EXPECT_EQ(settings->server_fault(), as_server);
  };
  const char* no_server = "it is not for TLS servers (its key usage must allow serverAuth)";
  expect({.usage = "serverAuth,clientAuth"}, "", "");
  expect({.usage = "serverAuth"}, "it is not for TLS clients (its key usage must allow clientAuth)",
         "");
  expect({.usage = "clientAuth"}, no_server, no_server);
  expect({.hosts = {"db7"}}, "it is for db7, not for localhost", "");
  expect({.until = std::chrono::hours(-1)}, "it has expired", "it has expired");
  expect({.from = std::chrono::hours(1)}, "it is not valid yet", "it is not valid yet");
}

TEST_F(tls_settings_test, a_shared_ca_is_found_among_others) {
  const auto other = test_authority(path("other.crt")).issue(path("app"));
  EXPECT_FALSE(load(server_files_)->shares_ca_with(*load(other)));
  std::ofstream(other.authorities, std::ios::app)
      << std::ifstream(server_files_.authorities).rdbuf();
  EXPECT_TRUE(load(server_files_)->shares_ca_with(*load(other)));
}

TEST_F(tls_settings_test, broken_new_files_leave_the_old_ones_in_use) {
  const auto server = load(server_files_);
  const auto still_serves = [&] {
    client_ = {load(client_files_)->connect("db1")};
    server_ = {server->accept()};
    talk(client_, server_);
    return client_.end.ok();
  };
  const auto key = server_files_.key;
  std::filesystem::rename(key, key + ".old");
  for (int i = 0; i < 2; ++i)
    EXPECT_EQ(server->refresh(), absl::InvalidArgumentError(key + ": No such file or directory"));
  EXPECT_TRUE(still_serves());
  write(key, "half a k");
  EXPECT_FALSE(server->refresh().ok());
  EXPECT_TRUE(still_serves());
  std::filesystem::rename(key + ".old", key);
  EXPECT_TRUE(server->refresh().ok());
  EXPECT_TRUE(still_serves());
}

}  // namespace
}  // namespace troupe
