// The defaults of host_config, and what a program's own settings do to them.
#include <sstream>

#include <gtest/gtest.h>

#include "actors/member.h"
#include "actors/runtime/compat/actor.h"
#include "actors/runtime/compat/system.h"
#include "actors/runtime/loop_broker.h"
#include "caf/actor_system.hpp"

namespace troupe {
namespace {

bool is_tuned(caf::actor_system_config& config, const std::string& setting = "") {
  std::istringstream no_file;
  std::vector<std::string> words;
  if (!setting.empty()) words.push_back("--" + compat::setting(setting));
  EXPECT_FALSE(config.parse(words, no_file));
  caf::actor_system system(config);
  return runtime::runs_quick_actors_in_loop(system);
}

size_t number_in(const caf::actor_system_config& config, const char* setting) {
  return get_or(config, compat::setting(setting), size_t{0});
}

TEST(host_config_test, it_has_the_tuned_scheduler_with_as_many_threads_as_caf_would_start) {
  host_config config;
  EXPECT_TRUE(is_tuned(config));
  EXPECT_EQ(number_in(config, "scheduler.max-threads"), 0U);
  EXPECT_EQ(number_in(config, "scheduler.max-throughput"), 100U);
}

TEST(host_config_test, a_setting_of_the_user_wins) {
  host_config with_policy, with_throughput;
  EXPECT_FALSE(is_tuned(with_policy, "scheduler.policy=sharing"));
  EXPECT_TRUE(is_tuned(with_throughput, "scheduler.max-throughput=7"));
  EXPECT_EQ(number_in(with_throughput, "scheduler.max-throughput"), 7U);
}

TEST(host_config_test, a_scheduler_that_would_run_no_actor_is_refused) {
  for (const auto* name : {"scheduler.max-threads", "scheduler.max-throughput"}) {
    host_config config;
    caf::actor_system system(config);
    put(config.content, compat::setting(name), 0);
    EXPECT_EQ(check_prepared(system).message(), compat::setting(name) + ": must be above 0");
  }
}

TEST(host_config_test, a_config_of_the_program_itself_is_not_touched) {
  caf::actor_system_config own;
  prepare_remote(own);
  EXPECT_FALSE(is_tuned(own));
  EXPECT_EQ(number_in(own, "scheduler.max-throughput"), 0U);
}

}  // namespace
}  // namespace troupe
