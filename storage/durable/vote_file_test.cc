#include "storage/durable/vote_file.h"

#include <gtest/gtest.h>

#include "storage/durable/rot_model.h"
#include "storage/env/memory_env.h"

namespace troupe::storage {
namespace {

constexpr identity owner{node_id(1), 5};
constexpr uint64_t slots[] = {0, 4096};

vote vote_in(uint64_t in) { return {{term(in), node_id(2)}, in % 2 == 0}; }

class vote_file_test : public testing::Test {
 protected:
  vote_file_test() {
    EXPECT_TRUE(files_.create_dirs("d").ok());
    auto made = vote_file::create(files_, "d", owner);
    EXPECT_TRUE(made.ok()) << made.status();
    EXPECT_TRUE(files_.sync_dir("d").ok());
    votes_ = *std::move(made);
  }
  absl::Status open(const identity& by = owner) {
    auto opened = vote_file::open(files_, "d", by);
    if (opened.ok()) votes_ = *std::move(opened);
    return opened.status();
  }
  void flip(uint64_t offset) { flip_bit(files_, "d/vote", offset); }

  memory_env files_;
  std::unique_ptr<vote_file> votes_;
};

TEST_F(vote_file_test, starts_with_no_vote) {
  EXPECT_EQ(votes_->saved(), vote());
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(votes_->saved(), vote());
}

TEST_F(vote_file_test, a_file_of_0_3_0_has_no_lease_and_takes_one) {
  constexpr uint64_t length_in_0_3_0 = 8264;
  ASSERT_TRUE(votes_->save(vote_in(3), false).ok());
  ASSERT_TRUE((*files_.open("d/vote", open_mode::existing))->truncate(length_in_0_3_0).ok());
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(votes_->saved_lease(), duration(0));
  ASSERT_TRUE(votes_->save_lease(std::chrono::seconds(2)).ok());
  ASSERT_TRUE(open().ok());
  EXPECT_EQ(votes_->saved_lease(), std::chrono::seconds(2));
  EXPECT_EQ(votes_->committed(), log_index());
  EXPECT_EQ(votes_->saved(), vote_in(3));
}

TEST_F(vote_file_test, a_save_takes_one_sync_for_each_slot) {
  int syncs = 0;
  files_.set_fault([&](std::string_view call, const std::string&) {
    syncs += call.find("sync") != std::string_view::npos;
    return absl::OkStatus();
  });
  ASSERT_TRUE(votes_->save(vote_in(1), false).ok());
  EXPECT_EQ(syncs, 2);
}

TEST_F(vote_file_test, an_unreadable_slot_after_a_power_cut_does_not_bring_back_the_vote_before) {
  for (uint64_t in = 1; in <= 40; ++in) {
    ASSERT_TRUE(votes_->save(vote_in(in), false).ok());
    files_.crash(in);
    files_.set_folio_size(16384);
    ASSERT_TRUE(files_.spoil_sector("d/vote", slots[in / 2 % 2]));
    ASSERT_TRUE(open().ok());
    EXPECT_EQ(votes_->saved(), vote_in(in));
    EXPECT_FALSE(files_.has_bad_sectors());
  }
}

// Releases up to 0.5.0 did not sync the second slot.
TEST_F(vote_file_test, of_two_intact_slots_the_later_counts) {
  uint64_t in = 0;
  for (const uint64_t slot : slots) {
    const std::string old = content_of(files_, "d/vote").substr(slot, 64);
    ASSERT_TRUE(votes_->save(vote_in(++in), false).ok());
    ASSERT_TRUE((*files_.open("d/vote", open_mode::existing))->write(slot, old).ok());
    ASSERT_TRUE(open().ok());
    EXPECT_EQ(votes_->saved(), vote_in(in));
  }
}

TEST_F(vote_file_test, a_power_cut_leaves_the_vote_before_or_the_one_being_saved) {
  for (uint64_t in = 1; in <= 200; ++in) {
    const vote before = votes_->saved();
    files_.power_off_at(1 + in % 5);
    const bool saved = votes_->save(vote_in(in), false).ok();
    files_.crash(in);
    // The power may be cut during opening, too.
    files_.power_off_at(1 + in % 5);
    const bool opened = open().ok();
    files_.crash(in);
    ASSERT_TRUE(open().ok());
    EXPECT_TRUE(votes_->saved() == vote_in(in) || (!saved && votes_->saved() == before))
        << "seed " << in << (opened ? " opened" : "");
  }
}

TEST_F(vote_file_test, a_torn_slot_leaves_the_vote_before) {
  // On a disk that tears even single sectors, the slot being written is garbage after the cut.
  for (uint64_t in = 1; in <= 200; ++in) {
    const vote before = votes_->saved();
    const std::string old = content_of(files_, "d/vote");
    files_.set_fault([](std::string_view call, const std::string&) {
      return call == "sync" ? absl::UnknownError("no sync") : absl::OkStatus();
    });
    ASSERT_FALSE(votes_->save(vote_in(in), false).ok());
    ASSERT_NE(old, content_of(files_, "d/vote"));
    files_.crash(in);
    flip(slots[0] + 40);
    ASSERT_TRUE(open().ok());
    EXPECT_EQ(votes_->saved(), before) << "seed " << in;
    ASSERT_TRUE(votes_->save(vote_in(in), false).ok());
  }
}

TEST_F(vote_file_test, one_damaged_slot_is_repaired_from_the_other) {
  for (uint64_t in = 1; in <= 6; ++in) {
    ASSERT_TRUE(votes_->save(vote_in(in), false).ok());
    for (const uint64_t slot : slots) {
      for (uint64_t at = 0; at < 64; at += 5) {
        flip(slot + at);
        ASSERT_TRUE(open().ok());
        EXPECT_EQ(votes_->saved(), vote_in(in));
      }
    }
  }
}

// Twice for each slot, because the slots take turns at being written first.
TEST_F(vote_file_test, a_vote_that_was_just_saved_is_in_both_slots) {
  uint64_t in = 0;
  for (const uint64_t slot : {slots[0], slots[0], slots[1], slots[1]}) {
    ASSERT_TRUE(votes_->save(vote_in(++in), false).ok());
    flip(slot + 40);
    ASSERT_TRUE(open().ok());
    EXPECT_EQ(votes_->saved(), vote_in(in));
  }
}

TEST_F(vote_file_test, a_vote_that_is_damaged_twice_is_an_error_and_not_no_vote) {
  ASSERT_TRUE(votes_->save(vote_in(1), false).ok());
  for (const uint64_t slot : slots) flip(slot + 50);
  const auto opened = open();
  EXPECT_TRUE(absl::IsDataLoss(opened));
  EXPECT_EQ(opened.message(), "d/vote at offset 0: the vote is corrupt");
}

TEST_F(vote_file_test, a_cut_off_or_missing_file_is_an_error) {
  ASSERT_TRUE((*files_.open("d/vote", open_mode::existing))->truncate(0).ok());
  EXPECT_TRUE(absl::IsDataLoss(open()));
  ASSERT_TRUE(files_.remove("d/vote").ok());
  EXPECT_TRUE(absl::IsDataLoss(open()));
}

TEST_F(vote_file_test, another_directorys_vote_is_refused) {
  EXPECT_TRUE(absl::IsDataLoss(open({node_id(2), 5})));
  EXPECT_TRUE(absl::IsDataLoss(open({node_id(1), 6})));
  EXPECT_TRUE(open().ok());
}

}  // namespace
}  // namespace troupe::storage
