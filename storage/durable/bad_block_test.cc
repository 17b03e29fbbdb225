// A block that cannot be read is repaired like a corrupt one.
#include <gtest/gtest.h>

#include "storage/durable/log_repair_scene.h"
#include "storage/durable/restore_from.h"
#include "storage/env/files.h"

namespace troupe::storage {
namespace {

class bad_block_test : public log_repair_scene {
 protected:
  void expect_all_entries() {
    EXPECT_EQ(storage_->saved_vote(), (vote{leader_of(9), true}));
    EXPECT_FALSE(storage_->lost());
    EXPECT_EQ(storage_->tail(), whole_);
    EXPECT_EQ(storage_->read(log_index(1), MiB(1)).value().size(), written_.size());
  }
  absl::Status scrub_all() {
    auto done = storage_->scrub(MiB(1));
    while (done.ok() && !*done) done = storage_->scrub(MiB(1));
    return done.status();
  }
};

TEST_F(bad_block_test, any_bad_sector_of_the_log_or_the_vote_is_repaired_with_the_help_of_a_peer) {
  storage_.reset();
  memory_env peer_disk(files_);
  const auto peer = open_on(peer_disk).value();
  for (const auto& path : {path_of(1), path_of(2), path_of(3), std::string("data/vote")}) {
    const auto size = read_file(peer_disk, path).value().size();
    for (uint64_t at = 0; at < size; at += memory_env::sector_size) {
      SCOPED_TRACE(path + " at " + std::to_string(at));
      storage_.reset();
      memory_env disk(files_);
      ASSERT_TRUE(disk.spoil_sector(path, at));
      auto opened = open_on(disk);
      ASSERT_TRUE(opened.ok()) << opened.status();
      storage_ = *std::move(opened);
      EXPECT_EQ(restore_from(*storage_, *peer), absl::OkStatus());
      expect_all_entries();
      EXPECT_EQ(storage_->append({{batch_after(whole_, leader_of(9))}}), absl::OkStatus());
      EXPECT_EQ(storage_->save_vote({leader_of(10), true}), absl::OkStatus());
      storage_.reset();
    }
  }
}

TEST_F(bad_block_test, a_running_node_writes_a_bad_header_and_a_bad_copy_of_its_vote_again) {
  ASSERT_TRUE(files_.spoil_sector(path_of(2), 0));
  ASSERT_TRUE(files_.spoil_sector("data/vote", 4096));
  EXPECT_EQ(scrub_all(), absl::OkStatus());
  EXPECT_FALSE(files_.has_bad_sectors());
  open();
  expect_all_entries();
}

TEST_F(bad_block_test, a_running_node_reports_a_bad_batch_as_corrupt) {
  ASSERT_TRUE(files_.spoil_sector(path_of(2), start));
  EXPECT_TRUE(absl::IsDataLoss(scrub_all()));
  open();
  expect_cut_to(3);
}

TEST_F(bad_block_test, nothing_is_cut_while_the_disk_reads_no_byte_of_a_segment) {
  files_.set_read_fault([](std::string_view call, const std::string& path) {
    return call == "read" && path == path_of(2) ? absl::UnknownError("error") : absl::OkStatus();
  });
  EXPECT_TRUE(absl::IsUnknown(try_open()));
  files_.set_read_fault(nullptr);
  open();
  expect_all_entries();
}

}  // namespace
}  // namespace troupe::storage
