// When a state machine judges its program.
#include "actors/protocol/state/program_fit.h"

#include <memory>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "actors/protocol/state/state_machine_fixture.h"

namespace troupe {
namespace {

// The last letter names the release that has run last. This program does not fit the release "x".
class format_of_letters final : public command_format {
 public:
  const std::string& description() const override { return description_; }
  bool is_other_program(std::string_view /*description*/) const override { return false; }
  std::string why_unreadable(std::string_view /*description*/) const override { return ""; }
  filter filter_for(const readers& /*members*/) const override { return nullptr; }
  std::string requirements_query() const override { return "requirements"; }
  release_review review_release(const predecessor& before) const override {
    return before.description == "x" ? release_review{{"a field is renamed"}} : release_review();
  }

 private:
  std::string description_ = "letters";
};

class program_verdict_test : public state_machine_fixture {
 protected:
  void start_with(log_index own, log_index of_cluster) {
    format_ = std::make_shared<format_of_letters>();
    beginning_.committed = own;
    board_->post([&](metrics& m) { m.cluster_committed = of_cluster; });
    start(never);
  }
  bool is_refused() const { return board_->get().is_program_refused; }
};

TEST_F(program_verdict_test, the_end_of_its_own_data_is_judged_before_any_new_entry) {
  start_with(log_index(2), log_index(3));
  give("x");
  EXPECT_FALSE(is_refused());
  send("x");
  give("a");
  EXPECT_EQ(board_->get().machine.halted, "this program is refused: a field is renamed");
  EXPECT_EQ(hosted_->text, "xx");
}

TEST_F(program_verdict_test, a_conflict_that_the_cluster_has_left_behind_only_delays_snapshots) {
  start_with(log_index(), log_index(3));
  give("x");
  EXPECT_EQ(std::get<raft_errc>(make()), raft_errc::busy);
  give("x");
  give("a");
  EXPECT_FALSE(is_refused());
  EXPECT_EQ(std::get<log_index>(make()), log_index(3));
}

TEST_F(program_verdict_test, a_conflict_counts_when_the_node_has_caught_up) {
  start_with(log_index(), log_index(2));
  give("x");
  EXPECT_FALSE(is_refused());
  give("x");
  EXPECT_TRUE(is_refused());
}

}  // namespace
}  // namespace troupe
