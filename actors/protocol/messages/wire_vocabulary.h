// Helpers for encoding and decoding messages. Only the wire's own files include this one.
#pragma once

#include <optional>

#include "actors/core/time_offset.h"
#include "actors/protocol/messages/errors.h"
#include "actors/protocol/messages/wire.h"
#include "troupe/proto/wire.pb.h"

namespace troupe::wire {

inline void put(const leader_id& id, proto::LeaderId* out) {
  out->set_term(id.in.value);
  out->set_node(id.node.value);
}
inline void put(const log_id& id, proto::LogId* out) {
  put(id.leader, out->mutable_leader());
  out->set_index(id.index.value);
}
inline void put(const vote& v, proto::Vote* out) {
  put(v.leader, out->mutable_leader());
  out->set_committed(v.committed);
}
inline void put(const core::session& s, proto::Session* out) {
  put(s.leader, out->mutable_vote());
  put(s.membership, out->mutable_membership());
  out->set_stream(s.stream);
}

inline void put(const core::version_offer& v, proto::VersionOffer* out) {
  out->set_oldest(v.supported.oldest.value);
  out->set_newest(v.supported.newest.value);
  out->set_on_order(v.on_order);
  out->set_format(v.format);
  out->set_cluster_version(cluster_version_number(v.cluster));
}

inline void put(const trace_context& t, proto::TraceContext* out) {
  out->set_trace_high(t.trace_high);
  out->set_trace_low(t.trace_low);
  out->set_span(t.span);
}

inline trace_context get(const proto::TraceContext& in) {
  trace_context t{in.trace_high(), in.trace_low(), in.span()};
  t.sampled = t.exists();
  return t;
}
inline cluster_version version_of(uint32_t number) {
  return static_cast<cluster_version>(std::min<uint32_t>(number, UINT16_MAX));
}
inline core::version_offer get(const proto::VersionOffer& in) {
  return {{in.oldest(), in.newest()}, in.on_order(), in.format(), version_of(in.cluster_version())};
}
inline leader_id get(const proto::LeaderId& in) { return {term(in.term()), node_id(in.node())}; }
inline log_id get(const proto::LogId& in) { return {get(in.leader()), log_index(in.index())}; }
inline vote get(const proto::Vote& in) { return {get(in.leader()), in.committed()}; }
inline core::session get(const proto::Session& in) {
  return {get(in.vote()), get(in.membership()), in.stream()};
}

inline parts only(const google::protobuf::MessageLite& header) {
  return {header.SerializeAsString(), {}};
}

// The header of a message that has exactly `payloads` payloads.
template <class Header>
bool parse(const received& bytes, size_t payloads, Header& header) {
  return bytes.payloads.size() == payloads && header.ParseFromString(bytes.header);
}

// Defines encode and decode of a message that has no payload, by its `put` and `get`. If a header
// can be invalid, `get` returns an optional.
#define TROUPE_HEADER_ONLY(Message, Header)       \
  template <>                                     \
  parts encode(const Message& m) {                \
    Header header;                                \
    put(m, &header);                              \
    return only(header);                          \
  }                                               \
  template <>                                     \
  bool decode(received bytes, Message& m) {       \
    Header header;                                \
    if (!parse(bytes, 0, header)) return false;   \
    std::optional<Message> decoded = get(header); \
    if (decoded) m = *std::move(decoded);         \
    return decoded.has_value();                   \
  }

// How long a request waits at another node: sent in milliseconds, a day at most.
inline constexpr std::chrono::milliseconds longest_patience = std::chrono::hours(24);

inline uint64_t ms_of(duration patience) {
  const auto ms = std::min<duration>(patience, longest_patience);
  return static_cast<uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(ms).count());
}
inline duration of_ms(uint64_t patience) {
  return std::chrono::milliseconds(
      std::min(patience, static_cast<uint64_t>(longest_patience.count())));
}

inline std::chrono::seconds offset_of(uint64_t seconds) {
  return std::chrono::seconds(std::min<uint64_t>(seconds, core::max_time_offset.count()));
}

// A later version may know more codes. This one takes them as "outcome unknown".
inline raft_errc code_of(uint32_t number) {
  return number > static_cast<uint32_t>(last_raft_errc) ? raft_errc::outcome_unknown
                                                        : static_cast<raft_errc>(number);
}

}  // namespace troupe::wire
