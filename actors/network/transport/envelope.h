// One message over a transport of the program (README.md has its bytes).
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/protocol/messages/messages.h"
#include "troupe/proto/wire.pb.h"

namespace troupe {

struct envelope {
  proto::Envelope head;
  wire::received body;
  std::shared_ptr<void> counted;  // among the bytes that wait in the inbox
};

std::string pack(const proto::Envelope& head, const wire::parts& body);
// Nothing for bytes that are corrupt or no envelope.
std::optional<envelope> unpack(std::string_view bytes);

}  // namespace troupe
