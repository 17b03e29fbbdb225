#include "storage/refusal.h"

#include <algorithm>

#include <absl/strings/ascii.h>
#include <absl/strings/str_cat.h>

#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr size_t max_refusal_bytes = 1024;

}  // namespace

absl::Status refusal_in(const std::string& path, std::string_view content) {
  std::string why(content.substr(0, max_refusal_bytes));
  why.erase(std::ranges::find_if_not(why, absl::ascii_isprint), why.end());
  if (why.empty())
    why = "it is a copy or out of date; `ctl recover` makes a separate cluster of it";
  return absl::FailedPreconditionError(
      absl::StrCat(path, ": this data directory is refused for good: ", why));
}

absl::Status read_refusal(env& files, const std::string& dir) {
  auto from = files.open(dir + "/" + refusal_file, open_mode::reading);
  if (absl::IsNotFound(from.status())) return absl::OkStatus();
  TROUPE_TRY(from.status());
  TROUPE_TRY_LET(const auto content, (*from)->read(0, max_refusal_bytes));
  return refusal_in((*from)->path(), content);
}

}  // namespace troupe::storage
