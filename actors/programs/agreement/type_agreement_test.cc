// The agreed types, with a leader's filter and bare machines.
#include "actors/programs/agreement/type_agreement.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/match.h"
#include "actors/programs/description/own_request.h"
#include "actors/replicated_actor.h"

namespace agreeing {

struct deposit {
  static constexpr std::string_view log_name = "deposit";
  int64_t cents = 0;

  friend auto inspect(auto& f, deposit& m) { return TROUPE_FIELDS(f, m.cents); }
};
template <int64_t Initial>
struct with_fee {
  static constexpr std::string_view log_name = "deposit";
  int64_t cents = 0, fee = Initial;

  friend auto inspect(auto& f, with_fee& m) { return TROUPE_FIELDS(f, m.cents, m.fee); }
};
struct with_note {
  static constexpr std::string_view log_name = "deposit";
  int64_t cents = 0;
  std::string note = {};

  friend auto inspect(auto& f, with_note& m) { return TROUPE_FIELDS(f, m.cents, m.note); }
};
struct in_euros {
  static constexpr std::string_view log_name = "deposit";
  int64_t cents = 0;

  friend auto inspect(auto& f, in_euros& m) {
    return f.object(m).fields(f.field("euros", m.cents));
  }
};
inline int64_t next_serial() {
  static int64_t last = 0;
  return ++last;
}
struct with_serial {
  static constexpr std::string_view log_name = "deposit";
  int64_t cents = 0, fee = next_serial();

  friend auto inspect(auto& f, with_serial& m) { return TROUPE_FIELDS(f, m.cents, m.fee); }
};
struct remind {};
struct reminder {};

template <class Deposit, class Retired = troupe::types<>>
struct bank {
  static constexpr std::string_view log_name = "bank";
  using messages = troupe::types<Deposit, remind>;
  using timers = troupe::types<reminder>;
  using retired = Retired;
  int64_t cents = 0;

  int64_t on(const Deposit& d) {
    if constexpr (requires { d.fee; }) cents -= d.fee;
    return cents += d.cents;
  }
  static int64_t on(const remind& /*m*/, troupe::effects<bank>& fx) {
    fx.after(std::chrono::seconds(1), reminder{});
    return 0;
  }
  void on(const reminder& /*m*/) { ++cents; }
  friend auto inspect(auto& f, bank& b) { return TROUPE_FIELDS(f, b.cents); }
};

struct bank_without_reminders {
  static constexpr std::string_view log_name = "bank";
  using messages = troupe::types<deposit>;
  int64_t cents = 0;

  int64_t on(const deposit& d) { return cents += d.cents; }
  friend auto inspect(auto& f, bank_without_reminders& b) { return TROUPE_FIELDS(f, b.cents); }
};

}  // namespace agreeing

namespace troupe {
namespace {

using testing::HasSubstr;

class type_agreement_test : public testing::Test {
 protected:
  using first = agreeing::bank<agreeing::deposit>;
  using second = agreeing::bank<agreeing::with_fee<0>>;
  using program = std::shared_ptr<machine>;

  // Each machine replays the log. The first one leads.
  void run(std::vector<program> members) {
    members_ = std::move(members);
    for (const auto& m : members_) replay(*m);
  }
  void replay(machine& m) const {
    frames results;
    m.set_time(log_time(1));
    m.apply(log_index(1), log_, results);
  }
  std::string refusal_of(const program& m) const {
    try {
      replay(*m);
    } catch (const unfit_program& e) {
      return e.what();
    }
    return "";
  }

  command_format::readers readers() {
    command_format::readers found{.has_all = true,
                                  .decision = ask(members_[0]->format()->decision_query())};
    for (size_t i = 1; i < members_.size(); ++i)
      found.descriptions[node_id(i + 1)] = members_[i]->format()->description();
    if (stranger_) found.descriptions[node_id(9)] = stranger_->format()->description();
    found.decide = [this](const std::string& command) { commit(command); };
    return found;
  }
  std::string ask(const std::string& query) {
    frames answer;
    members_[0]->query(query, answer);
    return std::string(*answer.begin());
  }
  // Returns the leader's result.
  std::string commit(std::string_view command) {
    frames one, results;
    one.add(command);
    log_.add(command);
    for (const auto& m : members_) m->apply(log_index(log_.size()), one, results);
    return std::string(*results.begin());
  }

  // As a front sends it. Returns the result as text.
  template <class Message>
  std::string send(const Message& m) {
    const used_types used{{id_of<Message>(), {codec::description_of<Message>().schema}}};
    frames commands;
    commands.add(bytes_of(
        {own_request::types{1}, codec::encode(types_envelope{.types = codec::encode(used)})}));
    commands.add(entry_of(m));
    const auto logged = members_[0]->format()->filter_for(readers())(commands).value_or(commands);
    std::string result;
    for (const auto command : logged) result = commit(command);
    const auto digest = [](const program& of) { return of->begin_digest()->next().value().value; };
    for (const auto& member : members_) EXPECT_EQ(digest(member), digest(members_[0]));
    const auto n = value_in_result<int64_t>(result);
    return n ? std::to_string(*n) : to_text(error_in(result));
  }
  command_format::program_fitness fitness_of(const program& m) {
    return m->format()->assess_requirements(ask(m->format()->requirements_query())).value();
  }

  std::vector<program> members_;
  program stranger_;  // a member that the leader has heard, and that applies nothing
  frames log_;
};

TEST_F(type_agreement_test, a_member_that_cannot_read_the_agreed_types_is_refused_and_has_no_say) {
  run({machine_of<second>()});
  EXPECT_EQ(send(agreeing::with_fee<0>{5}), "5");
  stranger_ = machine_of<agreeing::bank<agreeing::with_note>>();
  const std::string why = "deposit: field 2 (note): written as int64, read as a string";
  EXPECT_EQ(refusal_of(stranger_),
            "this program cannot read the cluster's agreed types, as of entry 1: " + why);
  EXPECT_TRUE(stranger_->restore(*members_[0]->begin_snapshot()).ToString().ends_with(why));
  EXPECT_TRUE(fitness_of(stranger_).obstacle.ends_with(why));
  EXPECT_TRUE(
      members_[0]->format()->review_members(readers()).refused.at(node_id(9)).ends_with(why));
  EXPECT_EQ(send(agreeing::with_fee<0>{5, 1}), "9");
}

TEST_F(type_agreement_test, a_member_with_an_undeclared_name_is_refused_by_the_leader_too) {
  run({machine_of<first>(), machine_of<second>()});
  send(agreeing::deposit{5});
  stranger_ = machine_of<agreeing::bank<agreeing::in_euros>>();
  auto members = readers();
  members.cluster = cluster_version::initial_states;
  EXPECT_THAT(members_[0]->format()->review_members(members).refused,
              testing::ElementsAre(testing::Pair(node_id(9), HasSubstr("`euros` has the place"))));
}

TEST_F(type_agreement_test, callers_are_bounded_from_the_first_call_on) {
  run({machine_of<first>(), machine_of<first>()});
  send(agreeing::deposit{5});
  const auto is_bounded = [&] {
    return agreed_types::in(readers().decision).value().bounds_callers;
  };
  EXPECT_FALSE(is_bounded());
  members_[0]->format()->filter_for(readers())(
      only({own_request::calls{}, codec::encode(types_envelope())}));
  EXPECT_TRUE(is_bounded());
}

TEST_F(type_agreement_test, a_release_can_be_rolled_back_until_its_new_field_is_used) {
  run({machine_of<first>(), machine_of<first>()});
  EXPECT_EQ(send(agreeing::deposit{5}), "5");
  run({machine_of<second>(), machine_of<first>()});
  EXPECT_EQ(
      send(agreeing::with_fee<0>{5, 1}),
      "raft: node 2 cannot read deposit: field 2 (fee) is used, and the reader does not have it"
      "; try again after the upgrade");
  run({machine_of<second>(), machine_of<second>()});
  EXPECT_EQ(send(agreeing::with_fee<0>{5}), "10");
  EXPECT_EQ(refusal_of(machine_of<first>()), "");
  EXPECT_EQ(send(agreeing::with_fee<0>{5, 1}), "14");
  EXPECT_TRUE(refusal_of(machine_of<first>())
                  .ends_with("deposit: field 2 (fee) is missing. To remove `fee`, make it a local "
                             "variable of `inspect`, and write `troupe::removed_field(f, fee);`"));
}

TEST_F(type_agreement_test,
       an_abandoned_release_leaves_nothing_in_the_log_that_the_next_cannot_read) {
  run({machine_of<first>()});
  send(agreeing::deposit{5});
  run({machine_of<agreeing::bank<agreeing::with_note>>()});
  EXPECT_EQ(send(agreeing::with_note{5}), "10");
  run({machine_of<second>()});
  EXPECT_EQ(send(agreeing::with_fee<0>{5, 1}), "14");
}

TEST_F(type_agreement_test, all_members_fill_a_missing_field_with_the_agreed_initial_value) {
  run({machine_of<agreeing::bank<agreeing::with_fee<1>>>(), machine_of<second>()});
  EXPECT_EQ(send(agreeing::deposit{5}), "4");
}

TEST_F(type_agreement_test, a_new_field_needs_a_constant_initial_value_that_never_changes) {
  run({machine_of<first>()});
  send(agreeing::deposit{5});
  const std::string why = "deposit: field 2 (fee) is new, and has no constant initial value";
  EXPECT_THAT(refusal_of(machine_of<agreeing::bank<agreeing::with_serial>>()), HasSubstr(why));
  run({machine_of<second>(), machine_of<agreeing::bank<agreeing::with_fee<1>>>()});
  EXPECT_EQ(
      members_[0]->format()->review_members(readers()).conflict,
      "node 2 may come to another state: deposit: field 2 (fee) has another initial value there");
  run({machine_of<second>()});
  send(agreeing::with_fee<0>{5, 1});
  EXPECT_THAT(refusal_of(machine_of<agreeing::bank<agreeing::with_fee<1>>>()),
              HasSubstr("field 2 (fee) has another initial value than before"));
}

TEST_F(type_agreement_test,
       a_type_can_be_dropped_when_it_is_retired_and_neither_pending_nor_replayed) {
  using retiring = agreeing::bank<agreeing::deposit, types<agreeing::remind, agreeing::reminder>>;
  const auto next = machine_of<agreeing::bank_without_reminders>();
  run({machine_of<first>(), machine_of<first>()});
  send(agreeing::deposit{5});
  run({machine_of<retiring>(), machine_of<first>()});
  EXPECT_EQ(send(agreeing::remind{}), "0") << "one member has not retired it";
  EXPECT_TRUE(absl::StrContains(fitness_of(next).obstacle, "it has no such handler. If `"));

  run({machine_of<retiring>(), machine_of<retiring>()});
  EXPECT_EQ(send(agreeing::remind{}), "raft: agreeing::remind is retired");
  const std::string pending =
      "agreeing::reminder: it is pending as a timer or event, and the program does not list it";
  EXPECT_TRUE(fitness_of(next).obstacle.ends_with(pending));
  EXPECT_TRUE(next->restore(*members_[0]->begin_snapshot()).ToString().ends_with(pending));

  for (const auto& m : members_) m->set_time(log_time(2000));
  send(agreeing::deposit{5});
  EXPECT_EQ(fitness_of(next).obstacle, "");
  EXPECT_EQ(fitness_of(next).snapshot_needed, log_index(log_.size()))
      << "the one above has the timer";
  EXPECT_EQ(next->restore(*members_[0]->begin_snapshot()), absl::OkStatus());
}

TEST_F(type_agreement_test, a_value_that_is_initial_only_at_its_sender_is_not_replaced) {
  run({machine_of<first>()});
  send(agreeing::deposit{5});
  run({machine_of<second>()});
  EXPECT_EQ(send(agreeing::with_fee<1>{5}), "9");
}

TEST_F(type_agreement_test, a_new_field_in_a_message_without_a_description_is_agreed_too) {
  run({machine_of<first>()});
  send(agreeing::deposit{5});
  run({machine_of<second>()});
  frames raw;
  raw.add(entry_of(agreeing::with_fee<0>{5, 1}));
  EXPECT_FALSE(members_[0]->format()->filter_for(readers())(raw));
  EXPECT_TRUE(
      absl::StrContains(fitness_of(machine_of<first>()).obstacle, "field 2 (fee) is missing"));
}

}  // namespace
}  // namespace troupe
