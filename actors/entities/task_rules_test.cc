// What a shard decides about attempts, cancelled tasks, and responses to erased entities.
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "actors/entities/leader/attempt_evaluation.h"
#include "actors/entities/outcomes_fixture.h"
#include "actors/programs/effects/call_courier.h"

namespace samples::task_rules {

// What a handler does, in the order of the fields.
struct errand {
  uint32_t runs = 0;
  bool calls = false;
  uint64_t cancels = 0;
  bool cancels_all = false;
  uint32_t runs_after = 0;
  bool erases = false, throws = false;
  friend auto inspect(auto& f, errand& e) {
    return TROUPE_FIELDS(f, e.runs, e.calls, e.cancels, e.cancels_all, e.runs_after, e.erases,
                         e.throws);
  }
};

// The responses that agents have got. That to an erased one could change no state.
inline std::string noted;

struct agent {
  using messages = troupe::types<errand>;
  using tasks = troupe::types<mail>;
  static constexpr size_t shard_count = 4;

  // Returns how many tasks it has cancelled.
  static int64_t on(const errand& e, troupe::entity_effects<agent>& fx) {
    for (uint32_t i = 0; i < e.runs; ++i) fx.run(mail{});
    if (e.calls) fx.call<counter>("c", add{1});
    const auto cancelled = (fx.cancel(e.cancels) ? 1 : 0) + (e.cancels_all ? fx.cancel_tasks() : 0);
    for (uint32_t i = 0; i < e.runs_after; ++i) fx.run(mail{});
    if (e.erases) fx.erase();
    if (e.throws) throw std::runtime_error("no");
    return static_cast<int64_t>(cancelled);
  }
  // The result 0 asks for a refund.
  static void on(const troupe::response<mail, int64_t>& r, troupe::entity_effects<agent>& fx) {
    note(r);
    if (r.result == 0) fx.run(mail{});
  }
  static void on(const troupe::response<add, int64_t>& r) { note(r); }

  static void note(const auto& r) {
    const auto* how = r.is_cancelled() ? (r.may_have_run() ? "stopped" : "unrun") : "done";
    absl::StrAppend(&noted, r.is_for_earlier_entity ? "earlier " : "", r.id, " ",
                    r.is_handler_error() ? r.error_text() : how, ";");
  }
};

}  // namespace samples::task_rules

namespace troupe::entity_detail {
namespace {

class task_rules_test : public outcomes_test {
 protected:
  using agent = samples::task_rules::agent;
  using errand = samples::task_rules::errand;
  using kind = attempt_change::kind;
  static constexpr uint64_t lease = attempt_changes::lease_ms;

  task_rules_test() { begin_cluster(cluster_version::newest); }
  void begin_cluster(cluster_version version) {
    leader_ = machine_of_entities<agent, counter>();
    follower_ = machine_of_entities<agent, counter>();
    members_.cluster = version;
    samples::task_rules::noted.clear();
    write_all({});
  }
  void restart_both() {
    ASSERT_EQ((restart<agent, counter>(leader_)), absl::OkStatus());
    ASSERT_EQ((restart<agent, counter>(follower_)), absl::OkStatus());
  }
  template <class Result>
  Result ask(own_request::any request, const auto& payload) {
    return value_in_result<Result>(query(bytes_of({request, codec::encode(payload)}))).value();
  }
  std::string run(const std::string& command) {
    return std::string(*std::next(apply(evaluate({command})).begin()));
  }
  std::string tell(const errand& e) { return write(to<agent>("a", e)); }
  std::string notes() {
    pass(1);
    return samples::task_rules::noted;
  }
  std::vector<due_task> due() {
    return ask<task_batch>(for_shard(shard_request::due_tasks),
                           wanted_tasks{{{id_of<task_of<agent, samples::mail>>(), 100}}})
        .due;
  }
  void end(uint64_t task, const std::string& result) {
    run(bytes_of({for_shard(shard_request::task_results),
                  codec::encode(task_reports{{{task, failed_attempts_, result}}})}));
  }
  void succeed(uint64_t task) { end(task, result_with(int64_t{1})); }

  // Returns whether the shard allows it.
  bool log(uint64_t task, attempt_id attempt, kind what = kind::begins) {
    const attempt_changes changes{{{task, failed_attempts_, attempt, what}}, has_all_hosts_};
    const auto result =
        run(bytes_of({for_shard(shard_request::task_attempts), codec::encode(changes)}));
    return value_in_result<attempt_receipt>(result).value().refused.empty();
  }
  // The courier `by` finds the open attempt of another one, and hears nothing of it.
  void lose(uint64_t task, uint64_t by) {
    ASSERT_FALSE(log(task, {by, 1}));
    pass(lease);
    ASSERT_FALSE(log(task, {by, 2}));
  }

  numbered_entries waiting_calls() {
    const auto all = ask<call_batches>(own_request::pending_calls{}, wanted_calls()).of_target;
    return all.at(target_).calls;
  }
  std::string response_entry(const numbered_entries& calls) {
    const types_envelope results{.messages = {{calls.at(0).first, result_with(int64_t{1})}}};
    return responses_to(shard_description<agent, counter>(), calls, results).at(0).second;
  }
  void end_call(uint64_t id, const std::string& response) {
    run(bytes_of({own_request::responses{},
                  codec::encode(types_envelope{.messages = {{id, response}}, .target = target_})}));
  }
  size_t snapshot_bytes() {
    const auto source = follower_->begin_snapshot();
    size_t bytes = 0;
    while (const auto size = source->next().value().size()) bytes += size;
    return bytes;
  }

  const std::string target_ = group_of_shard(shard_of("c", 4));
  bool has_all_hosts_ = true;
  uint64_t failed_attempts_ = 0;
};

// -- cancelling --

TEST_F(task_rules_test, a_cancelled_task_has_one_response_that_says_whether_it_may_have_run) {
  tell({.runs = 5});
  ASSERT_TRUE(log(2, {7, 1}) && log(3, {7, 2}) && log(4, {7, 3}));
  log(3, {7, 2}, kind::not_begun);
  log(4, {7, 3}, kind::abandoned);
  end(5, error_result(make_error(raft_errc::busy)));
  restart_both();
  EXPECT_EQ(tell({.cancels_all = true}), "5");
  EXPECT_TRUE(due().empty());
  succeed(2);
  EXPECT_FALSE(log(1, {7, 4}));
  EXPECT_EQ(notes(), "1 unrun;2 stopped;3 unrun;4 stopped;5 stopped;");
  EXPECT_EQ(tell({.cancels = 1}), "0");
}

TEST_F(task_rules_test, a_task_can_be_cancelled_once_from_the_write_that_runs_it_on) {
  EXPECT_EQ(write_all({to<agent>("a", errand{.runs = 3, .cancels = 1}),
                       to<agent>("a", errand{.cancels = 2}), to<agent>("a", errand{.cancels = 2}),
                       to<agent>("other", errand{.cancels = 3}),
                       to<agent>("a", errand{.cancels = 3, .throws = true})})
                .at(2),
            "0");
  EXPECT_EQ(notes(), "1 unrun;2 unrun;");
  EXPECT_EQ(due().size(), 1U);
}

TEST_F(task_rules_test, a_task_whose_attempts_the_log_may_lack_counts_as_run) {
  begin_cluster(cluster_version::outcomes);
  tell({.runs = 2});
  restart_both();
  members_.cluster = cluster_version::newest;
  EXPECT_EQ(tell({.cancels = 1}), "1");
  tell({.runs = 2, .cancels = 2});
  tell({.cancels = 3});
  EXPECT_EQ(notes(), "1 stopped;2 stopped;3 unrun;");
  for (auto* replica : {leader_.get(), follower_.get()}) replica->begin_new_cluster(next_);
  tell({.cancels = 4});
  EXPECT_EQ(notes(), "1 stopped;2 stopped;3 unrun;4 stopped;");
}

// -- earlier entities --

TEST_F(task_rules_test, a_response_says_whether_its_entity_was_erased_since) {
  tell({.runs = 1, .calls = true});
  const auto calls = waiting_calls();
  tell({.runs = 1, .erases = true});
  tell({.runs = 1});
  restart_both();
  for (const uint64_t task : {4, 1, 3}) succeed(task);
  end_call(2, response_entry(calls));
  EXPECT_EQ(notes(), "4 done;earlier 1 done;earlier 3 done;earlier 2 done;");
}

TEST_F(task_rules_test, so_does_the_late_response_to_a_call_that_was_set_aside) {
  tell({.calls = true});
  const auto response = response_entry(waiting_calls());
  end_call(1, "");
  tell({.erases = true});
  restart_both();
  run(bytes_of({own_request::calls{},
                codec::encode(types_envelope{.source = 9, .messages = {{1, response}}})}));
  EXPECT_EQ(notes(), "earlier 1 done;");
}

TEST_F(task_rules_test, a_new_entity_cannot_cancel_the_refund_of_an_earlier_one_by_accident) {
  tell({.runs = 1, .cancels_all = true, .runs_after = 1, .erases = true});
  EXPECT_EQ(tell({.runs = 1, .cancels_all = true}), "1");
  succeed(2);
  EXPECT_EQ(notes(), "earlier 1 unrun;3 unrun;earlier 2 done;");
}

TEST_F(task_rules_test, what_a_response_to_an_earlier_entity_starts_belongs_to_that_entity_too) {
  tell({.runs = 1, .erases = true});
  tell({.runs = 1});
  end(1, result_with(int64_t{0}));
  restart_both();
  EXPECT_EQ(tell({.cancels_all = true}), "1");
  succeed(3);
  EXPECT_EQ(notes(), "earlier 1 done;2 unrun;earlier 3 done;");
}

TEST_F(task_rules_test, an_erasure_is_forgotten_with_its_last_response) {
  const auto erase_with_task = [&](uint64_t id) {
    const auto key = "key-" + std::to_string(id);
    write(to<agent>(key, errand{.runs = 1, .erases = true}));
    succeed(id);
    write(to<agent>(key, errand{.erases = true}));
  };
  erase_with_task(1);
  const auto before = snapshot_bytes();
  for (uint64_t id = 2; id < 100; ++id) erase_with_task(id);
  EXPECT_LT(snapshot_bytes(), before + 50);
}

TEST_F(task_rules_test, an_export_keeps_which_tasks_belong_to_an_earlier_entity) {
  tell({.runs = 1, .erases = true});
  tell({.runs = 2});
  const texts lines = absl::StrSplit(
      ask<exported_page>(for_shard(shard_request::export_page), export_query{"agent"}).lines, '\n',
      absl::SkipEmpty());
  begin_cluster(cluster_version::newest);
  write(bytes_of({for_shard(shard_request::import_lines), codec::encode(lines)}));
  tell({.cancels = 3});
  for (const auto& task : due()) succeed(task.agenda_id);
  EXPECT_EQ(notes(), "3 stopped;earlier 1 done;2 done;");
}

// -- attempts --

TEST_F(task_rules_test, the_next_leader_leaves_an_attempt_alone_while_its_courier_goes_on) {
  tell({.runs = 1});
  ASSERT_TRUE(log(1, {7, 1}));
  EXPECT_FALSE(log(1, {8, 1}));
  for (int i = 0; i < 10; ++i) {
    pass(lease - 1);
    EXPECT_TRUE(due().empty());
    EXPECT_TRUE(log(1, {7, 1}, kind::goes_on));
  }
  succeed(1);
  EXPECT_EQ(notes(), "1 done;");
}

TEST_F(task_rules_test, an_attempt_that_is_given_back_runs_at_once_and_one_that_is_lost_soon) {
  tell({.runs = 1});
  ASSERT_TRUE(log(1, {7, 1}));
  log(1, {7, 1}, kind::goes_on);
  log(1, {7, 1}, kind::not_begun);
  ASSERT_TRUE(log(1, {8, 1}));
  lose(1, 9);
  has_all_hosts_ = false;
  EXPECT_TRUE(log(1, {9, 3}));
  EXPECT_FALSE(log(1, {8, 1}, kind::goes_on));
}

TEST_F(task_rules_test, a_delayed_change_does_not_end_a_later_attempt) {
  tell({.runs = 1});
  ASSERT_TRUE(log(1, {7, 2}));
  EXPECT_FALSE(log(1, {7, 1}));
  log(1, {7, 1}, kind::not_begun);
  tell({.cancels = 1});
  EXPECT_EQ(notes(), "1 stopped;");
}

TEST_F(task_rules_test, after_a_crash_a_task_waits_for_all_hosts_and_after_two_for_an_operator) {
  tell({.runs = 3});
  ASSERT_TRUE(log(1, {7, 1}));
  for (int repeat = 0; repeat < 2; ++repeat) log(1, {7, 1}, kind::crashed);
  has_all_hosts_ = false;
  EXPECT_FALSE(log(2, {8, 1})) << "its type pauses";
  pass(attempt_evaluation::first_pause_ms);
  EXPECT_TRUE(log(2, {8, 2}));
  EXPECT_EQ(due().at(0).doubts, attempt_record::suspect_from);
  EXPECT_FALSE(log(1, {8, 3}));
  has_all_hosts_ = true;
  pass(2000);
  ASSERT_TRUE(log(1, {8, 4}));
  log(1, {8, 4}, kind::crashed);
  restart_both();
  pass(attempt_evaluation::longest_wait_ms);
  EXPECT_FALSE(log(1, {9, 1}));
  EXPECT_TRUE(log(3, {9, 2}));
  EXPECT_TRUE(absl::StrContains(query(bytes_of({own_request::pending_calls{}})), "keeps crashing"));
  run(bytes_of({for_shard(shard_request::retry_tasks)}));
  EXPECT_TRUE(log(1, {9, 3}));
}

TEST_F(task_rules_test, a_task_that_fails_before_each_crash_is_parked_too) {
  tell({.runs = 1});
  for (const uint64_t failed : {0, 1}) {
    pass(attempt_evaluation::first_pause_ms);
    failed_attempts_ = failed;
    ASSERT_TRUE(log(1, {7, failed + 1}));
    end(1, error_result(make_error(raft_errc::busy)));
    log(1, {7, failed + 1}, kind::crashed);
  }
  pass(attempt_evaluation::longest_wait_ms);
  EXPECT_TRUE(due().empty());
}

TEST_F(task_rules_test, two_lost_hosts_make_a_suspect_whose_wait_has_an_end) {
  tell({.runs = 1});
  has_all_hosts_ = false;
  ASSERT_TRUE(log(1, {7, 1}));
  lose(1, 8);
  ASSERT_TRUE(log(1, {8, 3}));
  lose(1, 9);
  EXPECT_FALSE(log(1, {9, 3}));
  pass(attempt_evaluation::longest_wait_ms);
  EXPECT_TRUE(log(1, {9, 4}));
}

// -- what a handler sees --

TEST(response_test, has_the_bare_text_of_an_error) {
  compat::register_types();
  const auto text_of = [](const caf::error& e) {
    return response<add>{.error = to_text(e)}.error_text();
  };
  for (const std::string text :
       {"too low", R"(a "b" (c) \ \n))", "two\nlines\t", R"("x" is wrong)", "é"}) {
    EXPECT_EQ(text_of(caf::make_error(caf::sec::runtime_error, text)), text);
    EXPECT_EQ(text_of(make_error(raft_errc::invalid, text)), text);
  }
  const auto timeout = caf::make_error(caf::sec::request_timeout);
  EXPECT_EQ(text_of(timeout), to_text(timeout));
  for (const auto* logged :
       {R"(system_error(runtime_error, ("cut sh)", R"(runtime_error("cut sh"))"})
    EXPECT_EQ(response<add>{.error = logged}.error_text(), "cut sh");
}

TEST(task_function_test, an_empty_error_is_the_success_of_a_task_without_a_result) {
  EXPECT_EQ(result_of_work<get>([] { return caf::error(); }), std::string{value_follows});
}

TEST(entity_world_test, takes_the_function_of_a_host_and_responds_for_a_cancelled_task_at_once) {
  using samples::task_rules::agent, samples::task_rules::errand;
  samples::task_rules::noted.clear();
  entity_world<agent, counter> world;
  world.ask<agent>("a", errand{.runs = 2, .cancels = 1});
  EXPECT_EQ(samples::task_rules::noted, "1 unrun;");
  const auto work = [](const samples::mail& /*t*/, const task_context& task) -> int64_t {
    throw std::runtime_error("attempt " + std::to_string(task.attempt()));
  };
  EXPECT_EQ(world.run_tasks<samples::mail>(work), 1U);
  EXPECT_EQ(samples::task_rules::noted, "1 unrun;2 attempt 1;");
  samples::task_rules::noted.clear();
  world.ask<agent>("b", errand{.runs = 2});
  const auto cancel_meanwhile = [&](const samples::mail& /*t*/) {
    return *world.ask<agent>("b", errand{.cancels_all = true});
  };
  EXPECT_EQ(world.run_tasks<samples::mail>(cancel_meanwhile), 1U);
  EXPECT_EQ(samples::task_rules::noted, "3 stopped;4 unrun;");
}

}  // namespace
}  // namespace troupe::entity_detail
