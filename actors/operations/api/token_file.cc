#include "actors/operations/api/token_file.h"

#include <algorithm>
#include <array>
#include <thread>
#include <utility>

#include <openssl/evp.h>
#include <openssl/sha.h>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "proto/check.h"
#include "proto/trace.h"
#include "storage/env/text_file.h"
#include "storage/try.h"

namespace troupe {
namespace {

std::string hash_of_token(absl::string_view token) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> hash{};
  // SHA256() would look for the algorithm at each call, under a lock.
  static const auto* const sha256 = ::EVP_MD_fetch(nullptr, "SHA256", nullptr);
  TROUPE_CHECK(::EVP_Digest(token.data(), token.size(), hash.data(), nullptr, sha256, nullptr) == 1,
               "OpenSSL has SHA-256");
  return {hash.begin(), hash.end()};
}

struct token_lines {
  std::set<std::string> hashes;
  absl::Status first_error;
};

absl::StatusOr<token_lines> read_tokens(const std::string& path) {
  constexpr size_t max_bytes = 64 << 10, min_token_bytes = 16;
  TROUPE_TRY_LET(const auto bytes, storage::read_bounded_file(path, max_bytes));
  if (bytes.size() > max_bytes) return absl::InvalidArgumentError("has more than 64 KiB");
  TROUPE_TRY_LET(const auto text, storage::decode_text(bytes));
  token_lines found;
  int number = 0;
  for (const auto line : absl::StrSplit(text, '\n')) {
    ++number;
    const auto token = storage::without_comment(line);
    if (token.size() >= min_token_bytes && std::ranges::all_of(token, absl::ascii_isgraph))
      found.hashes.insert(hash_of_token(token));
    else if (!token.empty())
      found.first_error.Update(absl::InvalidArgumentError(
          absl::StrCat("line ", number, ": a token has at least ", min_token_bytes,
                       " ASCII characters, and no space")));
  }
  return found;
}

}  // namespace

void token_file::refresh() {
  auto found = read_tokens(path_);
  if (!hashes_.empty() && (!found.ok() || !std::ranges::includes(found->hashes, hashes_))) {
    std::this_thread::sleep_for(storage::time_to_finish_writing);
    found = read_tokens(path_);
  }
  // A flood of connections must not lock the callers out.
  if (has_been_valid_ && absl::IsResourceExhausted(found.status())) return;
  const auto error = found.ok() ? found->first_error : found.status();
  has_been_valid_ |= error.ok();
  if (std::exchange(last_error_, error) != error && !error.ok() && has_been_valid_)
    TROUPE_EVENT(warn) << "api-token-file: " << error.message() << "; "
                       << (found.ok() ? "only the tokens of valid lines are accepted"
                                      : "no token is accepted");
  const bool is_usable = found.ok() && has_been_valid_;
  auto hashes = is_usable ? std::move(found->hashes) : std::set<std::string>();
  const std::lock_guard lock(mutex_);
  if (hashes != hashes_) {
    static std::atomic<uint64_t> versions = 0;
    TROUPE_EVENT(info) << "tokens of the API port: " << hashes.size();
    hashes_ = std::move(hashes);
    version_ = ++versions;
  }
  fault_ = is_usable ? "" : std::string(error.message());
}

std::string token_file::fault() const {
  const std::lock_guard lock(mutex_);
  return fault_;
}

bool token_file::empty() const {
  const std::lock_guard lock(mutex_);
  return hashes_.empty();
}

bool token_file::accepts(const std::string& authorization) const {
  constexpr absl::string_view scheme = "Bearer ";
  if (!absl::StartsWithIgnoreCase(authorization, scheme)) return false;
  const auto hash = hash_of_token(absl::StripAsciiWhitespace(authorization.substr(scheme.size())));
  // Each thread has a copy, so that requests share no lock.
  thread_local std::pair<uint64_t, std::set<std::string>> copy;
  if (copy.first != version_) {
    const std::lock_guard lock(mutex_);
    copy = {version_, hashes_};
  }
  return copy.second.contains(hash);
}

}  // namespace troupe
