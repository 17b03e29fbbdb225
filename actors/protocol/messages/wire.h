// How messages between nodes are encoded (exchanges.h lists them): a Protobuf header, and behind it
// the payload, unchanged. CAF's own positional serialisation never encodes their fields, so a new
// field does not break an older reader.
//
// Include this file wherever such a message is sent or handled; messages.h does.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/error.hpp>
#include <caf/sec.hpp>
#include <caf/serializer.hpp>

#include "../../runtime/compat/inspect.h"
#include "exchanges.h"
#include "operations.h"

namespace troupe {
namespace wire {

// One message in parts: the header, then payloads that are not copied when they are sent.
struct parts {
  std::string header;
  std::vector<const std::string*> payloads;  // owned by the message
};
struct received {
  std::string header;
  std::vector<std::string> payloads;
};

// No message has more payloads than this.
inline constexpr uint32_t max_payloads = 4096;

// Each message between nodes has both functions, in a wire_*.cc.
template <class Message>
parts encode(const Message& m);
// False when the bytes are no such message; `m` is then unspecified.
template <class Message>
bool decode(received bytes, Message& m);

// For CAF's middleman. On CAF 0.17 these are the
// bytes of actors/network/basp.h.
template <class Inspector>
bool save(Inspector& f, parts p) {
  auto count = static_cast<uint32_t>(p.payloads.size());
  return compat::apply(f, p.header, count) &&
         std::ranges::all_of(p.payloads, [&](const std::string* payload) {
           return compat::apply(f, const_cast<std::string&>(*payload));
         });
}

template <class Inspector>
bool load(Inspector& f, received& r) {
  uint32_t count = 0;
  if (!compat::apply(f, r.header, count) || count > max_payloads) return false;
  r.payloads.resize(count);
  return std::ranges::all_of(r.payloads, [&](std::string& p) { return compat::apply(f, p); });
}

template <class Inspector, class T>
compat::inspected<Inspector> apply(Inspector& f, T& m) {
  if constexpr (compat::is_loading<Inspector>) {
    received r;
    return compat::result<Inspector>(load(f, r) && decode(std::move(r), m));
  } else {
    std::string dots = "...";  // CAF asks for a text only in its own logs
    return compat::result<Inspector>(compat::prints(f) ? compat::apply(f, dots)
                                                       : save(f, encode(m)));
  }
}

}  // namespace wire

// CAF finds these by the namespace of the message.
template <class Inspector, class T>
requires between_nodes<T> compat::inspected<Inspector> inspect(Inspector& f, T& m) {
  return wire::apply(f, m);
}

namespace core {
template <class Inspector, class T>
requires between_nodes<T> compat::inspected<Inspector> inspect(Inspector& f, T& m) {
  return wire::apply(f, m);
}
}  // namespace core

namespace wire::probe {
// The call is ambiguous beside any `inspect` for `T`, so no body is instantiated.
void inspect(const caf::serializer&& f, ...);
template <class T>
concept lacks_inspect = requires(const caf::serializer& f, T& x) {
  inspect(std::move(f), x);
};
}  // namespace wire::probe

// CAF's serializers skip the messages of this namespace that have no form for them.
template <wire::probe::lacks_inspect T>
void stays_in_process(const T&);

}  // namespace troupe

template <class T>
requires requires(const T& message) { stays_in_process(message); }
struct caf::allowed_unsafe_message_type<T> : std::true_type {};
