// STATUS as one JSON object; users' scripts rely on the names.
#pragma once

#include <string>

#include <nlohmann/json_fwd.hpp>

#include "actors/protocol/messages/messages.h"

namespace troupe {

// `machine` says where the node keeps the state; it is empty where that is not known.
std::string status_json(const status& s, const std::string& machine = {});
// The membership alone; on the leader also how many log entries each other member lacks.
std::string members_json(const status& s);

// The part "state_machine" of a status.
nlohmann::ordered_json machine_json(const machine_status& m);

}  // namespace troupe
