#include "actors/exactly_once.h"

#include "actors/programs/sessions/deduplicator.h"
#include "actors/programs/sessions/front.h"

namespace troupe {
namespace {

template <class Message, frames Message::*Items>
request_kind plain_kind() {
  return {
      [](const compat::content& m) { return m.match_elements<Message>(); },
      std::is_same_v<Message, read>,
      [](const compat::content& m, std::string&, frames& out) {
        out.add_all(m.get_as<Message>(0).*Items);
        return std::optional(m.get_as<Message>(0).id.value);
      },
      [](const request_result& r) {
        return caf::make_message(
            outcome{request_id(r.tag), r.code, {}, r.index, frames(r.results)});
      },
      [](const compat::content& m) { return m.get_as<Message>(0).trace; },
  };
}

}  // namespace

std::shared_ptr<machine> exactly_once(std::shared_ptr<machine> inner, machine_version since) {
  return std::make_shared<deduplicator>(std::move(inner), since);
}

session_actor spawn_session(caf::actor_system& system, const raft& node, duration timeout) {
  return caf::actor_cast<session_actor>(front::start(
      system,
      {.kinds = {plain_kind<propose, &propose::commands>(), plain_kind<read, &read::queries>()},
       .servers = {node.server()},
       .timeout = timeout,
       .attempt_timeout = front::attempt_timeout(node.config().timing),
       .partner = caf::actor_cast<caf::actor>(node.server())}));
}

}  // namespace troupe
