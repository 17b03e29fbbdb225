// Rules of how the state_machine makes snapshots.
#include "actors/protocol/state/state_machine_fixture.h"

namespace troupe {
namespace {

using snapshot_maker_test = state_machine_fixture;

TEST_F(snapshot_maker_test, one_is_made_when_it_is_due_and_says_what_the_log_said) {
  start(after_five);
  give("members", batch_kind::membership);
  const auto cluster = tail_.checksum;
  give("abc");
  EXPECT_EQ(newest(), log_index(0));
  give("de");
  EXPECT_EQ(newest(), log_index(6));
  const auto meta = store_->newest()->meta;
  EXPECT_EQ(meta.last, tail_);
  EXPECT_EQ(meta.membership_at.index, log_index(1));
  EXPECT_EQ(meta.membership, "members");
  EXPECT_EQ(meta.cluster, cluster);
}

TEST_F(snapshot_maker_test, one_that_is_deferred_is_not_shown_as_being_made) {
  hosted_->defers = true;
  start(after_five);
  give("abcde");
  EXPECT_EQ(hosted_->begun, 1);
  EXPECT_FALSE(board_->get().making);
}

TEST_F(snapshot_maker_test, commands_are_applied_while_one_is_made) {
  start(never);
  give(std::string(1000, 'x'));
  bool done = false;
  system_.spawn([&](caf::event_based_actor* self) {
    self->request(machine_, caf::infinite, make_snapshot{})
        .then([&](const made_snapshot& s) { done = s.last == log_index(1000); },
              [&](const caf::error&) { ADD_FAILURE(); });
  });
  for (int i = 0; i < 200; ++i) time_.run_once();
  EXPECT_FALSE(done);
  EXPECT_LT(hosted_->pieces, 200);
  send("y");
  for (int i = 0; i < 20; ++i) time_.run_once();
  EXPECT_EQ(hosted_->text.size(), 1001u) << "no slower than a few pieces";
  EXPECT_FALSE(done);
  run();
  EXPECT_TRUE(done);
}

// A machine that has its state in a file. A copy of that takes ten seconds.
class snapshot_links_test : public state_machine_fixture {
 protected:
  duration make_with(const std::map<node_id, std::string>& members, const std::string& file) {
    const std::string text(100, 'x');
    start({0, byte_count(0), 0, byte_count(10)});
    caf::anon_send(machine_, server_news{.has_other_members = members.size() > 1});
    EXPECT_TRUE(files_.create_dirs("machine").ok());
    EXPECT_TRUE(
        files_.open("machine/text", storage::open_mode::create).value()->write(0, text).ok());
    hosted_->file = file;
    give(text);
    const auto began = now();
    EXPECT_EQ(std::get<log_index>(make()), log_index(100));
    EXPECT_EQ(store_->read().value()->next().value(), text);
    return now() - began;
  }
  bool has_links() { return store_->read().value()->links() != storage::link_set::none; }
};

TEST_F(snapshot_links_test, files_of_the_machine_are_linked_faster_than_the_rate) {
  EXPECT_LT(make_with({{node_id(1), "a"}, {node_id(2), "b"}}, "machine/text"), 1s);
  EXPECT_TRUE(has_links());
}

TEST_F(snapshot_links_test, a_file_that_cannot_be_linked_is_copied_at_the_rate) {
  EXPECT_GT(make_with({{node_id(1), "a"}, {node_id(2), "b"}}, "elsewhere/text"), 9s);
  EXPECT_FALSE(has_links());
}

TEST_F(snapshot_links_test, a_node_that_is_alone_keeps_a_second_copy) {
  make_with({{node_id(1), "a"}}, "machine/text");
  EXPECT_FALSE(has_links());
}

TEST_F(snapshot_maker_test, one_is_made_before_the_log_takes_its_room) {
  start({1'000'000, byte_count(0), 0, byte_count(0)});
  facts_->log.room = KiB(100);
  give("abc");
  EXPECT_EQ(newest(), log_index(0));
  facts_->log.room = byte_count(100);
  give("d");
  EXPECT_EQ(newest(), log_index(4));
}

TEST_F(snapshot_maker_test, one_is_made_when_the_disk_is_full_and_nothing_is_written) {
  start({1'000'000, byte_count(0), 0, byte_count(0)});
  give("abc");
  facts_->log.room = byte_count(0);
  caf::anon_send(machine_, make_room{});
  run();
  EXPECT_EQ(newest(), log_index(3));
}

// Scenario 63, the first half.
TEST_F(snapshot_maker_test, what_is_due_during_one_is_made_behind_it) {
  start(after_five);
  send("abcde");
  send("fghijk");
  run();
  EXPECT_EQ(newest(), log_index(11));
  EXPECT_EQ(hosted_->begun, 2);
}

TEST_F(snapshot_maker_test, a_machine_may_defer_it) {
  start(after_five);
  hosted_->defers = true;
  give("abcde");
  give("f");
  EXPECT_EQ(hosted_->begun, 1) << "it is not asked with each batch";
  EXPECT_EQ(std::get<raft_errc>(make()), raft_errc::busy);
  hosted_->defers = false;
  wait(2s);
  EXPECT_EQ(newest(), log_index(6)) << "it is asked again";
}

TEST_F(snapshot_maker_test, one_that_fails_is_made_later_and_harms_nobody) {
  start(after_five);
  hosted_->breaks = true;
  give("abcde");
  EXPECT_EQ(newest(), log_index(0));
  hosted_->breaks = false;
  hosted_->throws = true;
  wait(2s);
  give("f");
  hosted_->throws = false;
  give("g");
  wait(2s);
  EXPECT_EQ(newest(), log_index(7));
  EXPECT_EQ(hosted_->text, "abcdefg");
}

TEST_F(snapshot_maker_test, what_was_asked_for_is_answered) {
  start(never);
  EXPECT_EQ(std::get<raft_errc>(make()), raft_errc::not_ready) << "nothing was applied";
  give("abc");
  EXPECT_EQ(std::get<log_index>(make()), log_index(3));
  EXPECT_EQ(std::get<log_index>(make()), log_index(3)) << "nothing is new";
  EXPECT_EQ(hosted_->begun, 1);
  files_.set_capacity(files_.used());
  give("d");
  EXPECT_EQ(std::get<raft_errc>(make()), raft_errc::storage_failed);
}

TEST_F(snapshot_maker_test, it_is_written_no_faster_than_its_rate) {
  auto slow = never;
  slow.snapshot_rate = byte_count(10);
  start(slow);
  give(std::string(100, 'x'));
  const auto begun = now();
  EXPECT_EQ(std::get<log_index>(make()), log_index(100));
  EXPECT_GE(now() - begun, 9s);
  EXPECT_LE(now() - begun, 11s);
}

// Otherwise the memory for it would grow for as long as it takes.
TEST_F(snapshot_maker_test, one_that_holds_much_memory_is_written_faster) {
  auto slow = never;
  slow.snapshot_rate = byte_count(10);
  start(slow);
  give(std::string(100, 'x'));
  const auto begun = now();
  hosted_->held = 17 << 20;
  EXPECT_EQ(std::get<log_index>(make()), log_index(100));
  EXPECT_LE(now() - begun, 1s);
}

}  // namespace
}  // namespace troupe
