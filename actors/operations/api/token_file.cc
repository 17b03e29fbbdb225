#include "actors/operations/api/token_file.h"

#include <algorithm>
#include <array>
#include <utility>

#include <openssl/sha.h>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "proto/trace.h"
#include "storage/env/text_file.h"
#include "storage/try.h"

namespace troupe {
namespace {

std::string hash_of_token(absl::string_view token) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> hash{};
  ::SHA256(reinterpret_cast<const unsigned char*>(token.data()), token.size(), hash.data());
  return {hash.begin(), hash.end()};
}

}  // namespace

absl::Status token_file::read() {
  constexpr size_t max_bytes = 64 << 10, min_token_bytes = 16;
  TROUPE_TRY_LET(const auto bytes, storage::read_bounded_file(path_, max_bytes));
  if (bytes.size() > max_bytes) return absl::InvalidArgumentError("has more than 64 KiB");
  TROUPE_TRY_LET(const auto text, storage::decode_text(bytes));
  std::set<std::string> found;
  int number = 0;
  for (const auto line : absl::StrSplit(text, '\n')) {
    ++number;
    const auto token = storage::trim_spaces(line);
    if (token.empty() || storage::is_comment(token)) continue;
    if (token.size() < min_token_bytes || !std::ranges::all_of(token, absl::ascii_isgraph))
      return absl::InvalidArgumentError(absl::StrCat("line ", number, ": a token has at least ",
                                                     min_token_bytes,
                                                     " ASCII characters, and no space"));
    found.insert(hash_of_token(token));
  }
  const std::lock_guard lock(mutex_);
  if (found != hashes_) TROUPE_EVENT(info) << "tokens of the API port: " << found.size();
  hashes_ = std::move(found);
  return absl::OkStatus();
}

void token_file::refresh() {
  const auto now = read();
  const bool is_new = std::exchange(last_refresh_, now) != now;
  const std::lock_guard lock(mutex_);
  if (!fault_.empty())
    fault_ = std::string(now.message());
  else if (is_new && !now.ok())
    TROUPE_EVENT(warn) << "api-token-file: " << now.message() << "; the earlier tokens stay valid";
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
  const std::lock_guard lock(mutex_);
  return hashes_.contains(hash);
}

}  // namespace troupe
