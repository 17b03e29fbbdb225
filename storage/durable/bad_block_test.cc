// A log and a vote on a disk with a bad sector, where errors spread over a folio and differ between
// reads.
#include <string>

#include <gtest/gtest.h>

#include "storage/durable/log_repair_scene.h"
#include "storage/durable/restore_from.h"
#include "storage/env/files.h"

namespace troupe::storage {
namespace {

class bad_block_test : public log_repair_scene {
 protected:
  // Of the newest segment, which has two batches.
  static constexpr uint64_t end = start + (2 * step);

  bad_block_test() {
    files_.set_folio_size(8192);
    // Its batches are too large for the log to write zeros ahead.
    const auto newest = files_.open(path_of(3), open_mode::existing).value();
    EXPECT_TRUE(newest->truncate(8192).ok() && newest->sync().ok());
  }

  // As after a power cut: the note of the log's end is not synced.
  void lose_the_note() {
    storage_.reset();
    const auto votes = files_.open("data/vote", open_mode::existing).value();
    ASSERT_TRUE(votes->write(8192, std::string(72, '\0')).ok());
  }
  static bool is_upper_bound(const lost_entries& lost) {
    return lost.where.ends_with("upper bound");
  }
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

TEST_F(bad_block_test, any_bad_sector_of_the_log_or_the_vote_is_repaired_with_the_help_of_others) {
  lose_the_note();
  memory_env peer_disk(files_);
  const auto peer = open_on(peer_disk).value();
  for (const auto& path : {path_of(1), path_of(2), path_of(3), std::string("data/vote")}) {
    const auto size = read_file(peer_disk, path).value().size();
    for (uint64_t at = 0; at < size; at += memory_sector_size) {
      SCOPED_TRACE(path + " at " + std::to_string(at));
      memory_env copy(files_);
      ASSERT_TRUE(copy.spoil_sector(path, at));
      const auto log = open_on(copy).value();
      EXPECT_EQ(log->saved_vote(), (vote{leader_of(9), true}));
      EXPECT_EQ(restore_from(*log, *peer), absl::OkStatus());
      // Only the sector with the last mark hides the end, and then a leader must send the entries.
      const bool hides_end =
          path == path_of(3) && at < end && at + memory_sector_size > end - mark::size;
      EXPECT_EQ(log->lost().has_value(), hides_end);
      for (const auto& b : written_)
        if (hides_end && b->first_index() > log->tail().last.index) {
          EXPECT_TRUE(log->append({{b}}).ok());
        }
      EXPECT_EQ(log->read(log_index(1), MiB(1)).value().size(), written_.size());
      EXPECT_EQ(log->save_vote({leader_of(10), true}), absl::OkStatus());
      EXPECT_EQ(log->append({{batch_after(whole_, leader_of(10))}}), absl::OkStatus());
      EXPECT_EQ(log->sync(), absl::OkStatus());
      EXPECT_FALSE(log->lost());
    }
  }
}

TEST_F(bad_block_test, a_bad_sector_in_the_zeros_behind_the_log_takes_no_entry) {
  files_.set_folio_size(2048);  // it has the last batch and its mark, but not the header
  lose_the_note();
  ASSERT_TRUE(files_.spoil_sector(path_of(3), end + memory_sector_size));
  open();
  expect_all_entries();
  EXPECT_EQ(quarantined(), 0u);
}

TEST_F(bad_block_test, a_running_node_appends_over_a_bad_sector_behind_its_log) {
  ASSERT_TRUE(files_.spoil_sector(path_of(3), end + memory_sector_size));
  written_.push_back(batch_after(whole_, leader_of(9), 1, 500));
  add(written_.back());
  whole_ = storage_->tail();
  open();
  expect_all_entries();
}

TEST_F(bad_block_test, an_unreadable_end_is_no_torn_write_and_no_end_of_the_log) {
  for (int i = 0; i < 2; ++i) add(batch_after(storage_->tail(), leader_of(9), 1, 10));
  const auto acknowledged = storage_->tail().last;
  lose_the_note();
  ASSERT_TRUE(files_.spoil_sector(path_of(3), end + 200));
  EXPECT_TRUE(absl::IsDataLoss(try_open(/*cut_damage=*/false)));
  for (int starts = 0; starts < 2; ++starts) {
    open();
    ASSERT_TRUE(storage_->lost());
    EXPECT_GE(storage_->lost()->last, acknowledged);
    EXPECT_TRUE(is_upper_bound(*storage_->lost())) << storage_->lost()->where;
  }
}

TEST_F(bad_block_test, a_flaky_sector_and_a_power_cut_never_make_the_node_forget_an_entry) {
  lose_the_note();
  for (const auto& path : {path_of(2), path_of(3)}) {
    for (uint64_t at = 0; at < end + (path == path_of(3) ? 1024 : 0); at += memory_sector_size) {
      for (uint64_t call = 1; call <= 30; ++call) {
        SCOPED_TRACE(path + " at " + std::to_string(at) + ", call " + std::to_string(call));
        memory_env disk(files_);
        ASSERT_TRUE(disk.spoil_sector(path, at, sector_fault::flaky));
        // Each read moves the sector's phase on.
        for (uint64_t i = 0; i < 3 * call; ++i) read_file(disk, path).IgnoreError();
        disk.power_off_at(call);
        open_on(disk).IgnoreError();
        disk.crash(call);
        auto log = open_on(disk);
        for (int i = 0; i < 5 && absl::IsUnknown(log.status()); ++i) log = open_on(disk);
        ASSERT_TRUE(log.ok()) << log.status();
        const auto lost = (*log)->lost();
        EXPECT_GE(lost ? lost->last : (*log)->tail().last, whole_.last);
      }
    }
  }
}

// A sole voter has nobody else to ask.
TEST_F(bad_block_test, entries_of_a_block_that_is_readable_again_return_without_another_node) {
  storage_.reset();
  for (const auto& path : {path_of(1), path_of(2), path_of(3)}) {
    for (uint64_t at = 0; at < end; at += memory_sector_size) {
      for (uint64_t call = 0; call <= 30; ++call) {
        SCOPED_TRACE(path + " at " + std::to_string(at) + ", call " + std::to_string(call));
        memory_env disk(files_);
        ASSERT_TRUE(disk.spoil_sector(path, at));
        if (call != 0) disk.power_off_at(call);
        open_on(disk).IgnoreError();
        disk.crash(call);
        disk.mend_sectors([](const std::string&) { return true; });
        const auto log = open_on(disk).value();
        ASSERT_EQ(restore_from(*log, *log), absl::OkStatus());
        if (log->tail() == whole_) continue;
        // An upper bound names no batch to repair the log up to, but the batch is still there.
        ASSERT_TRUE(is_upper_bound(log->lost().value()));
        const auto kept = log->find({log->tail().last.index, {whole_.last}}, MiB(1)).value();
        ASSERT_FALSE(kept.empty());
        ASSERT_EQ(kept.back()->tail(), whole_);
      }
    }
  }
}

TEST_F(bad_block_test, a_flaky_header_takes_no_batch_before_a_corrupt_one) {
  storage_.reset();
  flip(path_of(1), start + (2 * step) + 100);
  int starts_with_the_header = 0;
  for (int reads = 0; reads < 200; ++reads) {
    memory_env disk(files_);
    ASSERT_TRUE(disk.spoil_sector(path_of(1), 0, sector_fault::flaky));
    for (int i = 0; i < reads; ++i) read_file(disk, path_of(1)).IgnoreError();
    const auto log = open_on(disk);
    if (!log.ok() || !(*log)->lost()->where.starts_with(path_of(1) + " at offset 6")) continue;
    ++starts_with_the_header;
    EXPECT_EQ((*log)->tail(), written_[1]->tail()) << "after " << reads << " reads";
  }
  EXPECT_GT(starts_with_the_header, 0);
}

TEST_F(bad_block_test, an_unreadable_header_is_not_reported_as_corrupt) {
  ASSERT_TRUE(files_.spoil_sector(path_of(2), 0));
  EXPECT_EQ(try_open(/*cut_damage=*/false),
            absl::DataLossError(path_of(2) + " at offset 0: the segment header cannot be read"));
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
