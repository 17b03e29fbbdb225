// The decisions of a leader's filter reach the log, and new voters are checked against them.
#include "actors/command_format.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "actors/runtime/compat/proxy.h"
#include "storage/durable/durable_storage.h"
#include "storage/env/memory_env.h"

namespace troupe {
namespace {

// Its filter makes a decision when it first sees the command "new".
class deciding_format : public command_format {
 public:
  explicit deciding_format(std::string description = "types")
      : description_(std::move(description)) {}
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
  std::string description_;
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

class format_with_query final : public deciding_format {
 public:
  std::string decision_query() const override { return "decision"; }
};

class program final : public machine {
 public:
  explicit program(bool fits) : fits_(fits) {}
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    if (!fits_) throw unfit_program("a field has moved");
    for (uint32_t i = 0; i < commands.size(); ++i) results.add("");
  }
  void query(std::string_view /*question*/, frames& results) override { results.add(""); }
  std::shared_ptr<const command_format> format() const override {
    return std::make_shared<format_with_query>();
  }

 private:
  const bool fits_;
};

// A node whose types differ from the leader's.
class other_release final : public machine {
 public:
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    results.add_all(commands);
  }
  void query(std::string_view /*question*/, frames& results) override { results.add(""); }
  std::shared_ptr<const command_format> format() const override {
    return std::make_shared<deciding_format>("other types");
  }
};

class link_without_status final : public compat::proxy {
 public:
  link_without_status(caf::actor_config& config, caf::strong_actor_ptr to)
      : proxy(config), to_(std::move(to)) {}

 private:
  void forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
               compat::context* where) override {
    if (m.match_elements<status_request>())
      compat::enqueue(sender, nullptr, id.response_id(), make_error(raft_errc::unreachable), where);
    else
      compat::enqueue(to_, std::move(sender), id, std::move(m), where);
  }

  const caf::strong_actor_ptr to_;
};

// A base class, so that the files outlive the nodes.
struct with_one_disk {
  storage::memory_env files;
};
class format_guard_test : public with_one_disk, public virtual_raft_test {
 protected:
  // Node 1 is the only founder.
  raft start_program(uint64_t id, bool fits) {
    auto o = options_of(node_id(id), network_);
    o.machine = std::make_shared<program>(fits);
    if (id == 1) {
      o.storage = first_storage_;
      o.genesis = members_of({1});
    }
    network_->add(nodes_.emplace_back(start_node(system_, std::move(o)).value()));
    return nodes_.back();
  }
  // Node 1 restarts with a command in its log, and is asked to make node 2 a voter.
  admin_reply grow_after_restart(bool fits) {
    auto first = start_program(1, true);
    EXPECT_TRUE(run_until([&] { return first.is_leader(); }));
    EXPECT_TRUE(got(first.write("x")).ok());
    first.stop();
    run();
    first = start_program(1, fits);
    start_program(2, fits);
    EXPECT_TRUE(run_until([&] { return first.is_leader(); }));
    change_members grow;
    grow.changes.push_back({core::member_change::kind::add_voters, members_of({2}).nodes(), {}});
    return got(first.order(grow, std::chrono::milliseconds(500)));
  }

  const std::shared_ptr<storage::memory_storage> first_storage_ =
      std::make_shared<storage::memory_storage>();
};

TEST_F(format_guard_test, a_leader_that_has_applied_its_log_adds_a_voter) {
  EXPECT_EQ(grow_after_restart(/*fits=*/true).code, raft_errc::none);
}

TEST_F(format_guard_test, a_leader_whose_machine_has_halted_adds_no_voter) {
  EXPECT_EQ(grow_after_restart(/*fits=*/false).why,
            "the new quorum needs node 2, which cannot be checked until the leader has applied its "
            "log");
}

TEST_F(format_guard_test, a_node_whose_description_is_lost_on_the_way_becomes_no_voter) {
  auto first = start_program(1, true);
  auto o = options_of(node_id(2), network_);
  o.machine = std::make_shared<other_release>();
  const auto second = nodes_.emplace_back(start_node(system_, std::move(o)).value()).server();
  const auto link = compat::make_proxy<link_without_status>(
      system_, caf::actor_cast<caf::strong_actor_ptr>(second));
  network_->add(node_id(2), caf::actor_cast<server_actor>(link));
  ASSERT_TRUE(run_until([&] { return first.is_leader(); }));
  change_members grow;
  grow.changes.push_back({core::member_change::kind::add_voters, members_of({2}).nodes(), {}});
  EXPECT_EQ(got(first.order(grow, std::chrono::milliseconds(500))).why,
            "the new quorum needs node 2, which has not described its types yet");
}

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
