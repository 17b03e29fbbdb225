// Writes, and the reads between them, as one entry of the log: each read sees the writes before it
// and none behind, and one round does for all.
//
// Nobody knows before how long the replies are. So the machine stops at the first command whose
// reply does not fit, and the session sends the rest again.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "proto/frames.h"

namespace troupe::redis {

// `most`: bytes of replies, at least kv::max_old_value_bytes.
std::string encode_pipeline(frames_view commands, size_t most);
// The replies to the commands that happened. Nothing: `result` is not that of a pipeline.
std::optional<frames_view> replies_of_pipeline(std::string_view result);

}  // namespace troupe::redis
