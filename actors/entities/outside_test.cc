// Tasks, the feed, imports and reports of a shard.
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "actors/entities/outcomes_fixture.h"

namespace samples::outcomes {

// The second release appends a field to the result of a task, which its state keeps.
template <class Result>
struct draw {
  static constexpr const char* log_name = "draw";
  using result = Result;
};
template <class Result>
struct notary {
  static constexpr const char* log_name = "notary";
  using messages = troupe::types<add, get>;
  using tasks = troupe::types<draw<Result>>;
  Result last;

  static void on(const add& /*m*/, troupe::entity_effects<notary>& fx) { fx.run(draw<Result>{}); }
  void on(const troupe::response<draw<Result>, Result>& r) { last = r.result.value(); }
  int64_t on(const get& /*m*/) const { return last.drawn; }
  friend auto inspect(auto& f, notary& n) { return TROUPE_FIELDS(f, n.last); }
};

}  // namespace samples::outcomes

namespace troupe::entity_detail {
namespace {

class outside_test : public outcomes_test {
 protected:
  using clerk = samples::clerk;

  outside_test() { begin_cluster(); }
  void begin_cluster() {
    leader_ = machine_of_entities<clerk>();
    follower_ = machine_on<clerk>(disk_);
    write_all({});
  }
  template <class Result>
  Result answer(own_request::any request, const auto& payload) {
    return value_in_result<Result>(query(bytes_of({request, codec::encode(payload)}))).value();
  }
  std::string tell(const std::string& key, const plan& p) { return write(to<clerk>(key, p)); }

  std::vector<due_task> due() {
    return answer<task_batch>(for_shard(shard_request::due_tasks),
                              wanted_tasks{{{id_of<task_of<clerk, samples::mail>>(), 100}}})
        .due;
  }
  task_list tasks() { return answer<task_list>(for_shard(shard_request::tasks), 0); }
  static std::string report(const due_task& t, std::optional<int64_t> result,
                            bool is_last = false) {
    const auto bytes = result ? result_with(*result) : error_result(make_error(raft_errc::busy));
    return bytes_of(
        {for_shard(shard_request::task_results),
         codec::encode(task_reports{{{t.agenda_id, t.failed_attempts, bytes, 500, is_last}}})});
  }

  std::string changes() {
    const auto page = answer<change_page>(for_shard(shard_request::changes),
                                          change_query{id_of<clerk>(), position_});
    position_ = page.next;
    std::string text = page.next ? "" : "again";
    for (const auto& [key, state] : page.states)
      text +=
          key + "=" + (state ? std::to_string(decode_state<clerk>(*state).total) : "erased") + " ";
    return text;
  }

  texts exported() {
    return absl::StrSplit(
        answer<exported_page>(for_shard(shard_request::export_page), export_query{"clerk"}).lines,
        '\n', absl::SkipEmpty());
  }
  static std::string import_of(const texts& lines) {
    return bytes_of({for_shard(shard_request::import_lines), codec::encode(lines)});
  }

  std::optional<feed_position> position_;
};

TEST_F(outside_test, a_task_has_one_response_and_outlives_its_entity_but_not_a_failed_write) {
  tell("a", {.to = {"x"}, .refuses = true});
  tell("a", {.to = {"y"}});
  tell("erased", {.to = {"z"}});
  EXPECT_EQ(tell("erased", {.erases = true}), "0");
  EXPECT_FALSE(leader_->due());
  ASSERT_EQ(restart<clerk>(leader_), absl::OkStatus());
  const auto found = due();
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(write(found[0].entry), "raft: the bytes are no request");
  write_all({report(found[0], 7), report(found[0], 7)});
  write_all({report(found[0], 7), report(found[1], 7)});
  EXPECT_EQ(read<clerk>("a"), "7");
  EXPECT_EQ(read<clerk>("erased"), "0");
  EXPECT_EQ(tasks().count, 0U);
}

TEST_F(outside_test, an_attempt_that_ends_in_a_frozen_shard_has_its_response_after_the_thaw) {
  tell("a", {.to = {"x"}});
  const auto result = report(due().at(0), 7);
  const auto before = exported();
  write(bytes_of({for_shard(shard_request::freeze, 1)}));
  write(result);
  EXPECT_EQ(exported(), before);
  write(bytes_of({for_shard(shard_request::freeze, 0)}));
  write(result);
  EXPECT_EQ(read<clerk>("a"), "7");
}

TEST_F(outside_test, a_failed_task_waits_for_its_backoff_and_holds_up_no_other) {
  tell("a", {.to = {"x", "y"}});
  const auto first = due();
  write_all({report(first.at(0), {}), report(first.at(1), 10)});
  write(report(first[0], {}, /*is_last=*/true));  // of an earlier leader
  EXPECT_EQ(read<clerk>("a"), "10");
  ASSERT_EQ(restart<clerk>(follower_), absl::OkStatus());
  pass(499);
  EXPECT_TRUE(due().empty());
  pass(1);
  EXPECT_EQ(due().at(0).entry, first[0].entry);
  write(report(due().at(0), {}, /*is_last=*/true));
  EXPECT_EQ(read<clerk>("a"), "9");
}

TEST_F(outside_test, an_operator_sees_retries_and_fails_a_task) {
  tell("a", {.to = {"x"}});
  for (int i = 0; i < 5; ++i) {
    write(report(due().at(0), {}));
    write(bytes_of({for_shard(shard_request::retry_tasks)}));
  }
  EXPECT_NE(query(bytes_of({own_request::pending_calls{}})).find("1 task keeps failing"),
            std::string::npos);
  write_all({bytes_of({for_shard(shard_request::fail_task), tasks().oldest.at(0).id}),
             report(due().at(0), 7)});
  EXPECT_EQ(read<clerk>("a"), "-1");
}

TEST_F(outside_test, a_response_whose_handler_fails_is_repeated_without_its_task) {
  tell("a", {.to = {"x"}});
  write(report(due().at(0), -100));
  EXPECT_EQ(tasks().count, 0U);
  tell("a", {.add = 101});
  pass(entity_write::retry_ms);
  EXPECT_EQ(read<clerk>("a"), "1");
}

TEST_F(outside_test, a_result_that_a_member_cannot_read_waits_and_is_no_failed_attempt) {
  using newer = samples::outcomes::notary<lottery<2>>;
  leader_ = machine_of_entities<newer>();
  follower_ = machine_of_entities<samples::outcomes::notary<lottery<1>>>();
  write(to<newer>("a", add{}));
  const task_reports done{{{1, 0, result_with(lottery<2>{.drawn = 7, .refunds = 1})}}};
  const auto command = bytes_of({for_shard(shard_request::task_results), codec::encode(done)});
  const auto logged = evaluate({command});
  EXPECT_NE(logged.bytes().find("(refunds) is used"), std::string::npos);
  commit(logged);
  EXPECT_EQ(tasks().oldest.at(0).failed_attempts, 0U);
  ASSERT_EQ(restart<newer>(follower_), absl::OkStatus());
  write(command);
  EXPECT_EQ(read<newer>("a"), "7");
}

TEST_F(outside_test, a_feed_has_the_newest_state_or_the_erasure_of_each_key_at_any_replica) {
  for (const auto* key : {"a", "b", "gone", "a"}) tell(key, {.add = 1});
  tell("gone", {.erases = true});
  EXPECT_EQ(changes(), "b=1 a=2 ");
  EXPECT_EQ(changes(), "");
  for (const auto* key : {"a", "b"}) tell(key, {.erases = true});
  tell("a", {.add = 5});
  std::swap(leader_, follower_);
  ASSERT_EQ(restart<clerk>(follower_), absl::OkStatus());
  EXPECT_EQ(changes(), "a=erased b=erased a=5 ");
}

TEST_F(outside_test, only_a_reader_that_has_missed_an_erasure_begins_again) {
  for (const auto* key : {"a", "b"}) tell(key, {.add = 1});
  changes();
  const auto slow = position_;
  tell("b", {.erases = true});
  changes();
  now_ += 3'600'000;
  write_all({});
  EXPECT_EQ(changes(), "");
  position_ = slow;
  EXPECT_EQ(changes(), "again");
  EXPECT_EQ(changes(), "a=1 ");
  EXPECT_EQ(changes(), "");
}

TEST_F(outside_test, an_import_keeps_the_ids_of_timers_and_tasks_also_if_two_shards_had_the_same) {
  texts lines;
  for (const auto* key : {"a", "\xff"}) {
    ASSERT_EQ(tell(key, {.add = 1, .delay_ms = 50, .later = {{.add = 10}}}), "1");
    lines.push_back(exported().at(0));
    begin_cluster();
  }
  tell("erased", {.to = {"x"}, .erases = true});
  const auto task = due().at(0).entry;
  lines.push_back(exported().at(0));
  begin_cluster();
  write_all({bytes_of({for_shard(shard_request::freeze, 1)}), import_of(lines), import_of(lines)});
  write(import_of(lines));
  EXPECT_TRUE(error_in(query(bytes_of({for_shard(shard_request::due_tasks)}))) ==
              raft_errc::not_ready);
  EXPECT_FALSE(leader_->due());
  write(bytes_of({for_shard(shard_request::freeze, 0)}));
  ASSERT_EQ(due().size(), 1U);
  EXPECT_EQ(due()[0].entry, task);
  EXPECT_EQ(tell("a", {.cancel = 1}), "1");
  pass(50);
  EXPECT_EQ(read<clerk>("a") + " " + read<clerk>("\xff"), "1 11");
}

TEST_F(outside_test, two_imported_timers_with_one_id_fail_and_are_dropped_each_by_itself) {
  tell("a", {.delay_ms = 5, .later = {{.refuses = true}}});
  write(import_of({absl::StrReplaceAll(exported().at(0), {{R"("a")", R"("b")"}})}));
  pass(5);
  const auto listed = failures().oldest;
  ASSERT_EQ(listed.size(), 2U);
  EXPECT_TRUE(listed[0].is_timer && listed[1].is_timer);
  write(bytes_of({for_shard(shard_request::drop_failure, listed[0].id)}));
  EXPECT_EQ(failures().oldest.at(0).key, "b");
  tell("b", {.cancel = 1});
  EXPECT_EQ(failures().count, 0U);
}

TEST_F(outside_test, an_import_names_what_is_wrong_in_a_line) {
  const auto error_of = [&](const std::string& rest) {
    return answer<import_result>(for_shard(shard_request::check_import),
                                 texts{R"({"type":"clerk","key":"a")" + rest + "}"})
        .error;
  };
  EXPECT_EQ(error_of(R"(,"state":{})"), "");
  EXPECT_EQ(error_of(""), "it has no state");
  EXPECT_EQ(error_of(R"(,"state":{"sum":1})"), "state: sum: there is no such field, only total");
  EXPECT_EQ(error_of(R"(,"stat":{})"),
            "stat: there is no such field, only type, key, version, last_id, state, timers, tasks");
  EXPECT_EQ(error_of(R"(,"state":{"total":1,"total":2})"), "state.total: it is there twice");
  EXPECT_EQ(error_of(R"(,"state":{},"version":1)"),
            "state: it has version 1, and the shard takes version 0");
  EXPECT_EQ(error_of(R"(,"state":{},"timers":[{"id":1,"name":"x"}])"),
            "timers: this type of entity has none with the name x");
}

TEST(entity_world_test, runs_tasks_with_a_function) {
  entity_world<samples::clerk> world;
  world.ask<samples::clerk>("a", plan{.to = {"xyz", ""}});
  const auto work = [](const std::string& /*id*/,
                       const samples::mail& t) -> caf::expected<int64_t> {
    if (t.to.empty()) return make_error(raft_errc::invalid);
    return std::ssize(t.to);
  };
  EXPECT_EQ(world.run_tasks<samples::mail>(work), 2U);
  EXPECT_EQ(*world.ask<samples::clerk>("a", get{}), 2);
}

TEST(entity_report_test, has_the_state_and_only_the_timers_and_calls_of_that_entity) {
  local_shard shard(shard_description<counter>(), log_time(1000));
  shard.write(entry_for_entity<counter>("a", plan{.add = 2, .to = {"b"}, .pay = 7}));
  shard.write(entry_for_entity<counter>("b", plan{.delay_ms = 5, .later = std::vector<plan>(101)}));
  const auto report_of = [&](const std::string& key) {
    const auto names = codec::encode(std::pair(std::string("counter"), key));
    return value_in_result<std::string>(
               shard.read(bytes_of({for_shard(shard_request::entity), names})))
        .value();
  };
  EXPECT_EQ(report_of("a"),
            R"({"type":"samples::counter","key":"a","shard":"","state":{"total":2,"padding":""},)"
            R"("timers":{"count":0,"first":[]},"calls":{"count":1,"first":[{"id":1,"to":"b",)"
            R"("name":"samples::counter/samples::add","message":{"n":7}}]},)"
            R"("tasks":{"count":0,"first":[]},"responses":{"count":0,"first":[]},)"
            R"("set_aside":{"count":0,"first":[]}})");
  const auto other = report_of("b");
  EXPECT_NE(other.find(R"("timers":{"count":101,"first":[{"id":2,"due_ms":1005,)"), other.npos);
  EXPECT_EQ(other.find(R"("id":102)"), other.npos);
  EXPECT_NE(other.find(R"("calls":{"count":0,"first":[]})"), other.npos);
}

}  // namespace
}  // namespace troupe::entity_detail
