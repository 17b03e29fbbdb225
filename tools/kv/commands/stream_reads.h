// The words of XREAD and XREADGROUP.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "tools/kv/engine/call.h"
#include "tools/kv/types/stream_id.h"

namespace troupe::kv {

struct stream_read {
  struct source {
    std::string_view key;
    size_t id_at = 0;  // the position of its id among the words
    // `$` is the last id that the stream has now. Nothing: `>`, what the group has not read.
    std::optional<stream_id> after;
  };

  std::vector<source> sources;
  uint64_t most = UINT64_MAX;       // entries of each stream
  std::optional<int64_t> block_ms;  // 0: without an end
  size_t group_at = 0;              // the position of the group, before the consumer; 0: XREAD
  bool needs_ack = true;
};

// It also checks the types of the keys, and that they have the group. Nothing: the reply is an
// error. It changes no data.
std::optional<stream_read> read_stream_words(call& c);

}  // namespace troupe::kv
