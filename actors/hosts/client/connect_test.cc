// Clients of hosts and of plain clusters, over TCP.
#include <unistd.h>

#include <filesystem>
#include <list>

#include <gmock/gmock.h>

#include "absl/strings/str_cat.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "actors/replicated.h"

namespace connecting {

struct add {};
struct name_of {};
struct added {};

struct counter {
  using messages = troupe::types<add, name_of>;
  using outputs = troupe::types<added>;
  static constexpr bool outputs_have_group = true;
  troupe::group_identity group;
  int64_t total = 0;

  std::string on(const add& /*m*/, troupe::effects<counter>& fx) {
    fx.send(added{});
    return std::to_string(++total);
  }
  std::string on(const name_of& /*m*/) const { return group.name; }
  friend auto inspect(auto& f, counter& c) { return TROUPE_FIELDS(f, c.total); }
};

}  // namespace connecting

TROUPE_MESSAGE_TYPES(320, connecting::add, connecting::name_of, connecting::added);

namespace troupe {
namespace {

using connecting::add;
using sum_handle = replicated<connecting::counter>;

// What the receivers and the leader-only actors of all processes have seen.
class event_list {
 public:
  void add(std::string event) {
    const std::lock_guard lock(mutex_);
    events_.insert(std::move(event));
    added_.notify_all();
  }
  bool await(const std::string& event) {
    std::unique_lock lock(mutex_);
    return added_.wait_for(lock, patience, [&] { return events_.contains(event); });
  }

 private:
  std::mutex mutex_;
  std::condition_variable added_;
  std::set<std::string> events_;
};

caf::behavior at_leader(caf::event_based_actor* self, event_list* events, uint64_t host,
                        const std::string& group, const sum_handle& own, uint64_t /*token*/) {
  self->request(own, caf::infinite, connecting::name_of{})
      .then(
          [=](const std::string& name) {
            events->add(absl::StrCat(host, " leads ", group, "=", name));
          },
          [](const caf::error&) {});
  return {[](caf::tick_atom) {}};
}

class connect_test : public testing::Test {
 protected:
  struct process {
    host_config config;
    caf::actor_system system{config};
  };

  ~connect_test() override {
    processes_.clear();
    std::filesystem::remove_all(dir_);
  }

  caf::actor_system& new_system() { return processes_.emplace_back().system; }
  // Each test process has a loopback address of its own.
  static std::string address(uint64_t id) {
    return absl::StrCat("127.", ::getpid() / 65536 + 1, ".", ::getpid() / 256 % 256, ".",
                        ::getpid() % 256, ":", 7100 + id);
  }
  member_options options_for(uint64_t id) const {
    member_options o{.id = id, .data_dir = absl::StrCat(dir_, "/", id), .address = address(id)};
    o.node.timing = core::timing::with_election_timeout(std::chrono::milliseconds(400));
    return o;
  }
  caf::actor receiver_in(caf::actor_system& system) {
    return system.spawn<caf::hidden>([this]() -> caf::behavior {
      return {[this](const std::string& group, uint64_t /*id*/, connecting::added) {
        events_.add("output of " + group);
      }};
    });
  }
  group_host start_host(uint64_t id, size_t max_clients = 10) {
    auto o = options_for(id);
    o.cluster = "1=" + address(1) + (is_first_alone_ ? "" : ",2=" + address(2));
    o.network.max_clients = max_clients;
    auto& system = new_system();
    const auto kind = kind_of<connecting::counter>(receiver_in(system));
    return start_group_host(system, o,
                            {with_leader_actor<connecting::counter>(kind, at_leader, &events_, id)})
        .value();
  }
  absl::Status create_sum_at(const group_host& host) {
    return host.create("sum", log_name_of<connecting::counter>(),
                       {{host.id(), address(host.id().value)}}, patience);
  }
  sum_handle start_member(uint64_t id) {
    auto o = options_for(id);
    o.join = address(1);
    auto& system = new_system();
    auto started = spawn_replicated<connecting::counter>(system, o, receiver_in(system)).value();
    if (id == 1)
      got(node_of(started)->initialize(core::membership::of_majority({{node_id(1), address(1)}})));
    return started;
  }
  static absl::StatusOr<sum_handle> connect_to(caf::actor_system& system, const std::string& group,
                                               duration timeout = patience) {
    return connect<connecting::counter>(system, {address(1)},
                                        {.connect_timeout = timeout, .group = group});
  }
  static std::string ask(const sum_handle& of, auto message) {
    std::string text;
    caf::scoped_actor(of.home_system())
        ->request(of, caf::infinite, message)
        .receive([&](std::string& got) { text = std::move(got); },
                 [&](const caf::error& e) { text = to_text(e); });
    return text;
  }

  const std::string dir_ = absl::StrCat(testing::TempDir(), "/connect-", ::getpid());
  bool is_first_alone_ = false;  // so it creates groups before the second host runs
  event_list events_;
  std::list<process> processes_;
};

TEST_F(connect_test, a_process_has_one_connection_and_one_beyond_the_limit_is_told_why) {
  is_first_alone_ = true;
  const auto first = start_host(1, /*max_clients=*/1);
  auto& client = new_system();
  std::vector<sum_handle> handles;
  for (const auto* name : {"a", "b", "c"}) {
    ASSERT_TRUE(spawn_replicated<connecting::counter>(first, name).ok());
    handles.push_back(connect_to(client, name).value());
    EXPECT_EQ(ask(handles.back(), connecting::name_of{}), name);
  }
  auto& late = new_system();
  EXPECT_THAT(std::string(connect_to(late, "a", std::chrono::seconds(3)).status().message()),
              testing::HasSubstr("too many clients: the limit there is 1, which is max-clients"));

  const auto second = start_host(2);
  EXPECT_EQ(ask(connect<connecting::counter>(second, "a").value(), add{}), "1")
      << "peers have room";
  for (const auto& handle : handles) caf::anon_send_exit(handle, caf::exit_reason::user_shutdown);
  EXPECT_TRUE(connect_to(late, "a").ok()) << "the connection ends with its last handle";
}

TEST_F(connect_test, a_client_and_the_leaders_actor_follow_a_group_to_another_host) {
  auto first = start_host(1);
  const auto second = start_host(2);
  const auto inside = connect_async<connecting::counter>(second, "sum").value();
  const auto outside =
      connect_async<connecting::counter>(new_system(), {address(1)}, {.group = "sum"}).value();
  auto early = std::async(std::launch::async, [&] { return ask(outside, add{}); });
  ASSERT_EQ(create_sum_at(first), absl::OkStatus());
  EXPECT_EQ(early.get(), "1");
  EXPECT_EQ(ask(inside, add{}), "2");
  EXPECT_TRUE(events_.await("1 leads sum=sum"));
  EXPECT_TRUE(events_.await("output of sum"));

  // The new replica loads a snapshot, which has no name.
  auto replica = first.find("sum").value();
  ASSERT_EQ(got(replica.order(snapshot_now{first.id()})).code, raft_errc::none);
  got(replica.order(purge_now{first.id(), replica.metrics().snapshot}));
  ASSERT_TRUE(first.move_replica("sum", first.id(), second.id()).ok());
  EXPECT_EQ(ask(outside, add{}), "3");
  EXPECT_TRUE(events_.await("2 leads sum=sum"));
  EXPECT_TRUE(connect_to(new_system(), "sum").ok());
  first.shutdown();
  EXPECT_EQ(ask(outside, add{}), "4");
}

TEST_F(connect_test, a_client_stays_with_its_hosts_when_others_take_the_address_that_it_was_given) {
  auto first = start_host(1);
  const auto second = start_host(2);
  ASSERT_EQ(create_sum_at(first), absl::OkStatus());
  ASSERT_TRUE(first.move_replica("sum", first.id(), second.id()).ok());
  const auto client = connect_to(new_system(), "sum").value();
  EXPECT_EQ(ask(client, add{}), "1");
  first.shutdown();

  auto o = options_for(1);
  o.data_dir += "-stranger";
  auto& system = new_system();
  const auto stranger =
      start_group_host(system, o, {kind_of<connecting::counter>(receiver_in(system))}).value();
  ASSERT_TRUE(stranger.create("sum", log_name_of<connecting::counter>()).ok());
  const auto other_handle = connect_to(client.home_system(), "sum").value();
  EXPECT_EQ(ask(other_handle, add{}), "2");
  EXPECT_EQ(ask(client, add{}), "3");
}

TEST_F(connect_test, a_client_of_a_plain_cluster_outlives_all_members_that_it_was_given) {
  const auto first = start_member(1);
  const auto client = connect_to(new_system(), "").value();
  EXPECT_EQ(ask(client, add{}), "1");
  const auto second = start_member(2);
  auto node = node_of(second).value();
  const auto votes = [](const metrics& m) {
    return m.members.is_voter(m.id) && !m.members.joint() && m.members_committed();
  };
  ASSERT_EQ(got(node.wait(votes, patience)), waited::ok);
  using kind = core::member_change::kind;
  const change_members remove{{{kind::remove_voters, {{node_id(1), {}}}, {}}}};
  raft_errc code = raft_errc::busy;
  while (code == raft_errc::busy || code == raft_errc::change_in_progress)
    code = got(node.order(remove)).code;
  ASSERT_EQ(got(node.wait([](const metrics& m) { return m.role == node_role::leader; }, patience)),
            waited::ok);
  EXPECT_EQ(ask(client, add{}), "2");
  node_of(first)->shutdown();
  EXPECT_EQ(ask(client, add{}), "3");
}

}  // namespace
}  // namespace troupe
