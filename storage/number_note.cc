#include "storage/number_note.h"

#include <array>
#include <cstring>

#include <xxhash.h>

namespace troupe::storage {

std::string encode_note(note_kind kind, uint64_t incarnation, uint64_t number) {
  std::array<uint64_t, 4> words{static_cast<uint64_t>(kind), incarnation, number, 0};
  words.back() = XXH3_64bits(words.data(), note_size - sizeof(uint64_t));
  return {reinterpret_cast<const char*>(words.data()), note_size};
}

uint64_t decode_note(note_kind kind, uint64_t incarnation, std::string_view bytes) {
  if (bytes.size() != note_size) return 0;
  uint64_t number = 0;
  std::memcpy(&number, &bytes[2 * sizeof(uint64_t)], sizeof number);
  return bytes == encode_note(kind, incarnation, number) ? number : 0;
}

}  // namespace troupe::storage
