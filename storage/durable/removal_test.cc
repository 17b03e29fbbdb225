// The bytes of purged entries leave all files, and the other entries stay.
#include "storage/durable/log_repair_scene.h"

namespace troupe::storage {
namespace {

class removal_test : public log_repair_scene {
 protected:
  void add_more(size_t count, size_t bytes = 500) {
    while (count-- > 0)
      add(written_.emplace_back(batch_after(storage_->tail(), leader_of(9), 2, bytes)));
  }
  void purge(size_t count) { ASSERT_TRUE(storage_->purge(written_[count - 1]->last_index()).ok()); }
  absl::Status remove_purged() {
    for (;;)
      if (const auto done = storage_->remove_purged(); !done.ok() || *done) return done.status();
  }
  bool is_in_a_file(const batch& b) {
    return std::ranges::any_of(files_.list("data/log").value(), [&](const auto& name) {
      return content_of(files_, "data/log/" + name).find(*b.entries().begin()) != std::string::npos;
    });
  }
  // Also after a power cut.
  void expect_only_batches_from(size_t first) {
    for (uint64_t again = 0; again < 2; ++again) {
      for (size_t i = 0; i < written_.size(); ++i) {
        EXPECT_EQ(is_in_a_file(*written_[i]), i >= first) << "batch " << i;
        EXPECT_EQ(storage_->read(written_[i]->first_index(), byte_count(0)).ok(), i >= first);
      }
      storage_.reset();
      files_.crash(first + again);
      ASSERT_EQ(try_open(/*cut_damage=*/false), absl::OkStatus());
    }
  }
};

TEST_F(removal_test, a_purge_may_end_at_any_batch) {
  for (size_t count = 1; count <= written_.size(); ++count) {
    purge(count);
    ASSERT_EQ(remove_purged(), absl::OkStatus());
    expect_only_batches_from(count);
  }
  add_more(1);
  expect_only_batches_from(8);
}

TEST_F(removal_test, spares_and_the_end_of_a_reused_segment_lose_their_old_entries) {
  add_more(1);
  purge(6);
  add_more(1);
  ASSERT_TRUE(decode_header(content_of(files_, path_of(4))).value().is_reused);
  ASSERT_TRUE(is_in_a_file(*written_[0]) && is_in_a_file(*written_[5]));
  ASSERT_EQ(remove_purged(), absl::OkStatus());
  expect_only_batches_from(6);
}

TEST_F(removal_test, a_purge_during_the_copy_leaves_no_spare_and_no_copy) {
  purge(1);
  ASSERT_FALSE(storage_->remove_purged().value());
  purge(4);
  ASSERT_EQ(remove_purged(), absl::OkStatus());
  expect_only_batches_from(4);
}

TEST_F(removal_test, a_start_removes_an_unfinished_copy) {
  purge(1);
  ASSERT_FALSE(storage_->remove_purged().value());
  const auto has_copy = [&] { return std::ranges::count(*files_.list("data/log"), trimmed_name); };
  ASSERT_TRUE(has_copy());
  open();
  EXPECT_FALSE(has_copy());
}

TEST_F(removal_test, a_log_without_purged_entries_is_not_written) {
  purge(8);
  ASSERT_EQ(remove_purged(), absl::OkStatus());
  add_more(2);
  files_.set_fault([](std::string_view call, const std::string& path) {
    EXPECT_TRUE(call == "remove" && path.ends_with(trimmed_name)) << call << " " << path;
    return absl::OkStatus();
  });
  EXPECT_TRUE(storage_->remove_purged().value());
  files_.set_fault(nullptr);
}

TEST_F(removal_test, a_disk_that_fills_up_during_the_copy_does_not_end_the_log) {
  purge(1);
  ASSERT_FALSE(storage_->remove_purged().value());
  files_.set_capacity(files_.used());
  EXPECT_TRUE(absl::IsResourceExhausted(remove_purged()));
  add_more(1, 50);
  files_.set_capacity(UINT64_MAX);
  ASSERT_EQ(remove_purged(), absl::OkStatus());
  expect_only_batches_from(1);
}

TEST_F(removal_test, corruption_of_a_trimmed_segment_is_cut_like_any_other) {
  purge(1);
  ASSERT_EQ(remove_purged(), absl::OkStatus());
  flip(path_of(1), start + step + 100);
  open();
  EXPECT_EQ(storage_->tail(), written_[1]->tail());
  EXPECT_EQ(storage_->lost().value().last, whole_.last);
  fill();
  expect_only_batches_from(1);
}

}  // namespace
}  // namespace troupe::storage
