#include "actors/network/transport/envelope.h"

#include <cstring>

#include <xxhash.h>

namespace troupe {
namespace {

constexpr size_t checksum_bytes = sizeof(uint64_t),
                 prefix_bytes = checksum_bytes + sizeof(uint32_t);

uint64_t checksum_of_envelope(std::string_view bytes) {
  bytes.remove_prefix(checksum_bytes);
  return XXH3_64bits(bytes.data(), bytes.size());
}

}  // namespace

std::string pack(const proto::Envelope& head, const wire::parts& body) {
  frames all;
  all.add(head.SerializeAsString());
  all.add(body.header);
  for (const auto* payload : body.payloads) all.add(*payload);
  auto bytes = std::string(prefix_bytes, 0) + all.bytes();
  const uint32_t count = all.size();
  std::memcpy(&bytes[checksum_bytes], &count, sizeof count);
  const uint64_t checksum = checksum_of_envelope(bytes);
  std::memcpy(bytes.data(), &checksum, sizeof checksum);
  return bytes;
}

std::optional<envelope> unpack(std::string_view bytes) {
  if (bytes.size() < prefix_bytes) return std::nullopt;
  uint64_t checksum = 0;
  uint32_t count = 0;
  std::memcpy(&checksum, bytes.data(), sizeof checksum);
  std::memcpy(&count, &bytes[checksum_bytes], sizeof count);
  if (checksum != checksum_of_envelope(bytes) || count < 2 || count > 2 + wire::max_payloads ||
      !frames_view::well_formed(bytes.substr(prefix_bytes), count))
    return std::nullopt;
  const frames_view all(bytes.substr(prefix_bytes), count);
  auto next = all.begin();
  envelope e;
  if (!e.head.ParseFromString(std::string(*next++))) return std::nullopt;
  e.body.header = *next++;
  for (; next != all.end(); ++next) e.body.payloads.emplace_back(*next);
  return e;
}

}  // namespace troupe
