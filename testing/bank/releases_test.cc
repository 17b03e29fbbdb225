#include "testing/bank/releases.h"

#include <gtest/gtest.h>

#include "testing/bank/edits.h"
#include "testing/bank/expect_no_failure.h"

namespace troupe::sim {
namespace {

TEST(releases_test, a_bad_release_harms_only_its_node_and_no_life_takes_the_numbers_of_another) {
  expect_no_failure(program_releases, "--releases", 100, 50);
}

TEST(releases_test, no_release_changes_an_acknowledged_answer_unnoticed) {
  expect_no_failure(edited_releases, "--edits", 100, 20);
}

}  // namespace
}  // namespace troupe::sim
