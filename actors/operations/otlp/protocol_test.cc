#include "actors/operations/otlp/protocol.h"

#include <gtest/gtest.h>

namespace troupe::otlp {
namespace {

std::string parsed(const std::string& url) {
  const auto e = parse_endpoint(url);
  if (!e) return "refused";
  return e->host + " " + std::to_string(e->port) + " " + e->host_header + " " + e->path;
}

TEST(otlp, an_endpoint_may_have_any_ipv6_address) {
  EXPECT_EQ(parsed("http://[2001:DB8::a]:4318"), "2001:DB8::a 4318 [2001:DB8::a]:4318 /v1/traces");
  EXPECT_EQ(parsed("https://[::ffff:127.0.0.1]/x"), "::ffff:127.0.0.1 443 [::ffff:127.0.0.1] /x");
  EXPECT_EQ(parsed("http://[fe80::1%25eth0]/"), "fe80::1%eth0 80 [fe80::1] /v1/traces");
  EXPECT_EQ(parsed("http://collector:1"), "collector 1 collector:1 /v1/traces");
  for (const char* url : {"http://[:::]", "http://::1", "http://a:0", "http://a:65536", "a:1"})
    EXPECT_EQ(parsed(url), "refused") << url;
}

TEST(otlp, only_four_statuses_are_retried) {
  std::vector<int> retried;
  for (int status = 100; status < 600; ++status)
    if (outcome_of(status, "1", "", {}).retryable) retried.push_back(status);
  EXPECT_EQ(retried, (std::vector{429, 502, 503, 504}));
}

TEST(otlp, retry_after_is_seconds_or_a_date_and_is_bounded) {
  const auto delay = [](const char* header) {
    return outcome_of(429, header, "", absl::UnixEpoch() + absl::Seconds(10)).retry_after.count();
  };
  EXPECT_EQ(delay("7"), 7);
  EXPECT_EQ(delay("Thu, 01 Jan 1970 00:01:00 GMT"), 50);
  EXPECT_EQ(delay("99999999999"), max_retry_after.count());
  for (const char* header : {"", "soon", "-1", "Thu, 01 Jan 1970 00:00:00 GMT"})
    EXPECT_EQ(delay(header), 0) << header;
}

TEST(otlp, rejected_spans_are_reported_and_not_retried) {
  const auto result = outcome_of(
      200, "", R"({"partialSuccess":{"rejectedSpans":"5","errorMessage":"over\nquota"}})", {});
  EXPECT_EQ(result.problem, "the collector rejected 5: over\\nquota");
  EXPECT_FALSE(result.retryable);
  EXPECT_EQ(outcome_of(200, "", R"({"partialSuccess":{"rejectedSpans":2}})", {}).problem,
            "the collector rejected 2");
  for (const char* body : {"", "{}", "[1]", "{", R"({"partialSuccess":3})",
                           R"({"partialSuccess":{"rejectedSpans":"0"}})"})
    EXPECT_EQ(outcome_of(200, "", body, {}).problem, "") << body;
}

}  // namespace
}  // namespace troupe::otlp
