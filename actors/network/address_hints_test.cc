// A link reaches a peer whose name does not lead to it.
#include "actors/network/address_hints.h"

#include <thread>

#include "absl/strings/str_cat.h"
#include "actors/network/network_fixture.h"
#include "actors/network/peer_link.h"
#include "actors/network/tls/test_certificates.h"

namespace troupe {
namespace {

// The resolver refuses it without asking a name server.
constexpr char unknown_name[] = "no..name";

class address_hints_test : public testing::Test {
 protected:
  // Its server says that node `mark` leads, which shows whom a link has reached.
  struct node : process {
    node(uint64_t number, uint64_t mark)
        : id(number), marked(system().spawn(echo, node_id(mark))) {}
    ~node() { caf::anon_send_exit(marked, caf::exit_reason::user_shutdown); }
    node(const node&) = delete;
    node& operator=(const node&) = delete;

    uint16_t listen_at(const endpoint& at) {
      const network_identity here{id, marked, how};
      return listen(system(), at, std::make_shared<network_identity>(here)).value();
    }
    peer_actor call(link_options o) {
      o.owner = marked;
      o.self = o.is_client ? node_id() : id;
      o.security = how;
      o.backoff_max = std::chrono::milliseconds(100);
      return links.emplace_back(spawn_peer_link(system(), std::move(o), {}));
    }
    bool reaches(const peer_actor& link, uint64_t mark) {
      return eventually([&] {
        return std::get<outcome>(ask<outcome>(link, read{request_id(1), {}})).leader.value == mark;
      });
    }

    const node_id id;
    const server_actor marked;
    security how;
    std::vector<peer_actor> links;
  };

  static bool eventually(const auto& holds) {
    for (const auto end = clock::now() + patience; clock::now() < end; std::this_thread::yield())
      if (holds()) return true;
    return false;
  }

  static std::string at(const std::string& host, uint16_t port) {
    return absl::StrCat(host, ":", port);
  }

  // `from` calls the first node, and says that it has this address.
  void greet_first(node& from, const std::string& address, const std::string& listen_host) {
    if (first_port_ == 0) first_port_ = first_.listen_at({"127.0.0.1", 0});
    const auto link = from.call({.address = at("127.0.0.1", first_port_),
                                 .own_address = address,
                                 .listen_host = listen_host});
    ASSERT_TRUE(from.reaches(link, 1));
  }

  node first_{1, 1}, moved_{2, 2};
  uint16_t first_port_ = 0;
};

TEST_F(address_hints_test, a_peer_is_reached_at_the_ip_address_from_which_it_has_called) {
  const auto address = at(unknown_name, moved_.listen_at({"127.0.0.1", 0}));
  const auto link = first_.call({.peer = moved_.id, .address = address});
  greet_first(moved_, address, "0.0.0.0");
  EXPECT_TRUE(first_.reaches(link, 2));
}

TEST_F(address_hints_test, a_client_learns_from_another_node_where_a_peer_listens) {
  node client(3, 3);
  const auto address = at(unknown_name, moved_.listen_at({"127.0.0.2", 0}));
  first_port_ = first_.listen_at({"127.0.0.1", 0});
  const auto other = client.call({.address = at("127.0.0.1", first_port_), .is_client = true});
  ASSERT_TRUE(client.reaches(other, 1));
  greet_first(moved_, address, "127.0.0.2");
  EXPECT_TRUE(client.reaches(client.call({.address = address, .is_client = true}), 2));
}

TEST_F(address_hints_test, a_hint_that_leads_to_another_process_gives_way_to_the_next) {
  node stranger(2, 8), behind_nat(2, 9);
  const auto port = moved_.listen_at({"127.0.0.2", 0});
  stranger.listen_at({"127.0.0.3", port});
  greet_first(moved_, at(unknown_name, port), "127.0.0.2");
  greet_first(behind_nat, at(unknown_name, port), "127.0.0.3");
  EXPECT_TRUE(
      first_.reaches(first_.call({.peer = moved_.id, .address = at(unknown_name, port)}), 2));
}

TEST_F(address_hints_test, a_link_leaves_a_copy_when_the_name_leads_to_the_original) {
  node copy(2, 9);
  const auto port = copy.listen_at({"127.0.0.2", 0});
  greet_first(copy, at("localhost", port), "127.0.0.2");
  const auto link = first_.call({.peer = moved_.id, .address = at("localhost", port)});
  ASSERT_TRUE(first_.reaches(link, 9));
  moved_.listen_at({"127.0.0.1", port});
  EXPECT_TRUE(first_.reaches(link, 2));
}

TEST_F(address_hints_test, the_certificate_must_be_for_the_name_and_not_for_the_hint) {
  node impostor(2, 9);
  test_authority authority(testing::TempDir() + "/hints.crt");
  const auto issue = [&](node& to, const std::string& file, const std::string& name) {
    to.how = {
        tls_settings::load(authority.issue(testing::TempDir() + file, {.hosts = {name}})).value()};
  };
  issue(first_, "/first", "127.0.0.1");
  issue(moved_, "/moved", "localhost");
  issue(impostor, "/impostor", "127.0.0.3");
  const auto port = moved_.listen_at({"127.0.0.2", 0});
  impostor.listen_at({"127.0.0.3", port});
  greet_first(moved_, at("localhost", port), "127.0.0.2");
  greet_first(impostor, at("localhost", port), "127.0.0.3");
  EXPECT_TRUE(
      first_.reaches(first_.call({.peer = moved_.id, .address = at("localhost", port)}), 2));
}

TEST_F(address_hints_test, a_hint_ends_with_its_connection) {
  const auto hints = address_hints::of(first_.system());
  greet_first(moved_, "db2:1", "");
  ASSERT_TRUE(eventually([&] { return hints->about("db2:1").size() == 1; }));
  caf::anon_send_exit(moved_.links.front(), caf::exit_reason::user_shutdown);
  EXPECT_TRUE(eventually([&] { return hints->about("db2:1").empty(); }));
}

TEST(address_hint_test, a_process_that_claims_an_address_beside_its_living_owner_is_a_copy) {
  const address_hint owner{"db2:1", "10.0.0.2", 7}, clone{"db2:1", "10.0.0.3", 8},
      successor{"db2:1", "10.0.0.4", 9};
  copy_detector copies;
  copies.note(owner.process, {owner, clone});
  copies.note(owner.process, {owner, clone, successor});
  EXPECT_TRUE(copies.is_copy(clone));
  EXPECT_FALSE(copies.is_copy(owner) || copies.is_copy(successor));
  copies.note(successor.process, {clone, successor});
  EXPECT_TRUE(copies.is_copy(clone));
}

TEST(address_hint_test, a_name_or_the_loopback_address_of_another_machine_is_no_hint) {
  address_hints hints;
  hints.add_caller(1, "10.0.0.2", {"db2:1", "127.0.0.1", 7});
  hints.set_passed_on(2, "10.0.0.3", {{"db2:1", "::1", 8}, {"db2:1", "db3", 8}});
  EXPECT_EQ(hints.about("db2:1"), (std::vector<address_hint>{{"db2:1", "10.0.0.2", 7}}));
}

}  // namespace
}  // namespace troupe
