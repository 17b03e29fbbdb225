// Old records leave the journal, and no group loses anything by that.
#include "storage/groups/group_scene.h"

namespace troupe::storage {
namespace {

class wipe_test : public group_scene {
 protected:
  wipe_test() { start(); }

  bool journal_has_entry(uint64_t index) {
    const auto text = "entry " + std::to_string(index) + " of";
    return content("host/journal").find(text) != std::string::npos;
  }
  void wipe() {
    while (!host_->wipe_journal().value()) continue;
  }
};

TEST_F(wipe_test, records_go_wherever_they_are_in_the_ring) {
  for (uint64_t entries = 1; entries <= 100; ++entries) {
    append("a");
    commit();
    ASSERT_TRUE(journal_has_entry(entries));
    if (entries % 7 != 0) continue;
    wipe();
    if (entries % 3 == 0) {
      cut_power(entries);
      start();
    }
    for (uint64_t i = 1; i <= entries; ++i) ASSERT_FALSE(journal_has_entry(i)) << i;
    expect_group("a", {}, entries);
  }
}

TEST_F(wipe_test, the_records_of_an_earlier_process_and_of_an_erased_group_go) {
  append("a");
  open_.clear();
  ASSERT_TRUE(is_ok(host_->erase("a")));
  stop();
  start();
  ASSERT_TRUE(journal_has_entry(1));
  wipe();
  EXPECT_FALSE(journal_has_entry(1));
}

TEST_F(wipe_test, commits_between_the_pieces_stay_and_do_not_prolong_it) {
  append("a");
  uint64_t entries = 1;
  while (!host_->wipe_journal().value()) {
    ASSERT_LT(entries, 10U);
    // Together they overtake the wipe.
    for (uint64_t term = 1; term <= 12; ++term) {
      save_vote("b", term);
      commit();
    }
    append("a");
    commit();
    ++entries;
  }
  ASSERT_GT(entries, 1U);
  EXPECT_FALSE(journal_has_entry(1));
  cut_power(1);
  start();
  expect_group("a", {}, entries);
  expect_group("b", vote_in(12), 0);
}

TEST_F(wipe_test, a_wiped_journal_is_not_written_again) {
  append("a");
  wipe();
  const auto calls = disk_->calls();
  wipe();
  EXPECT_EQ(disk_->calls(), calls);
}

TEST_F(wipe_test, a_full_disk_only_defers_it) {
  append("a", 2000);
  commit();
  disk_->set_capacity(disk_->used());
  EXPECT_TRUE(absl::IsResourceExhausted(host_->wipe_journal().status()));
  disk_->set_capacity(UINT64_MAX);
  wipe();
  EXPECT_FALSE(journal_has_entry(1));
  expect_group("a", {}, 1);
}

}  // namespace
}  // namespace troupe::storage
