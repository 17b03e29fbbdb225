// Reads a snapshot from a pipe or a node.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "storage/snapshots/snapshot_file.h"

namespace troupe::storage {

// Gives the next bytes of a stream; none at its end.
using stream_pieces = std::function<absl::StatusOr<std::string>()>;

// `name` stands for the stream in errors, which are as of snapshot_reader::open.
absl::StatusOr<std::unique_ptr<snapshot_reader>> open_snapshot_stream(const std::string& name,
                                                                      stream_pieces next);

}  // namespace troupe::storage
