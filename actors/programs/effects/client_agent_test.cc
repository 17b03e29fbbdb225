#include "actors/programs/effects/client_agent.h"

#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "actors/node.h"
#include "actors/programs/description/own_entries.h"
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

// Has the client numbered 1 monitored. It answers the first poll and the first report at once, and
// each later report after `delay`.
caf::behavior slow_server(caf::event_based_actor* self, duration delay) {
  outcome news;
  news.index = log_index(1);
  news.results.add(value_follows +
                   codec::encode(client_news{.version = 1, .has_changed = true, .monitored = {1}}));
  auto open = std::make_shared<std::deque<caf::response_promise>>();
  return {[news, is_first = true](const read&) mutable {
            return std::exchange(is_first, false) ? news : outcome();
          },
          [self, open, delay, is_first = true](const propose&) mutable {
            self->delayed_send(self, std::exchange(is_first, false) ? duration() : delay, tick{});
            return open->emplace_back(self->make_response_promise());
          },
          [open, news](const tick&) {
            open->front().deliver(news);
            open->pop_front();
          }};
}

TEST(client_agent_test, slow_reports_keep_the_lease_if_the_client_timeout_is_long_enough) {
  using namespace std::chrono_literals;
  caf::actor_system_config config;
  prepare(config);
  compat::virtual_system time(config);
  const auto server = time.system().spawn(slow_server, duration(3s));
  int errors = 0;
  const auto client = time.system().spawn([&](caf::event_based_actor* self) -> caf::behavior {
    self->set_error_handler([&](const caf::error&) { ++errors; });
    return {[](const tick&) {}};
  });
  actor_description program;
  program.client_timeout = 60s;
  std::optional<client_agent> agent;
  const auto front = time.system().spawn([&](caf::event_based_actor* self) -> caf::behavior {
    agent.emplace(self, program, /*session=*/1,
                  server_rotation({caf::actor_cast<peer_actor>(server)}, nullptr), 2s);
    agent->number_of(caf::actor_cast<caf::strong_actor_ptr>(client));
    return {[&](const tick& t) { agent->on_tick(t); }, [](const outcome& /*late*/) {}};
  });

  const auto end = time.now() + 90s;
  for (time.run(); time.now() < end && time.trigger_timeout();) time.run();
  EXPECT_EQ(errors, 0);

  for (const auto& actor : {front, client, server})
    caf::anon_send_exit(actor, caf::exit_reason::kill);
  time.drain();
}

}  // namespace
}  // namespace troupe
