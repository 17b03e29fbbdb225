#include "actors/protocol/state/seed_replay.h"

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "storage/env/memory_env.h"

namespace troupe {
namespace {

class call_recorder final : public machine {
 public:
  void apply(log_index first, frames_view commands, frames& results) override {
    for (const auto c : commands) {
      absl::StrAppend(&calls, std::string(c.substr(0, 1)), first.value++, " ");
      results.add("");
    }
  }
  void query(std::string_view, frames& results) override { results.add(calls); }
  void set_time(log_time now) override { absl::StrAppend(&calls, "time", now.value, " "); }
  void skip(log_index last) override { absl::StrAppend(&calls, "skip", last.value, " "); }
  void begin_new_cluster(log_index last) override {
    absl::StrAppend(&calls, "new", last.value, " ");
  }
  log_index applied() const override { return on_disk; }

  std::string calls;
  log_index on_disk;
};

// Replays the seed of a cluster that was recovered twice, at 100 and at 200. Batches span blocks.
std::string calls_of_replay(log_index on_disk) {
  storage::memory_env files;
  EXPECT_TRUE(files.create_dirs("d").ok());
  storage::snapshot_meta meta;
  meta.last.last.index = log_index(200);
  meta.seed_state = log_index();
  const auto to = *storage::snapshot_writer::create(files, "d/seed", meta);
  EXPECT_TRUE(to->end_section().ok());
  const auto add = [&](batch_kind kind, uint64_t after, std::string_view entries, uint64_t time) {
    batch_builder b;
    for (const char c : entries) b.add(std::string(200'000, c));
    EXPECT_TRUE(
        to->add(b.seal(kind, {term(1), node_id(1)}, {{{}, log_index(after)}}, {}, log_time(time))
                    ->bytes())
            .ok());
  };
  add(batch_kind::membership, 0, "m", 0);
  add(batch_kind::commands, 1, "abc", 7);
  add(batch_kind::commands, 100, "d", 8);
  EXPECT_TRUE(to->finish().ok());
  call_recorder recorder;
  recorder.on_disk = on_disk;
  const node_config config;
  machine_rules rules(recorder, config);
  EXPECT_EQ(replay_seed(**storage::snapshot_reader::open(files, "d/seed"), recorder, rules,
                        [] { return absl::OkStatus(); }),
            absl::OkStatus());
  return recorder.calls;
}

TEST(seed_replay_test, commands_keep_their_indices_and_times) {
  EXPECT_EQ(calls_of_replay({}), "skip1 time7 a2 b3 c4 new100 time8 d101 new200 ");
}

TEST(seed_replay_test, a_machine_that_crashed_meanwhile_applies_nothing_twice) {
  EXPECT_EQ(calls_of_replay(log_index(3)), "c4 new100 time8 d101 new200 ");
  EXPECT_EQ(calls_of_replay(log_index(100)), "time8 d101 new200 ");
}

}  // namespace
}  // namespace troupe
