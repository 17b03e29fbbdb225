// Writes many commands to the cluster, in order and each once, also when leaders change or the
// node that ctl asked is lost. A batch is a transaction in a session
// (tools/node/kv/format/entry.h).
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/ctl/common/command.h"

namespace troupe::tools {

class bulk_writer {
 public:
  // `known` is the status of the connected node.
  bulk_writer(session& s, const status& known);

  // Comes first, and writes no data.
  absl::Status open();
  // `command` is an encoded write with a short reply. An error, also a reply that is one, is final:
  // then any part of the commands may have happened.
  absl::Status add(std::string command);
  absl::Status flush();

 private:
  absl::Status write_batch(std::span<const std::string> commands);
  absl::StatusOr<std::string> reply_to(const std::string& entry);
  void ask_another_member();

  session& session_;
  std::vector<std::string> addresses_;  // of all members; the first is tried next
  std::optional<remote_node> other_;    // in place of the session's node
  std::string id_;
  uint64_t sequence_ = 0;
  std::vector<std::string> batch_;
  size_t batch_bytes_ = 0;
};

}  // namespace troupe::tools
