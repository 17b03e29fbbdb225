// Which cluster of managed hosts this host belongs to. Thread safe.
//
// What answers at the address of a host may be a new, restored or recovered cluster by now, with
// groups of the same names. So a request names the sender's cluster, and the receiver's router
// refuses it if that is another one.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "proto/ids.h"
#include "troupe/proto/host.pb.h"

namespace troupe {

class cluster_identity {
 public:
  struct options {
    bool is_managed = false;  // otherwise the host never has an id
    uint64_t stored_id = 0;
    std::map<node_id, std::string> named = {};  // by its operator, in `cluster`
    // It has run without management, so an operator has chosen the members of its groups, too.
    bool opts_in = false;
  };

  explicit cluster_identity(options o)
      : options_(std::move(o)), id_(options_.is_managed ? options_.stored_id : 0) {}

  // As in proto::ClusterMap; 0 while it is not known.
  uint64_t cluster_map_id() const { return id_; }
  bool is_foreign(uint64_t other) const {
    return options_.is_managed && other != 0 && other != id_;
  }
  bool is_named(node_id host, const std::string& address) const {
    return options_.named.contains(host) && options_.named.at(host) == address;
  }
  bool opts_in() const { return options_.opts_in; }

  // Does nothing if the host has an id already.
  void adopt(uint64_t id) {
    if (uint64_t unknown = 0; options_.is_managed) id_.compare_exchange_strong(unknown, id);
  }

  // A host that nobody has named has dialled this one, which has no id. Returns whether it is the
  // first.
  bool note_stranger(const std::string& who) {
    const std::lock_guard lock(mutex_);
    return std::exchange(stranger_, who).empty();
  }
  // Empty if there has been none.
  std::string stranger() const {
    const std::lock_guard lock(mutex_);
    return stranger_;
  }

  void set_standing(proto::Standing standing) {
    const std::lock_guard lock(mutex_);
    standing_ = std::move(standing);
  }
  // Nothing unless the host has `join`.
  std::optional<proto::Standing> standing() const {
    const std::lock_guard lock(mutex_);
    return standing_;
  }

 private:
  const options options_;
  std::atomic<uint64_t> id_;
  mutable std::mutex mutex_;
  std::string stranger_;
  std::optional<proto::Standing> standing_;
};

}  // namespace troupe
