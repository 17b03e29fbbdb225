// What comes over the connections between nodes.
#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "actors/network/frame_reader.h"
#include "actors/network/hello.h"
#include "actors/network/tls/hello_guard.h"
#include "actors/protocol/messages/messages.h"
#include "testing/fuzz/fuzz.h"

namespace troupe::fuzz {
namespace {

void read_hello(std::string_view bytes) {
  const auto first = decode_hello(std::string(bytes));
  if (!first) return;
  const auto again = decode_hello(encode(*first));
  must(again && again->from == first->from && again->to == first->to &&
           again->refusal == first->refusal,
       "a hello means the same when it is sent on");
}

// All frames of a connection that brings its bytes in pieces of this size.
std::string frames_of(std::string_view bytes, size_t piece) {
  constexpr byte_count most(1 << 20);
  frame_reader reader(most);
  std::string all;
  while (!bytes.empty()) {
    auto part = bytes.substr(0, piece);
    bytes.remove_prefix(part.size());
    while (true) {
      const auto whole = reader.read(part);
      if (!whole.ok()) return all + "wrong";
      if (!*whole) break;
      must(reader.payload().size() <= most.value, "no frame is larger than the bound");
      all.append(reader.payload().begin(), reader.payload().end());
      all += '|';
      basp::read_content(reader.payload());
      basp::read_hints(reader.payload());
      for (const auto side : {basp::side::client, basp::side::server})
        basp::read_handshake(reader.payload(), side);
    }
  }
  return all;
}

void read_frames(std::string_view bytes) {
  compat::register_types();
  basp::read_content(bytes);
  must(frames_of(bytes, bytes.size()) == frames_of(bytes, 7),
       "frames are the same however their bytes arrive");
}

bool passes(std::string_view bytes, size_t piece) {
  hello_guard guard;
  for (; !bytes.empty(); bytes.remove_prefix(std::min(piece, bytes.size())))
    if (!guard.look(bytes.substr(0, piece)).ok()) return false;
  return true;
}

void guard_tls(std::string_view bytes) {
  must(passes(bytes, bytes.size()) == passes(bytes, 3),
       "the guard thinks the same of a handshake however its bytes arrive");
}

wire::received sent_on(const wire::parts& p) {
  wire::received r{p.header, {}};
  for (const auto* payload : p.payloads) r.payloads.push_back(*payload);
  return r;
}

template <class Message>
void read_message(wire::received bytes) {
  Message first;
  if (!wire::decode(std::move(bytes), first)) return;
  Message again;
  must(wire::decode(sent_on(wire::encode(first)), again), "what was read can be sent on");
}

using reader = void (*)(wire::received);

template <class... Exchange>
constexpr auto readers(exchange_list<Exchange...>) {
  return std::array{reader(read_message<typename Exchange::request>)...,
                    reader(read_message<typename Exchange::reply>)...};
}

// The first byte chooses the message, the second says how long its header is.
void read_messages(std::string_view bytes) {
  static constexpr auto all = readers(exchanges());
  if (bytes.size() < 2) return;
  const auto which = static_cast<uint8_t>(bytes[0]) % all.size();
  const size_t header = static_cast<uint8_t>(bytes[1]);
  bytes.remove_prefix(2);
  wire::received r{std::string(bytes.substr(0, header)), {}};
  if (bytes.size() > header) r.payloads.emplace_back(bytes.substr(header));
  all[which](std::move(r));
}

const decoder all[] = {{"hello", read_hello},
                       {"frames", read_frames},
                       {"tls", guard_tls},
                       {"messages", read_messages}};

}  // namespace
}  // namespace troupe::fuzz
