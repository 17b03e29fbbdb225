// Hosts of groups with real threads and files. The simulation has the faults, in virtual time.
#include "actors/group_host.h"

#include <filesystem>
#include <latch>
#include <random>
#include <thread>

#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/hosts/direct_transport.h"
#include "actors/hosts/group_admin.h"
#include "actors/hosts/routing.h"
#include "actors/prometheus/host_metrics.h"
#include "actors/protocol/handle/erased_system.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "actors/protocol/messages/membership_proto.h"
#include "actors/replicated.h"
#include "actors/runtime/strands.h"
#include "actors/transport_network.h"
#include "storage/on_disk.h"

namespace group_host_test_types {
struct increment {};
struct tally {
  using messages = troupe::types<increment>;
  uint64_t count = 0;

  uint64_t on(const increment& /*m*/) { return ++count; }
};
auto inspect(auto& f, increment& /*m*/) { return troupe::fields(f); }
auto inspect(auto& f, tally& t) { return troupe::fields(f, t.count); }
}  // namespace group_host_test_types

TROUPE_MESSAGE_TYPES(troupe::compat::first_test_type_id, group_host_test_types::increment);

namespace troupe {
namespace {

using namespace std::chrono_literals;
using group_host_test_types::increment;
using group_host_test_types::tally;
namespace fs = std::filesystem;

// Its commands do not return before the test lets them.
class hanging_machine final : public machine {
 public:
  explicit hanging_machine(std::shared_ptr<std::latch> over) : over_(std::move(over)) {}
  void apply(log_index /*first*/, frames_view commands, frames& results) override {
    over_->wait();
    for (uint32_t i = 0; i < commands.size(); ++i) results.add("");
  }
  void query(std::string_view /*query*/, frames& results) override { results.add(""); }

 private:
  std::shared_ptr<std::latch> over_;
};

size_t entries_of(const fs::path& dir) { return std::distance(fs::directory_iterator(dir), {}); }

class group_host_test : public testing::Test {
 protected:
  ~group_host_test() override {
    for (auto& [id, running] : hosts_) running.stop();
    for (auto& [id, running] : hosts_) EXPECT_TRUE(running.shutdown(patience));
    fs::remove_all(dir_);
  }

  static std::string address_of(uint64_t id) { return absl::StrCat("host-", id); }
  std::string dir_of(uint64_t id) const { return absl::StrCat(dir_, "/", id); }

  group_host_options options_for(uint64_t id) {
    group_host_options o;
    o.id = node_id(id);
    o.address = address_of(id);
    o.kinds = kinds_;
    o.request_timeout = request_timeout_;
    for (uint64_t other = 1; other <= size_; ++other) o.cluster[node_id(other)] = address_of(other);
    o.storage = storage::open_groups_on_disk({.dir = dir_of(id), .host = o.id, .journal = MiB(4)},
                                             storage::sync_mode::never)
                    .value();
    return o;
  }
  void start(uint64_t id) {
    auto o = options_for(id);
    auto medium = std::make_unique<direct_transport>(medium_);
    const auto network = transport_network::open(system_, std::move(medium), o.address).value();
    o.resolve = network.resolve(o.timing);
    hosts_.insert_or_assign(id, start_group_host(system_, std::move(o)).value());
    network.publish(host(id).id(), host(id).server(), host(id).config().timing);
  }
  void start_cluster(uint64_t size) {
    size_ = size;
    for (uint64_t id = 1; id <= size; ++id) start(id);
  }
  void restart(uint64_t id) {
    ASSERT_TRUE(host(id).shutdown(patience));
    start(id);
  }
  group_host& host(uint64_t id) { return hosts_.at(id); }

  // Exactly once, through any election.
  uint64_t add(const replicated<tally>& group) {
    uint64_t count = 0;
    const caf::scoped_actor self(system_);
    self->request(group, patience, increment{})
        .receive([&](uint64_t n) { count = n; }, [](const caf::error& e) { FAIL() << to_text(e); });
    return count;
  }
  uint64_t add(uint64_t id, const std::string& group) {
    return add(connect<tally>(host(id), group).value());
  }
  void create(const std::string& group, const std::string& kind = log_name_of<tally>()) {
    ASSERT_EQ(host(1).create(group, kind), absl::OkStatus());
  }
  static void await(const raft& replica, condition holds) {
    ASSERT_EQ(got(replica.wait(std::move(holds), patience)), waited::ok);
  }
  // Before that, a replica that got its log from a leader may be of no help in an election.
  static bool is_registered(const metrics& m) { return m.members.incarnation_of(m.id) != 0; }

  static bool becomes_true(const std::function<bool()>& holds) {
    for (const auto end = std::chrono::steady_clock::now() + patience; !holds();)
      if (std::this_thread::yield(); std::chrono::steady_clock::now() > end) return false;
    return true;
  }
  admin_reply call(node_id to, const admin_request& m) {
    admin_reply reply{raft_errc::outcome_unknown, {}, {}, ""};
    const caf::scoped_actor self(system_);
    self->request(host(to.value).server(), patience, m)
        .receive([&](const admin_reply& got) { reply = got; }, [](const caf::error&) {});
    return reply;
  }
  // Until each remembers the data directories of the others.
  void start_and_meet(uint64_t size) {
    start_cluster(size);
    const auto direct = [this](node_id to, const auto&, const auto& m) { return call(to, m); };
    group_admin admin(direct, host(1).hosts(), patience);
    ASSERT_TRUE(becomes_true([&] { return admin.look_for("").have_met(); }));
  }

  struct config : caf::actor_system_config {
    config() { prepare_remote(*this); }
  };
  const std::string dir_ = absl::StrCat(testing::TempDir(), "/groups-", std::random_device()());
  std::vector<group_kind> kinds_ = {kind_of<tally>(), {"counter", [](const std::string&) {
                                                         return std::make_shared<counter>();
                                                       }}};
  uint64_t size_ = 1;
  duration request_timeout_ = default_request_timeout;
  config config_;
  caf::actor_system system_{config_};
  std::shared_ptr<direct_transport::medium> medium_ = std::make_shared<direct_transport::medium>();
  std::map<uint64_t, group_host> hosts_;
};

TEST_F(group_host_test, groups_have_their_own_states_and_come_back_after_a_restart) {
  start_cluster(3);
  const auto a = spawn_replicated<tally>(host(1), "a").value();
  const auto b = spawn_replicated<tally>(host(2), "b").value();
  EXPECT_EQ(add(a), 1);
  EXPECT_EQ(add(a), 2);
  EXPECT_EQ(add(b), 1);
  for (auto& [id, running] : hosts_) ASSERT_TRUE(running.shutdown(patience));
  start_cluster(3);
  EXPECT_EQ(host(3).group_names(), (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(add(3, "a"), 3);
  EXPECT_EQ(add(1, "b"), 2);
}

TEST_F(group_host_test, a_host_that_restarts_alone_applies_what_its_groups_had_applied) {
  start_cluster(3);
  EXPECT_EQ(add(spawn_replicated<tally>(host(1), "a").value()), 1);
  const auto applied = host(1).find("a").value().ensure_linearizable().get().value;
  // The machine may be ahead of the disk, and only durable entries are applied again.
  await(host(1).find("a").value(), until::last_at_least(applied));
  for (auto& [id, running] : hosts_) ASSERT_TRUE(running.shutdown(patience));
  restart(1);
  ASSERT_TRUE(applied);
  await(host(1).find("a").value(), [&](const metrics& m) { return m.applied >= applied; });
}

TEST_F(group_host_test, all_hosts_may_create_the_same_group_at_once_and_again_while_one_is_down) {
  start_cluster(3);
  std::vector<std::future<uint64_t>> counts;
  for (const uint64_t id : {1, 2, 3})
    counts.push_back(
        std::async([&, id] { return add(spawn_replicated<tally>(host(id), "a").value()); }));
  std::set<uint64_t> seen;
  for (auto& count : counts) seen.insert(count.get());
  EXPECT_EQ(seen, (std::set<uint64_t>{1, 2, 3}));
  await(host(1).find("a").value(), until::leader_known());
  for (const uint64_t id : {1, 2}) await(host(id).find("a").value(), is_registered);
  ASSERT_TRUE(host(3).shutdown(patience));
  restart(1);
  EXPECT_EQ(add(spawn_replicated<tally>(host(1), "a").value()), 4);
  start(4);
  EXPECT_EQ(add(spawn_replicated<tally>(host(4), "a").value()), 5);
}

TEST_F(group_host_test, of_two_creators_with_different_hosts_only_one_starts_a_group) {
  start_cluster(3);
  const auto only = [&](uint64_t id) { return host_addresses{{node_id(id), address_of(id)}}; };
  const auto meddle = [&](node_id to, const std::string& /*address*/, const admin_request& m) {
    proto::HostRequest request;
    EXPECT_TRUE(request.ParseFromString(std::get<host_command>(m.command).bytes));
    if (request.answer_early()) {  // the first order to start
      EXPECT_TRUE(absl::IsUnavailable(host(2).create("a", log_name_of<tally>(), only(2), 100ms)));
    }
    return call(to, m);
  };
  EXPECT_EQ(
      group_admin(meddle, host(1).hosts(), patience).create("a", log_name_of<tally>(), only(1)),
      absl::OkStatus());
  EXPECT_EQ(host(2).create("a", log_name_of<tally>(), only(2)), absl::OkStatus());
  EXPECT_TRUE(host(2).group_names().empty());
}

TEST_F(group_host_test, a_name_that_two_unrelated_groups_have_is_not_removed) {
  start_and_meet(3);
  ASSERT_TRUE(becomes_true([&] { return host(1).reaches(node_id(2)); }));
  for (const uint64_t id : {1, 2}) {
    proto::HostRequest request;
    auto& group = *request.mutable_start();
    group.set_name("a");
    group.set_kind(log_name_of<tally>());
    group.set_generation(1);
    *group.mutable_first() =
        to_proto(core::membership::of_majority({{node_id(id), address_of(id)}}));
    ASSERT_EQ(call(node_id(id), {{}, host_command{request.SerializeAsString()}, patience}).code,
              raft_errc::none);
    EXPECT_EQ(add(id, "a"), 1);
  }
  EXPECT_TRUE(absl::IsFailedPrecondition(host(1).remove("a")));
  for (const uint64_t id : {1, 2}) EXPECT_EQ(add(id, "a"), 2);
}

TEST_F(group_host_test, creating_a_group_again_succeeds_while_a_founder_loses_its_replica) {
  start_cluster(3);
  create("a");
  EXPECT_EQ(add(3, "a"), 1);
  const auto meddle = [&](node_id to, const std::string& /*address*/, const admin_request& m) {
    proto::HostRequest request;
    EXPECT_TRUE(request.ParseFromString(std::get<host_command>(m.command).bytes));
    if (request.has_start() && to == node_id(3)) {
      EXPECT_EQ(host(1).remove_replica("a", to), absl::OkStatus());
    }
    return call(to, m);
  };
  const auto all = host(1).hosts();
  EXPECT_EQ(group_admin(meddle, all, patience).create("a", log_name_of<tally>(), all),
            absl::OkStatus());
  EXPECT_TRUE(host(3).group_names().empty());
  EXPECT_EQ(add(3, "a"), 2);
}

TEST_F(group_host_test, a_majority_creates_a_group_and_the_third_host_joins_when_it_is_back) {
  start_and_meet(3);
  ASSERT_TRUE(host(3).shutdown(patience));
  restart(1);
  EXPECT_EQ(add(spawn_replicated<tally>(host(1), "a").value()), 1);
  start(3);
  ASSERT_TRUE(becomes_true([&] { return host(3).find("a").ok(); }));
  await(host(3).find("a").value(), [](const metrics& m) { return m.totals.commands > 0; });
  for (const uint64_t id : {2, 3}) await(host(id).find("a").value(), is_registered);
  ASSERT_TRUE(host(1).shutdown(patience));
  EXPECT_EQ(add(3, "a"), 2);
  ASSERT_TRUE(host(2).shutdown(patience));
  EXPECT_TRUE(absl::IsUnavailable(host(3).create("b", "counter", {}, 200ms)));
}

TEST_F(group_host_test, the_replica_of_a_founder_that_died_before_the_bootstrap_can_be_moved) {
  start_and_meet(3);
  ASSERT_TRUE(host(3).shutdown(patience));
  proto::HostRequest request;
  auto& group = *request.mutable_start();
  group.set_name("a");
  group.set_kind(log_name_of<tally>());
  group.set_generation(1);
  *group.mutable_first() = to_proto(core::membership::of_majority(host(1).hosts()));
  for (const uint64_t id : {1, 2})
    ASSERT_EQ(call(node_id(id), to_admin_request(request, patience)).code, raft_errc::none);
  start(4);
  const auto direct = [this](node_id to, const auto&, const auto& m) {
    return to == node_id(3) ? admin_reply{raft_errc::unreachable, {}, {}, ""} : call(to, m);
  };
  group_admin admin(direct, host(1).hosts(), patience);
  ASSERT_EQ(admin.forget(node_id(3)), absl::OkStatus());
  ASSERT_EQ(admin.move("a", node_id(3), node_id(4), address_of(4)), absl::OkStatus());
  EXPECT_EQ(host(4).group_names(), std::vector<std::string>{"a"});
  EXPECT_EQ(add(4, "a"), 1);
}

// Hosts 1 and 2 have acknowledged a write, and 2 is down.
TEST_F(group_host_test, a_host_that_lost_its_disk_does_not_help_to_create_a_group_twice) {
  start_and_meet(3);
  ASSERT_TRUE(host(3).shutdown(patience));
  EXPECT_EQ(add(spawn_replicated<tally>(host(1), "a").value()), 1);
  ASSERT_TRUE(host(1).shutdown(patience));
  fs::remove_all(dir_of(1));
  start(1);
  ASSERT_TRUE(becomes_true([&] { return host(1).reaches(node_id(2)); }));
  ASSERT_TRUE(host(2).shutdown(patience));
  start(3);
  for (const uint64_t id : {1, 3})
    EXPECT_TRUE(absl::IsUnavailable(host(id).create("a", log_name_of<tally>(), {}, 1500ms)));
  EXPECT_TRUE(host(3).group_names().empty());
}

TEST_F(group_host_test, an_old_copy_of_a_host_revives_no_group_that_was_removed) {
  start_and_meet(3);
  ASSERT_EQ(host(1).create("a", log_name_of<tally>(), {{node_id(3), address_of(3)}}),
            absl::OkStatus());
  create("b");
  for (const auto* name : {"a", "b"}) EXPECT_EQ(add(3, name), 1);
  ASSERT_TRUE(host(3).shutdown(patience));
  fs::copy(dir_of(3), dir_of(30), fs::copy_options::recursive);
  start(3);
  await(host(3).find("a").value(), until::leader_known());
  for (const auto* name : {"a", "b"}) ASSERT_EQ(host(1).remove(name), absl::OkStatus());
  ASSERT_TRUE(host(3).shutdown(patience));
  fs::remove_all(dir_of(3));
  fs::rename(dir_of(30), dir_of(3));
  start(3);
  EXPECT_TRUE(becomes_true([&] { return entries_of(dir_of(3) + "/groups") == 0; }));
  EXPECT_EQ(add(spawn_replicated<tally>(host(3), "b").value()), 1);
}

TEST_F(group_host_test, a_replica_that_is_removed_while_it_is_added_is_started_again) {
  start_cluster(3);
  start(4);
  create("a");
  add(4, "a");
  bool has_meddled = false;
  const auto meddle = [&](node_id to, const std::string& /*address*/, const admin_request& m) {
    if (std::holds_alternative<change_members>(m.command) && !std::exchange(has_meddled, true)) {
      EXPECT_EQ(host(4).remove_replica("a", node_id(4)), absl::OkStatus());
    }
    return call(to, m);
  };
  EXPECT_EQ(group_admin(meddle, host(4).hosts(), patience).move("a", {}, node_id(4), ""),
            absl::OkStatus());
  await(host(4).find("a").value(), [](const metrics& m) { return m.members.is_voter(m.id); });
}

TEST_F(group_host_test, a_replica_that_failed_starts_again_unless_it_was_stopped_or_refused) {
  // The command fails the first machine, and making the second one fails.
  class fickle_machine final : public machine {
   public:
    explicit fickle_machine(bool fails) : fails_(fails) {}
    void apply(log_index /*first*/, frames_view commands, frames& results) override {
      if (*commands.begin() == "unfit") throw unfit_program("it lacks a type");
      if (fails_) throw std::bad_alloc();
      for (uint32_t i = 0; i < commands.size(); ++i) results.add("");
    }
    void query(std::string_view /*query*/, frames& results) override { results.add(""); }

   private:
    const bool fails_;
  };
  const auto made = std::make_shared<std::atomic<int>>();
  kinds_.push_back({"fickle", [made](const std::string&) {
                      if (++*made == 2) throw std::bad_alloc();
                      return std::make_shared<fickle_machine>(*made == 1);
                    }});
  kinds_.push_back(
      {"steady", [](const std::string&) { return std::make_shared<fickle_machine>(false); }});
  start_cluster(1);
  create("stopped", "counter");
  create("refused", "steady");
  create("a", "fickle");
  auto refused = host(1).find("refused").value();
  await(refused, until::leader_known());
  EXPECT_FALSE(got(refused.write("unfit")).ok());
  ASSERT_TRUE(becomes_true([&] { return refused.board()->ended(); }));
  ASSERT_TRUE(host(1).find("stopped").value().shutdown(patience));
  await(host(1).find("a").value(), until::leader_known());
  EXPECT_FALSE(got(host(1).find("a").value().write("")).ok());
  EXPECT_TRUE(becomes_true([&] {
    auto replica = host(1).find("a");
    return replica.ok() && got(replica->write("")).ok();
  }));
  EXPECT_EQ(*made, 3);
  EXPECT_TRUE(host(1).find("stopped").value().board()->ended());
  EXPECT_EQ(host(1).find("refused").value().board(), refused.board());
}

TEST_F(group_host_test, a_request_is_retried_for_as_long_as_the_options_of_the_host_say) {
  start_cluster(2);
  create("a");
  add(1, "a");
  for (auto& [id, running] : hosts_) ASSERT_TRUE(running.shutdown(patience));
  request_timeout_ = 100ms;
  start(1);
  const caf::scoped_actor self(system_);
  self->request(spawn_replicated<tally>(host(1), "a").value(), 20s, increment{})
      .receive([](uint64_t) { FAIL() << "there is no quorum"; },
               [](const caf::error& e) { EXPECT_NE(e, caf::sec::request_timeout); });
}

TEST_F(group_host_test, a_name_is_not_used_while_a_host_is_down_that_may_have_it) {
  start_cluster(3);
  ASSERT_EQ(host(1).create("a", "counter", {{node_id(1), address_of(1)}}), absl::OkStatus());
  ASSERT_TRUE(host(1).shutdown(patience));
  EXPECT_TRUE(
      absl::IsUnavailable(host(2).create("a", "counter", {{node_id(2), address_of(2)}}, 500ms)));
  EXPECT_TRUE(host(2).group_names().empty());
}

TEST_F(group_host_test, a_removal_is_not_done_before_each_member_has_deleted_its_replica) {
  start_cluster(1);
  start(2);
  const host_addresses both{{node_id(1), address_of(1)}, {node_id(2), address_of(2)}};
  ASSERT_EQ(host(1).create("a", log_name_of<tally>(), both), absl::OkStatus());
  add(1, "a");
  ASSERT_TRUE(host(2).shutdown(patience));
  EXPECT_TRUE(absl::IsUnavailable(host(1).remove("a", 3s)));
  restart(1);
  EXPECT_TRUE(absl::IsUnavailable(host(1).remove("a", 500ms)));
  start(2);
  EXPECT_EQ(host(1).remove("a"), absl::OkStatus());
  EXPECT_TRUE(host(2).group_names().empty());
}

TEST_F(group_host_test, a_kind_that_throws_fails_only_its_replica_also_at_a_restart) {
  kinds_.push_back(
      {"throws", kinds_.back().make_machine, [](const std::string&, const raft&) { throw 1; }});
  start_cluster(1);
  create("a");
  EXPECT_TRUE(absl::IsFailedPrecondition(host(1).create("b", "throws")));
  EXPECT_EQ(add(1, "a"), 1);
  restart(1);
  EXPECT_EQ(host(1).find("b").status().message(), "its kind threw");
  EXPECT_EQ(add(1, "a"), 2);
}

TEST_F(group_host_test, a_removed_group_leaves_no_data_and_its_name_begins_a_new_one) {
  start_cluster(3);
  create("a");
  EXPECT_EQ(add(1, "a"), 1);
  ASSERT_EQ(host(2).remove("a"), absl::OkStatus());
  restart(3);
  for (const uint64_t id : {1, 2, 3}) {
    EXPECT_TRUE(absl::IsNotFound(host(id).find("a").status()));
    EXPECT_EQ(entries_of(dir_of(id) + "/groups"), 0);
  }
  create("a");
  EXPECT_EQ(add(3, "a"), 1);
}

TEST_F(group_host_test, a_replica_that_missed_the_removal_is_no_part_of_the_new_group) {
  start_cluster(3);
  create("a");
  for (int i = 0; i < 3; ++i) add(3, "a");
  ASSERT_TRUE(host(3).shutdown(patience));
  EXPECT_TRUE(absl::IsUnavailable(host(1).remove("a", 5s)));
  start(3);
  create("a");
  EXPECT_EQ(add(3, "a"), 1);
}

TEST_F(group_host_test, all_replicas_move_to_new_hosts_while_a_client_writes) {
  start_cluster(3);
  for (const uint64_t id : {4, 5, 6}) start(id);
  const auto group = spawn_replicated<tally>(host(1), "a").value();
  std::atomic<bool> moved = false;
  uint64_t count = 0;
  std::thread client([&] {
    while (!moved) EXPECT_EQ(add(group), ++count);
  });
  for (const uint64_t from : {1, 2, 3})
    EXPECT_EQ(host(from + 3).move_replica("a", node_id(from), node_id(from + 3)), absl::OkStatus());
  moved = true;
  client.join();
  EXPECT_EQ(add(group), count + 1);
  await(host(6).find("a").value(), until::voters({node_id(4), node_id(5), node_id(6)}));
  EXPECT_EQ(host(6).find("a").value().voter_ids(), (std::set{node_id(4), node_id(5), node_id(6)}));
  restart(1);
  EXPECT_EQ(add(spawn_replicated<tally>(host(1), "a").value()), count + 2);
  EXPECT_TRUE(host(1).group_names().empty());
  EXPECT_EQ(host(1).move_replica("a", node_id(4), node_id(1)), absl::OkStatus());
  EXPECT_EQ(add(1, "a"), count + 3);
}

TEST_F(group_host_test, of_two_moves_to_the_same_host_one_is_refused) {
  start_cluster(3);
  start(4);
  create("a");
  add(4, "a");
  const auto move = [&](uint64_t from) {
    return host(4).move_replica("a", node_id(from), node_id(4));
  };
  auto first = std::async(std::launch::async, move, 1);
  const auto second = move(2);
  EXPECT_NE(first.get().ok(), second.ok());
  await(host(3).find("a").value(), [](const metrics& m) {
    return m.members.voters().size() == 3 && m.members.is_voter(node_id(4));
  });
}

TEST_F(group_host_test, orders_that_make_no_sense_are_refused_and_change_nothing) {
  start_cluster(3);
  create("a");
  for (const std::string& name : {std::string(), std::string("../a"), std::string(129, 'a')})
    EXPECT_TRUE(absl::IsInvalidArgument(host(1).create(name, "counter"))) << name;
  EXPECT_TRUE(absl::IsFailedPrecondition(host(1).create("b", "no such kind")));
  EXPECT_TRUE(absl::IsAlreadyExists(host(1).create("a", "counter")));
  EXPECT_TRUE(absl::IsNotFound(host(1).remove("b")));
  EXPECT_TRUE(absl::IsFailedPrecondition(host(1).move_replica("a", node_id(1), node_id(2))));
  EXPECT_TRUE(absl::IsInvalidArgument(host(1).move_replica("a", node_id(1), node_id(9))));
  EXPECT_EQ(host(1).group_names().size(), 1);
  create("c", "counter");
  start(4);
  for (const uint64_t id : {1, 4})
    EXPECT_TRUE(absl::IsFailedPrecondition(connect<tally>(host(id), "c").status())) << id;
  EXPECT_EQ(add(1, "a"), 1);
  await(host(1).find("a").value(), is_registered);
  EXPECT_EQ(host(1).find("a").value().voter_ids().size(), 3);
}

TEST_F(group_host_test, threads_and_open_files_do_not_grow_with_the_groups) {
  constexpr size_t groups = 100;
  const auto before = entries_of("/proc/self/task") + entries_of("/proc/self/fd");
  start_cluster(1);
  for (size_t i = 0; i < groups; ++i) {
    create(absl::StrCat(i));
    add(1, absl::StrCat(i));
  }
  // A pool adds threads when a busy machine holds up all that it has.
  // The loop of each strand after the first takes a thread and three descriptors.
  const size_t threads = runtime::threads_of(caf::actor_system_config());
  const size_t pools = 2 * (4 + threads) + 4 * ((threads - 1) / 2);
  EXPECT_LT(entries_of("/proc/self/task") + entries_of("/proc/self/fd"), before + pools + 20);
}

TEST_F(group_host_test, more_machines_hang_than_there_are_threads_and_another_group_serves) {
  const auto over = std::make_shared<std::latch>(1);
  kinds_.push_back(
      {"hanging", [over](const std::string&) { return std::make_shared<hanging_machine>(over); }});
  start_cluster(1);
  std::vector<std::future<reply>> writes;
  for (size_t i = 0; i < runtime::threads_of(caf::actor_system_config()) + 4; ++i) {
    create(absl::StrCat(i), "hanging");
    auto replica = host(1).find(absl::StrCat(i)).value();
    await(replica, until::leader_known());
    writes.push_back(replica.write("", {.deadline = 10 * patience}));
  }
  create("a");
  EXPECT_EQ(add(1, "a"), 1);
  over->count_down();
  for (auto& write : writes) EXPECT_TRUE(got(std::move(write)).ok());
}

TEST_F(group_host_test, a_replica_that_fails_or_cannot_start_stops_no_other_and_is_counted) {
  start_cluster(1);
  create("a");
  create("b", "counter");
  auto failing = host(1).find("b").value();
  await(failing, until::leader_known());
  EXPECT_FALSE(got(failing.write("poison")).ok());
  await(failing, [](const metrics& m) { return m.life == node_life::failed; });
  EXPECT_EQ(add(1, "a"), 1);
  kinds_.pop_back();
  restart(1);
  EXPECT_EQ(host(1).find("b").status().message(), "there is no kind 'counter'");
  EXPECT_EQ(add(1, "a"), 2);
  const auto text = prometheus_text(host(1));
  for (const auto* line : {"troupe_groups 2\n", "troupe_groups_led 1\n", "troupe_groups_failed 1\n",
                           "troupe_group_up{group=\"a\"} 1\n", "troupe_group_up{group=\"b\"} 0\n"})
    EXPECT_NE(text.find(line), std::string::npos) << line << text;
  EXPECT_EQ(prometheus_text(host(1), group_series::none).find("group="), std::string::npos);
}

TEST_F(group_host_test, a_client_without_a_host_connects_to_a_group_by_its_name) {
  start_cluster(1);
  create("a");
  create("b");
  const auto address = absl::StrCat("127.0.0.1:", publish(host(1), {"127.0.0.1", 0}).value());
  EXPECT_EQ(add(1, "b"), 1);
  EXPECT_EQ(add(connect<tally>(system_, {address}, {.group = "b"}).value()), 2);
  EXPECT_EQ(add(connect<tally>(system_, {address}, {.group = "a"}).value()), 1);
  const client_options absent{.connect_timeout = 100ms, .group = "c"};
  EXPECT_TRUE(absl::IsUnavailable(connect<tally>(system_, {address}, absent).status()));
}

TEST_F(group_host_test, a_plain_node_refuses_a_write_for_a_group) {
  auto o = options_of(node_id(1), std::make_shared<in_process_network>());
  o.genesis = members_of({1});
  auto node = start_node(system_, std::move(o)).value();
  await(node, until::leader_known());
  const caf::scoped_actor self(system_);
  self->request(addressed_to(id_of_group("a"), node.server()), patience, propose{{}, commands(1)})
      .receive([](const outcome& got) { EXPECT_EQ(got.code, raft_errc::not_leader); },
               [](const caf::error& e) { FAIL() << to_text(e); });
  EXPECT_EQ(got(node.read("")).result, "0");
}

TEST_F(group_host_test, a_host_ends_with_its_system_though_its_handles_live_on) {
  std::optional<group_host> survivor;
  std::optional<raft> replica;
  config prepared;
  use_and_erase_system(prepared, [&](caf::actor_system& system) {
    auto o = options_for(1);
    o.resolve = in_process_network::resolver_of(std::make_shared<in_process_network>());
    survivor = start_group_host(system, std::move(o)).value();
    ASSERT_EQ(survivor->create("a", "counter"), absl::OkStatus());
    replica = survivor->find("a").value();
    await(*replica, until::leader_known());
    EXPECT_EQ(got(replica->write("")).result, "1");
  });
  EXPECT_EQ(got(replica->write("")).code, raft_errc::shutting_down);
  EXPECT_FALSE(survivor->create("b", "counter").ok());
  EXPECT_TRUE(survivor->shutdown());
  start_cluster(1);
  await(host(1).find("a").value(), until::leader_known());
  EXPECT_EQ(got(host(1).find("a").value().write("")).result, "2");
}

}  // namespace
}  // namespace troupe
