#include "actors/network/basp.h"

#include <random>

#include "caf/binary_deserializer.hpp"
#include "caf/binary_serializer.hpp"
#include "caf/io/basp/header.hpp"
#include "caf/io/basp/version.hpp"
#include "caf/mailbox_element.hpp"
#include "proto/check.h"

namespace troupe::basp {
namespace {

using caf::io::basp::header;
using caf::io::basp::message_type;

template <class... Fields>
caf::error write_frame(buffer& out, caf::execution_unit* context, header head,
                       const Fields&... payload) {
  const auto begin = out.size();
  caf::binary_serializer sink(context, out);
  sink.skip(caf::io::basp::header_size);
  if (auto error = sink(payload...)) {
    out.resize(begin);
    return error;
  }
  head.payload_len = static_cast<uint32_t>(out.size() - begin - caf::io::basp::header_size);
  sink.seek(begin);
  return sink(head);
}

template <class... Fields>
void write_plain_frame(buffer& out, header head, const Fields&... payload) {
  const auto error = write_frame(out, nullptr, head, payload...);
  TROUPE_CHECK(!error, "numbers and strings can be serialized");
}

}  // namespace

caf::node_id random_node_id() {
  std::random_device rng;
  caf::node_id::default_data::host_id_type host;
  for (auto& byte : host) byte = static_cast<uint8_t>(rng());
  return caf::make_node_id(1, host);
}

void write_handshake(buffer& out, side writer, const handshake& h) {
  const auto greeting = encode(h.greeting);
  if (writer == side::client)
    return write_plain_frame(out, {message_type::client_handshake, 0, 0, 0, 0, 0}, h.node,
                             greeting);
  write_plain_frame(out, {message_type::server_handshake, 0, 0, caf::io::basp::version, 0, 0},
                    h.node, h.applications, h.server, h.interface, greeting);
}

void write_heartbeat(buffer& out) {
  write_plain_frame(out, {message_type::heartbeat, 0, 0, 0, 0, 0});
}

void write_down(buffer& out, const caf::node_id& from, const caf::node_id& to,
                caf::actor_id ended) {
  write_plain_frame(out, {message_type::down_message, 0, 0, 0, ended, 0}, from, to, caf::error());
}

caf::error write_message(buffer& out, caf::execution_unit* context, const envelope& m) {
  return write_frame(out, context,
                     {message_type::direct_message, 0, 0, m.id.integer_value(), m.from, m.to},
                     caf::mailbox_element::forwarding_stack(), m.content);
}

std::optional<handshake> read_handshake(const buffer& payload, side writer) {
  handshake h;
  caf::binary_deserializer source(nullptr, payload);
  if (source(h.node) || !h.node) return std::nullopt;
  if (writer == side::server && source(h.applications, h.server, h.interface)) return std::nullopt;
  // Older versions say nothing behind CAF's handshake.
  if (std::string text; source.remaining() > 0 && !source(text))
    h.greeting = decode_hello(text).value_or(hello{});
  return h;
}

std::optional<caf::message> read_content(const buffer& payload, caf::execution_unit* context) {
  caf::mailbox_element::forwarding_stack none;
  caf::message content;
  caf::binary_deserializer source(context, payload);
  if (source(none, content)) return std::nullopt;
  return content;
}

}  // namespace troupe::basp
