#include "tools/ctl/common/changes.h"

#include <gtest/gtest.h>

#include "troupe/proto/host.pb.h"

namespace troupe::tools {
namespace {

bool changes(admin_command command, const std::optional<admin_reply>& answer) {
  return may_have_changed(admin_request{{}, std::move(command)}, answer);
}

TEST(changes_test, a_write_counts_unless_it_was_refused) {
  EXPECT_TRUE(may_have_changed(propose{}, std::nullopt));
  for (const auto code : {raft_errc::none, raft_errc::outcome_unknown})
    EXPECT_TRUE(may_have_changed(propose{}, outcome{{}, code}));
  for (const auto code : {raft_errc::not_leader, raft_errc::dropped, raft_errc::not_allowed})
    EXPECT_FALSE(may_have_changed(propose{}, outcome{{}, code}));
}

TEST(changes_test, a_failed_change_of_members_counts_if_it_wrote_a_step) {
  admin_reply aborted{raft_errc::dropped};
  EXPECT_FALSE(changes(change_members{}, aborted));
  aborted.at.index = log_index(7);
  EXPECT_TRUE(changes(change_members{}, aborted));
  const admin_reply refusal{.code = raft_errc::precondition_failed, .at = aborted.at};
  EXPECT_FALSE(changes(change_members{}, refusal));
}

TEST(changes_test, the_snapshot_of_a_backup_and_the_entry_of_a_check_do_not_count) {
  EXPECT_FALSE(changes(snapshot_now{}, admin_reply{}));
  EXPECT_FALSE(changes(check_states{}, admin_reply{}));
  EXPECT_TRUE(changes(purge_now{}, admin_reply{}));
}

TEST(changes_test, an_order_to_a_host_counts_as_the_host_says) {
  proto::HostRequest request;
  request.set_list("");
  EXPECT_FALSE(changes(host_command{request.SerializeAsString()}, std::nullopt));
  request.mutable_stop();
  const host_command order{request.SerializeAsString()};
  EXPECT_TRUE(changes(order, std::nullopt));
  EXPECT_TRUE(changes(order, admin_reply{}));
  for (const bool has_changed : {false, true}) {
    proto::HostReply reply;
    reply.set_changed(has_changed);
    const auto code = has_changed ? raft_errc::not_allowed : raft_errc::none;
    EXPECT_EQ(changes(order, admin_reply{.code = code, .bytes = reply.SerializeAsString()}),
              has_changed);
  }
}

TEST(changes_test, an_attempt_without_effect_does_not_excuse_an_earlier_one) {
  note_step(/*may_have_changed=*/true);
  note_step(/*may_have_changed=*/true);
  discount_last_step();
  discount_last_step();
  EXPECT_TRUE(may_have_changed_anything());
}

}  // namespace
}  // namespace troupe::tools
