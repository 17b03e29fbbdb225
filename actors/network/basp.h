// Writes and parses the frames of BASP version 3, the protocol of CAF 0.17's remote actors, as far
// as nodes use it. It needs none of CAF's serializers, so the wire is the same under CAF 1.x.
// frame_reader.h cuts a connection into frames.
#pragma once

#include <array>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/network/address_hints.h"
#include "actors/network/hello.h"
#include "caf/message.hpp"
#include "caf/message_id.hpp"

namespace troupe::basp {

using buffer = std::vector<char>;

inline constexpr uint64_t version = 3;

enum class frame_type : uint8_t {
  server_handshake,
  client_handshake,
  direct_message,
  routed_message,
  monitor_message,
  down_message,
  heartbeat,
  hints = 128,  // Troupe's own, for a caller whose handshake has named its process
};

struct header {
  static constexpr size_t size = 32;
  static constexpr uint8_t named_receiver = 1;  // a flag

  frame_type type = frame_type::heartbeat;
  uint64_t data = 0;  // the id of a message, or the version in a server's handshake
  uint64_t from = 0, to = 0;
  uint8_t flags = 0;
  uint32_t payload_size = 0;
};

// A CAF node: a process id, and a hash of the host.
using node_name = std::array<char, 24>;

// The first frame of each side. The side that has connected sends no applications and no server.
struct handshake {
  node_name node = {};
  std::vector<std::string> applications = {};  // CAF's own broker talks to those that it knows
  uint64_t server = 0;                         // 0: nobody is published
  std::set<std::string> interface = {};        // of the server
  hello greeting = {};
  address_hint self = {};  // behind the greeting, where older versions do not look
};
enum class side { client, server };

// A message between two actors.
struct envelope {
  uint64_t from = 0;  // 0: anonymous
  uint64_t to = 0;
  caf::message_id id;
  caf::message content;
};

// What a message between nodes is for.
enum class role {
  request,  // for a server, see exchanges.h
  reply,    // for an actor that has sent a request
  notice,   // for such an actor, before the reply
};
struct content {
  role is;
  caf::message message;
};

// A name that no process has.
node_name random_node_name();

// These append a frame to `out`.
void write_frame(buffer& out, header head, std::string_view payload);
void write_handshake(buffer& out, side writer, const handshake& h);
void write_down(buffer& out, const node_name& from, const node_name& to, uint64_t ended);
void write_hints(buffer& out, const std::vector<address_hint>& hints);
// False, and appends nothing, when the content is neither a message between nodes nor an error.
bool write_message(buffer& out, const envelope& m);

// Nothing for bytes that CAF would refuse.
std::optional<header> read_header(std::string_view bytes);
// These parse a frame's payload. Content may also be of a newer version, or a stranger's.
std::optional<handshake> read_handshake(std::string_view payload, side writer);
std::vector<address_hint> read_hints(std::string_view payload);
std::optional<content> read_content(std::string_view payload);

}  // namespace troupe::basp
