#include "tools/node/expiry_warnings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::tools {
namespace {

using namespace std::chrono_literals;
using std::chrono::days;
using testing::HasSubstr;
using testing::Optional;

constexpr std::chrono::sys_seconds not_after = std::chrono::sys_days(2030y / 1 / 31);

TEST(expiry_warnings_test, come_daily_in_the_last_30_days_and_at_the_expiry) {
  expiry_warnings warnings;
  int count = 0;
  for (auto now = not_after - days(90); now <= not_after; now += 1h)
    count += warnings.due({"tls_cert", not_after}, now).has_value();
  EXPECT_EQ(count, 30);
  EXPECT_THAT(warnings.due({"tls_cert", not_after}, not_after + 1s),
              Optional(HasSubstr("--tls_cert: a certificate expired at 2030-01-31 00:00:00 UTC")));
}

TEST(expiry_warnings_test, are_for_each_file_and_end_with_its_renewal) {
  expiry_warnings warnings;
  for (const auto* flag : {"tls_cert", "tls_ca"})
    EXPECT_THAT(warnings.due({flag, not_after}, not_after - 1h), Optional(HasSubstr("expires at")));
  EXPECT_FALSE(warnings.due({"tls_cert", not_after + days(365)}, not_after + 1s));
}

}  // namespace
}  // namespace troupe::tools
