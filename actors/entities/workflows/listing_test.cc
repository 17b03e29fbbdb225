// Runs are listed by their phase, key and start, and changed in bulk.
#include <algorithm>
#include <random>
#include <ranges>

#include "actors/entities/workflows/script_fixture.h"

namespace flows {
namespace {

using troupe::list_runs;
using troupe::run_phase;
using troupe::run_summary;
using bulk_change = troupe::entity_detail::bulk_change;

class listing_test : public replicas_test {
 protected:
  listing_test() { now_ = troupe::log_time(1'800'000'000'000); }
  // The run stays open, finishes, or fails.
  void start_run(const std::string& key, int64_t n) {
    script::function = [](flow& w, int64_t how) -> std::string {
      if (how == 0) w.sleep("long", 1000h);
      if (how == 2) throw std::runtime_error("broken");
      return "done";
    };
    write(to<scripts>(key, script{n}));
  }
  // Asks the replica on disk, and the one in memory.
  troupe::run_page list(const list_runs& what) {
    const auto asked = troupe::entity_detail::query_for_runs("script", what);
    troupe::frames in_memory;
    leader_->query(asked, in_memory);
    const auto on_disk = query(asked);
    EXPECT_EQ(on_disk, *in_memory.begin());
    return troupe::value_in_result<troupe::run_page>(on_disk).value();
  }
  std::vector<std::string> all_keys(list_runs what) {
    std::vector<std::string> keys;
    for (std::optional<std::string> next = ""; next;) {
      what.after = *next;
      const auto page = list(what);
      EXPECT_TRUE(page.runs.size() == what.limit || (page.runs.size() < what.limit && !page.next));
      keys.append_range(page.runs | std::views::transform(&run_summary::key));
      next = page.next;
    }
    return keys;
  }
  troupe::entity_detail::bulk_result change(const bulk_change& what) {
    return troupe::value_in_result<troupe::entity_detail::bulk_result>(
               command(shard_request::change_many, what))
        .value();
  }
  troupe::run_time now() const { return troupe::run_time(std::chrono::milliseconds(now_.value)); }
};

TEST_F(listing_test, pages_have_all_runs_that_match_and_the_newest_first_also_after_a_restart) {
  const auto seed = testing::UnitTest::GetInstance()->random_seed();
  SCOPED_TRACE(seed);
  std::mt19937 random(seed);
  constexpr std::array phases{run_phase::open, run_phase::finished, run_phase::failed};
  std::vector<run_summary> runs;
  for (int i = 0; i < 400; ++i) {
    pass(random() % 3);
    const auto n = random() % 3;
    const auto key = std::string(random() % 20 == 0 ? "rare\xff" : "usual") + std::to_string(i);
    start_run(key, static_cast<int64_t>(n));
    runs.push_back({key, phases.at(n), now()});
  }
  std::erase_if(runs, [&](const auto& run) {
    return random() % 4 == 0 &&
           change({"script", bulk_change::action::erase, {}, {run.key}}).changed == 1;
  });
  std::ranges::sort(runs, [](auto& a, auto& b) {
    return std::tie(b.started, a.key) < std::tie(a.started, b.key);
  });
  for (int i = 0; i < 200; ++i) {
    ASSERT_TRUE((i != 100 || restart<counter, scripts>(follower_).ok()));
    const auto any_time = [&] {
      return random() % 2 == 0 ? std::nullopt : runs[random() % runs.size()].started;
    };
    list_runs what{.prefix = std::array{"", "rare", "usual1", "none"}.at(random() % 4),
                   .from = any_time(),
                   .before = any_time(),
                   .limit = std::array{1U, 7U, 1000U}.at(random() % 3)};
    if (random() % 2 == 0) what.phase = phases.at(random() % 3);
    std::vector<std::string> expected;
    for (const auto& run : runs)
      if (run.phase == what.phase.value_or(run.phase) && run.key.starts_with(what.prefix) &&
          run.started >= what.from && (!what.before || run.started < what.before))
        expected.push_back(run.key);
    ASSERT_EQ(all_keys(what), expected) << i;
  }
}

TEST_F(listing_test, a_run_has_its_times_and_error_and_moves_with_its_phase) {
  EXPECT_TRUE(list({}).runs.empty());  // before the shard's first decision
  start_run("a", 0);
  const auto started = now();
  pass(5000);
  EXPECT_EQ(list({}).runs.at(0).ended, std::nullopt);
  write(to<scripts>("a", cancel_workflow{}));
  EXPECT_TRUE(list({.phase = run_phase::open}).runs.empty());
  const auto run = list({.phase = run_phase::cancelled}).runs.at(0);
  EXPECT_EQ(std::tie(run.started, run.ended, run.error),
            std::tuple(started, now(), "the run was cancelled"));
  serve(31ULL * 24 * 3600 * 1000);
  EXPECT_TRUE(list({}).runs.empty());
}

TEST_F(listing_test, a_page_reads_no_more_beside_many_runs_of_other_phases_or_prefixes) {
  for (int i = 0; i < 20; ++i) start_run("ann/" + std::to_string(i), 2);
  const auto records_for = [&](const list_runs& what) {
    EXPECT_TRUE(
        restart_as(machine_on<counter, scripts>(disk_, troupe::byte_count(1)), follower_).ok());
    const size_t before = disk_->records_read;
    EXPECT_EQ(list(what).runs.size(), 10U);
    return disk_->records_read - before;
  };
  pass(1);
  for (int i = 0; i < 3000; ++i) start_run("bob/" + std::to_string(i), 1);
  for (const list_runs& what : {list_runs{.phase = run_phase::failed, .limit = 10},
                                {.prefix = "ann/", .limit = 10},
                                {.prefix = "bob/", .limit = 10},
                                {.limit = 10}}) {
    const auto read = records_for(what);
    EXPECT_GT(read, 0U);
    EXPECT_LT(read, 150U);
  }
}

TEST_F(listing_test,
       a_run_from_before_cluster_version_7_comes_last_and_is_retried_only_afterwards) {
  members_.cluster = troupe::cluster_version::oldest_peer;
  start_run("old", 2);
  EXPECT_THAT(write(to<scripts>("old", troupe::retry_workflow{})), HasSubstr("cluster version 7"));
  members_.cluster = troupe::cluster_version::newest;
  start_run("young", 2);
  EXPECT_EQ(all_keys({}), (std::vector<std::string>{"young", "old"}));
  EXPECT_EQ(list({}).runs.back().started, std::nullopt);
  EXPECT_EQ(all_keys({.before = now() + 1h}), std::vector<std::string>{"young"});
  script::function = [](flow& w, int64_t /*n*/) { return w.run("pay", pay{1}).name(); };
  write(to<scripts>("old", troupe::retry_workflow{}));
  serve(31ULL * 24 * 3600 * 1000);  // its first retention is over
  EXPECT_EQ(all_keys({.phase = run_phase::open}), std::vector<std::string>{"old"});
}

TEST_F(listing_test, a_wrong_listing_is_refused) {
  const auto error_of = [this](const char* type, const list_runs& what) {
    return text_of(query(troupe::entity_detail::query_for_runs(type, what)));
  };
  start_run("a", 1);
  EXPECT_THAT(error_of("counter", {}), HasSubstr("counter is no workflow"));
  EXPECT_THAT(error_of("script", {.limit = 1001}), HasSubstr("1 to 1000"));
  EXPECT_THAT(error_of("script", {.phase = run_phase::none}), HasSubstr("phase: no run"));
  for (const auto date : {20300131ms, 20300131120000ms}) {
    EXPECT_THAT(error_of("script", {.from = troupe::run_time(date)}), HasSubstr("2000 to 2199"));
    EXPECT_THAT(error_of("script", {.before = troupe::run_time(date)}), HasSubstr("2000 to 2199"));
  }
  for (const char* after : {"a", "7fffffffffffffff", "7fffffffffffffffzz"})
    EXPECT_THAT(error_of("script", {.after = after}), HasSubstr("`next` of an earlier page"));
}

TEST_F(listing_test, a_bulk_change_skips_a_run_that_has_left_its_phase_and_erases_entities) {
  start_run("open", 0);
  start_run("finished", 1);
  start_run("failed", 2);
  const auto done = change(
      {"script", bulk_change::action::erase, run_phase::failed, {"finished", "failed", "gone"}});
  EXPECT_EQ(std::pair(done.taken, done.changed), std::pair(uint64_t{3}, uint64_t{1}));
  EXPECT_EQ(done.error, "key 'finished': its phase has changed");
  EXPECT_EQ(change({"script", bulk_change::action::erase, {}, {"open"}}).changed, 0U);
  EXPECT_EQ(change({"script", bulk_change::action::cancel, {}, {"open"}}).changed, 1U);
  EXPECT_EQ(all_keys({}), (std::vector<std::string>{"finished", "open"}));
  write(to("k", add{5}));
  EXPECT_THAT(text_of(command(shard_request::change_many,
                              bulk_change{"counter", bulk_change::action::cancel, {}, {"k"}})),
              HasSubstr("no workflow"));
  EXPECT_EQ(change({"counter", bulk_change::action::erase, {}, {"k"}}).changed, 1U);
  EXPECT_EQ(read("k"), "0");
}

}  // namespace
}  // namespace flows
