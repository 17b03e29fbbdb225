#include "actors/protocol/messages/answering.h"

#include "actors/protocol/messages/interfaces.h"

namespace troupe {

compat::refusal refusal_of_call(const compat::content& message, raft_errc code) {
  const auto refuse = [code](request_id id) {
    return [id, code] { return caf::make_message(outcome{id, code, {}, {}, {}}); };
  };
  if (message.match_elements<propose>()) return refuse(message.get_as<propose>(0).id);
  if (message.match_elements<read>()) return refuse(message.get_as<read>(0).id);
  return nullptr;
}

}  // namespace troupe
