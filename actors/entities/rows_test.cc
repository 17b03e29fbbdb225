// Rows at two replicas, one in memory and one on a fake disk; and a disk that fails or fills up.
#include <numeric>

#include <gmock/gmock.h>

#include "absl/strings/str_split.h"
#include "actors/entities/outcomes_fixture.h"

namespace samples::rows {

// What a handler does with its rows, in the order of the fields. Each row gets `text`.
struct edit {
  bool clears = false;
  std::vector<int64_t> puts = {}, erases = {};
  std::string text = {};
  bool closes = false, throws = false;
  friend auto inspect(auto& f, edit& m) {
    return TROUPE_FIELDS(f, m.clears, m.puts, m.erases, m.text, m.closes, m.throws);
  }
};
struct look {
  std::optional<int64_t> from = {}, after = {}, before = {};
  uint64_t limit = UINT64_MAX;
  bool is_backward = false;
  friend auto inspect(auto& f, look& m) {
    return TROUPE_FIELDS(f, m.from, m.after, m.before, m.limit, m.is_backward);
  }
};
struct edit_and_look {
  edit first;
  look then = {.limit = 0};
  friend auto inspect(auto& f, edit_and_look& m) { return TROUPE_FIELDS(f, m.first, m.then); }
};

// The second release appends a field and migrates, the third retires the rows, the fourth changes
// their key, and the fifth drops them. The sixth retires their owner.
template <int Release>
struct note {
  static constexpr const char* log_name = "note";
  using key = std::conditional_t<Release == 4, int32_t, int64_t>;
  std::string text;
  std::string mark = {};

  void migrate(uint64_t /*to*/) {
    if (text == "unlucky") throw std::runtime_error("unlucky");
    mark = "!";
  }
  friend auto inspect(auto& f, note& n) {
    if constexpr (Release == 1) TROUPE_TRANSIENT(f, n.mark);
    if constexpr (Release == 1)
      return TROUPE_FIELDS(f, n.text);
    else
      return TROUPE_FIELDS(f, n.text, n.mark);
  }
};

// Release 0 has no rows. A handler answers the number of rows, and those that it has seen.
template <int Release>
struct board {
  using row = note<Release>;
  static constexpr const char* log_name = "board";
  static constexpr size_t shard_count = 4;
  static constexpr troupe::version_range versions{0, Release < 2 ? 0 : 1};
  static constexpr bool uses_rows = Release == 1 || Release == 2;
  static constexpr std::chrono::hours feed_retention{1};
  using messages = troupe::types<edit_and_look, look>;
  using rows =
      std::conditional_t<Release == 0 || Release == 5, troupe::types<>, troupe::types<row>>;
  using retired =
      std::conditional_t<Release == 3, troupe::types<row>,
                         std::conditional_t<Release == 6, troupe::whole_type, troupe::types<>>>;

  static std::string on(const edit_and_look& m, troupe::entity_effects<board>& fx) {
    std::string seen;
    if constexpr (uses_rows) try {
        const auto all = fx.template rows<row>();
        if (m.first.clears) all.clear();
        for (const auto key : m.first.puts) all.put(key, {m.first.text});
        for (const auto key : m.first.erases) all.erase(key);
        seen = show(all, m.then);
      } catch (...) {
        seen = "swallowed";
      }
    if (m.first.closes) fx.erase();
    if (m.first.throws) throw std::runtime_error("thrown");
    return seen;
  }
  std::string on(const look& m, const troupe::entity_context& context) const try {
    if constexpr (uses_rows) return show(context.rows<row>(), m);
    return "";
  } catch (...) {
    return "swallowed";
  }
  static std::string show(const auto& all, const look& m) {
    const troupe::row_range<int64_t> range{m.from, m.after, m.before, m.limit};
    auto text = std::to_string(all.size()) + ":";
    for (const auto& [key, found] : m.is_backward ? all.scan_backward(range) : all.scan(range))
      text += " " + std::to_string(key) + "=" + all.get(key).value().text + found.mark;
    return text;
  }
};

}  // namespace samples::rows

namespace troupe::entity_detail {
namespace {

using samples::rows::board;
using samples::rows::edit;
using samples::rows::edit_and_look;
using samples::rows::look;
using testing::HasSubstr;

std::vector<int64_t> numbers(int64_t first, size_t count) {
  std::vector<int64_t> all(count);
  std::iota(all.begin(), all.end(), first);
  return all;
}

class rows_test : public outcomes_test {
 protected:
  rows_test() { begin_cluster<1>(); }

  template <int Release>
  void begin_cluster() {
    members_.cluster = cluster_version::newest;
    leader_ = machine_of_entities<board<Release>>();
    follower_ = machine_on<board<Release>>(disk_, MiB(1));
    write_all({});
  }
  template <int Release>
  void deploy() {
    for (auto* replica : {&leader_, &follower_})
      ASSERT_EQ(restart<board<Release>>(*replica), absl::OkStatus());
  }
  static std::string answer_in(std::string_view result) {
    return value_in_result<std::string>(result).value_or(text_of(result));
  }
  static std::string entry(const std::string& key, edit e, look then = {.limit = 0}) {
    return to<board<1>>(key, edit_and_look{std::move(e), then});
  }
  texts change_all(const texts& entries) {
    texts all;
    for (const auto result : apply(evaluate(entries))) all.push_back(answer_in(result));
    return {all.begin() + 1, all.end()};
  }
  std::string change(const std::string& key, edit e) {
    return change_all({entry(key, std::move(e))}).front();
  }
  std::string rows_at(const std::string& key, const look& m = {}) {
    return answer_in(query(to<board<1>>(key, m)));
  }
  template <class Result>
  Result answer(shard_request what, const auto& payload) {
    return value_in_result<Result>(query(bytes_of({for_shard(what), codec::encode(payload)})))
        .value();
  }
  size_t snapshot_bytes() {
    size_t size = 0;
    const auto source = follower_->begin_snapshot();
    for (auto n = source->next()->size(); n != 0; n = source->next()->size()) size += n;
    return size;
  }
  // Returns the number of evaluations.
  int finish_due_work() {
    int steps = 0;
    for (; leader_->due() && leader_->due() <= now_ + 1000; ++steps) {
      now_ = std::max(now_, leader_->due());
      write_all({});
    }
    return steps;
  }
  texts export_all() {
    std::string lines;
    for (const auto& [type, count] : answer<shard_summary>(shard_request::summary, 0).counts)
      for (export_query q{type};;) {
        const auto page = answer<exported_page>(shard_request::export_page, q);
        if (page.lines.empty()) break;
        lines += page.lines;
        q.after = page.last_key;
      }
    return absl::StrSplit(lines, '\n', absl::SkipEmpty());
  }
  import_result import(const texts& lines) {
    const auto results =
        apply(evaluate({bytes_of({for_shard(shard_request::import_lines), codec::encode(lines)})}));
    return value_in_result<import_result>(*std::next(results.begin())).value();
  }
};

template <class Key>
void expect_same_order(std::vector<Key> keys) {
  const auto& type = codec::description_of<Key>().with_cpp_names;
  std::ranges::sort(keys);
  texts ordered;
  for (const auto& key : keys) {
    ordered.push_back(to_ordered_key(type, codec::encode(key)));
    EXPECT_EQ(from_ordered_key(type, ordered.back()), codec::encode(key));
  }
  EXPECT_EQ(std::ranges::adjacent_find(ordered, std::greater_equal()), ordered.end());
}

TEST(row_keys_test, keys_sort_as_their_values_and_their_bytes_never_change) {
  using namespace std::string_literals;
  expect_same_order<int64_t>({INT64_MIN, -65537, -257, -256, -2, -1, 0, 1, 255, 256, INT64_MAX});
  expect_same_order<uint64_t>({0, 1, 127, 128, 255, 256, 1ULL << 63, UINT64_MAX});
  using tuple = std::tuple<std::string, int8_t, std::string>;
  std::vector<tuple> tuples;
  for (const auto& text : {""s, "\0"s, "\0\0"s, "\0\1"s, "\1"s, "a"s, "a\0"s, "\xff"s})
    for (const auto n : std::vector<int8_t>{-128, 0, 127}) tuples.emplace_back(text, n, text);
  expect_same_order(tuples);
  EXPECT_EQ(to_ordered_key(codec::description_of<tuple>().with_cpp_names,
                           codec::encode(tuple{"a\0"s, -2, ""})),
            "a\0\1\0\0\7\xfe\0\0"s);
}

std::string show(const std::map<int64_t, std::string>& rows, const look& m) {
  std::vector<std::pair<int64_t, std::string>> seen(rows.begin(), rows.end());
  std::erase_if(seen, [&](const auto& r) {
    return r.first < m.from || r.first <= m.after || (m.before && r.first >= m.before);
  });
  if (m.is_backward) std::ranges::reverse(seen);
  seen.resize(std::min<size_t>(seen.size(), m.limit));
  auto text = std::to_string(rows.size()) + ":";
  for (const auto& [key, row] : seen) text += " " + std::to_string(key) + "=" + row;
  return text;
}

// Several writes share an evaluation, and the two replicas take turns to lead.
TEST_F(rows_test, rows_are_an_ordered_map_that_changes_only_with_a_write_that_succeeds) {
  const auto seed = testing::UnitTest::GetInstance()->random_seed();
  SCOPED_TRACE(absl::StrCat("replay with --gtest_shuffle --gtest_random_seed=", seed));
  std::mt19937 rng(seed);
  const auto one_in = [&](unsigned n) { return rng() % n == 0; };
  const auto key = [&] { return static_cast<int64_t>(rng() % 40) - 20; };
  const auto bound = [&] { return one_in(2) ? std::optional(key()) : std::nullopt; };
  const auto any_look = [&] { return look{bound(), bound(), bound(), rng() % 30, one_in(2)}; };
  std::map<std::string, std::map<int64_t, std::string>> model;
  const texts owners{"a", "ab", "b"};
  for (int round = 0; round < 1500 && !HasFailure(); ++round) {
    texts entries, expected;
    for (auto count = rng() % 6; count > 0; --count) {
      const auto& owner = owners[rng() % owners.size()];
      edit e{one_in(20), {},
             {},         std::string(one_in(3) ? 300 : 0, 'x') + std::to_string(round),
             one_in(30), one_in(10)};
      while (!one_in(5)) (one_in(3) ? e.erases : e.puts).push_back(key());
      auto rows = e.clears ? std::map<int64_t, std::string>() : model[owner];
      for (const auto k : e.puts) rows[k] = e.text;
      for (const auto k : e.erases) rows.erase(k);
      const auto then = any_look();
      entries.push_back(entry(owner, e, then));
      expected.push_back(e.throws ? "thrown" : show(rows, then));
      if (e.closes) rows.clear();
      if (!e.throws) model[owner] = rows;
    }
    auto results = change_all(entries);
    for (size_t i = 0; i < results.size(); ++i)
      if (expected[i] == "thrown")
        EXPECT_THAT(results[i], HasSubstr("thrown"));
      else
        EXPECT_EQ(results[i], expected[i]);
    const auto m = any_look();
    for (const auto& owner : owners) EXPECT_EQ(rows_at(owner, m), show(model[owner], m));
    if (one_in(10)) std::swap(leader_, follower_);
    if (one_in(50)) {
      ASSERT_EQ(restart<board<1>>(one_in(2) ? leader_ : follower_), absl::OkStatus());
    }
  }
  for (const auto& owner : owners) change(owner, {.closes = true});
  finish_due_work();
  EXPECT_FALSE(answer<shard_summary>(shard_request::summary, 0).counts.contains("board/row/note"));
}

TEST_F(rows_test, a_request_reads_as_much_beside_many_rows_as_beside_few) {
  const auto cost = [&](const std::string& key) {
    digest_at(*follower_);
    const auto before = disk_->records_read;
    change(key, {.puts = {-1}});
    rows_at(key, {.limit = 5, .is_backward = true});
    return disk_->records_read - before;
  };
  change("few", {.puts = numbers(0, 5)});
  change("many", {.puts = numbers(0, 50'000)});
  change("pushes the others out of the cache", {.puts = numbers(0, 1000)});
  EXPECT_LE(cost("many"), cost("few") + 3);
}

TEST_F(rows_test, a_leader_and_a_follower_read_the_records_of_a_batch_together) {
  const auto leaders_disk = std::make_shared<fake_disk>();
  ASSERT_EQ(restart_as(machine_on<board<1>>(leaders_disk, MiB(1)), leader_), absl::OkStatus());
  texts batch;
  for (int i = 0; i < 30; ++i) batch.push_back(entry(std::to_string(i), {.puts = {1}}));
  change_all(batch);
  change("pushes the others out of the cache", {.puts = numbers(0, 1000)});
  leaders_disk->lookups = disk_->lookups = 0;
  const auto outcomes = evaluate(batch);
  // A handler finds its set and its row by itself.
  EXPECT_LT(leaders_disk->lookups, 2 * batch.size() + 10);
  apply(outcomes);
  EXPECT_LT(disk_->lookups, 10U);
}

TEST_F(rows_test, a_scan_of_a_queue_begins_behind_the_rows_that_it_has_lost) {
  change("a", {.puts = numbers(0, 100)});
  change_all({entry("a", {.erases = numbers(0, 50)}, {.limit = 1})});
  disk_->last_range = {};
  EXPECT_EQ(rows_at("a", {.limit = 1}), "50: 50=");
  EXPECT_EQ(disk_->last_range.from.back(), 50);
}

TEST_F(rows_test, the_purge_keeps_up_with_a_handler_that_replaces_all_its_rows_again_and_again) {
  for (int round = 0; round < 20; ++round) change("a", {.clears = true, .puts = numbers(0, 2000)});
  EXPECT_LT(answer<shard_summary>(shard_request::summary, 0).counts.at("board/row/note"),
            3 * 2000U);
}

TEST_F(rows_test, the_purge_pauses_between_its_steps_although_writes_go_on) {
  const auto rows_left = [&] {
    return answer<shard_summary>(shard_request::summary, 0).counts.at("board/row/note");
  };
  change("a", {.puts = numbers(0, 1000)});
  change("a", {.closes = true});
  pass(1);
  const auto after_one_step = rows_left();
  EXPECT_LT(after_one_step, 1000U);
  now_ += 1;
  change("b", {});
  EXPECT_GT(leader_->due(), now_ + 1);
  EXPECT_EQ(rows_left(), after_one_step);
}

TEST_F(rows_test, erased_rows_are_gone_at_once_and_their_space_is_freed_in_small_steps) {
  const auto empty = snapshot_bytes();
  change("a", {.puts = numbers(0, 50'000)});
  const auto before = disk_->records_read;
  const auto erasure = evaluate({entry("a", {.closes = true})});
  apply(erasure);
  EXPECT_LT(erasure.bytes().size() + disk_->records_read - before, 200U);
  EXPECT_EQ(change("a", {.puts = {7}, .text = "new"}), "1:");
  EXPECT_EQ(export_all().size(), 2U);
  deploy<1>();
  EXPECT_GT(finish_due_work(), 300);
  EXPECT_EQ(rows_at("a"), "1: 7=new");
  EXPECT_LT(snapshot_bytes(), empty + 200);
}

TEST_F(rows_test, a_removal_of_erased_data_waits_for_the_rows_that_were_erased_before_it) {
  for (const auto* key : {"a", "b"}) change(key, {.puts = numbers(0, 1000)});
  change("a", {.closes = true});
  EXPECT_FALSE(leader_->remove_erased().value());
  finish_due_work();
  change("b", {.closes = true});
  EXPECT_TRUE(leader_->remove_erased().value());
  EXPECT_FALSE(leader_->remove_erased().value()) << "the next one waits for those of b";
}

TEST_F(rows_test, rows_alone_keep_their_owner_stored_and_show_in_its_feed) {
  const auto read_feed = [&](std::optional<feed_position> from) {
    return answer<change_page>(shard_request::changes, change_query{id_of<board<1>>(), from});
  };
  change("a", {.puts = {1}});
  change("untouched", {.erases = {1}});
  const auto first = read_feed({});
  change("a", {.puts = {2}});
  for (const auto& page : {first, read_feed(first.next)}) {
    ASSERT_EQ(page.states.size(), 1U);
    EXPECT_EQ(page.states[0].first, "a");
  }
}

TEST_F(rows_test, a_limit_fails_the_request_although_the_handler_catches_everything) {
  EXPECT_THAT(change("a", {.puts = {1}, .text = std::string(140'000, 'x')}),
              HasSubstr("a row has at most 131072 bytes"));
  const std::string large(100'000, 'x');
  EXPECT_THAT(change("a", {.puts = numbers(0, 400), .text = large}),
              HasSubstr("a handler writes at most"));
  EXPECT_EQ(rows_at("a"), "0:");
  EXPECT_EQ(change("a", {.puts = numbers(0, 200), .text = large}), "200:");
  EXPECT_THAT(rows_at("a"), HasSubstr("a handler reads at most"));
  EXPECT_EQ(change("a", {.closes = true}), "200:");
}

TEST_F(rows_test, a_small_change_of_a_large_row_is_small_in_the_log) {
  change("a", {.puts = {1}, .text = std::string(50'000, 'x')});
  const auto entries = evaluate({entry("a", {.puts = {1}, .text = std::string(50'001, 'x')})});
  EXPECT_LT(entries.bytes().size(), 300U);
  apply(entries);
}

// -- changing the program --

TEST_F(rows_test, the_first_row_waits_for_all_members_and_then_bars_a_rollback) {
  begin_cluster<0>();
  ASSERT_EQ(restart<board<1>>(leader_), absl::OkStatus());
  EXPECT_EQ(change("a", {.clears = true, .erases = {1}}), "0:");
  EXPECT_THAT(change("a", {.puts = {1}}), HasSubstr("board/row/note"));
  ASSERT_EQ(restart<board<1>>(follower_), absl::OkStatus());
  EXPECT_EQ(change("a", {.puts = {1}}), "1:");
  EXPECT_THAT(restart<board<0>>(follower_).message(), HasSubstr("board/row/note"));
}

TEST_F(rows_test, no_release_changes_the_type_of_a_key) {
  change("a", {.puts = {1}});
  EXPECT_THAT(restart<board<4>>(follower_).message(),
              HasSubstr("written as a key of the type int64, read as a key of the type int32"));
}

TEST_F(rows_test, rows_migrate_with_the_version_of_their_owner) {
  const auto oldest = [&] {
    return value_in_result<program_requirements>(query(bytes_of({own_request::requirements{}})))
        .value()
        .keyed.at("board")
        .first;
  };
  change("a", {.puts = numbers(0, 5000), .text = "old"});
  change("b", {.puts = {1}, .text = "unlucky"});
  deploy<2>();
  members_.version = machine_version(1);
  members_.may_switch = true;
  for (const auto& replica : {leader_, follower_}) replica->set_version(members_.version);
  change("a", {.puts = {5000}, .text = "new"});
  EXPECT_EQ(rows_at("a", {.from = 4999}), "5001: 4999=old! 5000=new");
  finish_due_work();
  EXPECT_EQ(rows_at("a", {.from = 4999}), "5001: 4999=old! 5000=new");
  EXPECT_THAT(rows_at("b"), HasSubstr("a row cannot be loaded: migrate has failed"));
  EXPECT_EQ(oldest(), 0U);
  EXPECT_EQ(change("b", {.erases = {1}}), "0:");
  EXPECT_EQ(oldest(), 1U);
}

TEST_F(rows_test, a_retired_type_loses_its_rows_and_then_its_code) {
  begin_cluster<2>();
  const auto empty = snapshot_bytes();
  for (const auto* key : {"a", "b"}) change(key, {.puts = numbers(0, 3000)});
  EXPECT_FALSE(restart<board<5>>(follower_).ok());
  ASSERT_EQ(restart<board<3>>(leader_), absl::OkStatus());
  write_all({});
  EXPECT_EQ(finish_due_work(), 0) << "a rollback is still possible";
  deploy<3>();
  write_all({});
  deploy<5>();
  finish_due_work();
  EXPECT_LT(snapshot_bytes(), empty + 200);
}

TEST_F(rows_test, a_rollback_that_keeps_the_entities_of_a_retired_type_keeps_their_rows) {
  const auto freeze = [&](uint64_t is_on) {
    write(bytes_of({for_shard(shard_request::freeze, is_on)}));
  };
  begin_cluster<2>();
  change("a", {.puts = {1}, .text = "x"});
  freeze(1);
  deploy<6>();
  write_all({});
  ASSERT_EQ(restart<board<2>>(follower_), absl::OkStatus());
  freeze(0);
  finish_due_work();
  deploy<2>();
  EXPECT_EQ(change("a", {.puts = {2}, .text = "y"}), "2:");
  EXPECT_EQ(rows_at("a"), "2: 1=x 2=y");
}

// -- operators --

TEST_F(rows_test, an_export_has_a_line_for_each_row_and_its_import_can_be_repeated) {
  change("a", {.puts = numbers(-1, 3000), .text = "x"});
  change("bb", {.puts = {5}, .text = "y"});
  change("c", {.puts = {6}, .text = "z"});
  const auto lines = export_all();
  ASSERT_EQ(lines.size(), 3005U);
  EXPECT_EQ(lines[1], R"({"type":"board","key":"a","row_type":"note","row_key":-1,)"
                      R"("row":{"text":"x"},"version":0})");
  begin_cluster<1>();
  EXPECT_THAT(import({lines[1]}).error, HasSubstr("the entity of this row is not stored"));
  for (const size_t existing : {0, 3005}) {
    const auto result = import(lines);
    EXPECT_EQ(std::tuple(result.taken, result.existing, result.differing.size()),
              std::tuple(3005, existing, 0));
  }
  EXPECT_EQ(export_all(), lines);
  EXPECT_THAT(
      answer<std::string>(shard_request::entity,
                          std::pair<std::string, std::string>("board", "bb")),
      HasSubstr(R"("rows":{"note":{"count":1,"first":[{"row_key":5,"row":{"text":"y"}}]}})"));
}

TEST_F(rows_test, an_export_beside_writes_has_each_row_once_and_after_its_entity) {
  change("b", {.puts = numbers(0, 3000)});
  change("d", {.puts = numbers(0, 3000)});
  std::string text;
  export_query query{"board"};
  const auto read_page = [&] {
    const auto page = answer<exported_page>(shard_request::export_page, query);
    text += page.lines;
    query.after = page.last_key;
    return !page.lines.empty();
  };
  read_page();
  change("a", {.puts = {1}});
  change("b", {.closes = true});
  change("c", {.puts = {1}});
  const size_t of_b = std::ranges::count(text, '\n');
  while (read_page()) continue;
  const texts lines = absl::StrSplit(text, '\n', absl::SkipEmpty());
  EXPECT_EQ(lines.size(), of_b + 2 + 3001);
  begin_cluster<1>();
  const auto result = import(lines);
  EXPECT_EQ(std::tuple(result.taken, result.existing, result.error),
            std::tuple(lines.size(), 0, ""));
}

TEST(rows_in_world_test, an_entity_world_has_rows) {
  entity_world<board<1>> world;
  world.ask<board<1>>("a", edit_and_look{{.puts = {2, 1}, .text = "x"}});
  EXPECT_EQ(*world.ask<board<1>>("a", look{.limit = 1, .is_backward = true}), "2: 2=x");
  world.ask<board<1>>("a", edit_and_look{{.closes = true}});
  world.advance(std::chrono::hours(1));
  EXPECT_EQ(*world.ask<board<1>>("a", look{}), "0:");
}

// -- the disk --

TEST_F(rows_test, a_failure_of_the_disk_ends_the_replica_although_the_handler_catches_it) {
  change("a", {.puts = numbers(0, 1000)});
  const auto snapshot_of_leader = [&] {
    disk_->fails = [] { return false; };
    follower_ = machine_on<board<1>>(disk_, MiB(1));
    ASSERT_EQ(follower_->restore(*leader_->begin_snapshot()), absl::OkStatus());
    rows_at("a", {.limit = 0});  // so that only the rows are missing from the cache
    disk_->fails = [] { return true; };
  };
  snapshot_of_leader();
  EXPECT_THROW(rows_at("a"), machine_storage_failure);
  snapshot_of_leader();
  std::swap(leader_, follower_);
  EXPECT_THROW(evaluate({entry("a", {}, {})}), machine_storage_failure);
  std::swap(leader_, follower_);
  snapshot_of_leader();
  EXPECT_THROW(snapshot_bytes(), machine_storage_failure);
  disk_->fails = [] { return false; };
  EXPECT_THROW(follower_->set_time(now_), machine_storage_failure);
  follower_ = leader_;
}

TEST_F(rows_test, a_disk_that_is_nearly_full_takes_erasures_and_no_growth) {
  std::swap(leader_, follower_);
  EXPECT_EQ(change("a", {.puts = numbers(0, 20'000), .text = std::string(100, 'x')}), "20000:")
      << "rows on a disk do not count against the memory";
  disk_->free = 10 << 20;
  EXPECT_THAT(change("a", {.puts = {-1}}), HasSubstr("the disk of the entities is nearly full"));
  EXPECT_EQ(change("a", {.puts = {0}, .erases = {1}}), "19999:");
  EXPECT_EQ(change("a", {.closes = true}), "19999:");
  EXPECT_GT(finish_due_work(), 0);
  disk_->free = 100 << 20;
  EXPECT_EQ(change("a", {.puts = {-1}}), "1:");
}

}  // namespace
}  // namespace troupe::entity_detail
