// Which cluster of managed hosts this host belongs to. Thread safe.
//
// What answers at the address of a host may be a new, restored or recovered cluster by now, with
// groups of the same names. So a request names the sender's cluster, and the receiver's router
// refuses it if that is another one.
#pragma once

#include <atomic>
#include <cstdint>

namespace troupe {

class cluster_identity {
 public:
  // A host that is not managed never has an id.
  cluster_identity(bool is_managed, uint64_t stored_id)
      : is_managed_(is_managed), id_(is_managed ? stored_id : 0) {}

  // As in proto::ClusterMap; 0 while it is not known.
  uint64_t cluster_map_id() const { return id_; }

  bool is_foreign(uint64_t other) const { return other != 0 && id_ != 0 && other != id_; }

  // A managed host belongs to the first cluster that it hears of. False if that is another one.
  bool adopt(uint64_t other) {
    if (uint64_t unknown = 0; is_managed_) id_.compare_exchange_strong(unknown, other);
    return !is_foreign(other);
  }

 private:
  const bool is_managed_;
  std::atomic<uint64_t> id_;
};

}  // namespace troupe
