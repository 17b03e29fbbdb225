#include "tools/node/expiry_warnings.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"

namespace troupe::tools {

std::optional<std::string> expiry_warnings::due(const certificate_expiry& expiry,
                                                std::chrono::sys_seconds now) {
  const auto left = std::chrono::floor<std::chrono::days>(expiry.at - now);
  if (left >= std::chrono::days(30)) return std::nullopt;
  const std::pair state(expiry.at, left);
  if (std::exchange(warned_[expiry.flag], state) == state) return std::nullopt;
  const auto at = absl::FromUnixSeconds(expiry.at.time_since_epoch().count());
  return absl::StrCat("--", expiry.flag, ": ",
                      expiry.at < now ? "a certificate expired at " : "a certificate expires at ",
                      absl::FormatTime("%F %T UTC", at, absl::UTCTimeZone()),
                      "; new connections that need it fail after that. Replace the file; no "
                      "restart is needed");
}

}  // namespace troupe::tools
