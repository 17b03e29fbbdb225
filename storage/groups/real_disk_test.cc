// Groups on real files, with threads that write, commit and make checkpoints at the same time.
#include <atomic>
#include <filesystem>
#include <thread>

#include <absl/strings/str_cat.h>

#include "storage/groups/group_scene.h"
#include "storage/on_disk.h"

namespace troupe::storage {
namespace {

group_storage_options on_real_disk(const std::string& name) {
  auto options = tiny_host();
  options.dir = testing::TempDir() + name;
  options.journal = KiB(256);
  options.segment = KiB(16);
  std::filesystem::remove_all(options.dir);
  return options;
}

// Random calls, whose reads are compared with what was written; the first life is erased.
void work_on(const std::shared_ptr<group_storage>& host, uint64_t seed, crash_oracle& oracle) {
  const auto name = absl::StrCat("g", seed);
  SCOPED_TRACE("seed " + std::to_string(seed));
  for (int life = 0; life < 2; ++life) {
    ASSERT_TRUE(is_ok(host->erase(name)));
    ASSERT_TRUE(is_ok(host->put(name, "record")));
    oracle = {};
    script calls([&] { return committing_log::open(host, name); }, oracle, seed);
    ASSERT_TRUE(is_ok(calls.open()));
    ASSERT_TRUE(is_ok(calls.run(300)));
  }
  ASSERT_TRUE(is_ok(host->commit()));
  oracle.log_is_durable();
}

TEST(real_disk_test, writers_commits_and_checkpoints_run_beside_each_other) {
  trace_nothing();
  const auto options = on_real_disk("threads");
  auto host = open_groups_on_disk(options, sync_mode::never).value();
  std::vector<crash_oracle> oracles(4);
  std::atomic<size_t> working = oracles.size();
  std::vector<std::thread> threads;
  threads.reserve(oracles.size());
  for (size_t i = 0; i < oracles.size(); ++i)
    threads.emplace_back([&, i] {
      work_on(host, i, oracles[i]);
      --working;
    });
  for (; working != 0; std::this_thread::yield())
    EXPECT_TRUE(is_ok(host->wants_checkpoint() ? host->checkpoint() : host->probe()));
  for (auto& t : threads) t.join();

  // The copy is what a kill leaves.
  const auto killed = on_real_disk("threads-killed");
  std::filesystem::copy(options.dir, killed.dir, std::filesystem::copy_options::recursive);
  host.reset();
  for (const auto& where : {options, killed}) {
    host = open_groups_on_disk(where, sync_mode::never).value();
    EXPECT_EQ(host->catalog()->size(), oracles.size());
    for (size_t i = 0; i < oracles.size(); ++i)
      EXPECT_EQ(oracles[i].judge(*host->open(absl::StrCat("g", i), 1).value().log), "");
  }
}

TEST(real_disk_test, a_plain_node_opens_a_group_only_when_its_host_is_closed) {
  const auto options = on_real_disk("guards");
  const auto group = options.dir + "/groups/a", link = options.dir + "-link";
  auto host = open_groups_on_disk(options).value();
  ASSERT_TRUE(is_ok(host->open("a", 1)->log->save_vote(vote_in(2))));
  std::filesystem::remove(link);
  std::filesystem::create_directory_symlink(group, link);
  for (const auto& dir : {group, group + "/", link, options.dir + "/groups/new"})
    EXPECT_TRUE(is_error(open_on_disk(dir, options.host).status(),
                         absl::StatusCode::kFailedPrecondition, "in use by the host"));
  host.reset();
  EXPECT_EQ(open_on_disk(group, options.host).value()->saved_vote(), vote_in(2));
}

TEST(real_disk_test, an_open_group_holds_no_descriptor) {
  const auto descriptors = [] {
    return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {});
  };
  const auto host = open_groups_on_disk(on_real_disk("descriptors"), sync_mode::never).value();
  const auto before = descriptors();
  const auto files = host->open("a", 1).value();
  EXPECT_EQ(descriptors(), before);
}

}  // namespace
}  // namespace troupe::storage
