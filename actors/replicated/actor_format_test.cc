// Members and clients whose programs differ.
#include "actors/programs/agreement/actor_format.h"

#include "actors/programs/typed_front.h"
#include "actors/replicated/cluster_fixture.h"

namespace versions {

struct add {
  static constexpr std::string_view log_name = "add";
  uint32_t n = 0;

  friend auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.n); }
};
struct newer_add {
  static constexpr std::string_view log_name = "add";
  uint32_t n = 0;
  uint32_t times = 1;

  friend auto inspect(auto& f, newer_add& m) { return TROUPE_FIELDS(f, m.n, m.times); }
};
struct add_with_note {
  static constexpr std::string_view log_name = "add";
  uint32_t n = 0;
  std::string note = {};

  friend auto inspect(auto& f, add_with_note& m) { return TROUPE_FIELDS(f, m.n, m.note); }
};
struct wider_add {
  static constexpr std::string_view log_name = "add";
  int64_t n = 0;

  friend auto inspect(auto& f, wider_add& m) { return TROUPE_FIELDS(f, m.n); }
};
struct put {
  int64_t n = 0;

  friend auto inspect(auto& f, put& m) { return TROUPE_FIELDS(f, m.n); }
};

template <class Message>
struct sum {
  using messages = troupe::types<Message>;
  int64_t total = 0;

  int64_t on(const Message& m) {
    if constexpr (requires { m.times; }) return total += m.n * m.times;
    return total += m.n;
  }
  friend auto inspect(auto& f, sum& s) { return TROUPE_FIELDS(f, s.total); }
};

}  // namespace versions

TROUPE_MESSAGE_TYPES(260, versions::add, versions::newer_add, versions::wider_add, versions::put,
                     versions::add_with_note);

namespace troupe {
namespace {

using versions::add, versions::newer_add, versions::sum, versions::wider_add;

class actor_format_test : public actor_cluster_test {
 protected:
  // As from `connect`, after whose check the cluster may have been rolled back.
  template <class Message>
  caf::actor client_with() {
    return keep(front::start(system_, with_program(typed_state<sum<Message>>::describe(),
                                                   {.servers = {c_.nodes[0].server()},
                                                    .timeout = std::chrono::seconds(30),
                                                    .attempt_timeout = std::chrono::seconds(2)})));
  }
  void lead_from(size_t position) {
    auto& node = c_.nodes.at(position);
    while (!node.is_leader()) {
      ASSERT_TRUE(run_until([&] { return c_.has_leader(); }));
      got(c_.leader().order(transfer{node.id()}));
      pass(std::chrono::seconds(1));
    }
  }
  bool all_run() {
    pass(std::chrono::seconds(1));
    return std::ranges::all_of(
        c_.nodes, [](const raft& n) { return n.metrics().life == node_life::running; });
  }

  cluster c_;
};

TEST_F(actor_format_test, a_newer_client_is_served_until_it_uses_its_new_field) {
  add_nodes<sum<add>>(c_);
  const auto client = client_with<newer_add>();
  EXPECT_EQ(ask(client, newer_add{5}), "5");
  const auto refusal = ask(client, newer_add{5, 2});
  EXPECT_NE(refusal.find("add: field 2 (times) is used"), std::string::npos) << refusal;
  EXPECT_EQ(ask(client, newer_add{1}), "6");
  EXPECT_TRUE(all_run());
}

TEST_F(actor_format_test, an_older_client_is_understood_after_a_number_was_widened) {
  add_nodes<sum<wider_add>>(c_);
  EXPECT_EQ(ask(client_with<add>(), add{1001}), "1001");
}

TEST_F(actor_format_test, a_message_that_one_follower_could_not_read_is_refused) {
  const auto newer = add_node<sum<newer_add>>(c_);
  add_node<sum<newer_add>>(c_);
  const auto older = add_node<sum<add>>(c_);
  lead_from(0);
  const auto refusal = ask(newer, newer_add{5, 2});
  EXPECT_NE(refusal.find("node 3 cannot read add: field 2 (times)"), std::string::npos) << refusal;
  EXPECT_EQ(ask(newer, newer_add{5}), "5");
  lead_from(2);
  EXPECT_EQ(ask(older, add{1}), "6");
  EXPECT_TRUE(all_run());
}

TEST_F(actor_format_test, a_founder_with_another_program_does_not_stop_the_others) {
  const auto stranger = add_node<sum<versions::put>>(c_);
  const auto ours = add_nodes<sum<add>>(c_);
  EXPECT_TRUE(ask(stranger, versions::put{1}).starts_with("raft: "));
  EXPECT_EQ(ask(ours[0], add{2}), "2");
  EXPECT_EQ(ask(ours[1], add{2}), "4");
}

class first_decision_test : public actor_format_test, public testing::WithParamInterface<size_t> {};
INSTANTIATE_TEST_SUITE_P(first_leader, first_decision_test, testing::Values(0, 1));

TEST_P(first_decision_test, of_contradictory_types_those_of_a_quorum_prevail) {
  c_.holds_elections = false;
  add_node<sum<versions::add_with_note>>(c_);
  const auto ours = add_node<sum<newer_add>>(c_);
  add_node<sum<newer_add>>(c_);
  pass(std::chrono::seconds(1));
  got(c_.nodes[GetParam()].order(elect{c_.nodes[GetParam()].id()}));
  ASSERT_TRUE(run_until([&] { return c_.has_leader(); }));
  for (auto& node : c_.nodes) got(node.enable_elections(true));
  EXPECT_EQ(ask(ours, newer_add{5, 2}), "10");
  EXPECT_TRUE(c_.leader().metrics().machine.problem.starts_with(
      "node 1 is refused: its program cannot read add: field 2"));
}

TEST_F(actor_format_test,
       a_late_member_that_cannot_read_the_agreed_types_exits_and_the_leader_says_why) {
  const auto handle = add_nodes<sum<newer_add>>(c_)[0];
  EXPECT_EQ(ask(handle, newer_add{5}), "5");
  add_node<sum<add>>(c_);
  const change_members promote{
      {{core::member_change::kind::add_voters, {{node_id(4), {"in-process:4"}}}, {}}}};
  const auto refused = got(c_.leader().order(promote, std::chrono::seconds(3)));
  const std::string why = "add: field 2 (times) is missing";
  EXPECT_EQ(refused.why,
            "the new quorum needs node 4, which is refused: its program cannot read " + why);
  EXPECT_NE(c_.nodes[3].metrics().failure_text.find(why), std::string::npos);
  EXPECT_EQ(c_.leader().metrics().machine.problem,
            "node 4 is refused: its program cannot read " + why);
  EXPECT_EQ(ask(handle, newer_add{5, 2}), "15");
}

struct sum_that_reads {
  using messages = types<add>;
  static uint32_t on(const add& m) { return m.n; }
};

TEST(format_test, a_handler_may_neither_gain_nor_lose_const_in_a_rollout) {
  const auto writes = machine_of<sum<add>>()->format(),
             reads = machine_of<sum_that_reads>()->format();
  EXPECT_EQ(writes->why_unfit_beside(writes->description()), "");
  EXPECT_TRUE(
      reads->why_unfit_beside(writes->description()).starts_with("add: its handler has gained"));
  EXPECT_TRUE(
      writes->why_unfit_beside(reads->description()).starts_with("add: its handler has lost"));
}

TEST(format_test, a_node_that_could_not_read_a_cluster_says_why_before_it_joins) {
  const auto narrow = machine_of<sum<add>>()->format(),
             wide = machine_of<sum<wider_add>>()->format();
  EXPECT_EQ(wide->why_unreadable(narrow->description()), "");
  EXPECT_EQ(narrow->why_unreadable(wide->description()),
            "this program cannot read the cluster's data: add: field 1 (n): written as int64, "
            "read as uint32");
}

}  // namespace
}  // namespace troupe
