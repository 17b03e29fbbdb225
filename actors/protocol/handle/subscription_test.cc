// Subscriptions and spans of the handle, in virtual time.
#include "actors/exactly_once.h"
#include "actors/programs/sessions/bundle.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "storage/env/memory_env.h"

namespace troupe {
namespace {

using namespace std::chrono_literals;
using texts = std::vector<std::string>;

texts texts_in(const entry_slice& slice) {
  texts all;
  for (const auto& entry : slice.commands) all.push_back(entry.command);
  return all;
}

class forgetful final : public machine {
 public:
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    results.add_all(commands);
  }
  void query(std::string_view /*question*/, frames& results) override { results.add({}); }
  std::unique_ptr<snapshot_source> begin_snapshot() override { return std::make_unique<nothing>(); }
  absl::Status restore(snapshot_source& /*from*/) override { return absl::OkStatus(); }

 private:
  struct nothing final : snapshot_source {
    absl::StatusOr<std::string> next() override { return ""; }
  };
};

struct span_list final : span_sink {
  void record(finished_span span) override { all.push_back(std::move(span)); }
  // The names of the spans of one trace, with a ! before those that failed.
  std::multiset<std::string> of(uint64_t trace) const {
    std::multiset<std::string> names;
    for (const auto& s : all)
      if (s.context.trace_low == trace) names.insert((s.ok ? "" : "!") + std::string(s.name));
    return names;
  }
  std::vector<finished_span> all;
};

class subscription_test : public virtual_raft_test {
 protected:
  ~subscription_test() override {
    for (auto& node : nodes_) node.stop();
    run();
  }

  raft open(uint64_t id, const core::membership& members) {
    auto o = options_of(node_id(id), network_);
    auto& log = logs[id];
    o.storage = log ? log : log = o.storage;
    o.machine = exactly_once(std::make_shared<forgetful>());
    o.snapshots = storage::snapshot_store::open(files, std::to_string(id)).value();
    o.genesis = members;
    o.tracing.sink = spans;
    auto node = start_node(system_, std::move(o)).value();
    network_->add(node);
    return node;
  }
  raft& start_nodes(std::initializer_list<uint64_t> ids) {
    for (const auto id : ids) nodes_.push_back(open(id, members_of(ids)));
    run_until([] { return false; }, 3s);
    return nodes_[leader()->id().value % nodes_.size()];
  }

  storage::memory_env files;
  std::map<uint64_t, std::shared_ptr<storage::log_storage>> logs;
  std::shared_ptr<span_list> spans = std::make_shared<span_list>();
};

TEST_F(subscription_test,
       a_follower_gives_old_commands_in_bounded_slices_and_then_waits_for_new_ones) {
  auto& follower = start_nodes({1, 2, 3});
  frames three;
  for (const auto* command : {"a", "b", "c"}) three.add(command);
  const auto written = got(leader()->write_many(three));
  auto feed = follower.subscribe(written.index - 1);
  const auto first = got(feed.next(1s, byte_count(1)));
  ASSERT_EQ(texts_in(first), texts{"b"});
  EXPECT_EQ(first.commands[0].id, (log_id{written.under, written.index - 1}));
  EXPECT_EQ(texts_in(got(feed.next())), texts{"c"});
  const auto began = now();
  const auto nothing = got(feed.next(2s));
  EXPECT_TRUE(nothing.code == raft_errc::none && nothing.commands.empty() && now() >= began + 2s);
  auto waiting = feed.next();
  got(follower.write("d"));
  EXPECT_EQ(texts_in(got(std::move(waiting))), texts{"d"});
  EXPECT_EQ(texts_in(got(follower.subscribe({}).next())), (texts{"a", "b", "c", "d"}));
}

TEST_F(subscription_test, an_entry_that_is_not_committed_is_not_given) {
  start_nodes({1, 2, 3});
  auto& alone = *leader();
  const auto last = got(alone.write("committed")).index;
  for (auto& node : nodes_)
    if (&node != &alone) node.stop();
  run();
  EXPECT_FALSE(got(alone.write("not committed")).ok());
  ASSERT_GT(alone.metrics().last.index, last);
  EXPECT_EQ(texts_in(got(alone.subscribe(last).next())), texts{"committed"});
}

TEST_F(subscription_test, a_purged_start_is_an_error_that_names_the_first_entry) {
  auto& node = start_nodes({1});
  const auto gone = got(node.write("gone")).index;
  got(node.order(snapshot_now{node.id()}));
  got(node.order(purge_now{node.id(), gone}));
  got(node.write("kept"));
  auto feed = node.subscribe(gone);
  for (int again = 0; again < 2; ++again) {
    const auto slice = got(feed.next());
    EXPECT_EQ(slice.code, raft_errc::purged);
    EXPECT_EQ(slice.next, gone.next());
  }
  EXPECT_EQ(texts_in(got(node.subscribe(gone.next()).next())), texts{"kept"});
}

TEST_F(subscription_test, a_retried_command_is_given_once_also_after_a_snapshot_was_loaded) {
  start_nodes({1});
  frames bundle;
  bundle.add(header_entry({.session = 1, .number = 1, .oldest = 1, .count = 1}));
  bundle.add("once");
  for (int attempt = 0; attempt < 3; ++attempt) got(nodes_[0].write_many(bundle));
  EXPECT_EQ(texts_in(got(nodes_[0].subscribe({}).next())), texts{"once"});
  got(nodes_[0].order(snapshot_now{node_id(1)}));
  nodes_[0].stop();
  run();
  nodes_[0] = open(1, members_of({1}));
  EXPECT_EQ(texts_in(got(nodes_[0].subscribe({}).next())), texts{"once"});
}

TEST_F(subscription_test,
       too_many_waiting_subscribers_are_refused_and_the_others_told_of_the_exit) {
  auto& node = start_nodes({1});
  std::vector<std::future<entry_slice>> waiting(256);
  for (auto& each : waiting) each = node.subscribe(log_index(1000)).next(1h);
  EXPECT_EQ(got(node.subscribe(log_index(1000)).next()).code, raft_errc::busy);
  node.stop();
  for (auto& each : waiting) EXPECT_EQ(got(std::move(each)).code, raft_errc::shutting_down);
}

using spans_test = subscription_test;

std::string traceparent(int trace) {
  return "00-" + std::string(31, '0') + std::to_string(trace) + "-00000000000000a1-01";
}

TEST_F(spans_test, traced_writes_keep_their_order_their_commit_notice_and_each_their_own_trace) {
  auto& follower = start_nodes({1, 2, 3});
  log_id notified;
  auto first = follower.write(
      "a", {.on_commit = [&](const log_id& at) { notified = at; }, .traceparent = traceparent(1)});
  auto second = follower.write("b");
  auto third = follower.write("c", {.traceparent = traceparent(2)});
  const auto a = got(std::move(first));
  EXPECT_EQ(notified, a.at());
  EXPECT_EQ(got(std::move(second)).index, a.index + 1);
  EXPECT_EQ(got(std::move(third)).index, a.index + 2);
  got(follower.read("", read_mode::follower, 1s, traceparent(3)));
  run_until([] { return false; }, 1s);
  const std::multiset<std::string> of_write{
      "raft.forward", "raft.write", "raft.batch", "raft.commit", "raft.fsync",
      "raft.fsync",   "raft.fsync", "raft.apply", "raft.apply",  "raft.apply"};
  EXPECT_EQ(spans->of(1), of_write);
  EXPECT_EQ(spans->of(2), of_write);
  EXPECT_EQ(spans->of(3), (std::multiset<std::string>{"raft.read", "raft.query"}));
}

TEST_F(spans_test, a_write_that_is_never_committed_has_failed_spans) {
  start_nodes({1, 2, 3});
  auto& alone = *leader();
  for (auto& node : nodes_)
    if (&node != &alone) node.stop();
  run();
  EXPECT_EQ(got(alone.write("x", {.traceparent = traceparent(1)})).code,
            raft_errc::outcome_unknown);
  EXPECT_EQ(spans->of(1), (std::multiset<std::string>{"!raft.write", "raft.batch", "!raft.commit",
                                                      "raft.fsync"}));
}

}  // namespace
}  // namespace troupe
