#include "actors/network/tls/secrets.h"

#include <algorithm>
#include <array>
#include <memory>
#include <set>

#include <openssl/hmac.h>
#include <openssl/sha.h>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "proto/check.h"
#include "storage/env/text_file.h"
#include "storage/try.h"

namespace troupe {
namespace {

// Whoever records a handshake can test guesses at any speed, so a password is no secret.
bool is_strong_secret(absl::string_view text) {
  constexpr size_t min_characters = 32, min_different_characters = 8;
  return text.size() >= min_characters && std::ranges::all_of(text, absl::ascii_isgraph) &&
         std::set(text.begin(), text.end()).size() >= min_different_characters;
}

const unsigned char* bytes_of(absl::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

std::string derive_from_secret(absl::string_view secret, absl::string_view label) {
  std::array<unsigned char, SHA384_DIGEST_LENGTH> mac{};
  const auto* done = ::HMAC(::EVP_sha384(), secret.data(), static_cast<int>(secret.size()),
                            bytes_of(label), label.size(), mac.data(), nullptr);
  TROUPE_CHECK(done != nullptr, "OpenSSL has no HMAC-SHA-384");
  return {mac.begin(), mac.end()};
}

// All releases must derive the same.
shared_secret secret_of(absl::string_view text) {
  constexpr size_t id_bytes = 16;
  return {
      absl::BytesToHexString(derive_from_secret(text, "troupe psk identity").substr(0, id_bytes)),
      derive_from_secret(text, "troupe psk key")};
}

absl::Status read_secret_lines(const std::string& path, std::vector<shared_secret>& into) {
  // A failed connection is tried again with each secret.
  constexpr size_t max_bytes = 64 << 10, max_secrets = 64;
  TROUPE_TRY_LET(const auto bytes, storage::read_bounded_file(path, max_bytes));
  if (bytes.size() > max_bytes) return absl::InvalidArgumentError("has more than 64 KiB");
  TROUPE_TRY_LET(const auto text, storage::decode_text(bytes));
  absl::Status first_fault;
  int number = 0;
  for (const auto line : absl::StrSplit(text, '\n')) {
    ++number;
    const auto secret = storage::without_comment(line);
    if (secret.empty()) continue;
    if (into.size() == max_secrets) return absl::InvalidArgumentError("has more than 64 secrets");
    if (is_strong_secret(secret))
      into.push_back(secret_of(secret));
    else
      first_fault.Update(absl::InvalidArgumentError(
          absl::StrCat("line ", number,
                       ": a secret has at least 32 random ASCII characters, and no space; make one "
                       "with `openssl rand -hex 32`")));
  }
  if (into.empty())
    first_fault.Update(
        absl::InvalidArgumentError("has no secret; make one with `openssl rand -hex 32`"));
  return first_fault;
}

}  // namespace

absl::Status read_secrets(const std::string& path, std::vector<shared_secret>& into) {
  if (path.empty()) return absl::OkStatus();
  auto read = read_secret_lines(path, into);
  if (read.ok() || absl::IsResourceExhausted(read)) return read;
  return absl::InvalidArgumentError(absl::StrCat(path, ": ", read.message()));
}

SSL_SESSION* new_secret_session(SSL* connection, const shared_secret& secret) {
  constexpr std::array<unsigned char, 2> code_of_cipher_suite{0x13, 0x02};
  const auto* cipher = ::SSL_CIPHER_find(connection, code_of_cipher_suite.data());
  std::unique_ptr<SSL_SESSION, decltype(&::SSL_SESSION_free)> made(::SSL_SESSION_new(),
                                                                   &::SSL_SESSION_free);
  auto* s = made.get();
  const bool is_whole =
      s != nullptr && cipher != nullptr && ::SSL_SESSION_set_cipher(s, cipher) == 1 &&
      ::SSL_SESSION_set_protocol_version(s, TLS1_3_VERSION) == 1 &&
      ::SSL_SESSION_set1_master_key(s, bytes_of(secret.key), secret.key.size()) == 1 &&
      ::SSL_SESSION_set1_id_context(s, session_id_context, sizeof session_id_context) == 1;
  return is_whole ? made.release() : nullptr;
}

}  // namespace troupe
