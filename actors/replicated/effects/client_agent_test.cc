#include "actors/replicated/effects/client_agent.h"

#include <optional>
#include <vector>

#include <gtest/gtest.h>

#include "actors/node.h"
#include "actors/replicated/types/own_entries.h"
#include "actors/runtime/compat/virtual_system.h"

namespace troupe {
namespace {

TEST(client_agent_test, a_poll_of_the_life_before_releases_no_client) {
  caf::actor_system_config config;
  prepare(config);
  compat::virtual_system time(config);
  std::vector<caf::response_promise> polls;
  const auto server = time.system().spawn([&](caf::event_based_actor* self) -> caf::behavior {
    return {[&, self](const read&) {
              polls.push_back(self->make_response_promise());
              return caf::delegated<outcome>();
            },
            [&](const outcome& answer) { polls.at(0).deliver(answer); },
            [&, self](const tick&) {
              polls.clear();
              self->quit();
            }};
  });
  int errors = 0;
  const auto client = time.system().spawn([&](caf::event_based_actor* self) -> caf::behavior {
    self->set_error_handler([&](const caf::error&) { ++errors; });
    return {[](const tick&) {}};
  });
  actor_description program;
  program.client_timeout = std::chrono::seconds(10);
  std::optional<client_agent> agent;
  // It hears of a write in that life. The one in the second life is the client's.
  const auto front = time.system().spawn([&](caf::event_based_actor* self) -> caf::behavior {
    agent.emplace(self, program, /*session=*/1,
                  server_rotation({caf::actor_cast<peer_actor>(server)}, nullptr),
                  std::chrono::seconds(1));
    return {[&](int32_t life) {
      const auto sender = life == 2 ? caf::actor_cast<caf::strong_actor_ptr>(client) : nullptr;
      agent->on_written(log_index(1), life, {agent->number_of(sender)});
    }};
  });
  const auto send = [&](const caf::actor& to, auto m) {
    caf::anon_send(to, m);
    time.run();
  };

  send(front, 1);
  send(front, 2);
  outcome unchanged;
  unchanged.index = log_index(1);
  const client_news of_second_life{.types = codec::encode(used_types{{own_message, {"", 2}}})};
  unchanged.results.add(value_follows + codec::encode(of_second_life));
  send(server, unchanged);
  EXPECT_EQ(errors, 0);
  send(front, 3);
  EXPECT_EQ(errors, 1) << "the client must hear that the second life has ended";

  for (const auto& actor : {front, client}) caf::anon_send_exit(actor, caf::exit_reason::kill);
  send(server, tick{});
  time.drain();
}

}  // namespace
}  // namespace troupe
