// SYNC: sends one client at a time the whole state as an RDB file, and closes its connection. That
// is what `redis-cli --rdb` needs; no stream of changes follows.
#pragma once

#include <fstream>
#include <functional>
#include <future>
#include <memory>

#include "absl/status/statusor.h"
#include "tools/node/gateway/client.h"

namespace troupe::tools {

class rdb_transfer {
 public:
  // Writes the file in another thread, and opens it.
  using exporter = std::function<std::future<absl::StatusOr<std::ifstream>>()>;

  explicit rdb_transfer(exporter e) : export_(std::move(e)) {}

  void begin(std::shared_ptr<client> who, redis::ticket id);
  // Every second or so.
  void on_tick();
  // Call it when the client's socket may have taken something.
  void go_on();

 private:
  void end(std::string_view reply);

  const exporter export_;
  std::shared_ptr<client> who_;  // null: there is no transfer
  redis::ticket id_ = 0;
  std::future<absl::StatusOr<std::ifstream>> written_;
  std::ifstream file_;
  int idle_ticks_ = 0;  // since the client took a piece
};

}  // namespace troupe::tools
