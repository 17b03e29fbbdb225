#include "storage/commit_note.h"

#include <array>
#include <cstring>

#include <xxhash.h>

namespace troupe::storage {

std::string encode_commit_note(uint64_t incarnation, log_index committed) {
  constexpr uint64_t note_magic = 0x4f43'4550'554f'5254;  // "TROUPECO"
  std::array<uint64_t, 4> words{note_magic, incarnation, committed.value, 0};
  words.back() = XXH3_64bits(words.data(), commit_note_size - sizeof(uint64_t));
  return {reinterpret_cast<const char*>(words.data()), commit_note_size};
}

log_index decode_commit_note(uint64_t incarnation, std::string_view bytes) {
  if (bytes.size() != commit_note_size) return {};
  log_index committed;
  std::memcpy(&committed.value, &bytes[2 * sizeof(uint64_t)], sizeof(uint64_t));
  return bytes == encode_commit_note(incarnation, committed) ? committed : log_index();
}

}  // namespace troupe::storage
