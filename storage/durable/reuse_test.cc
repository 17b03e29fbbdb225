// The files of purged segments become new segments. All batches have one size here, so an intact
// old batch stands wherever a new one is missing.
#include "storage/durable/log_repair_scene.h"
#include "storage/offline/verify.h"

namespace troupe::storage {
namespace {

class reuse_test : public log_repair_scene {
 protected:
  // Segments 1 and 2 are spares, and the next batch begins segment 4.
  reuse_test() {
    add(next());
    EXPECT_TRUE(storage_->purge(written_[5]->last_index()).ok());
  }

  batch_ptr next() { return batch_after(storage_->tail(), leader_of(9), 2, 500); }
  size_t spares() {
    return std::ranges::count_if(files_.list("data/log").value(),
                                 [](const auto& name) { return name.ends_with(spare_suffix); });
  }
  bool is_reused(uint64_t segment) {
    return decode_header(content_of(files_, path_of(segment))).value().is_reused;
  }
  void overwrite(uint64_t offset, std::string_view bytes) {
    ASSERT_TRUE(files_.open(path_of(4), open_mode::existing).value()->write(offset, bytes).ok());
  }
};

TEST_F(reuse_test, a_log_that_is_purged_as_it_grows_takes_no_new_file) {
  files_.set_fault([](std::string_view call, const std::string& path) {
    EXPECT_TRUE(call != "remove" && !path.ends_with(reserve_name)) << call << " " << path;
    return absl::OkStatus();
  });
  for (int i = 0; i < 30; ++i) {
    add(next());
    ASSERT_TRUE(storage_->purge(storage_->tail().last.index - 4).ok());
  }
  EXPECT_TRUE(is_reused(13));
}

TEST_F(reuse_test, no_power_cut_turns_old_bytes_into_entries_or_into_corruption) {
  auto durable = storage_->tail(), appended = durable;
  uint64_t cuts = 0;
  files_.set_fault([&](std::string_view, const std::string&) {
    for (int i = 0; i < 40; ++i) {
      memory_env disk(files_);
      disk.crash(++cuts);
      const auto opened = open_on(disk, /*cut_damage=*/false);
      EXPECT_TRUE(opened.ok() && ((*opened)->tail() == durable || (*opened)->tail() == appended))
          << "remains " << cuts << ": " << opened.status();
    }
    return absl::OkStatus();
  });
  for (int i = 0; i < 6 && !HasFailure(); ++i, durable = appended) {
    appended = next()->tail();
    add(next());
  }
  files_.set_fault(nullptr);
  EXPECT_TRUE(is_reused(4) && is_reused(5));
}

TEST_F(reuse_test, an_old_command_that_looks_like_a_later_batch_is_no_entry) {
  add(next());
  const auto end = storage_->tail();
  overwrite(start + step, batch_after({{leader_of(99), log_index(999)}}, leader_of(99))->bytes());
  open();
  EXPECT_EQ(storage_->tail(), end);
  EXPECT_FALSE(storage_->lost());
}

TEST_F(reuse_test, old_bytes_in_place_of_a_durable_batch_are_corruption) {
  add(next());
  const auto before = content_of(files_, path_of(4));
  add(next());
  const auto end = storage_->tail();
  overwrite(start + step, written_[4]->bytes());
  EXPECT_TRUE(absl::IsDataLoss(try_open(/*cut_damage=*/false))) << "its mark shows it";
  overwrite(0, before);
  EXPECT_TRUE(absl::IsDataLoss(try_open(/*cut_damage=*/false))) << "the note shows it";
  open();
  EXPECT_EQ(storage_->lost().value().last, end.last);
}

TEST_F(reuse_test, a_listing_of_intact_batches_leaves_out_the_old_ones) {
  add(next());
  log_tail last;
  ASSERT_TRUE(visit_intact(files_, "data", [&](const batch_ptr& b) { last = b->tail(); }).ok());
  EXPECT_EQ(last, storage_->tail());
}

TEST_F(reuse_test, a_version_that_knows_no_reuse_opens_the_log_of_a_stopped_node) {
  add(next());
  const auto end = storage_->tail();
  auto header = decode_header(content_of(files_, path_of(4))).value();
  ASSERT_TRUE(std::exchange(header.is_reused, false));
  overwrite(0, encode_header(header));
  ASSERT_EQ(try_open(/*cut_damage=*/false), absl::OkStatus());
  EXPECT_EQ(storage_->tail(), end);
}

TEST_F(reuse_test, spares_are_removed_when_space_is_short) {
  ASSERT_EQ(spares(), 2U);
  files_.set_capacity(files_.used() + KiB(64).value);
  ASSERT_TRUE(storage_->sync().ok());
  EXPECT_EQ(spares(), 0U);
}

TEST_F(reuse_test, a_start_removes_spares) {
  open();
  EXPECT_EQ(spares(), 0U);
}

TEST_F(reuse_test, a_spare_may_be_deleted_while_the_node_runs) {
  ASSERT_TRUE(files_.remove(path_of(2).append(spare_suffix)).ok());
  add(next());
  EXPECT_FALSE(is_reused(4));
}

}  // namespace
}  // namespace troupe::storage
