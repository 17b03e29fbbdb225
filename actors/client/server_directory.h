// The members or hosts of one cluster, as a client process knows them. An actor asks one of them
// each second for the others, so the client follows them when they are replaced.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "actors/client/address_book.h"
#include "actors/client/link_pool.h"

namespace troupe {

// Thread safe.
class server_directory : public std::enable_shared_from_this<server_directory> {
 public:
  // How it learns addresses.
  enum class source : uint8_t { none, members, hosts };

  // All handles with the same arguments share one.
  static std::shared_ptr<server_directory> of(const std::shared_ptr<link_pool>& pool,
                                              const std::vector<std::string>& given, source from);

  server_directory(std::shared_ptr<link_pool> pool, std::vector<std::string> given);
  ~server_directory();
  server_directory(const server_directory&) = delete;
  server_directory& operator=(const server_directory&) = delete;

  // Never empty.
  std::vector<peer_actor> servers() const;
  // For a server_rotation. `group` may be empty. The function also makes the directory ask soon,
  // and does not keep it.
  std::function<std::vector<peer_actor>()> finder(const std::string& group);
  // Why each address has no connection, for people. Each part begins with "; ".
  std::string failures() const;

  // -- for its actor --
  void on_answer(std::vector<std::string> named, instant now);
  void on_failure(instant now);

 private:
  void update_links();

  const std::shared_ptr<link_pool> pool_;
  caf::actor discovery_;  // null: it learns nothing
  mutable std::mutex mutex_;
  address_book book_;
  std::vector<std::pair<std::string, std::shared_ptr<link_pool::link>>> links_;
};

}  // namespace troupe
