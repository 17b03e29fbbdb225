// Nodes, hosts and clients over CAF's middleman, each in its own actor system, on real sockets.
// testing/process has kills, pauses, partitions and TLS.
#include "caf/io/middleman.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <deque>
#include <filesystem>
#include <fstream>

#include "actors/network/dialer.h"
#include "actors/network/sockets.h"
#include "actors/network/tls/test_certificates.h"
#include "actors/protocol/handle/raft_fixture.h"
#include "actors/replicated.h"
#include "actors/runtime/compat/middleman.h"
#include "actors/runtime/compat/openssl.h"

// ThreadSanitizer takes the copies inside CAF's libraries for races, and third_party/caf_tsan.cc
// suppresses a report only after it is built. Here that takes so long that connections time out.
// Only the middleman's tests set the option: it also hides races in Troupe's own memcpy and free.
extern "C" const char* __tsan_default_options() { return "ignore_noninstrumented_modules=1"; }

// CAF 0.17 leaks a port or a connection that is opened and closed in one turn of its event loop.
extern "C" const char* __lsan_default_suppressions() { return "leak:new_doorman\nleak:new_scribe"; }

namespace over_caf {

struct add {
  int64_t n = 0;
};
struct sum {
  using messages = troupe::types<add>;
  int64_t total = 0;

  int64_t on(const add& m) { return total += m.n; }
};
auto inspect(auto& f, add& m) { return TROUPE_FIELDS(f, m.n); }
auto inspect(auto& f, sum& s) { return TROUPE_FIELDS(f, s.total); }

}  // namespace over_caf

TROUPE_MESSAGE_TYPES(200, over_caf::add);

namespace troupe {
namespace {

using over_caf::sum;

// A CAF program with one published actor.
struct program {
  program() = default;
  program(const program&) = delete;
  program& operator=(const program&) = delete;
  ~program() { caf::anon_send_exit(own, caf::exit_reason::user_shutdown); }

  std::string address() const { return "127.0.0.1:" + std::to_string(port); }

  host_config config;
  caf::actor_system system{config};
  caf::actor own = system.spawn([]() -> caf::behavior { return {[](int n) { return n; }}; });
  uint16_t port = *system.middleman().publish(own, 0, "127.0.0.1");
};

// The config of a program that chooses middleman-tls in its code.
struct tls_config : host_config {
  explicit tls_config(const tls_files& files) {
    compat::load_openssl_module(*this, files.certificate, files.key, files.authorities);
    allow_openssl_renewal(*this);
  }
};

class middleman_test : public testing::Test {
 protected:
  static constexpr auto middleman = network_kind::middleman;

  void TearDown() override {
    programs_.clear();
    std::filesystem::remove_all(dir_);
  }

  member_options member(uint64_t id, const std::string& cluster, network_options network) const {
    return {.id = id,
            .cluster = cluster,
            .data_dir = dir_ + "/" + std::to_string(id),
            .network = std::move(network)};
  }
  std::string shared_ports() {
    programs_.resize(4);
    return "1=" + programs_[0].address() + ",2=" + programs_[1].address() +
           ",3=" + programs_[2].address();
  }
  // The program connects to the first three by itself, and names them a, b and c.
  network_options by_handles(program& from) {
    std::map<std::string, caf::actor> handles;
    for (const char name : {'a', 'b', 'c'})
      handles[{name}] =
          *from.system.middleman().remote_actor("127.0.0.1", programs_[name - 'a'].port);
    return {.kind = middleman, .find_peer = [handles](const std::string& name) {
              return handles.contains(name) ? handles.at(name) : nullptr;
            }};
  }
  // As CAF's remote_actor, whatever the interface is.
  static caf::actor published_at(caf::actor_system& from, uint16_t port, bool tls) {
    caf::actor found;
    const caf::scoped_actor self(from);
    self->request(compat::middleman_actor_of(from, tls), patience, caf::connect_atom_v,
                  std::string("127.0.0.1"), port)
        .receive([&](const caf::node_id&, const caf::strong_actor_ptr& actor,
                     const std::set<std::string>&) { found = caf::actor_cast<caf::actor>(actor); },
                 [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
    return found;
  }
  static int64_t add(const replicated<sum>& to, int64_t n) {
    int64_t total = -1;
    caf::scoped_actor(to.home_system())
        ->request(to, caf::infinite, over_caf::add{n})
        .receive([&](int64_t got) { total = got; },
                 [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
    return total;
  }

  std::string dir_ = testing::TempDir() + "/middleman";
  std::deque<program> programs_;
};

TEST_F(middleman_test, a_program_may_give_handles_in_place_of_addresses) {
  programs_.resize(4);
  std::vector<replicated<sum>> replicas;
  for (const uint64_t id : {1, 2, 3}) {
    auto& p = programs_[id - 1];
    replicas.push_back(
        spawn_replicated<sum>(p.system, member(id, "1=a,2=b,3=c", by_handles(p))).value());
  }
  EXPECT_EQ(add(replicas[0], 1), 1);
  EXPECT_EQ(add(replicas[2], 1), 2);
  const auto client =
      connect<sum>(programs_[3].system, {"unknown", "b"},
                   {.connect_timeout = patience, .network = by_handles(programs_[3])});
  EXPECT_EQ(add(client.value(), 1), 3);
}

TEST_F(middleman_test, hosts_of_groups_share_the_ports_of_their_programs) {
  const auto cluster = shared_ports();
  std::vector<group_host> hosts;
  for (const uint64_t id : {1, 2, 3})
    hosts.push_back(start_group_host(programs_[id - 1].system,
                                     member(id, cluster, {middleman, true}), {kind_of<sum>()})
                        .value());
  EXPECT_EQ(add(spawn_replicated<sum>(hosts[0], "a").value(), 5), 5);
  EXPECT_EQ(add(spawn_replicated<sum>(hosts[1], "b").value(), 1), 1);
  const auto client =
      connect<sum>(programs_[3].system, {programs_[2].address()},
                   {.connect_timeout = patience, .group = "a", .network = {middleman}});
  ASSERT_TRUE(hosts[0].shutdown(patience));
  EXPECT_EQ(add(client.value(), 1), 6);
}

TEST_F(middleman_test, a_node_comes_back_in_a_process_whose_connections_have_stayed) {
  const auto cluster = shared_ports();
  const auto start = [&](uint64_t id) {
    return spawn_replicated<sum>(programs_[id - 1].system, member(id, cluster, {middleman, true}));
  };
  const auto first = start(1).value(), second = start(2).value();
  auto third = start(3).value();
  EXPECT_EQ(add(third, 1), 1);
  ASSERT_TRUE(node_of(third).value().shutdown(patience));
  third = start(3).value();
  ASSERT_TRUE(node_of(second).value().shutdown(patience));
  EXPECT_EQ(add(first, 1), 2);
}

TEST_F(middleman_test, a_node_has_its_own_port_again_right_after_a_shutdown) {
  auto& p = programs_.emplace_back();
  ASSERT_TRUE(p.system.middleman().unpublish(p.own, p.port));
  for (int64_t starts = 1; starts <= 3; ++starts) {
    const auto alone = spawn_replicated<sum>(p.system, member(1, "1=" + p.address(), {middleman}));
    EXPECT_EQ(add(alone.value(), 1), starts);
    ASSERT_TRUE(node_of(alone.value()).value().shutdown(patience));
  }
}

// To the client, an earlier greeter that lives on and refuses is like one whose exit it has missed.
TEST_F(middleman_test, a_link_reaches_a_new_node_although_caf_remembers_the_last_one_at_its_port) {
  auto &p = programs_.emplace_back(), &client = programs_.emplace_back();
  const auto earlier = p.system.spawn([]() -> caf::behavior {
    return {[](caf::connect_atom) { return caf::make_error(caf::sec::request_receiver_down); }};
  });
  p.own->attach_functor([earlier] { caf::anon_send_exit(earlier, caf::exit_reason::kill); });
  const caf::scoped_actor self(p.system);
  self->request(compat::middleman_actor_of(p.system, /*tls=*/false), patience, caf::publish_atom_v,
                uint16_t{0}, caf::actor_cast<caf::strong_actor_ptr>(earlier),
                std::set<std::string>{"troupe::greeter"}, std::string("127.0.0.1"), /*reuse=*/true)
      .receive([&](uint16_t port) { p.port = port; },
               [](const caf::error& e) { ADD_FAILURE() << to_text(e); });
  ASSERT_TRUE(published_at(client.system, p.port, /*tls=*/false));
  ASSERT_TRUE(p.system.middleman().unpublish(earlier, p.port));

  const auto node = spawn_replicated<sum>(p.system, member(1, "1=" + p.address(), {middleman}));
  ASSERT_TRUE(node.ok()) << node.status();
  const auto reached = connect<sum>(client.system, {p.address()},
                                    {.connect_timeout = patience, .network = {middleman}});
  ASSERT_TRUE(reached.ok()) << reached.status();
  EXPECT_EQ(add(*reached, 1), 1);
}

TEST_F(middleman_test, a_program_exits_while_the_middleman_still_has_a_connect_to_make) {
  const auto& peer = programs_.emplace_back();
  // A connect to a port whose backlog is full holds up the middleman until that port is closed.
  auto full = listen_on({"127.0.0.1", 0}).value();
  sockaddr_in bound{};
  socklen_t size = sizeof bound;
  ASSERT_EQ(::getsockname(full[0]->get(), reinterpret_cast<sockaddr*>(&bound), &size), 0);
  ASSERT_EQ(::listen(full[0]->get(), 0), 0);
  const endpoint at{"127.0.0.1", ntohs(bound.sin_port)};
  const auto in_backlog = dial(at, patience).value();

  auto& client = programs_.emplace_back();
  caf::anon_send(compat::middleman_actor_of(client.system, /*tls=*/false), caf::connect_atom_v,
                 at.host, at.port);
  const client_options options{.connect_timeout = std::chrono::milliseconds(300),
                               .network = {middleman}};
  EXPECT_FALSE(connect<sum>(client.system, {peer.address()}, options).ok());
  full.clear();
  programs_.pop_back();  // hangs if the connect reaches a broker that has stopped
}

// Otherwise a link whose role has ended with an earlier connection would be refused for ever.
TEST_F(middleman_test, a_process_without_a_role_gets_no_answer_to_its_pings) {
  if (!compat::has_openssl_module()) GTEST_SKIP() << "this CAF has no OpenSSL module";
  auto& unused = programs_.emplace_back();
  ASSERT_TRUE(unused.system.middleman().unpublish(unused.own, unused.port));
  const auto stem = testing::TempDir() + "/pings-";
  const auto files = test_authority(stem + "ca.crt").issue(stem + "node");
  tls_config config(files), other_config(files);
  put(config.content, "troupe.tls-cert", files.certificate);
  caf::actor_system system(config), other(other_config);
  auto options = member(1, "1=" + unused.address(), {network_kind::middleman_tls});
  options.tls = files;
  options.tls_members = "localhost";
  const auto node = spawn_replicated<sum>(system, options);
  ASSERT_TRUE(node.ok()) << node.status();
  const auto greeter = published_at(other, unused.port, /*tls=*/true);
  ASSERT_TRUE(greeter);
  // The greeter answers in order.
  const auto is_ping_answered = [&] {
    bool is_answered = false;
    const caf::scoped_actor self(other);
    self->send(greeter, caf::tick_atom_v);
    self->send(greeter, caf::connect_atom_v);
    self->receive([&](caf::ok_atom) { is_answered = true; },
                  [](uint64_t, const caf::strong_actor_ptr&, const std::set<std::string>&) {},
                  caf::after(patience) >> [] { ADD_FAILURE() << "no greeting"; });
    return is_answered;
  };
  EXPECT_FALSE(is_ping_answered());
  const auto client = connect<sum>(other, {unused.address()},
                                   {.connect_timeout = patience, .network = options.network});
  ASSERT_TRUE(client.ok()) << client.status();
  EXPECT_TRUE(is_ping_answered());
}

TEST_F(middleman_test, a_program_survives_a_renewal_and_then_uses_the_new_certificate) {
  if (!compat::has_openssl_module()) GTEST_SKIP() << "this CAF has no OpenSSL module";
  auto& unused = programs_.emplace_back();
  ASSERT_TRUE(unused.system.middleman().unpublish(unused.own, unused.port));
  const network_options tls{network_kind::middleman_tls};
  const auto is_served = [&](const tls_files& files) {
    tls_config config(files);
    caf::actor_system client(config);
    return connect<sum>(client, {unused.address()},
                        {.connect_timeout = std::chrono::seconds(2), .network = tls})
        .ok();
  };
  const auto is_served_in_time = [&](const tls_files& files) {
    const auto deadline = std::chrono::steady_clock::now() + 3 * patience;
    while (std::chrono::steady_clock::now() < deadline)
      if (is_served(files)) return true;
    return false;
  };
  const auto stem = testing::TempDir() + "/renewal-";
  const test_authority old_ca(stem + "old-ca.crt"), new_ca(stem + "new-ca.crt");
  auto files = old_ca.issue(stem + "node");
  files.authorities = stem + "node-ca.crt";
  std::filesystem::copy(stem + "old-ca.crt", files.authorities);
  tls_config config(files);
  caf::actor_system system(config);
  const auto replica = spawn_replicated<sum>(system, member(1, "1=" + unused.address(), tls));
  ASSERT_TRUE(replica.ok()) << replica.status();

  std::ofstream(files.certificate) << "-----BEGIN CERT";
  EXPECT_TRUE(is_served_in_time(old_ca.issue(stem + "old-client")));
  std::filesystem::copy(stem + "new-ca.crt", files.authorities,
                        std::filesystem::copy_options::overwrite_existing);
  new_ca.issue(stem + "node");
  EXPECT_TRUE(is_served_in_time(new_ca.issue(stem + "new-client")));
}

TEST_F(middleman_test, options_that_do_not_fit_are_refused_at_the_start) {
  auto& p = programs_.emplace_back();
  const auto refusal = [&](const member_options& o) {
    return std::string(spawn_replicated<sum>(p.system, o).status().message());
  };
  const auto cluster = "1=" + p.address() + ",2=a:1";
  EXPECT_TRUE(refusal(member(1, cluster, {.shares_port = true})).ends_with("need CAF's middleman"));
  EXPECT_TRUE(refusal(member(1, cluster, {network_kind::middleman_tls}))
                  .starts_with("network: middleman-tls needs"));
  auto with_tls = member(1, cluster, {middleman});
  with_tls.tls.key = "key.pem";
  EXPECT_TRUE(refusal(with_tls).starts_with("tls: "));
  EXPECT_NE(refusal(member(1, cluster, {middleman})).find("cannot listen"), std::string::npos);
  const auto running = spawn_replicated<sum>(p.system, member(1, cluster, {middleman, true}));
  ASSERT_TRUE(running.ok()) << running.status();
  EXPECT_TRUE(refusal(member(2, cluster, {middleman, true})).starts_with("network: another node"));
  EXPECT_NE(refusal(member(1, cluster, {middleman, true})).find("start_group_host"),
            std::string::npos);
}

}  // namespace
}  // namespace troupe
