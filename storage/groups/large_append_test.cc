// Large appends bypass the journal.
#include "storage/durable/segment_format.h"
#include "storage/groups/group_scene.h"

namespace troupe::storage {
namespace {

class large_append_test : public group_scene {
 protected:
  static constexpr size_t large = 1500;

  large_append_test() {
    options_.large_append = KiB(1);
    start();
    save_vote("a", 1);
    append("a");
    commit();
  }

  bool is_in(const std::string& path) {
    return content(path).find("entry 2 of term 1 " + std::string(30, '.')) != std::string::npos;
  }

  const std::string segment_ = "host/groups/a/log/" + segment_name(1);
};

TEST_F(large_append_test, it_is_written_once) {
  append("a", large);
  commit();
  EXPECT_TRUE(is_in(segment_));
  EXPECT_FALSE(is_in("host/journal"));
  cut_power(1);
  start();
  expect_group("a", vote_in(1), 2);
}

TEST_F(large_append_test, it_overtakes_no_vote) {
  save_vote("a", 2);
  append("a", large);
  cut_power(1);
  start();
  expect_group("a", vote_in(2), 2);
}

TEST_F(large_append_test, the_replay_of_a_truncation_does_not_cut_it_off) {
  append("a");
  ASSERT_TRUE(is_ok(log("a").truncate_after(log_index(1))));
  append("a", large);
  commit();
  cut_power(1);
  start();
  append("a", large);
  commit();
  cut_power(2);
  start();
  expect_group("a", vote_in(1), 3);
}

TEST_F(large_append_test, its_corruption_is_noticed_so_that_the_log_is_repaired) {
  append("a", large);
  commit();
  const auto end = log("a").tail().last;
  cut_power(1);
  rot(segment_, segment_header::block_size + 512);
  start();
  EXPECT_EQ(log("a").lost().value().last, end);
}

TEST_F(large_append_test, what_a_start_finds_of_it_after_a_failed_sync_is_durable) {
  disk_->set_fault([&](std::string_view call, const std::string& path) {
    return call == "sync" && path == segment_ ? absl::UnavailableError("I/O") : absl::OkStatus();
  });
  ASSERT_FALSE(try_append("a", large).ok());
  kill();
  start();
  expect_group("a", vote_in(1), 2);
  cut_power(1);
  start();
  expect_group("a", vote_in(1), 2);
}

TEST_F(large_append_test, the_journal_takes_it_if_the_disk_has_just_filled_up) {
  disk_->set_capacity(disk_->used() + 100);
  append("a", large);
  commit();
  EXPECT_TRUE(is_in("host/journal"));
  cut_power(1);
  start();
  expect_group("a", vote_in(1), 2);
}

}  // namespace
}  // namespace troupe::storage
