// Rules of the log_store actor, one message at a time.
#include "actors/protocol/log/log_store_fixture.h"
#include "storage/durable/durable_storage.h"
#include "storage/env/memory_env.h"

namespace troupe {
namespace {

using log_store_test = log_store_fixture;

// -- the fence ------------------------------------------------------------------------------------

TEST_F(log_store_test, an_append_under_another_vote_is_fenced_and_changes_nothing) {
  save(vote_1);
  ASSERT_TRUE(ask<flushed>(append{vote_1, {}, {batch_after(disk_->tail(), leader_of(1))}}).reply);
  save(vote_2);
  const auto before = disk_->tail();
  const auto writes = disk_->writes, syncs = disk_->syncs;
  const vote uncommitted{vote_2.leader, false}, greater{{term(3), node_id(1)}, true};
  for (const vote& other : {vote_1, uncommitted, greater, vote{}}) {
    const auto a = ask<flushed>(append{other, log_index(0), {batch_after(before, leader_of(1))}});
    EXPECT_EQ(a.error, raft_errc::fenced) << other;
  }
  EXPECT_EQ(disk_->tail(), before);
  EXPECT_EQ(disk_->writes, writes);
  EXPECT_EQ(disk_->syncs, syncs);
  EXPECT_TRUE(ask<flushed>(append{vote_2, {}, {batch_after(before, leader_of(2, 2))}}).reply);
}

TEST_F(log_store_test, a_vote_that_waits_before_an_append_fences_it) {
  save(vote_1);
  const auto voted = send<log_state>(save_vote{vote_2});
  const auto written = send<flushed>(append{vote_1, {}, {batch_after({}, leader_of(1))}});
  scheduler().run();
  EXPECT_TRUE(voted->reply);
  EXPECT_EQ(written->error, raft_errc::fenced);
  EXPECT_EQ(disk_->tail(), log_tail{});
}

TEST_F(log_store_test, save_vote_is_answered_with_the_logs_tail) {
  save(vote_1);
  const auto batches = batches_after({}, leader_of(1), 3);
  ASSERT_TRUE(ask<flushed>(append{vote_1, {}, batches}).reply);
  const auto a = ask<log_state>(save_vote{vote_2});
  ASSERT_TRUE(a.reply);
  EXPECT_EQ(a.reply->saved, vote_2);
  EXPECT_EQ(a.reply->tail, batches.back()->tail());
  ASSERT_EQ(a.reply->runs.size(), 1u);
  EXPECT_EQ(a.reply->runs[0].leader, leader_of(1));
}

// -- group commit ---------------------------------------------------------------------------------

TEST_F(log_store_test, appends_that_wait_share_one_sync_and_are_answered_after_it) {
  save(vote_1);
  const auto sent = send_three();
  while (scheduler().has_job()) {
    scheduler().run_once();
    for (const auto& s : sent) EXPECT_TRUE(!s->here() || disk_->synced.index == log_index(3));
  }
  EXPECT_EQ(disk_->syncs, 1);
  for (const auto& s : sent) {
    ASSERT_TRUE(s->reply);
    EXPECT_EQ(s->reply->last, disk_->tail().last);
  }
}

TEST_F(log_store_test, an_append_alone_is_synced_at_once) {
  save(vote_1);
  const auto sent = send<flushed>(append{vote_1, {}, {batch_after({}, leader_of(1))}});
  scheduler().run_once();
  EXPECT_EQ(disk_->syncs, 1);
  scheduler().run();
  EXPECT_TRUE(sent->reply);
}

TEST_F(log_store_test, a_followers_reply_goes_out_only_if_its_batches_are_durable) {
  save(vote_1);
  const auto follow = [&](const vote& fence) {
    const append what{fence, {}, {batch_after(disk_->tail(), leader_of(1))}};
    return ask<core::append_reply>(append_and_reply{what, {{.round = 7}, {}}});
  };
  const auto syncs = disk_->syncs;
  EXPECT_EQ(follow(vote_1).reply.value().round, 7U);
  EXPECT_EQ(disk_->syncs, syncs + 1);
  EXPECT_EQ(follow(vote_2).error, raft_errc::fenced);
  disk_->fail_syncs = true;
  EXPECT_EQ(follow(vote_1).error, raft_errc::storage_failed);
}

TEST_F(log_store_test, a_repeated_batch_is_acknowledged_only_if_the_log_has_its_bytes) {
  save(vote_1);
  const auto batches = batches_after({}, leader_of(1), 4);
  ASSERT_TRUE(ask<flushed>(append{vote_1, {}, batches}).reply);
  ASSERT_TRUE(disk_->purge(log_index(2)).ok());
  const auto repeat = [&](const log_tail& tail) {
    return ask<core::append_reply>(
        append_and_reply{{vote_1, {}, {}}, {{.durable = tail.last}, {}, tail}});
  };
  EXPECT_EQ(repeat(batches[0]->tail()).reply.value().durable, log_id{}) << "it cannot tell";
  for (size_t i = 1; i < 4; ++i)
    EXPECT_EQ(repeat(batches[i]->tail()).reply.value().durable, batches[i]->last());
  EXPECT_EQ(repeat({batches[2]->last(), batches[2]->checksum() + 1}).error,
            raft_errc::storage_failed);
  EXPECT_NE(board_->get().failure_text.find("continues another log"), std::string::npos);
}

TEST_F(log_store_test, appends_among_other_requests_are_all_answered) {
  save(vote_1);
  auto sent = send_three();
  const auto asked = send<log_state>(describe_log{});
  const auto voted = send<log_state>(save_vote{vote_2});
  const auto barrier = send<flushed>(append{vote_2, {}, {}});
  scheduler().run();
  for (const auto& s : sent) EXPECT_TRUE(s->reply);
  EXPECT_TRUE(asked->reply);
  EXPECT_TRUE(voted->reply);
  ASSERT_TRUE(barrier->reply);
  EXPECT_EQ(barrier->reply->last, disk_->synced);
}

// -- failure --------------------------------------------------------------------------------------

TEST_F(log_store_test, a_failed_sync_ends_the_actor_and_answers_everybody) {
  save(vote_1);
  const auto sent = send_three();
  disk_->fail_syncs = true;
  scheduler().run();
  for (const auto& s : sent) EXPECT_EQ(s->error, raft_errc::storage_failed);
  EXPECT_EQ(disk_->syncs, 1);
  disk_->fail_syncs = false;
  EXPECT_TRUE(ask<flushed>(append{vote_1, {}, {}}).error);
  EXPECT_EQ(disk_->syncs, 1) << "nothing is tried again";
}

TEST_F(log_store_test, a_failed_write_answers_those_before_and_behind_it) {
  save(vote_1);
  const auto written = send<flushed>(append{vote_1, {}, {batch_after({}, leader_of(1))}});
  const auto sent = send_three();
  scheduler().run_once();
  EXPECT_EQ(disk_->tail().last.index, log_index(1));
  disk_->fail_appends = true;
  scheduler().run();
  EXPECT_EQ(written->error, raft_errc::storage_failed);
  EXPECT_EQ(sent[0]->error, raft_errc::storage_failed);
  // CAF refuses the requests that are left in the mailbox.
  for (const auto& s : sent) EXPECT_TRUE(s->error);
  EXPECT_EQ(disk_->syncs, 0);
}

TEST_F(log_store_test, its_end_has_the_reason_storage_failed) {
  auto reason = std::make_shared<caf::error>();
  // Without a handle to it, an actor would end.
  const auto watcher = system_.spawn([reason, store = store_](caf::event_based_actor* self) {
    self->set_down_handler([=](caf::down_msg& m) { *reason = m.reason, self->quit(); });
    self->monitor(store);
    self->become([](const tick&) {});
  });
  scheduler().run();
  disk_->fail_syncs = true;
  EXPECT_EQ(ask<flushed>(append{vote{}, {}, {}}).error, raft_errc::storage_failed);
  EXPECT_EQ(*reason, make_error(raft_errc::storage_failed));
  EXPECT_EQ(board_->get().failure, raft_errc::storage_failed);
}

TEST_F(log_store_test, the_commit_index_is_saved_at_an_exit_also_while_an_append_waits) {
  save(vote_1);
  send_three();
  scheduler().run();
  const auto durable = disk_->tail().last;
  const auto waiting = send_three();
  caf::anon_send(store_, note_committed{durable});
  caf::anon_send(caf::actor_cast<caf::actor>(store_),
                 caf::exit_msg{{}, caf::exit_reason::user_shutdown});
  scheduler().run();
  EXPECT_EQ(disk_->synced, durable);
  EXPECT_EQ(disk_->committed(), durable.index);
}

// -- memberships ----------------------------------------------------------------------------------

TEST_F(log_store_test, memberships_follow_appends_and_truncation) {
  const auto one = members_of({1, 2, 3}), two = members_of({1, 2});
  save(vote_1);
  const auto first = first_batch(one);
  const auto between = batch_after(first->tail(), leader_of(1));
  const auto second = membership_after(between->tail(), two);
  ASSERT_TRUE(ask<flushed>(append{vote_1, {}, {first, between, second}}).reply);
  auto s = state();
  ASSERT_EQ(s.memberships.size(), 2u);
  EXPECT_EQ(s.memberships[0], std::pair(first->last(), one));
  EXPECT_EQ(s.memberships[1], std::pair(second->last(), two));
  EXPECT_EQ(s.cluster, first->checksum());

  board_->post([](metrics& m) { m.found = log_index(3); });
  ASSERT_TRUE(ask<flushed>(append{vote_1, log_index(2), {}}).reply);
  EXPECT_EQ(board_->get().found, log_index(2)) << "the rest was overwritten";
  EXPECT_EQ(board_->get().last.index, log_index(2));
  s = state();
  ASSERT_EQ(s.memberships.size(), 1u);
  EXPECT_EQ(s.memberships[0].second, one);
  EXPECT_EQ(s.cluster, first->checksum());

  ASSERT_TRUE(ask<flushed>(append{vote_1, log_index(0), {}}).reply);
  s = state();
  EXPECT_TRUE(s.memberships.empty());
  EXPECT_EQ(s.cluster, 0u);
}

TEST_F(log_store_test, memberships_are_found_again_at_a_start) {
  const auto members = members_of({1, 2, 3});
  const auto first = first_batch(members);
  ASSERT_TRUE(ask<flushed>(append{vote{}, {}, {first}}).reply);
  store_ = system_.spawn(as_actor<log_store>,
                         log_store::options{disk_, log_beginning{}, board_, KiB(64)});
  const auto s = state();
  ASSERT_EQ(s.memberships.size(), 1u);
  EXPECT_EQ(s.memberships[0].second, members);
  EXPECT_EQ(s.cluster, first->checksum());
}

TEST_F(log_store_test, a_later_cluster_version_is_not_stored_and_a_stored_one_prevents_the_start) {
  const auto later = first_batch(members_of({1, 2, 3}), 0, cluster_version{999});
  EXPECT_EQ(ask<flushed>(append{vote{}, {}, {later}}).error, raft_errc::storage_failed);
  EXPECT_FALSE(disk_->tail().last);
  ASSERT_TRUE(disk_->append(std::vector{later}).ok());
  const auto next = std::make_shared<observed>();
  store_ = system_.spawn(as_actor<log_store>, log_store::options{disk_, {}, next, KiB(64)});
  scheduler().run();
  for (const auto& board : {board_, next})
    EXPECT_NE(board->get().failure_text.find("requires cluster version 999"), std::string::npos);
}

// A node could win an election with members that are not the present ones.
TEST_F(log_store_test, where_its_beginning_is_lost_the_members_of_an_older_snapshot_do_not_count) {
  const auto first = first_batch(members_of({1, 2, 3}));
  const auto second = membership_after(first->tail(), members_of({1, 4, 5}));
  const auto rest = batches_after(second->tail(), leader_of(1), 3);
  ASSERT_TRUE(ask<flushed>(append{vote{}, {}, {first, second, rest[0], rest[1], rest[2]}}).reply);
  ASSERT_TRUE(ask<log_state>(purge_log{rest[0]->last_index()}).reply);
  const auto meta_of = [&](const batch_ptr& end, const batch_ptr& members) {
    return storage::snapshot_meta{end->tail(), members->last(),
                                  std::string(*members->entries().begin()), first->checksum()};
  };
  log_beginning b{meta_of(first, first), std::nullopt, "the newest is gone"};
  store_ = system_.spawn(as_actor<log_store>, log_store::options{disk_, b, board_, KiB(64)});
  EXPECT_TRUE(state().memberships.empty());
  b.damaged = meta_of(rest[0], second);
  store_ = system_.spawn(as_actor<log_store>, log_store::options{disk_, b, board_, KiB(64)});
  const auto s = state();
  ASSERT_EQ(s.memberships.size(), 1u);
  EXPECT_EQ(s.memberships[0].second, members_of({1, 4, 5}));
  EXPECT_EQ(s.cluster, first->checksum());
}

// -- purges ---------------------------------------------------------------------------------------

// A disk may need 30 ms to free each segment, and appends wait meanwhile.
TEST_F(log_store_test, few_large_entries_are_purged_a_segment_at_a_time) {
  storage::memory_env files;
  const std::shared_ptr<storage::log_storage> log =
      storage::durable_storage::open(files, {.dir = "data", .node = node_id(1), .incarnation = 5})
          .value();
  for (int i = 0; i < 5; ++i)
    ASSERT_TRUE(log->append({{batch_after(log->tail(), leader_of(1), 1, 22 << 20)}}).ok());
  store_ = system_.spawn(as_actor<log_store>, log_store::options{log, {}, board_, byte_count(0)});
  const auto purge = send<log_state>(purge_log{log_index(5)});
  std::set<uint64_t> steps;
  do {
    scheduler().run();
    steps.insert(log->purged().last.index.value);
  } while (!purge->here() && scheduler().trigger_timeout());
  EXPECT_EQ(steps, (std::set<uint64_t>{2, 4, 5}));
  EXPECT_TRUE(purge->reply);
  store_ = nullptr;
  scheduler().run();
  EXPECT_EQ(log.use_count(), 1) << "the log store ends before its files";
}

TEST_F(log_store_test, purges_that_come_faster_than_the_pauses_do_not_pile_up) {
  const auto batches = batches_after(disk_->tail(), leader_of(1), 40, 500);
  ASSERT_TRUE(ask<flushed>(append{vote{}, {}, batches}).reply);
  auto earlier = send<log_state>(purge_log{log_index(5000)});
  scheduler().run();
  for (uint64_t upto = 10'000; upto <= 20'000; upto += 5000) {
    const auto later = send<log_state>(purge_log{log_index(upto)});
    scheduler().run();
    EXPECT_TRUE(earlier->reply);
    EXPECT_GE(disk_->purged().last.index.value, upto - 5000);
    EXPECT_EQ(later->here(), disk_->purged().last.index.value == upto);
    earlier = later;
  }
  while (!earlier->here() && scheduler().trigger_timeout()) scheduler().run();
  EXPECT_TRUE(earlier->reply);
}

// -- reads ----------------------------------------------------------------------------------------

TEST_F(log_store_test, a_read_beyond_the_log_is_invalid_and_harms_nobody) {
  EXPECT_EQ(ask<log_slice>(read_log{log_index(5), KiB(1)}).error, raft_errc::invalid);
  ASSERT_TRUE(ask<flushed>(append{vote{}, {}, {first_batch(members_of({1}))}}).reply);
  EXPECT_EQ(ask<log_slice>(read_log{log_index(1), KiB(1)}).reply->batches.size(), 1u);
}

}  // namespace
}  // namespace troupe
