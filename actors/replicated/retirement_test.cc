// Nodes whose program has dropped a retired type.
#include "actors/replicated/cluster_fixture.h"
#include "storage/durable/durable_storage.h"
#include "storage/env/memory_env.h"

namespace retiring {

struct add {};
struct twice {};

template <class Messages, class Retired = troupe::types<>>
struct counter {
  static constexpr std::string_view log_name = "counter";
  using messages = Messages;
  using retired = Retired;
  int64_t n = 0;

  int64_t on(const add& /*m*/) { return ++n; }
  int64_t on(const twice& /*m*/) requires(Messages::template has<twice>) { return n *= 2; }
  friend auto inspect(auto& f, counter& c) { return TROUPE_FIELDS(f, c.n); }
};

}  // namespace retiring

TROUPE_MESSAGE_TYPES(300, retiring::add, retiring::twice);

namespace troupe {
namespace {

// The disks outlive the actor system.
struct two_disks {
  std::map<uint64_t, storage::memory_env> disks;
};

class retirement_test : protected two_disks,
                        public actor_cluster_test,
                        public testing::WithParamInterface<bool> {
 protected:
  // Starts node 1, which founds the cluster, or node 2. An earlier run of it is stopped.
  template <class T>
  replicated<T> start(uint64_t id) {
    if (running_.contains(id)) running_.extract(id).mapped().stop();
    pass(std::chrono::seconds(1));
    auto o = options_of(node_id(id), network_);
    o.storage =
        storage::durable_storage::open(
            disks[id],
            {.dir = "data", .node = o.id, .incarnation = id, .log = {{KiB(64), KiB(1)}, KiB(64)}})
            .value();
    o.snapshots = storage::snapshot_store::open(disks[id], "data/snapshots").value();
    if (id == 1) o.genesis = members_of({1});
    const auto handle = spawn_replicated_on<T>(system_, std::move(o)).value();
    keep(caf::actor_cast<caf::actor>(handle));
    const auto& node = nodes_.emplace_back(node_of(handle).value());
    running_.emplace(id, node);
    network_->add(node);
    return handle;
  }

  std::map<uint64_t, raft> running_;
};

TEST_P(retirement_test,
       a_node_that_joins_without_the_type_gets_a_snapshot_in_place_of_its_entries) {
  using retiring::add, retiring::twice;
  using both = types<add, twice>;
  const auto first = start<retiring::counter<both>>(1);
  ask(first, add{});
  EXPECT_EQ(ask(first, twice{}), "2");
  const auto second = start<retiring::counter<both, types<twice>>>(1);
  EXPECT_EQ(ask(second, twice{}), "raft: retiring::twice is retired");
  ASSERT_EQ(got(running_.at(1).order(snapshot_now{node_id(1)})).code, raft_errc::none);

  EXPECT_EQ(GetParam() ? ask(start<retiring::counter<types<add>>>(1), add{}) : ask(second, add{}),
            "3");
  const auto joined = start<retiring::counter<types<add>>>(2);
  const change_members promote{
      {{core::member_change::kind::add_voters, {{node_id(2), {"in-process:2"}}}, {}}}};
  ASSERT_EQ(got(running_.at(1).order(promote)).code, raft_errc::none);
  EXPECT_EQ(ask(joined, add{}), "4");
  pass(std::chrono::seconds(10));
  EXPECT_EQ(running_.at(2).metrics().failure_text, "");
}

INSTANTIATE_TEST_SUITE_P(leader_has_dropped_it, retirement_test, testing::Bool());

}  // namespace
}  // namespace troupe
