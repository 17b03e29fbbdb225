// What a front (front.h) takes, and where it sends that.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "actors/programs/sessions/bundle_wrapper.h"
#include "actors/programs/sessions/server_rotation.h"
#include "actors/programs/sessions/wave_share.h"
#include "actors/raft.h"

namespace troupe {

struct front_options {
  std::vector<request_kind> kinds = {};
  std::vector<peer_actor> servers;  // after a failure, the next server is asked
  duration timeout{};               // of a request
  duration attempt_timeout{};
  caf::actor partner = nullptr;  // the front exits when this actor does
  bool owns_partner = false;     // the partner also exits when the front does
  std::optional<raft> node = {};
  // The id of the session. If it is 0, start() picks a random one.
  uint64_t session = 0;
  server_rotation::finder find_servers = {};
  // Makes a session's bundle_wrapper. If null, bundles have only the items of their requests.
  std::function<std::unique_ptr<bundle_wrapper>(caf::event_based_actor*, const front_options&)>
      make_wrapper = {};
  read_mode reads = read_mode::linearizable;
  bool has_notices = false;  // if true, no reply is delayed, since a notice could overtake it
  std::shared_ptr<void> kept = nullptr;  // until the front exits; settings() does not have it
  bool is_of_host = false;
  bool is_quick = false;  // it runs no code of the program, so it may share the sockets' thread
  bool takes_any_result = false;   // one of another type comes with its schema, as a foreign_result
  bool repeats_postponed = false;  // see request_queue
  request_queue::observer on_response = {};
  bool (*is_of_kind)(const compat::content&, const request_kind&) =
      [](const compat::content& m, const request_kind& kind) { return kind.matches(m); };
  // A front of several groups has these in place of `servers` and `find_servers`. The function gets
  // only messages of its `kinds`, in any thread, and returns a position in `groups`.
  std::vector<server_rotation> groups = {};
  size_t (*group_of)(const compat::content& message, size_t groups) = nullptr;
  // Those that it shares with other fronts; null: it has its own. settings() does not have them.
  std::shared_ptr<shared_waves> waves = nullptr;
};

}  // namespace troupe
