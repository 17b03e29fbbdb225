#include "actors/operations/service/detached_call.h"

#include <chrono>
#include <cstdlib>
#include <optional>

#include <gtest/gtest.h>

namespace troupe::service {
namespace {

constexpr int code_of_program = 7, code_of_destructor = 8;

struct global_object {
  ~global_object() { std::_Exit(code_of_destructor); }
};

[[noreturn]] void exit_after_stop(bool call_returns) {
  static const global_object used_by_call;
  std::optional<detached_call> call(std::in_place);
  detached_call::guard_exit();
  if (call_returns) call.reset();
  std::exit(code_of_program);  // NOLINT(concurrency-mt-unsafe): the child has one thread
}

TEST(detached_call_test, an_exit_destroys_static_objects_only_if_no_call_runs) {
  EXPECT_EXIT(exit_after_stop(false), testing::ExitedWithCode(code_of_program), "");
  EXPECT_EXIT(exit_after_stop(true), testing::ExitedWithCode(code_of_destructor), "");
}

TEST(detached_call_test, the_wait_for_a_call_has_a_deadline) {
  std::optional<detached_call> call(std::in_place);
  EXPECT_FALSE(detached_call::have_all_ended(std::chrono::milliseconds(1)));
  call.reset();
  EXPECT_TRUE(detached_call::have_all_ended(std::chrono::milliseconds(1)));
}

}  // namespace
}  // namespace troupe::service
