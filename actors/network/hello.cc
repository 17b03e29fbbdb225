#include "actors/network/hello.h"

#include "troupe/proto/wire.pb.h"

namespace troupe {

std::string encode(const hello& h) {
  proto::Hello p;
  p.set_from(h.from.value);
  p.set_to(h.to.value);
  p.set_refusal(h.refusal);
  p.set_is_client(h.is_client);
  p.set_strand(h.strand);
  return p.SerializeAsString();
}

std::optional<hello> decode_hello(const std::string& bytes) {
  proto::Hello p;
  if (!p.ParseFromString(bytes)) return std::nullopt;
  return hello{node_id(p.from()), node_id(p.to()), p.refusal(), p.is_client(), p.strand()};
}

}  // namespace troupe
