// A number that both engines keep beside their log, in the same bytes (FORMAT.md).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::storage {

// The value is the magic number of the note.
enum class note_kind : uint64_t {
  committed = 0x4f43'4550'554f'5254,  // "TROUPECO": log_storage::committed()
  lease = 0x454c'4550'554f'5254,      // "TROUPELE": log_storage::saved_lease(), in nanoseconds
};

inline constexpr size_t note_size = 32;

std::string encode_note(note_kind kind, uint64_t incarnation, uint64_t number);
// 0 for bytes that are missing, corrupt or of other data.
uint64_t decode_note(note_kind kind, uint64_t incarnation, std::string_view bytes);

}  // namespace troupe::storage
