#include <unistd.h>

#include <filesystem>
#include <mutex>
#include <set>
#include <string>
#include <thread>

#include <gtest/gtest.h>

#include "actors/network/certificate_watcher.h"
#include "actors/network/tls/test_certificates.h"
#include "actors/remote.h"
#include "actors/runtime/compat/version.h"
#include "caf/actor_system.hpp"
#include "caf/thread_hook.hpp"
#include "storage/memory_storage.h"

namespace troupe {
namespace {

std::set<pid_t> threads_of_process() {
  std::set<pid_t> ids;
  for (const auto& task : std::filesystem::directory_iterator("/proc/self/task"))
    ids.insert(std::stoi(task.path().filename()));
  return ids;
}

class recording_hook final : public caf::thread_hook {
 public:
  recording_hook(std::set<pid_t>* started, std::set<pid_t>* ended)
      : started_(started), ended_(ended) {}

  void init(caf::actor_system& /*system*/) override {}
#if TROUPE_CAF_1
  void thread_started(caf::thread_owner /*owner*/) override { record(*started_); }
#else
  void thread_started() override { record(*started_); }
#endif
  void thread_terminates() override { record(*ended_); }

 private:
  void record(std::set<pid_t>& ids) {
    const std::lock_guard lock(mutex_);
    ids.insert(::gettid());
  }

  std::mutex mutex_;
  std::set<pid_t>* started_;
  std::set<pid_t>* ended_;
};

class echo final : public machine {
 public:
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    for (const auto command : commands) results.add(command);
  }
  void query(std::string_view question, frames& results) override { results.add(question); }
};

// Returns the threads that the process had while a node ran.
std::set<pid_t> run_a_node(caf::actor_system_config& config) {
  const test_authority authority(testing::TempDir() + "/ca.crt");
  const auto tls = tls_settings::load(authority.issue(testing::TempDir() + "/node")).value();
  caf::actor_system system(config);
  spawn_certificate_watcher(system, tls);
  node_options o;
  o.storage = std::make_shared<storage::memory_storage>();
  o.machine = std::make_shared<echo>();
  o.resolve = remote_resolver(system, o.timing);
  o.genesis = core::membership::of_majority({{o.id, "127.0.0.1:1"}});
  const auto node = start_node(system, std::move(o)).value();
  EXPECT_EQ(node.wait(until::leader_known(), std::chrono::minutes(1)).get(), waited::ok);
  return threads_of_process();
}

TEST(thread_hooks_test, every_thread_runs_both_hooks_before_its_system_ends) {
  std::thread([] {}).join();  // a sanitizer starts its own thread with the first one
  const auto before = threads_of_process();
  std::set<pid_t> started, ended;
  caf::actor_system_config config;
  prepare_remote(config);
  config.add_thread_hook<recording_hook>(&started, &ended);
  for (const pid_t id : run_a_node(config))
    EXPECT_TRUE(before.contains(id) || (started.contains(id) && ended.contains(id))) << id;
}

}  // namespace
}  // namespace troupe
