// The links by which a process without a node reaches members and hosts: one to each address,
// whatever number of handles use it.
#pragma once

#include <atomic>
#include <memory>
#include <mutex>
#include <string>

#include "absl/status/statusor.h"
#include "actors/hosts/client/shared_objects.h"
#include "actors/member.h"

namespace troupe {

// Thread safe.
class link_pool {
 public:
  // It connects in the background, and is closed when nobody holds it any more.
  class link {
   public:
    link(const link_pool& of, const std::string& address, bool reconnects);
    ~link();
    link(const link&) = delete;
    link& operator=(const link&) = delete;

    const peer_actor& actor() const { return actor_; }
    // Why there is no connection; empty if there is one, or no attempt has ended yet.
    std::string failure() const;
    bool has_exited() const { return attempt_->has_exited; }

   private:
    struct last_attempt {
      std::mutex mutex;
      std::string failure;
      std::atomic<bool> has_exited = false;
    };

    const std::shared_ptr<last_attempt> attempt_ = std::make_shared<last_attempt>();
    peer_actor actor_;
  };

  // The pool of this system with these certificates and this network.
  static absl::StatusOr<std::shared_ptr<link_pool>> of(caf::actor_system& system,
                                                       const tls_files& tls,
                                                       const std::string& tls_name,
                                                       const network_options& network);

  link_pool(caf::actor_system& system, security how, network_options network);
  ~link_pool();
  link_pool(const link_pool&) = delete;
  link_pool& operator=(const link_pool&) = delete;

  // One that never `reconnects` exits with its connection, so it always leads to the same process.
  std::shared_ptr<link> open(const std::string& address, bool reconnects = true);
  const network_options& network() const { return network_; }
  // It exits with the pool, with the system, and if a link fails.
  const caf::actor& owner() const { return owner_; }

 private:
  const security security_;
  const network_options network_;
  const caf::actor owner_;
  shared_objects<std::pair<std::string, bool>, link> links_;
};

}  // namespace troupe
