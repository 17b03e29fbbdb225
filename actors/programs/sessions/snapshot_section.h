// A section in front of a snapshot: 8 bytes that name it, its length, and its bytes. A machine that
// wraps another one keeps its own state there.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "../../machine.h"

namespace troupe {

// Returns a source that yields the section and then `rest`, which may be null.
std::unique_ptr<snapshot_source> with_section(std::string_view name, std::string bytes,
                                              std::unique_ptr<snapshot_source> rest);

// Bytes that are made in small steps, between which the state may change. An empty piece ends them.
using byte_pieces = std::function<std::string()>;
struct section_content {
  uint64_t size = 0;  // of all pieces
  byte_pieces next;
};
std::unique_ptr<snapshot_source> with_section(std::string_view name, section_content content,
                                              std::unique_ptr<snapshot_source> rest);

// Takes sections from the front of `from`. As a snapshot_source, it yields what follows them.
class section_reader final : public snapshot_source {
 public:
  explicit section_reader(snapshot_source& from) : from_(from) {}

  // Returns the bytes of the next section, or nullopt if the snapshot does not continue with a
  // section of this name.
  absl::StatusOr<std::optional<std::string>> take(std::string_view name);
  absl::StatusOr<std::string> take_rest();

  absl::StatusOr<std::string> next() override;
  log_index last() const override { return from_.last(); }

 private:
  absl::Status fill(uint64_t size);

  snapshot_source& from_;
  std::string buffer_;
  bool ended_ = false;
};

}  // namespace troupe
