// Writes and parses the frames of BASP version 3, the protocol of CAF's remote actors, as far as
// nodes use it. frame_reader.h cuts a connection into frames.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/network/hello.h"
#include "caf/actor.hpp"
#include "caf/message.hpp"
#include "caf/message_id.hpp"
#include "caf/node_id.hpp"

namespace troupe::basp {

using buffer = std::vector<char>;

// The first frame of each side. The side that has connected sends `node` and `greeting` only.
struct handshake {
  caf::node_id node;
  std::vector<std::string> applications = {};  // CAF's own broker talks to those that it knows
  caf::actor_id server = 0;                    // 0: nobody is published
  std::set<std::string> interface = {};        // of the server
  hello greeting = {};
};
enum class side { client, server };

// A message between two actors.
struct envelope {
  caf::actor_id from = 0;  // 0: anonymous
  caf::actor_id to = 0;
  caf::message_id id;
  caf::message content;
};

// An id that no process has.
caf::node_id random_node_id();

// These append a frame to `out`.
void write_handshake(buffer& out, side writer, const handshake& h);
void write_heartbeat(buffer& out);
void write_down(buffer& out, const caf::node_id& from, const caf::node_id& to, caf::actor_id ended);
// Appends nothing when the content cannot be serialized.
caf::error write_message(buffer& out, caf::execution_unit* context, const envelope& m);

// These parse a frame's payload.
std::optional<handshake> read_handshake(const buffer& payload, side writer);
std::optional<caf::message> read_content(const buffer& payload, caf::execution_unit* context);

}  // namespace troupe::basp
