// Rules of the replicator, with a log store, a snapshot sink and a follower that the test provides,
// in virtual time.
#include "actors/protocol/leader/replicator.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "actors/protocol/handle/raft_fixture.h"
#include "caf/event_based_actor.hpp"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "testing/core/samples.h"

namespace troupe {
namespace {

// The leader's log has one entry, which is durable. The follower has none, so the replicator must
// read the log. The node has no snapshot.
class replicator_test : public virtual_raft_test {
 protected:
  replicator_test() {
    const auto log = spawn({[this](const read_log& m) { return on_read(m); }});
    const auto sink = spawn({[this](const open_snapshot&) { return on_open_snapshot(); }});
    const auto follower = spawn({[this](const core::append_request& m) { return on_append(m); }});
    node_ = share({.id = node_id(1),
                   .store = caf::actor_cast<log_store_actor>(log),
                   .sink = caf::actor_cast<snapshot_sink_actor>(sink)});
    write(core::batch_of(core::one, 1, 1));
    replicator::options o;
    o.node = node_;
    o.peer = node_id(2);
    o.link = caf::actor_cast<peer_actor>(follower);
    o.log = core::log_of({{core::one, 1}});
    replicator_ = system_.spawn(as_actor<replicator>, std::move(o));
  }
  ~replicator_test() override {
    caf::anon_send_exit(replicator_, caf::exit_reason::kill);
    for (const auto& a : others_) caf::anon_send_exit(a, caf::exit_reason::kill);
    run();
  }

  caf::actor spawn(const caf::behavior& handlers) {
    return others_.emplace_back(system_.spawn([handlers] { return handlers; }));
  }
  void write(const batch_ptr& b) {
    stored_[b->first_index()] = b;
    node_->facts->log.durable.store(b->last());
  }

  caf::result<log_slice> on_read(const read_log& m) {
    if (stored_.contains(m.from)) return log_slice{{stored_[m.from]}};
    ++refused_reads_;
    after_refusal_();
    return make_error(raft_errc::invalid);
  }
  caf::result<opened_snapshot> on_open_snapshot() {
    wants_snapshot_ = true;
    return make_error(raft_errc::invalid);
  }
  core::append_reply on_append(const core::append_request& m) {
    core::append_reply reply;
    reply.session = m.session;
    if (m.previous > follower_has_) {
      reply.verdict = core::verdict::conflict;
      reply.hint = follower_has_;
      return reply;
    }
    for (const auto& b : m.batches) follower_has_ = std::max(follower_has_, b->last());
    reply.verdict = core::verdict::matched;
    reply.durable = follower_has_;
    return reply;
  }

  std::map<log_index, batch_ptr> stored_;
  size_t refused_reads_ = 0;
  // What the log store does next, before the replicator sees the refusal.
  std::function<void()> after_refusal_ = [] {};
  bool wants_snapshot_ = false;
  log_id follower_has_;
  context_ptr node_;
  std::vector<caf::actor> others_;
  replicator_actor replicator_;
};

// The leader tells its replicators of a batch before the log store. Reading the first entry drops
// that batch from the replicator's cache, and its read reaches the store just before the batch.
TEST_F(replicator_test, an_entry_that_is_not_written_yet_is_not_taken_for_a_purged_one) {
  const auto second = core::batch_of(core::one, 2, 2);
  after_refusal_ = [this, second] { write(second); };
  caf::anon_send(replicator_, replicate{second, log_index(1)});
  run();
  ASSERT_EQ(refused_reads_, 1u);
  run_until([&] { return follower_has_ == second->last(); }, 2 * node_->heartbeat_interval());
  EXPECT_EQ(follower_has_, second->last());
  EXPECT_FALSE(wants_snapshot_);
}

TEST_F(replicator_test, an_entry_that_was_written_and_is_gone_needs_a_snapshot) {
  stored_.clear();
  EXPECT_TRUE(run_until([&] { return wants_snapshot_; }, 2 * node_->heartbeat_interval()));
}

}  // namespace
}  // namespace troupe
