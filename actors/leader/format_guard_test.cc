// The decisions of a leader's filter reach the log.
#include "actors/command_format.h"
#include "actors/handle/raft_fixture.h"
#include "storage/durable/durable_storage.h"
#include "storage/env/memory_env.h"

namespace troupe {
namespace {

// Its filter makes a decision when it first sees the command "new".
class deciding_format final : public command_format {
 public:
  const std::string& description() const override { return description_; }
  bool is_other_program(std::string_view /*description*/) const override { return false; }
  std::string why_unreadable(std::string_view /*description*/) const override { return ""; }
  filter filter_for(const readers& members) const override {
    return [members](frames_view commands) {
      if (members.decision.empty() && *commands.begin() == "new") members.decide("decision");
      return std::optional<frames>();
    };
  }

 private:
  std::string description_ = "types";
};

class short_command_recorder final : public machine {
 public:
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    for (const auto command : commands) {
      if (command.size() < 100) seen.emplace_back(command);
      results.add("");
    }
  }
  void query(std::string_view /*question*/, frames& results) override { results.add(""); }
  std::shared_ptr<const command_format> format() const override {
    return std::make_shared<deciding_format>();
  }

  std::vector<std::string> seen;
};

// A base class, so that the files outlive the nodes.
struct with_one_disk {
  storage::memory_env files;
};
class format_guard_test : public with_one_disk, public virtual_raft_test {};

TEST_F(format_guard_test, a_decision_that_a_full_disk_has_dropped_is_logged_later) {
  auto o = options_of(node_id(1), network_);
  const auto recorder = std::make_shared<short_command_recorder>();
  o.machine = recorder;
  o.genesis = members_of({1});
  o.limits.rounds = 1;
  o.limits.batch = KiB(64);
  storage::durable_options disk{.dir = "/data", .node = o.id, .incarnation = 1};
  disk.log.segments.size = MiB(1);
  o.storage = storage::durable_storage::open(files, disk).value();
  raft& node = nodes_.emplace_back(start_node(system_, std::move(o)).value());
  ASSERT_TRUE(run_until([&] { return node.is_leader(); }));
  const std::string large(700'000, 'x');  // more than a batch, and a segment holds only one
  ASSERT_TRUE(got(node.write(large)).ok());

  // The first write is sealed at once and fills the disk, while the second one is gathered.
  files.set_capacity(files.used());
  for (const auto& command : {large, std::string("new")}) {
    propose m;
    m.commands.add(command);
    caf::anon_send(node.server(), std::move(m));
  }
  ASSERT_TRUE(run_until([&] { return node.board()->disk_full(); }));
  ASSERT_TRUE(recorder->seen.empty());

  files.set_capacity(MiB(1024).value);
  ASSERT_TRUE(
      run_until([&] { return !node.metrics().short_of_space && !node.board()->disk_full(); }));
  ASSERT_TRUE(got(node.write("new")).ok());
  EXPECT_EQ(recorder->seen, (std::vector<std::string>{"decision", "new"}));
}

}  // namespace
}  // namespace troupe
