// What the journal promises to the groups: shared syncs, and no loss to power cuts, rot, full disks
// and groups that come back under an old name.
#include "storage/groups/journal.h"

#include <algorithm>

#include <absl/strings/str_cat.h>

#include "storage/groups/group_scene.h"
#include "storage/groups/journal_format.h"

namespace troupe::storage {
namespace {

constexpr char journal_path[] = "host/journal";

class journal_test : public group_scene {
 protected:
  // The offsets of both copies of the block that is `back` blocks before the newest.
  std::vector<uint64_t> copies_of_block(uint64_t back) {
    const auto bytes = content(journal_path);
    std::map<uint64_t, std::vector<uint64_t>> found;
    for (uint64_t at = journal_header::ring; at < bytes.size(); at += options_.page)
      if (const auto copy = decode_block_header(options_.salt, std::string_view(bytes).substr(at)))
        found[copy->header.sequence].push_back(at);
    return found.at(found.rbegin()->first - back);
  }

  // Two groups, whose votes and entries are only in the journal.
  void promise_in_journal() {
    start();
    log("a");
    log("b");
    ASSERT_TRUE(is_ok(host_->checkpoint()));
    for (uint64_t term = 1; term <= 3; ++term) {
      for (const char* name : {"a", "b"}) {
        save_vote(name, term);
        append(name, 300);
      }
      commit();
    }
  }
  void expect_promises() {
    for (const char* name : {"a", "b"}) expect_group(name, vote_in(3), 3);
  }
  void fill_disk() { disk_->set_capacity(disk_->used()); }
};

TEST_F(journal_test, votes_and_appends_of_64_groups_share_one_write_and_one_sync) {
  options_.journal = MiB(2);
  start();
  for (int i = 0; i < 64; ++i) log(absl::StrCat("g", i));
  commit();
  std::vector<std::string> calls;
  const auto note = [&](std::string_view call, const std::string& path) {
    calls.push_back(std::string(call) + " " + path);
    return absl::OkStatus();
  };
  disk_->set_fault(note);
  disk_->set_read_fault(note);
  for (const auto& [name, files] : open_) {
    save_vote(name, 5);
    append(name);
  }
  EXPECT_TRUE(calls.empty());
  commit();
  commit();
  EXPECT_EQ(calls, (std::vector<std::string>{"write host/journal", "sync host/journal"}));
  cut_power(1);
  start();
  for (int i = 0; i < 64; ++i) expect_group(absl::StrCat("g", i), vote_in(5), 1);
}

TEST_F(journal_test, a_recreated_group_gets_no_record_of_the_erased_one) {
  promise_in_journal();
  open_.erase("a");
  ASSERT_TRUE(is_ok(host_->erase("a")));
  log("a", 78);
  cut_power(1);
  start();
  EXPECT_EQ(log("a").incarnation(), 78u);
  expect_group("a", vote(), 0);
  expect_group("b", vote_in(3), 3);
}

TEST_F(journal_test, a_new_segment_gets_no_record_of_a_removed_one_with_its_name) {
  options_.journal = MiB(1);
  start();
  for (int i = 0; i < 4; ++i) append("a", 1500);
  ASSERT_TRUE(is_ok(log("a").truncate_after(log_index(1))));
  append("a", 2500);
  append("a", 400);
  commit();
  ASSERT_EQ(disk_->list("host/groups/a/log")->size(), 2u);
  cut_power(1);
  start();
  expect_group("a", vote(), 3);
}

TEST_F(journal_test, power_cuts_in_a_checkpoint_and_again_in_recovery_lose_nothing) {
  promise_in_journal();
  const memory_env before(*disk_);
  const auto checkpoint_until = [&](uint64_t call, uint64_t remains) {
    disk_->power_off_at(call);
    const bool done = try_start().ok() && host_->checkpoint().ok();
    cut_power(remains);
    return done;
  };
  bool first_done = false;
  for (uint64_t first = 1; !first_done && !HasFailure(); ++first) {
    bool second_done = false;
    for (uint64_t second = 1; !second_done && !HasFailure(); ++second) {
      SCOPED_TRACE(absl::StrCat("power cuts at calls ", first, " and ", second));
      switch_to(before);
      first_done = checkpoint_until(first, 100 * first + second);
      second_done = checkpoint_until(second, first + 100 * second);
      start();
      expect_promises();
    }
  }
}

TEST_F(journal_test, a_checkpoint_leaves_no_later_write_without_the_earlier_ones) {
  promise_in_journal();
  const memory_env before(*disk_);
  for (uint64_t call = 1; call <= 20; ++call) {
    SCOPED_TRACE(absl::StrCat("power cut at call ", call));
    switch_to(before);
    start();
    append("b");
    append("a");
    disk_->power_off_at(call);
    host_->checkpoint().IgnoreError();
    cut_power(call);
    start();
    EXPECT_LE(log("a").tail().last.index, log("b").tail().last.index);
  }
}

TEST_F(journal_test, a_checkpoint_that_syncs_many_files_together_loses_nothing_however_it_ends) {
  options_.journal = MiB(8);
  start();
  std::vector<std::string> names;
  while (names.size() < journal::many_files / 2) names.push_back(absl::StrCat("g", names.size()));
  for (const auto& name : names) {
    save_vote(name, 2);
    append(name);
  }
  commit();
  const memory_env before(*disk_);
  for (uint64_t call = 1, calls = 1; call <= calls + 97 && !HasFailure(); call += 97) {
    SCOPED_TRACE(absl::StrCat("the disk is full at call ", call));
    switch_to(before);
    start();
    calls = 0;
    disk_->set_fault([&](std::string_view, const std::string& path) {
      const bool fails = path != journal_path && ++calls >= call;
      return fails ? absl::ResourceExhaustedError("full") : absl::OkStatus();
    });
    ASSERT_TRUE(is_ok(host_->checkpoint()));
    EXPECT_EQ(host_->used().full, call <= calls);
    disk_->set_fault(nullptr);
    if (call % 2 == 0) {
      ASSERT_TRUE(is_ok(host_->checkpoint()));
    }
    cut_power(call);
    start();
    for (const auto& name : names) expect_group(name, vote_in(2), 1);
  }
}

TEST_F(journal_test, a_new_segment_never_survives_without_the_one_before_it) {
  options_.journal = MiB(1);
  start();
  for (int i = 0; i < 4; ++i) append("a", 3000);
  cut_power(1);
  start();
  expect_group("a", vote(), 3);
}

TEST_F(journal_test, a_removed_segment_does_not_come_back_without_its_records) {
  options_.journal = KiB(256);
  start();
  for (int i = 0; i < 2; ++i) append("a", 3000);
  commit();
  disk_->power_off_at(2);  // after the removal, before the sync of its directory
  EXPECT_FALSE(log("a").purge(log_index(1)).ok());
  const memory_env killed(*disk_);
  for (uint64_t remains = 1; remains <= 8; ++remains) {
    SCOPED_TRACE(absl::StrCat("remains ", remains));
    switch_to(killed);
    start();
    cut_power(remains);
    start();
    expect_group("a", vote(), 2);
  }
}

TEST_F(journal_test, any_rotten_sector_of_the_journal_loses_nothing) {
  promise_in_journal();
  const memory_env before(*disk_);
  const uint64_t size = content(journal_path).size();
  for (uint64_t at = 0; at < size && !HasFailure(); at += memory_sector_size) {
    SCOPED_TRACE(absl::StrCat("offset ", at));
    switch_to(before);
    rot(journal_path, at);
    start();
    expect_promises();
  }
}

TEST_F(journal_test, a_start_repairs_the_rotten_copy_so_the_other_may_rot_next) {
  promise_in_journal();
  kill();
  const auto copies = copies_of_block(1);
  rot(journal_path, copies[0]);
  rot(journal_path, 0);
  start();
  cut_power(1);
  rot(journal_path, copies[1]);
  rot(journal_path, journal_header::second_copy);
  start();
  expect_promises();
}

TEST_F(journal_test, a_needed_block_without_an_intact_copy_is_data_loss) {
  promise_in_journal();
  const memory_env before(*disk_);
  for (const uint64_t skipped : {uint64_t{0}, block_header::size}) {
    switch_to(before);
    for (const uint64_t at : copies_of_block(1)) rot(journal_path, at + skipped, 8);
    EXPECT_TRUE(is_error(try_start(), absl::StatusCode::kDataLoss, "both copies of block"));
  }
}

TEST_F(journal_test, a_torn_block_does_not_come_back_when_its_sequence_is_used_again) {
  promise_in_journal();
  append("a", 300);
  commit();
  kill();
  const auto copies = copies_of_block(0);
  const auto whole = content(journal_path);
  for (const uint64_t at : copies) rot(journal_path, at + block_header::size, 8);
  start();
  expect_promises();
  kill();
  // The next block is torn too, and happens to supply the missing bytes.
  const uint64_t missing = copies[1] + block_header::size;
  overwrite(journal_path, missing, whole.substr(missing, 8));
  start();
  expect_promises();
}

TEST_F(journal_test, a_torn_block_stays_wiped_although_the_sync_of_the_wiping_failed) {
  promise_in_journal();
  append("a", 3000);
  commit();
  kill();
  for (const uint64_t at : copies_of_block(0)) rot(journal_path, at + block_header::size, 8);
  const memory_env torn(*disk_);
  for (uint64_t shift = 0; shift < 10; ++shift) {
    switch_to(torn);
    // The number of calls so far decides which sectors are lost.
    for (uint64_t i = 0; i < shift; ++i) ASSERT_TRUE(is_ok(disk_->sync_dir("host")));
    disk_->set_fault([wrote = false](std::string_view call, const std::string&) mutable {
      wrote |= call == "write";
      return wrote && call == "sync" ? absl::UnavailableError("error") : absl::OkStatus();
    });
    ASSERT_FALSE(try_start().ok());
    kill();
    start();
    save_vote("a", 4);
    commit();
    cut_power(shift);
    start();
    expect_group("a", vote_in(4), 3);
  }
}

TEST_F(journal_test, a_host_starts_on_a_full_disk_with_an_empty_or_a_torn_journal) {
  options_.journal = KiB(64);
  promise_in_journal();
  const memory_env with_records(*disk_);
  stop();
  fill_disk();
  start();
  expect_promises();
  for (uint64_t remains = 1; remains <= 32 && !HasFailure(); ++remains) {
    SCOPED_TRACE(absl::StrCat("remains ", remains));
    switch_to(with_records);
    start();
    append("c", 900);
    disk_->power_off_at(1);
    EXPECT_FALSE(host_->commit().ok());
    cut_power(remains);
    fill_disk();
    start();
    expect_promises();
    EXPECT_FALSE(log("a").has_room());
    save_vote("a", 4);
    commit();
  }
}

TEST_F(journal_test, a_full_disk_stops_checkpoints_but_not_commits_until_there_is_room) {
  promise_in_journal();
  fill_disk();
  ASSERT_TRUE(is_ok(host_->checkpoint()));
  EXPECT_TRUE(host_->used().full);
  EXPECT_FALSE(log("a").has_room());
  EXPECT_GT(log("a").reserve_left().value, 0u);
  EXPECT_EQ(log("a").free_space().value, 0u);
  for (int i = 0; i < 1000; ++i) ASSERT_TRUE(is_ok(host_->probe()));
  append("a");
  commit();
  EXPECT_FALSE(host_->wants_checkpoint());

  disk_->set_capacity(MiB(1).value);
  ASSERT_TRUE(is_ok(log("a").make_room()));
  ASSERT_TRUE(host_->wants_checkpoint());
  ASSERT_TRUE(is_ok(host_->checkpoint()));
  EXPECT_TRUE(log("a").has_room());
  EXPECT_EQ(host_->used().pending.value, 0u);
  cut_power(1);
  start();
  expect_group("a", vote_in(3), 4);
}

TEST_F(journal_test, a_host_whose_journal_and_disk_are_full_starts_and_can_erase_a_group) {
  start();
  append("large", 20'000);
  log("a");
  ASSERT_TRUE(is_ok(host_->checkpoint()));
  fill_disk();
  uint64_t entries = 0;
  for (; try_append("a").ok(); ++entries) commit();
  EXPECT_GT(entries, 15u);
  for (int again = 0; again < 3; ++again) {
    cut_power(1);
    fill_disk();
    start();
    expect_group("a", vote(), entries);
    commit();
  }
  ASSERT_TRUE(is_ok(host_->erase("large")));
  append("a");
  commit();
  EXPECT_TRUE(log("a").has_room());
}

TEST_F(journal_test, idle_groups_and_repeated_kills_leak_no_space) {
  start();
  append("idle");
  std::vector<uint64_t> used;
  for (uint64_t round = 1; round <= 60; ++round) {
    log("idle");
    ASSERT_TRUE(is_ok(log("busy").reset({{leader_of(1), log_index(100 * round)}, round})));
    for (int i = 0; i < 10; ++i) {
      append("busy", 1000);
      commit();
    }
    append("brief");
    open_.erase("brief");
    disk_->power_off_at(round % 20 + 1);
    host_->put("brief", "gone").IgnoreError();
    host_->erase("brief").IgnoreError();
    if (round % 2 == 0)
      kill();
    else
      cut_power(round);
    start();
    ASSERT_TRUE(is_ok(host_->put("brief", "gone")));
    ASSERT_TRUE(is_ok(host_->erase("brief")));
    ASSERT_TRUE(is_ok(host_->checkpoint()));
    used.push_back(disk_->used());
  }
  EXPECT_EQ(used, std::vector(used.size(), used.front()));
  expect_group("idle", vote(), 1);
}

TEST_F(journal_test, a_batch_larger_than_the_journal_is_stored_in_bounded_memory) {
  start();
  append("a", 10 * options_.journal.value);
  commit();
  EXPECT_LT(host_->used().pending, options_.journal);
  const auto written = log("a").tail();
  cut_power(1);
  start();
  EXPECT_EQ(log("a").tail(), written);
}

TEST_F(journal_test, the_cache_of_a_group_holds_few_batches_however_small_they_are) {
  options_.segment = MiB(1);
  start();
  const auto batches = batches_after({}, leader_of(1), 200, 1, 1);
  ASSERT_TRUE(is_ok(log("a").append(batches)));
  EXPECT_EQ(std::ranges::count_if(batches, [](const auto& b) { return b.use_count() > 1; }), 64);
  EXPECT_EQ(log("a").read(log_index(1), MiB(1))->size(), batches.size());
}

TEST_F(journal_test, a_batch_that_the_disk_cannot_take_fails_only_its_group) {
  promise_in_journal();
  disk_->set_capacity(disk_->used() + KiB(16).value);
  ASSERT_TRUE(is_ok(host_->probe()));
  EXPECT_TRUE(absl::IsResourceExhausted(try_append("a", KiB(64).value)));
  append("b");
  commit();
}

TEST_F(journal_test, a_failed_sync_of_the_journal_or_in_a_checkpoint_is_final) {
  promise_in_journal();
  const memory_env before(*disk_);
  for (const std::string failing : {journal_path, "host/groups/a/vote"}) {
    switch_to(before);
    start();
    disk_->set_fault([&](std::string_view call, const std::string& path) {
      return call == "sync" && path == failing ? absl::InternalError("EIO") : absl::OkStatus();
    });
    EXPECT_TRUE(absl::IsInternal(host_->checkpoint()));
    disk_->set_fault(nullptr);
    EXPECT_TRUE(absl::IsInternal(host_->commit()));
    EXPECT_TRUE(absl::IsInternal(host_->probe()));
    EXPECT_TRUE(absl::IsInternal(host_->checkpoint()));
    stop();
    start();
    expect_promises();
  }
}

TEST_F(journal_test, what_a_reopened_group_reports_is_durable) {
  start();
  save_vote("a", 2);
  open_.clear();
  expect_group("a", vote_in(2), 0);
  cut_power(1);
  start();
  expect_group("a", vote_in(2), 0);
}

TEST_F(journal_test, a_corrupt_segment_is_cut_and_keeps_its_promise) {
  promise_in_journal();
  stop();
  rot("host/groups/a/log/00000000000000000001.segment", 4096 + 600, 8);
  start();
  log("a");
  cut_power(1);
  start();
  ASSERT_TRUE(log("a").lost());
  EXPECT_EQ(log("a").lost()->last.index, log_index(3));
  EXPECT_EQ(log("a").tail().last.index, log_index(1));
  append("a", 300);
  append("a", 300);
  expect_promises();
}

// A thin volume reports that its pool is full only at the sync.
TEST_F(journal_test, a_checkpoint_after_one_whose_sync_found_the_disk_full_is_durable) {
  promise_in_journal();
  kill();
  const memory_env before(*disk_);
  for (uint64_t shift = 0; shift < 10; ++shift) {
    switch_to(before);
    disk_->keep_lost_sectors_unwritten();
    start();
    // The number of calls so far decides which sectors are lost.
    for (uint64_t i = 0; i < shift; ++i) ASSERT_TRUE(is_ok(disk_->sync_dir("host")));
    disk_->set_fault([wrote = false](std::string_view call, const std::string& path) mutable {
      if (!path.ends_with(".segment")) return absl::OkStatus();
      wrote |= call == "write";
      return wrote && call == "sync" ? absl::ResourceExhaustedError("full") : absl::OkStatus();
    });
    ASSERT_TRUE(is_ok(host_->checkpoint()));
    ASSERT_TRUE(host_->used().full);
    disk_->set_fault(nullptr);
    ASSERT_TRUE(is_ok(host_->checkpoint()));
    cut_power(shift);
    start();
    expect_promises();
  }
}

TEST_F(journal_test, a_host_loses_nothing_to_any_bad_sector_of_its_journal_identity_or_a_vote) {
  promise_in_journal();
  kill();
  const memory_env before(*disk_);
  for (const char* path : {journal_path, "host/host.identity", "host/groups/a/vote"}) {
    for (uint64_t at = 0;; at += memory_sector_size) {
      SCOPED_TRACE(absl::StrCat(path, " at ", at));
      switch_to(before);
      if (!disk_->spoil_sector(path, at)) break;
      ASSERT_TRUE(is_ok(try_start()));
      expect_promises();
      ASSERT_TRUE(is_ok(host_->probe()));
      ASSERT_TRUE(is_ok(host_->checkpoint()));
      cut_power(at);
      start();
      expect_promises();
    }
  }
}

TEST_F(journal_test, a_host_does_not_start_while_both_copies_of_its_newest_block_are_unreadable) {
  promise_in_journal();
  append("a", 3000);
  commit();
  kill();
  const auto copies = copies_of_block(0);
  for (const uint64_t within : {uint64_t{0}, options_.page}) {
    for (const uint64_t at : copies) ASSERT_TRUE(disk_->spoil_sector(journal_path, at + within));
    EXPECT_TRUE(is_error(try_start(), absl::StatusCode::kUnknown, "the newest votes"));
    disk_->mend_sectors([](const std::string&) { return true; });
  }
  start();
  expect_group("a", vote_in(3), 4);
}

}  // namespace
}  // namespace troupe::storage
