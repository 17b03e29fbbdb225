// A replicated actor in a program that is written for one version of CAF, in that version's style.
#include <gtest/gtest.h>

#include "actors/protocol/handle/raft_fixture.h"
#include "actors/protocol/messages/as_actor.h"
#include "actors/replicated.h"
#include "caf/io/all.hpp"

struct withdraw {
  std::string name;
  int64_t cents = 0;
};
enum class bank_error : uint8_t { overdrawn = 1 };

#if TROUPE_CAF_1

template <class Inspector>
bool inspect(Inspector& f, withdraw& m) {
  return f.object(m).fields(f.field("name", m.name),
                            f.field("cents", m.cents).invariant([](int64_t c) { return c > 0; }));
}
template <class Inspector>
bool inspect(Inspector& f, bank_error& e) {
  return f.apply([&e] { return static_cast<uint8_t>(e); }, [&e](uint8_t n) { e = bank_error(n); });
}

CAF_BEGIN_TYPE_ID_BLOCK(host, caf::first_custom_type_id)
CAF_ADD_TYPE_ID(host, (withdraw))
CAF_ADD_TYPE_ID(host, (bank_error))
CAF_END_TYPE_ID_BLOCK(host)
CAF_ERROR_CODE_ENUM(bank_error)

void add_own_types(caf::actor_system_config& /*config*/) {
  caf::init_global_meta_objects<caf::id_block::host>();
}

TEST(host_death_test, a_type_of_the_host_with_one_of_troupes_ids_is_named) {
  testing::FLAGS_gtest_death_test_style = "threadsafe";
  const auto collide = [] {
    const auto meta = caf::detail::make_meta_object<withdraw>("withdraw");
    caf::detail::set_global_meta_objects(troupe::compat::first_type_id, caf::make_span(&meta, 1));
    troupe::compat::register_types();
  };
  EXPECT_DEATH(collide(), "withdraw and troupe::core::vote_request .* TROUPE_FIRST_TYPE_ID");
}

TEST(host_test, troupes_errors_need_no_type_that_a_plain_caf_process_lacks) {
  const auto error = make_error(troupe::raft_errc::outcome_unknown);
  EXPECT_EQ(error, caf::sec::runtime_error);
  for (const auto type : error.context().types()) EXPECT_LT(type, caf::first_custom_type_id);
  EXPECT_EQ(to_string(error), R"(runtime_error("raft: outcome unknown", 5))");
}

#else

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, withdraw& m) {
  return f(caf::meta::type_name("withdraw"), m.name, m.cents,
           caf::meta::load_callback([&m]() -> caf::error {
             return m.cents > 0 ? caf::error() : caf::sec::invalid_argument;
           }));
}
caf::error make_error(bank_error e) { return {static_cast<uint8_t>(e), caf::atom("bank")}; }

void add_own_types(caf::actor_system_config& config) {
  config.add_message_type<withdraw>("withdraw");
}

#endif

struct account {
  using messages = troupe::types<withdraw>;
  int64_t cents = 10;

  caf::expected<int64_t> on(const withdraw& m) {
    if (m.cents > cents) return caf::error(bank_error::overdrawn);
    return cents -= m.cents;
  }
};
auto inspect(auto& f, account& a) { return troupe::fields(f, a.cents); }

namespace troupe {
namespace {

struct config_of_host : caf::actor_system_config {
  config_of_host() {
    add_own_types(*this);
    load<caf::io::middleman>();
    prepare_remote(*this);
  }
};

TEST(host_test, a_message_has_the_same_bytes_in_the_log_under_both_versions) {
  EXPECT_EQ(codec::encode(withdraw{"ann", 3}), "\3ann\6");
}

TEST(host_test, caf_carries_the_hosts_own_messages_and_errors_to_and_from_a_replicated_actor) {
  config_of_host config, other_config;
  caf::actor_system system(config), other(other_config);
  auto o = options_of(node_id(1), std::make_shared<in_process_network>());
  o.genesis = members_of({1});
  const auto local = spawn_replicated_on<account>(system, std::move(o)).value();
  const auto port = system.middleman().publish(local, 0, "127.0.0.1");
  ASSERT_TRUE(port);
  const auto remote = other.middleman().remote_actor<replicated<account>>("127.0.0.1", *port);
  ASSERT_TRUE(remote);
  const auto ask = [](caf::actor_system& from, const replicated<account>& whom, int64_t cents) {
    std::pair<int64_t, caf::error> got;
    caf::scoped_actor(from)
        ->request(whom, patience, withdraw{"ann", cents})
        .receive([&](int64_t left) { got.first = left; },
                 [&](const caf::error& e) { got.second = e; });
    return got;
  };
  EXPECT_EQ(ask(other, *remote, 3).first, 7);
  EXPECT_EQ(ask(other, *remote, 8).second, caf::error(bank_error::overdrawn));
  EXPECT_EQ(to_text(ask(system, local, -1).second), "raft: invalid");
}

struct observed_exit {
  static constexpr const char* actor_name = "observed_exit";
  using handle = caf::typed_actor<reacts_to<tick>>;
  struct options {
    std::vector<std::string>* events;
  };
  observed_exit(handle::pointer /*self*/, options o) : events(o.events) {}
  ~observed_exit() { events->emplace_back("destroyed"); }
  static handle::behavior_type behavior() {
    return {[](const tick&) {}};
  }

  std::vector<std::string>* events;
};

using exit_test = virtual_raft_test;

TEST_F(exit_test, the_object_of_an_actor_is_gone_before_anybody_hears_of_its_exit) {
  for (const bool killed : {true, false}) {
    std::vector<std::string> events;
    auto actor = system_.spawn(as_actor<observed_exit>, observed_exit::options{&events});
    run();
    actor->attach_functor([&] { events.emplace_back("heard"); });
    if (killed) caf::anon_send_exit(actor, caf::exit_reason::kill);
    actor = nullptr;
    run();
    EXPECT_EQ(events, (std::vector<std::string>{"destroyed", "heard"})) << killed;
  }
}

}  // namespace
}  // namespace troupe
