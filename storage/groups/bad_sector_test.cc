// A host on a disk with a bad sector, where errors spread over a folio and differ between reads.
#include <cstdint>
#include <string>

#include <absl/strings/str_cat.h>
#include <gtest/gtest.h>

#include "storage/durable/restore_from.h"
#include "storage/groups/group_scene.h"
#include "storage/groups/journal_format.h"

namespace troupe::storage {
namespace {

class host_bad_sector_test : public group_scene {
 protected:
  static constexpr uint64_t entries = 6;
  static constexpr const char* segment = "host/groups/a/log/00000000000000000001.segment";

  host_bad_sector_test() {
    disk_->set_folio_size(4096);  // whole blocks of the journal, but one copy of its header
    start();
    log("a");
    EXPECT_TRUE(is_ok(host_->checkpoint()));
    save_vote("a", 3);
    for (uint64_t i = 0; i < entries; ++i) {
      append("a", 200);
      commit();
    }
  }

  // A flaky sector can fail a start, which a service manager then repeats.
  void start_and_open() {
    for (int attempt = 0; attempt < 5; ++attempt) {
      kill();
      if (try_start().ok() && host_->open("a", 77).ok()) return;
    }
    FAIL() << try_start();
  }

  // A crash leaves an entry without its note. After the next start, a bad sector must not hide it.
  void expect_a_start_to_note_entries(uint64_t free_bytes) {
    ASSERT_TRUE(is_ok(log("a").append({{batch_after(log("a").tail(), leader_of(1), 1, 20)}})));
    const auto last = log("a").tail().last;
    ASSERT_TRUE(is_ok(host_->checkpoint()));
    cut_power(1);
    disk_->set_capacity(disk_->used() + free_bytes);
    start();
    ASSERT_EQ(log("a").tail().last, last);
    ASSERT_EQ(host_->used().full, free_bytes == 0);
    cut_power(2);
    disk_->set_capacity(MiB(100).value);
    start();
    ASSERT_TRUE(is_ok(host_->checkpoint()));
    cut_power(3);
    ASSERT_TRUE(disk_->spoil_sector(segment, content(segment).size() - 60));
    start();
    EXPECT_EQ(log("a").lost().value().last, last);
  }
};

TEST_F(host_bad_sector_test, no_sector_of_the_journal_takes_an_acknowledged_write) {
  cut_power(1);
  const memory_env before(*disk_);
  for (const auto kind : {sector_fault::lasting, sector_fault::flaky}) {
    for (uint64_t at = 0; at < journal_header::ring + options_.journal.value; at += 512) {
      SCOPED_TRACE(absl::StrCat("at ", at, kind == sector_fault::flaky ? ", flaky" : ""));
      switch_to(before);
      ASSERT_TRUE(disk_->spoil_sector("host/journal", at, kind));
      // A start that is refused must not hide a later sector at which writes are lost.
      EXPECT_TRUE(is_ok(try_start()));
      if (!host_) continue;
      expect_group("a", vote_in(3), entries);
      append("a");
      commit();
      cut_power(at);
      start();
      expect_group("a", vote_in(3), entries + 1);
    }
  }
}

TEST_F(host_bad_sector_test, a_power_cut_during_the_repair_of_the_journal_takes_nothing) {
  cut_power(1);
  const memory_env before(*disk_);
  const uint64_t newest = content("host/journal").rfind("TROUPEJB");
  for (uint64_t at = newest - 2048; at <= newest + 2048; at += 512) {
    for (uint64_t call = 1; call <= 12; ++call) {
      SCOPED_TRACE(absl::StrCat("at ", at, ", call ", call));
      switch_to(before);
      ASSERT_TRUE(disk_->spoil_sector("host/journal", at));
      disk_->power_off_at(call);
      try_start().IgnoreError();
      cut_power(at + call);
      start();
      expect_group("a", vote_in(3), entries);
    }
  }
}

// The journal commits the note of the log's end with the entries, so a host needs no upper bound.
TEST_F(host_bad_sector_test, a_group_knows_how_far_its_log_went_whichever_sector_is_bad) {
  const auto last = log("a").tail().last;
  ASSERT_TRUE(is_ok(host_->checkpoint()));
  cut_power(1);
  const memory_env before(*disk_);
  const uint64_t size = content(segment).size();
  for (const auto kind : {sector_fault::lasting, sector_fault::flaky}) {
    for (uint64_t at = 4096; at < size; at += 512) {
      SCOPED_TRACE(absl::StrCat("at ", at, kind == sector_fault::flaky ? ", flaky" : ""));
      switch_to(before);
      ASSERT_TRUE(disk_->spoil_sector(segment, at, kind));
      start_and_open();
      const auto lost = log("a").lost();
      EXPECT_EQ(lost ? lost->last : log("a").tail().last, last);
      EXPECT_TRUE(is_ok(host_->checkpoint()));
    }
  }
}

TEST_F(host_bad_sector_test, a_group_gets_its_entries_back_when_their_block_is_readable_again) {
  const auto whole = log("a").tail();
  ASSERT_TRUE(is_ok(host_->checkpoint()));
  cut_power(1);
  const memory_env before(*disk_);
  const uint64_t size = content(segment).size();
  for (uint64_t at = 0; at < size; at += 512) {
    SCOPED_TRACE(absl::StrCat("at ", at));
    switch_to(before);
    ASSERT_TRUE(disk_->spoil_sector(segment, at));
    start_and_open();
    cut_power(2);
    disk_->mend_sectors([](const std::string&) { return true; });
    start();
    EXPECT_TRUE(is_ok(restore_from(log("a"), log("a"))));
    EXPECT_EQ(log("a").tail(), whole);
  }
}

TEST_F(host_bad_sector_test, entries_that_a_start_finds_beyond_the_note_are_noted_at_once) {
  expect_a_start_to_note_entries(/*free_bytes=*/MiB(100).value);
}

TEST_F(host_bad_sector_test, entries_beyond_the_note_are_noted_on_a_full_disk_too) {
  expect_a_start_to_note_entries(/*free_bytes=*/0);
}

TEST_F(host_bad_sector_test, unreadable_copies_are_an_error_that_may_pass) {
  kill();
  for (const char* path : {"host/journal", "host/host.identity"}) {
    for (const uint64_t at : {0, 4096}) ASSERT_TRUE(disk_->spoil_sector(path, at));
    EXPECT_TRUE(is_error(try_start(), absl::StatusCode::kUnknown, "no copy of")) << path;
    disk_->mend_sectors([](const std::string&) { return true; });
  }
  start();
  expect_group("a", vote_in(3), entries);
}

TEST_F(host_bad_sector_test, a_record_of_the_catalog_is_repaired_from_its_copy) {
  ASSERT_TRUE(is_ok(host_->put("a", "members")));
  kill();
  const memory_env before(*disk_);
  for (const uint64_t at : {0, 512, 4096, 8191}) {
    switch_to(before);
    ASSERT_TRUE(disk_->spoil_sector("host/catalog/a", at));
    start();
    EXPECT_EQ(host_->catalog().value().at("a"), "members") << at;
    EXPECT_TRUE(read_file(*disk_, "host/catalog/a").ok()) << at;
  }
}

}  // namespace
}  // namespace troupe::storage
