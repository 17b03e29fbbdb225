// The file of --users, which says who may do what at the Redis port.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/node/gateway/access/access.h"

namespace troupe::tools {

// Any thread.
class users_file : public std::enable_shared_from_this<users_file> {
 public:
  using told = std::function<void(const absl::Status&)>;

  // An error names the file, and the line that is wrong.
  static absl::StatusOr<std::shared_ptr<users_file>> open(const std::string& path);

  // Reads the file again and calls `tell`, in a thread of its own because the disk may hang. All
  // who ask while it reads wait for one more reading. After an error, which goes to the log too,
  // only the users that the file still has unchanged stay in force.
  void reload(told tell);

  const redis::current_users& users() const { return users_; }

 private:
  users_file(std::string path, std::shared_ptr<const redis::users> first)
      : path_(std::move(path)), users_(std::move(first)) {}

  void serve();
  absl::Status read_again();

  const std::string path_;
  redis::current_users users_;
  std::mutex mutex_;  // guards the next two
  std::vector<told> waiting_;
  bool reading_ = false;
};

// Whether a client is served without a login. Null stands for a node without the file.
bool needs_no_password(const users_file* file);

}  // namespace troupe::tools
