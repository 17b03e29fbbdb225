#include "actors/network/basp.h"

#include <algorithm>
#include <random>

#include "absl/container/flat_hash_map.h"
#include "actors/network/basp_bytes.h"
#include "actors/protocol/messages/message_name.h"
#include "actors/protocol/messages/messages.h"
#include "actors/runtime/compat/errors.h"

namespace troupe::basp {
namespace {

// CAF names the content of a message by its types.
constexpr std::string_view no_types = "@<>", one_string = "@<>+@str", one_error = "@<>+@error";

template <class Message>
const std::string& types_of() {
  static const std::string name = "@<>+" + message_name<Message>();
  return name;
}

// -- writing --------------------------------------------------------------------------------------

// `fill` writes the payload.
void put_frame(buffer& out, const header& head, const auto& fill) {
  writer w(out);
  w.number(static_cast<uint8_t>(head.type));
  w.number(uint16_t{0});
  w.number(head.flags);
  const auto size_at = out.size();
  w.number(uint32_t{0});
  w.number(head.data);
  w.number(head.from);
  w.number(head.to);
  const auto begin = out.size();
  fill(w);
  const auto size = out.size() - begin;
  for (size_t i = 0; i < 4; ++i) out[size_at + i] = static_cast<char>(size >> (24 - 8 * i));
}

void put_node(writer& w, const node_name& node) {
  w.atom("default");
  w.bytes({node.data(), node.size()});
}

void put_hint(writer& w, const address_hint& hint) {
  w.string(hint.address);
  w.string(hint.ip);
  w.number(hint.process);
}

void put_types(writer& w, std::string_view name) {
  w.number(uint16_t{0});
  w.string(name);
}

void put_error(writer& w, const compat::plain_error& error) {
  w.number(error.code);
  w.atom(error.category);
  put_types(w, error.text.empty() ? no_types : one_string);
  if (!error.text.empty()) w.string(error.text);
}

template <class Message>
bool put_if(writer& w, const caf::message& m) {
  if (!m.match_elements<Message>()) return false;
  const auto parts = wire::encode(m.get_as<Message>(0));
  put_types(w, types_of<Message>());
  w.string(parts.header);
  w.number(static_cast<uint32_t>(parts.payloads.size()));
  for (const auto* payload : parts.payloads) w.string(*payload);
  return true;
}

template <class... Exchange>
bool put_content(writer& w, const caf::message& m, exchange_list<Exchange...> /*all*/) {
  if (((put_if<typename Exchange::request>(w, m) || put_if<typename Exchange::reply>(w, m)) || ...))
    return true;
  if (!m.match_elements<caf::error>()) return put_if<committed>(w, m);
  put_types(w, one_error);
  put_error(w, compat::to_plain(m.get_as<caf::error>(0)));
  return true;
}

// -- reading --------------------------------------------------------------------------------------

std::string_view get_types(reader& r) { return r.number<uint16_t>() == 0 ? r.string() : ""; }

// Nodes send errors of three categories. A context that is not one string is left out.
std::optional<content> get_error(reader& r) {
  compat::plain_error error{r.number<uint8_t>(), r.atom()};
  if (get_types(r) == one_string) error.text = r.string();
  const auto& of = error.category;
  if (!r.ok() || (of != "raft" && of != "system" && of != "exit")) return std::nullopt;
  return content{role::reply, caf::make_message(compat::from_plain(error))};
}

template <class Message, role Role>
std::optional<content> get_message(reader& r) {
  wire::received parts{std::string(r.string()), {}};
  const auto count = r.number<uint32_t>();
  if (count > wire::max_payloads) return std::nullopt;
  parts.payloads.reserve(count);
  while (parts.payloads.size() < count) parts.payloads.emplace_back(r.string());
  Message m;
  if (!r.ok() || !wire::decode(std::move(parts), m)) return std::nullopt;
  return content{Role, caf::make_message(std::move(m))};
}

using getters = absl::flat_hash_map<std::string_view, std::optional<content> (*)(reader&)>;

template <class... Exchange>
getters getters_of(exchange_list<Exchange...> /*all*/) {
  return {
      {types_of<typename Exchange::request>(),
       get_message<typename Exchange::request, role::request>}...,
      {types_of<typename Exchange::reply>(), get_message<typename Exchange::reply, role::reply>}...,
      {types_of<committed>(), get_message<committed, role::notice>},
      {one_error, get_error}};
}

address_hint get_hint(reader& r) {
  const address_hint hint{std::string(r.string()), std::string(r.string()), r.number<uint64_t>()};
  return r.ok() ? hint : address_hint();
}

bool is_valid(const header& h) {
  switch (h.type) {
    case frame_type::server_handshake:
      return h.data != 0;
    case frame_type::client_handshake:
    case frame_type::hints:
      return h.from == 0 && h.to == 0;
    case frame_type::direct_message:
    case frame_type::routed_message:
      return h.to != 0;
    case frame_type::monitor_message:
      return h.data == 0;
    case frame_type::down_message:
      return h.from != 0 && h.to == 0 && h.data == 0;
    case frame_type::heartbeat:
      return h.from == 0 && h.to == 0 && h.data == 0 && h.payload_size == 0;
  }
  return false;
}

}  // namespace

node_name random_node_name() {
  std::random_device rng;
  node_name name;
  for (auto& byte : name) byte = static_cast<char>(rng() % 255 + 1);  // CAF refuses all zeros
  return name;
}

void write_frame(buffer& out, header head, std::string_view payload) {
  put_frame(out, head, [&](writer& w) { w.bytes(payload); });
}

void write_handshake(buffer& out, side writer, const handshake& h) {
  const bool serves = writer == side::server;
  const auto head =
      serves ? header{frame_type::server_handshake, version} : header{frame_type::client_handshake};
  put_frame(out, head, [&](basp::writer& w) {
    put_node(w, h.node);
    if (serves) {
      w.strings(h.applications);
      w.number(h.server);
      w.strings(h.interface);
    }
    w.string(encode(h.greeting));
    if (h.self.process != 0) put_hint(w, h.self);
  });
}

void write_hints(buffer& out, const std::vector<address_hint>& hints) {
  put_frame(out, {frame_type::hints}, [&](writer& w) {
    w.size(hints.size());
    for (const auto& hint : hints) put_hint(w, hint);
  });
}

void write_down(buffer& out, const node_name& from, const node_name& to, uint64_t ended) {
  put_frame(out, {.type = frame_type::down_message, .from = ended}, [&](writer& w) {
    put_node(w, from);
    put_node(w, to);
    put_error(w, {});
  });
}

bool write_message(buffer& out, const envelope& m) {
  const auto begin = out.size();
  bool known = false;
  put_frame(out, {frame_type::direct_message, m.id.integer_value(), m.from, m.to}, [&](writer& w) {
    w.size(0);  // of the actors that a reply would pass
    known = put_content(w, m.content, exchanges());
  });
  if (!known) out.resize(begin);
  return known;
}

std::optional<header> read_header(std::string_view bytes) {
  reader r(bytes);
  header h;
  h.type = static_cast<frame_type>(r.number<uint8_t>());
  r.number<uint16_t>();
  h.flags = r.number<uint8_t>();
  h.payload_size = r.number<uint32_t>();
  for (auto* field : {&h.data, &h.from, &h.to}) *field = r.number<uint64_t>();
  return r.ok() && is_valid(h) ? std::optional(h) : std::nullopt;
}

std::optional<handshake> read_handshake(std::string_view payload, side writer) {
  handshake h;
  reader r(payload);
  if (r.atom() != "default") return std::nullopt;
  std::ranges::copy(r.bytes(h.node.size()), h.node.begin());
  if (writer == side::server) {
    h.applications = r.strings<std::vector<std::string>>();
    h.server = r.number<uint64_t>();
    h.interface = r.strings<std::set<std::string>>();
  }
  if (!r.ok()) return std::nullopt;
  // Older versions say nothing behind CAF's handshake.
  h.greeting = decode_hello(std::string(r.string())).value_or(hello{});
  h.self = get_hint(r);
  return h;
}

std::vector<address_hint> read_hints(std::string_view payload) {
  reader r(payload);
  std::vector<address_hint> hints(std::min(r.size(), address_hints::max_passed_on));
  for (auto& hint : hints) hint = get_hint(r);
  return hints;
}

std::optional<content> read_content(std::string_view payload) {
  static const getters all = getters_of(exchanges());
  reader r(payload);
  const auto found = r.size() == 0 ? all.find(get_types(r)) : all.end();
  return found == all.end() ? std::nullopt : found->second(r);
}

}  // namespace troupe::basp
