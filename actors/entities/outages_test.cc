// The windows of a shard leave its outages out: those of idempotency keys, of the results of
// workflows, and of the erasures in a feed.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "actors/entities/outcomes_fixture.h"
#include "actors/protocol/handle/small_disk_fixture.h"
#include "actors/protocol/state/wrapper_hooks.h"
#include "actors/workflow.h"
#include "proto/cluster_version.h"
#include "proto/ids.h"

namespace samples {

struct errand {
  static constexpr size_t shard_count = 4;
  static int64_t run(troupe::flow<errand>& /*w*/) { return 7; }
};

}  // namespace samples

namespace troupe::entity_detail {
namespace {

using samples::clerk;
using errands = workflow<samples::errand>;

constexpr uint64_t minute_ms = 60'000, hour_ms = 60 * minute_ms;
constexpr char no_run[] = "http 404: there is no such run";

std::string keyed_addition() {
  const auto entry = entry_for_entity<counter>("a", add{1});
  return bytes_of({own_request::idempotent{},
                   codec::encode(idempotent_request{"k", codec::hash_of(entry), entry})});
}

class outages_test : public outcomes_test {
 protected:
  enum class outage : uint8_t { new_leader, stopped_process, freeze, restore };

  explicit outages_test(cluster_version version = cluster_version::served_time) {
    leader_ = machine_of_entities<counter, clerk, errands>();
    follower_ = machine_on<counter, clerk, errands>(disk_);
    members_.cluster = version;
    elect();
  }
  // The new leader begins from a snapshot.
  void elect() {
    std::swap(leader_, follower_);
    EXPECT_EQ((restart<counter, clerk, errands>(leader_)), absl::OkStatus());
    term_ += 1;
    for (const auto& replica : {leader_, follower_}) {
      hooks_of(*replica).set_leader({term_, node_id(1)}, /*follows_outage=*/false);
      replica->set_time(now_);
    }
    write_all({});
  }
  void suffer(outage what, uint64_t ms) {
    if (what == outage::freeze) {
      write(bytes_of({for_shard(shard_request::freeze, 1)}));
      for (const auto end = now_ + ms; now_ < end; write_all({})) now_ += minute_ms / 2;
      write(bytes_of({for_shard(shard_request::freeze, 0)}));
    } else {
      now_ += ms;
    }
    if (what == outage::restore)
      for (const auto& replica : {leader_, follower_}) replica->begin_new_cluster(next_ - 1);
    if (what == outage::new_leader || what == outage::restore) elect();
    write_all({});
  }

  void finish_run() { write(to<errands>("a", samples::errand{})); }
  std::string result() { return text_of(query(to<errands>("a", workflow_result{}))); }
  // Empty if the reader must start over.
  std::optional<feed_position> read_feed(std::optional<feed_position> from) {
    const auto asked = codec::encode(change_query{id_of<clerk>(), from});
    return value_in_result<change_page>(query(bytes_of({for_shard(shard_request::changes), asked})))
        .value()
        .next;
  }

  term term_;
};

class each_outage_test : public outages_test, public testing::WithParamInterface<int> {
 protected:
  void suffer(uint64_t ms) { outages_test::suffer(static_cast<outage>(GetParam()), ms); }
};
INSTANTIATE_TEST_SUITE_P(all, each_outage_test, testing::Range(0, 4));

TEST_P(each_outage_test, a_key_lasts_for_ten_minutes_of_service) {
  ASSERT_EQ(write(keyed_addition()), "1");
  for (int i = 0; i < 3; ++i) {
    serve(3 * minute_ms);
    suffer(12 * minute_ms);
  }
  serve(minute_ms - 1);
  EXPECT_EQ(write(keyed_addition()), "1");
  serve(2 * minute_ms);
  EXPECT_EQ(write(keyed_addition()), "2");
}

TEST_P(each_outage_test, a_result_stays_for_a_day_of_service) {
  finish_run();
  for (int i = 0; i < 3; ++i) {
    serve(6 * hour_ms);
    suffer(30 * hour_ms);
  }
  serve(6 * hour_ms - 1);
  EXPECT_EQ(result(), "7");
  serve(4 * hour_ms);  // each outage may have taken an interval with it
  EXPECT_EQ(result(), no_run);
}

TEST_P(each_outage_test, a_feed_keeps_an_erasure_for_its_retention_of_service) {
  write(to<clerk>("a", plan{.add = 1}));
  const auto position = read_feed(std::nullopt);
  write(to<clerk>("a", plan{.erases = true}));
  suffer(2 * hour_ms);
  serve(hour_ms - 1);
  EXPECT_TRUE(read_feed(position));
  serve(1);
  EXPECT_FALSE(read_feed(position));
}

TEST_F(outages_test, an_idle_shard_forgets_all_in_few_batches_and_then_needs_none) {
  write(keyed_addition());
  finish_run();
  EXPECT_LE(serve(24 * hour_ms - 1), 42);
  EXPECT_EQ(result(), "7");
  serve(1);
  EXPECT_EQ(result(), no_run);
  serve(2 * hour_ms);
  EXPECT_FALSE(leader_->due());
  EXPECT_EQ(write(keyed_addition()), "2");
}

TEST_F(outages_test, a_programs_timer_follows_cluster_time) {
  write(keyed_addition());
  write(to("b", plan{.delay_ms = 5 * minute_ms, .later = {{.add = 3}}}));
  suffer(outage::new_leader, 5 * minute_ms);
  EXPECT_EQ(read("b"), "3");
}

// Its log and snapshots are those of release 0.7.0.
class upgrade_outage_test : public outages_test {
 protected:
  upgrade_outage_test() : outages_test(cluster_version::oldest_peer) {
    write(keyed_addition());
    finish_run();
  }
  void upgrade() {
    members_.cluster = cluster_version::served_time;
    write_all({});
  }
};

TEST_F(upgrade_outage_test, before_version_7_a_shard_needs_no_more_batches_than_before) {
  EXPECT_EQ(serve(24 * hour_ms), 2);
  EXPECT_EQ(result(), no_run);
  EXPECT_EQ(write(keyed_addition()), "2");
}

TEST_F(upgrade_outage_test, keys_and_results_survive_an_outage_that_ends_with_the_upgrade) {
  suffer(outage::new_leader, 100 * hour_ms);
  elect();
  upgrade();
  serve(9 * minute_ms);
  EXPECT_EQ(write(keyed_addition()) + result(), "17");
  serve(24 * hour_ms);
  EXPECT_EQ(write(keyed_addition()) + result(), std::string("2") + no_run);
}

TEST_F(upgrade_outage_test, a_result_from_before_the_upgrade_outlasts_a_later_outage) {
  upgrade();
  suffer(outage::new_leader, 20 * hour_ms);
  serve(24 * hour_ms - 1);
  EXPECT_EQ(result(), "7");
  serve(1);
  EXPECT_EQ(result(), no_run);
}

// The parameter is the number of members. One alone leads on under its old id. A leader of three
// writes its first entry before it knows how long all were down.
class restarted_shard_test : public virtual_raft_test,
                             public testing::WithParamInterface<uint64_t> {
 protected:
  void restart_all_after(uint64_t ms) {
    for (auto& node : std::exchange(nodes_, {})) node.stop();
    run();
    start_time_ += ms;
    for (uint64_t id = 1; id <= GetParam(); ++id) {
      auto o = options_of(node_id(id), network_);
      o.machine = machine_of_entities<counter>();
      o.genesis = GetParam() == 1 ? members_of({1}) : members_of({1, 2, 3});
      o.storage = storages_.try_emplace(id, o.storage).first->second;
      o.clock = wall_clock(start_time_, began_);
      network_->add(nodes_.emplace_back(start_node(system_, std::move(o)).value()));
    }
    ASSERT_TRUE(run_until([this] { return leader() != nullptr; }));
  }

  const instant began_ = now();
  log_time start_time_{hour_ms};
  std::map<uint64_t, decltype(node_options::storage)> storages_;
};
INSTANTIATE_TEST_SUITE_P(members, restarted_shard_test, testing::Values(1, 3));

TEST_P(restarted_shard_test, many_outages_of_less_than_an_interval_use_up_no_window) {
  for (int restart = 0; restart < 40; ++restart) {
    restart_all_after(25'000);
    ASSERT_EQ(value_in_result<int64_t>(got(leader()->write(keyed_addition())).result), 1)
        << restart;
  }
}

using full_shard_test = small_disk_test;

TEST_F(full_shard_test, a_shard_on_a_full_disk_keeps_its_keys_and_answers_reads) {
  auto o = options_of(node_id(1), network_);
  o.machine = machine_of_entities<counter>();
  raft& node = start_on_small_disk(std::move(o));
  const auto total_in = [](const auto& reply) { return value_in_result<int64_t>(reply.result); };
  ASSERT_EQ(total_in(got(node.write(keyed_addition()))), 1);

  files.set_capacity(files.used());
  for (int key = 0; !node.board()->disk_full(); ++key) {
    ASSERT_LT(key, 100);
    got(node.write(entry_for_entity<counter>(std::to_string(key), plan{.padding = 100'000})));
  }
  run_until([] { return false; }, std::chrono::seconds(725));
  EXPECT_EQ(total_in(got(node.read(entry_for_entity<counter>("a", get{})))), 1);

  files.set_capacity(MiB(1024).value);
  ASSERT_TRUE(run_until([&] { return !node.metrics().short_of_space; }));
  EXPECT_EQ(total_in(got(node.write(keyed_addition()))), 1);
}

}  // namespace
}  // namespace troupe::entity_detail
