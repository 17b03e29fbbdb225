// A trial finds what opening would refuse, and leaves every byte as it is.
#include "storage/offline/trial.h"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>

#include <gtest/gtest.h>

#include "storage/on_disk.h"
#include "storage/test_batches.h"

namespace troupe::storage {
namespace {

namespace fs = std::filesystem;

class trial_test : public testing::Test {
 protected:
  trial_test() { fs::remove_all(root_); }
  ~trial_test() override { fs::remove_all(root_); }

  // Makes the directory of node 7, with three batches in its log.
  void set_up() {
    const auto log = open_on_disk(dir_, node_id(7));
    ASSERT_TRUE(log.ok()) << log.status();
    for (int i = 0; i < 3; ++i)
      ASSERT_TRUE((*log)->append({{batch_after((*log)->tail(), leader_of(2), 2, 100)}}).ok());
    ASSERT_TRUE((*log)->sync().ok());
    ASSERT_TRUE(open_snapshots(dir_).ok());
  }

  std::map<std::string, std::string> content() const {
    std::map<std::string, std::string> all;
    if (!fs::exists(root_)) return all;
    for (const auto& entry : fs::recursive_directory_iterator(root_)) {
      std::ifstream file(entry.path(), std::ios::binary);
      all[entry.path()] =
          entry.is_directory() ? "" : std::string(std::istreambuf_iterator(file), {});
    }
    return all;
  }

  absl::Status tried(node_id node = node_id(7)) {
    const auto before = content();
    auto found = try_on_disk(dir_, node).status();
    EXPECT_TRUE(content() == before) << "the trial changed something";
    return found;
  }

  void overwrite(const std::string& name) const {
    std::ofstream(dir_ + "/" + name, std::ios::in) << std::string(8192, 'x');
  }

  const std::string root_ = testing::TempDir() + "/trial_test";
  const std::string dir_ = root_ + "/below/data";
};

TEST_F(trial_test, a_refused_directory_stays_refused_until_its_data_is_removed) {
  set_up();
  ASSERT_TRUE((*open_on_disk(dir_, node_id(7)))->refuse("it is a copy").ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(tried()));
  EXPECT_TRUE(std::string(tried().message()).ends_with("refused for good: it is a copy"));
  fs::resize_file(dir_ + "/REFUSED", 0);
  EXPECT_NE(tried().message().find("ctl recover"), std::string::npos) << "as on a full disk";
  for (const auto* name : {"identity", "vote", "log"}) fs::remove_all(dir_ + "/" + name);
  set_up();
  EXPECT_TRUE(tried().ok());
}

TEST_F(trial_test, a_directory_that_would_open_is_found_good) {
  EXPECT_EQ(tried(), absl::OkStatus()) << "a new one";
  set_up();
  EXPECT_EQ(tried(), absl::OkStatus()) << "one with a log";
  EXPECT_TRUE(open_on_disk(dir_, node_id(7)).ok());
}

TEST_F(trial_test, what_opening_refuses_is_refused_with_the_same_words) {
  set_up();
  EXPECT_EQ(tried(node_id(8)), open_on_disk(dir_, node_id(8)).status());
  {
    const auto in_use = open_on_disk(dir_, node_id(7));
    EXPECT_EQ(tried(), open_on_disk(dir_, node_id(7)).status());
  }
  overwrite("vote");
  EXPECT_EQ(tried().code(), absl::StatusCode::kDataLoss);
  EXPECT_EQ(tried(), open_on_disk(dir_, node_id(7)).status());
}

TEST_F(trial_test, snapshots_are_looked_at_beside_an_unfinished_one) {
  set_up();
  std::ofstream(dir_ + "/snapshots/1.part") << "half";
  ASSERT_EQ(tried(), absl::OkStatus());
  EXPECT_NE(*try_on_disk(dir_, node_id(7)), nullptr);
}

TEST_F(trial_test, a_place_for_no_directory_is_refused) {
  fs::create_directories(root_);
  std::ofstream(root_ + "/below") << "a file";
  EXPECT_FALSE(tried().ok());
}

TEST_F(trial_test, a_link_that_leads_nowhere_is_refused) {
  fs::create_directories(root_);
  fs::create_symlink(root_ + "/nowhere", root_ + "/below");
  EXPECT_FALSE(tried().ok());
  EXPECT_FALSE(fs::exists(root_ + "/nowhere"));
}

TEST_F(trial_test, a_log_does_not_take_the_room_that_it_must_leave) {
  const auto has_room = [&](byte_count left_free) {
    return open_on_shared_disk(dir_, node_id(7), sync_mode::never, left_free).value()->has_room();
  };
  EXPECT_TRUE(has_room(MiB(1)));
  EXPECT_FALSE(has_room(byte_count(fs::space(dir_).capacity)));
}

}  // namespace
}  // namespace troupe::storage
