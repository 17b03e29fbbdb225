// How a call or a task ends for its sender: no refusal is dropped, none is claimed that is not
// certain, and a response to an erased entity changes no entity.
#include <chrono>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>
#include <variant>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "actors/entities/outcomes_fixture.h"

namespace samples::calls {

using troupe::call_outcome;

struct credit {
  int64_t cents = 0;
  uint64_t receipt_bytes = 0;
  friend auto inspect(auto& f, credit& m) { return TROUPE_FIELDS(f, m.cents, m.receipt_bytes); }
};
struct block {
  bool is_on = true;
  friend auto inspect(auto& f, block& m) { return TROUPE_FIELDS(f, m.is_on); }
};

struct payee {
  using messages = troupe::types<credit, block, get>;
  int64_t cents = 0;
  bool is_blocked = false;

  caf::expected<std::string> on(const credit& m) {
    if (is_blocked) throw std::runtime_error("blocked");
    if (m.cents < 0) return troupe::make_error(troupe::raft_errc::outcome_unknown);
    cents += m.cents;
    return std::string(m.receipt_bytes, 'r');
  }
  void on(const block& m) { is_blocked = m.is_on; }
  int64_t on(const get& /*m*/) const { return cents; }
  friend auto inspect(auto& f, payee& p) { return TROUPE_FIELDS(f, p.cents, p.is_blocked); }
};

// What a handler does, in the order of the fields.
struct payment {
  credit sends = {};
  bool notifies = false, mails = false, erases = false;
  friend auto inspect(auto& f, payment& m) {
    return TROUPE_FIELDS(f, m.sends, m.notifies, m.mails, m.erases);
  }
};

// Pays the payee "bob". The second release refunds, and the third also handles `unanswered`.
template <int Release>
struct sender {
  static constexpr const char* log_name = "sender";
  using messages = troupe::types<payment, get>;
  using tasks = troupe::types<mail>;
  int64_t cents = 100;

  void on(const payment& m, troupe::entity_effects<sender>& fx) {
    cents -= m.sends.cents;
    if (m.notifies) fx.template notify<payee>("bob", m.sends);
    if (!m.notifies && m.sends.cents != 0) fx.template call<payee>("bob", m.sends);
    if (m.mails) fx.run(mail{});
    if (m.erases) fx.erase();
  }
  int64_t on(const get& /*m*/) const { return cents; }
  void on(const troupe::response<credit, std::string>& r,
          troupe::entity_effects<sender>& fx) requires(Release >= 2) {
    if (r.result) return;
    cents += r.request.cents;
    if (r.request.receipt_bytes != 0) fx.run(mail{});
  }
  void on(const troupe::unanswered<credit>& u) requires(Release >= 3) {
    cents = u.outcome == call_outcome::handled ? -1 : -2;
  }
  friend auto inspect(auto& f, sender& s) { return TROUPE_FIELDS(f, s.cents); }
};

struct place {};
struct close {};
struct expire {};
struct charge {
  bool is_refund = false;
  friend auto inspect(auto& f, charge& t) { return TROUPE_FIELDS(f, t.is_refund); }
};
struct line {
  using key = uint64_t;
};

inline std::string last_response;

// Its handler for a response does all that a handler can do to an entity.
struct order {
  using messages = troupe::types<place, close, notes>;
  using timers = troupe::types<expire>;
  using tasks = troupe::types<charge>;
  using rows = troupe::types<line>;
  using effects = troupe::entity_effects<order>;
  std::string status = "new";

  void on(const place& /*m*/, effects& fx) {
    status = "placed";
    fx.rows<line>().put(0, {});
    fx.run(charge{});
    fx.after(std::chrono::hours(1), expire{});
  }
  static void on(const close& /*m*/, effects& fx) { fx.erase(); }
  void on(const expire& /*m*/) { status += " expired"; }
  std::string on(const notes& /*m*/, const troupe::entity_context& context) const {
    return status + " " + std::to_string(context.rows<line>().size());
  }
  void on(const troupe::response<charge>& r, effects& fx) {
    if (r.request.is_refund || !r.is_for_earlier_entity) return;
    last_response = status + " " + std::to_string(fx.rows<line>().size());
    status = "paid";
    fx.rows<line>().put(r.id, {});
    fx.after(std::chrono::minutes(1), expire{});
    for (uint64_t id = 1; id < 10; ++id) fx.cancel(id);
    fx.after(std::chrono::minutes(1), expire{});
    fx.cancel_tasks();
    fx.run(charge{true});
    if (!r.result) fx.erase();
  }
  friend auto inspect(auto& f, order& o) { return TROUPE_FIELDS(f, o.status); }
};

}  // namespace samples::calls

namespace troupe::entity_detail {
namespace {

using samples::calls::block;
using samples::calls::payee;
using samples::calls::payment;
using samples::calls::sender;

class calls_test : public outcomes_test {
 protected:
  template <int Release>
  void begin(cluster_version version = cluster_version::newest) {
    leader_ = machine_of_entities<sender<Release>, payee>();
    follower_ = machine_on<sender<Release>, payee>(disk_);
    program_ = &shard_description<sender<Release>, payee>();
    members_.cluster = version;
    write_all({});
  }
  template <int Release>
  void roll_out() {
    for (auto* replica : {&leader_, &follower_})
      ASSERT_EQ((restart<sender<Release>, payee>(*replica)), absl::OkStatus());
    program_ = &shard_description<sender<Release>, payee>();
  }
  std::string pay(const payment& m) { return write(to<sender<1>>("ann", m)); }
  void set_blocked(bool is_on) { write(to<payee>("bob", block{is_on})); }
  call_batches::batch waiting() { return poll().of_target.begin()->second; }
  // The cents of ann and bob, after the calls are delivered and all failures are tried again.
  std::string cents() {
    deliver_all(*program_);
    pass(entity_write::retry_ms);
    deliver_all(*program_);
    return read<sender<1>>("ann") + " " + read<payee>("bob");
  }
  uint64_t failure_count() { return failures().count + set_aside().count; }

  const actor_description* program_ = nullptr;
};

// -- refusals --

TEST_F(calls_test, a_refused_call_without_a_handler_is_kept_until_its_target_takes_it) {
  begin<1>();
  set_blocked(true);
  pay({{30}});
  pay({{5}});
  EXPECT_EQ(cents(), "65 0");
  ASSERT_EQ(set_aside().count, 1U);
  EXPECT_THAT(set_aside().oldest[0].error, testing::HasSubstr("blocked"));
  EXPECT_NE(poll().problem, "");
  roll_out<1>();
  set_blocked(false);
  EXPECT_EQ(cents(), "65 35");
  EXPECT_EQ(poll().problem, "");
}

TEST_F(calls_test, a_release_that_adds_the_handler_gets_the_refusals_that_were_kept) {
  begin<1>();
  set_blocked(true);
  pay({{30}});
  EXPECT_EQ(cents(), "70 0");
  roll_out<2>();
  EXPECT_EQ(cents(), "100 0");
  EXPECT_EQ(failure_count(), 0U);
}

TEST_F(calls_test, a_call_that_an_operator_drops_is_no_failure_of_its_sender) {
  begin<1>();
  set_blocked(true);
  pay({{30}});
  cents();
  propose({for_shard(shard_request::drop_failure, set_aside().oldest.at(0).id)});
  EXPECT_EQ(cents(), "70 0");
  EXPECT_EQ(failure_count(), 0U);
}

TEST_F(calls_test, no_error_of_a_handler_passes_for_a_lost_result) {
  begin<3>();
  pay({{-30}});
  EXPECT_EQ(cents(), "100 0");
}

// -- notifications --

TEST_F(calls_test, a_notification_gets_no_response_and_its_refusal_is_dropped) {
  begin<2>();
  pay({.sends = {5}, .notifies = true});
  EXPECT_EQ(cents(), "95 5");
  set_blocked(true);
  pay({.sends = {30}, .notifies = true});
  EXPECT_EQ(cents(), "65 5");
  EXPECT_EQ(failure_count(), 0U);
}

TEST_F(calls_test, a_notification_stays_behind_a_call_that_is_kept) {
  begin<1>();
  set_blocked(true);
  pay({{30}});
  pay({.sends = {5}, .notifies = true});
  EXPECT_EQ(cents(), "65 0");
  roll_out<1>();
  set_blocked(false);
  EXPECT_EQ(cents(), "65 35");
}

TEST_F(calls_test, a_notification_waits_for_cluster_version_7) {
  begin<1>(cluster_version::oldest_peer);
  EXPECT_THAT(pay({.sends = {5}, .notifies = true}), testing::HasSubstr("cluster version 7"));
  EXPECT_EQ(cents(), "100 0");
}

// -- fail-calls --

TEST_F(calls_test, an_operator_fails_only_the_calls_that_their_target_has_not_handled) {
  begin<2>();
  pay({{30}});
  propose({own_request::calls{},
           codec::encode(types_envelope{.source = waiting().caller, .messages = waiting().calls})});
  pay({{5}});
  const auto done = refuse(waiting());
  EXPECT_EQ(done.settled, 2U);
  EXPECT_EQ(done.refused, 1U);
  EXPECT_EQ(refuse(waiting()).refused, 0U);
  pay({{1}});
  EXPECT_EQ(cents(), "69 31");
}

TEST_F(calls_test, an_operator_fails_no_response_that_travels_as_a_call) {
  begin<1>();
  set_blocked(true);
  pay({{30}});
  cents();
  roll_out<2>();
  pass(entity_write::retry_ms);
  EXPECT_EQ(refuse(waiting()).settled, 0U);
  EXPECT_EQ(cents(), "100 0");
}

TEST_F(calls_test, a_refusal_that_reaches_a_sender_without_a_handler_is_kept_there) {
  begin<1>();
  pay({{30}});
  refuse(waiting());
  EXPECT_EQ(cents(), "70 0");
  ASSERT_EQ(failures().count, 1U);
  EXPECT_THAT(failures().oldest[0].error, testing::HasSubstr("its call to the key 'bob'"));
  roll_out<2>();
  EXPECT_EQ(cents(), "100 0");
}

// -- calls without an answer --

TEST_F(calls_test, a_lost_result_never_passes_for_a_refusal) {
  begin<2>();
  pay({{30, call_table::max_entry_bytes}});
  EXPECT_EQ(cents(), "70 30");
  EXPECT_EQ(failures().count, 1U);
  roll_out<3>();
  EXPECT_EQ(cents(), "-1 30");
  EXPECT_EQ(failures().count, 0U);
}

TEST_F(calls_test, a_sender_without_handlers_needs_no_result) {
  begin<1>();
  pay({{30, call_table::max_entry_bytes}});
  EXPECT_EQ(cents(), "70 30");
  EXPECT_EQ(failure_count(), 0U);
}

TEST_F(calls_test, a_call_whose_result_the_target_no_longer_has_may_have_been_handled) {
  begin<3>();
  pay({{30}});
  auto later = waiting();
  ++later.calls.at(0).first;  // as if the sender had been recovered with less than it has sent
  refuse(later);
  EXPECT_EQ(cents(), "-2 0");
}

TEST(response_test, its_outcome_claims_only_what_is_certain) {
  using enum call_outcome;
  using made = response<samples::get>;
  EXPECT_EQ(made{.result = std::monostate()}.outcome(), handled);
  EXPECT_EQ(made{.error = "raft: blocked"}.outcome(), refused);
  EXPECT_EQ(made{.error = call_dropped_by_operator}.outcome(), refused);
  EXPECT_EQ(made{.error = call_failed_by_operator}.outcome(), unknown);
  EXPECT_EQ((made{.error = "raft: outcome unknown", .is_result_lost = true}.outcome()), unknown);
  EXPECT_EQ((made{.error = "a timeout", .is_of_task = true}.outcome()), unknown);
  EXPECT_EQ((made{.error = task_cancelled, .is_of_task = true}.outcome()), unknown);
  EXPECT_EQ((made{.error = task_cancelled_in_time, .is_of_task = true}.outcome()), refused);
  EXPECT_EQ((made{.is_result_lost = true, .is_of_task = true}.outcome()), handled);
}

// -- tasks --

TEST(task_failure_test, the_last_error_of_a_task_without_a_handler_is_kept) {
  entity_world<sender<1>, payee> world;
  world.ask<sender<1>>("ann", payment{.mails = true});
  world.run_tasks<samples::mail>([](const samples::mail& /*t*/) { return int64_t{1}; });
  EXPECT_EQ(world.failures(), texts());
  world.ask<sender<1>>("ann", payment{.mails = true});
  world.run_tasks<samples::mail>(
      [](const samples::mail& /*t*/) -> int64_t { throw std::runtime_error("no route"); });
  EXPECT_THAT(world.failures(), testing::ElementsAre(testing::HasSubstr("no route")));
}

// -- erased entities --

TEST_F(calls_test, a_refund_to_an_erased_entity_is_kept_as_a_failure) {
  begin<2>();
  set_blocked(true);
  pay({.sends = {30}, .erases = true});
  pay({});
  EXPECT_EQ(cents(), "100 0");
  ASSERT_EQ(failures().count, 1U);
  EXPECT_THAT(failures().oldest[0].error, testing::HasSubstr("forward a refund"));
  const auto asked = codec::encode(std::pair<std::string, std::string>("sender", "ann"));
  EXPECT_THAT(query(bytes_of({for_shard(shard_request::entity), asked})),
              testing::HasSubstr(R"("message":{"cents":30,)"));
}

TEST_F(calls_test, so_is_one_beside_a_task_which_runs_once) {
  begin<2>();
  set_blocked(true);
  pay({.sends = {.cents = 30, .receipt_bytes = 1}, .erases = true});
  EXPECT_EQ(cents(), "100 0");
  EXPECT_EQ(cents(), "100 0");
  ASSERT_EQ(failures().count, 1U);
  EXPECT_THAT(failures().oldest[0].error, testing::HasSubstr("a refund may be lost"));
  const auto tasks = value_in_result<task_list>(query(bytes_of({for_shard(shard_request::tasks)})));
  EXPECT_EQ(tasks.value().count, 1U);
  propose({for_shard(shard_request::drop_failure, failures().oldest[0].id)});
  EXPECT_EQ(failures().count, 0U);
}

class late_response_test : public testing::Test {
 protected:
  using order = samples::calls::order;
  using charge = samples::calls::charge;

  late_response_test() {
    world_.ask<order>("a", samples::calls::place{});
    world_.ask<order>("a", samples::calls::close{});
  }
  std::string view() { return *world_.ask<order>("a", samples::notes{}); }
  // Returns a letter for each task that has run.
  std::string run_tasks(bool fails = false) {
    std::string ran;
    world_.run_tasks<charge>([&](const charge& t) {
      ran += t.is_refund ? 'r' : 'c';
      if (fails) throw std::runtime_error("declined");
    });
    return ran;
  }

  entity_world<order> world_;
};

TEST_F(late_response_test, it_revives_no_entity_and_its_refund_runs) {
  EXPECT_EQ(run_tasks(), "c");
  EXPECT_EQ(run_tasks(), "r");
  world_.advance(std::chrono::hours(2));
  EXPECT_EQ(view(), "new 0");
  EXPECT_EQ(world_.failures(), texts());
}

TEST_F(late_response_test, it_neither_sees_nor_changes_the_next_entity_of_its_key) {
  world_.ask<order>("a", samples::calls::place{});
  EXPECT_EQ(run_tasks(/*fails=*/true), "cc");
  EXPECT_EQ(samples::calls::last_response, "new 0");
  EXPECT_EQ(run_tasks(), "r");
  world_.advance(std::chrono::hours(2));
  EXPECT_EQ(view(), "placed expired 1");
}

}  // namespace
}  // namespace troupe::entity_detail
