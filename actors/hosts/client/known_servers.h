// The members or hosts of one cluster, as a client process knows them. An actor asks one of them
// each second for the others, so the client follows them when they are replaced.
//
// An address may belong to another cluster by now. So once the cluster has named its nodes, an
// address gets requests only after one of them has answered there, and only over that connection.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "actors/hosts/client/address_book.h"
#include "actors/hosts/client/link_pool.h"

namespace troupe {

// Thread safe.
class known_servers : public std::enable_shared_from_this<known_servers> {
 public:
  // How it learns addresses.
  enum class source : uint8_t { none, members, hosts };

  // All handles with the same arguments share one.
  static std::shared_ptr<known_servers> of(const std::shared_ptr<link_pool>& pool,
                                           const std::vector<std::string>& given, source from);

  known_servers(std::shared_ptr<link_pool> pool, std::vector<std::string> given, source from);
  ~known_servers();
  known_servers(const known_servers&) = delete;
  known_servers& operator=(const known_servers&) = delete;

  // For a server_rotation. `group` may be empty. The function also makes this object ask soon,
  // and does not keep it alive.
  std::function<std::vector<peer_actor>()> finder(const std::string& group);
  // Why each address has no connection, for people. Each part begins with "; ".
  std::string failures() const;

  // -- for its actor --

  // Those that have not answered yet, and one of the others in turn.
  std::vector<peer_actor> next_to_ask(instant now);
  // Returns whether there is a new link.
  bool on_answer(const peer_actor& from, address_report report, instant now);

 private:
  struct server {
    std::string address;
    std::shared_ptr<link_pool::link> link;
    bool has_answered = false;
  };

  bool update_links();
  std::vector<peer_actor> usable_servers() const;

  const std::shared_ptr<link_pool> pool_;
  const bool learns_;
  caf::actor discovery_;  // null unless it learns
  mutable std::mutex mutex_;
  address_book book_;
  std::vector<server> servers_;
  size_t next_ = 0;  // of `servers_`: the one to ask
};

}  // namespace troupe
