#include "actors/replicated/retry_policy.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

std::optional<raft_errc> after_error(run_attempts& run, raft_errc code, retry_policy policy = {}) {
  const frames none;
  frames_view results = none;
  return run.on_outcome(policy, code, {}, results, 1);
}

TEST(retry_policy_test, a_full_disk_is_reported_unless_the_client_waits_for_space) {
  run_attempts run;
  EXPECT_EQ(after_error(run, raft_errc::read_only, {.waits_for_space = true}), std::nullopt);
  EXPECT_EQ(after_error(run, raft_errc::read_only), raft_errc::read_only);
}

TEST(retry_policy_test, no_refusal_is_reported_for_a_run_that_may_have_been_applied) {
  run_attempts run;
  EXPECT_EQ(after_error(run, raft_errc::outcome_unknown), std::nullopt);
  EXPECT_EQ(after_error(run, raft_errc::read_only), std::nullopt);
}

}  // namespace
}  // namespace troupe
