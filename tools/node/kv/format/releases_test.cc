// Logs that the releases wrote replay to the states that those had (releases/record.py).
#include <cstdlib>
#include <filesystem>

#include <gtest/gtest.h>

#include "storage/on_disk.h"
#include "tools/node/kv/testing/any_machine.h"

namespace troupe::kv {
namespace {

class released_log : public testing::TestWithParam<machine_kind> {
 protected:
  ~released_log() override { std::filesystem::remove_all(dir_); }

  void replays_to_its_snapshot(const std::string& archive, uint64_t least_entries) {
    std::filesystem::create_directories(dir_);
    ASSERT_EQ(std::system(("python3 -m tarfile -e " + archive + " " + dir_).c_str()), 0);
    const auto log = storage::open_on_disk(dir_, node_id(1), storage::sync_mode::never).value();
    const auto snapshots = storage::open_snapshots(dir_, storage::sync_mode::never).value();
    const auto reader = snapshots->read().value();
    const log_index last = reader->meta().last.last.index;
    ASSERT_GE(last.value, least_entries);

    any_machine replayed(GetParam()), expected(GetParam());
    replayed.set_version({});
    for (log_index next(1); next <= last;) {
      const auto batches = log->read(next, byte_count(0)).value();
      for (const auto& b : batches) {
        if (b->time()) replayed.get().set_time(b->time());
        frames results;
        if (b->kind() == batch_kind::commands)
          replayed.get().apply(b->first_index(), b->entries(), results);
        else
          replayed.get().skip(b->last_index());
        next = b->last_index().next();
      }
    }
    std::string bytes;
    for (std::string block; !(block = reader->next().value()).empty();) bytes += block;
    bytes_source source(bytes, bytes.size(), last);
    ASSERT_TRUE(expected.restore(source).ok());

    const auto ours = picture_of(replayed), theirs = picture_of(expected);
    for (size_t i = 0; i < std::min(ours.known.size(), theirs.known.size()); ++i)
      ASSERT_EQ(ours.known[i], theirs.known[i]);
    EXPECT_TRUE(ours == theirs);
    EXPECT_EQ(replayed.digest(), expected.digest());
    EXPECT_EQ(replayed.data().used(), expected.data().used());
  }

  const std::string dir_ = testing::TempDir() + "released";
};

TEST_P(released_log, of_6c8345e_replays_to_the_same_state) {
  replays_to_its_snapshot("tools/node/kv/format/releases/6c8345e.tar.xz", 1000);
}

// RECORDED names another archive of record.py.
TEST_P(released_log, of_3e732a3_replays_to_the_same_state) {
  const char* other = std::getenv("RECORDED");
  replays_to_its_snapshot(other != nullptr ? other : "tools/node/kv/format/releases/3e732a3.tar.xz",
                          4000);
}

INSTANTIATE_TEST_SUITE_P(both, released_log, both_kinds, name_of_kind);

}  // namespace
}  // namespace troupe::kv
