// The bytes of log_storage::note_committed, the same in both engines (FORMAT.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "proto/ids.h"

namespace troupe::storage {

inline constexpr size_t commit_note_size = 32;

std::string encode_commit_note(uint64_t incarnation, log_index committed);
// 0 for bytes that are missing, corrupt or of other data.
log_index decode_commit_note(uint64_t incarnation, std::string_view bytes);

}  // namespace troupe::storage
