// Pages that are written before their commit.
#include "tools/node/kv/store/rocksdb/rocksdb_pages.h"

#include <filesystem>
#include <memory>
#include <string>

#include <gtest/gtest.h>

#include "tools/node/kv/store/rocksdb/rocksdb_state.h"

namespace troupe::kv {
namespace {

class early_pages : public testing::Test {
 protected:
  early_pages() {
    reopen();
    pages().add("committed");
    state_->commit(log_index(1));
  }
  ~early_pages() override {
    state_ = nullptr;
    std::filesystem::remove_all(dir_);
  }

  rocksdb_pages& pages() { return state_->collections(); }
  // As after a crash in which the database has lost nothing that it was given.
  void reopen() {
    if (state_) {
      ASSERT_TRUE(state_->flush().ok());
    }
    state_ = nullptr;
    rocksdb::Options options;
    options.create_if_missing = true;
    state_ = rocksdb_state::open(options, dir_).value();
    pages().allow_early_writes(true);
  }
  void add_many() {
    for (int i = 0; i < 30; ++i) pages().add(large_);
  }

  const std::string dir_ = testing::TempDir() + "early_pages", large_ = std::string(1 << 20, 'x');
  std::unique_ptr<rocksdb_state> state_;
};

TEST_F(early_pages, leave_the_memory_and_stay_after_their_commit) {
  add_many();
  EXPECT_LT(pages().changed_bytes(), 6U << 20);
  state_->commit(log_index(2));
  reopen();
  EXPECT_TRUE(pages().find(page_id{2}) == large_ && pages().find(page_id{31}) == large_);
}

TEST_F(early_pages, are_gone_after_a_crash_before_their_commit) {
  const uint64_t used = pages().used();
  add_many();
  reopen();
  EXPECT_FALSE(pages().find(page_id{2}));
  EXPECT_EQ(pages().find(page_id{1}), "committed");
  EXPECT_EQ(pages().used(), used);
}

TEST_F(early_pages, never_replace_committed_ones_after_all_were_cleared) {
  pages().clear();
  add_many();
  reopen();
  EXPECT_TRUE(pages().find(page_id{1}) == "committed");
}

}  // namespace
}  // namespace troupe::kv
