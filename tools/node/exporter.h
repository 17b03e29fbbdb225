// Makes RDB files for SYNC (gateway/rdb_transfer.h): a new snapshot, converted in DATA_DIR/export.
#pragma once

#include <atomic>
#include <fstream>
#include <future>
#include <memory>
#include <string>
#include <thread>

#include "absl/status/statusor.h"
#include "actors/raft.h"
#include "tools/node/kv/engine/quotas.h"

namespace troupe::tools {

class exporter {
 public:
  // Removes what a crash has left.
  exporter(raft node, std::string data_dir, std::shared_ptr<const kv::memory_gauge> gauge);
  // Stop the node first, or this waits for its snapshot.
  ~exporter() { stop_ = true; }
  exporter(const exporter&) = delete;
  exporter& operator=(const exporter&) = delete;

  // The one before must be complete.
  std::future<absl::StatusOr<std::ifstream>> begin();

 private:
  absl::StatusOr<std::ifstream> write();
  void tidy_up() const;

  raft node_;
  const std::string data_dir_, scratch_;
  const std::shared_ptr<const kv::memory_gauge> gauge_;
  std::atomic<bool> stop_ = false;
  std::jthread thread_;
};

}  // namespace troupe::tools
