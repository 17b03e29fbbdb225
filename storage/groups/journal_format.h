// The bytes of the journal. FORMAT.md is the reference; only this file and its .cc know the layout.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <absl/functional/function_ref.h>
#include <absl/status/status.h>
#include <absl/status/statusor.h>

#include "proto/ids.h"

namespace troupe::storage {

// What the header of a journal says. It never changes. The file contains it as it is.
struct journal_header {
  static constexpr uint64_t size = 56;
  static constexpr uint64_t second_copy = 4096;
  // Probes write here; nothing reads it.
  static constexpr uint64_t scratch = 8192;
  static constexpr uint64_t ring = 12288;

  node_id host;
  // Seeds the checksums of blocks. Clients do not know it, so a command cannot pose as a block.
  uint64_t salt = 0;
  uint64_t page = 0;
  uint64_t pages = 0;

  uint64_t capacity() const { return page * pages; }
  // The bytes of the ring that one copy of a block takes, and that both take.
  uint64_t copy_size(uint64_t payload) const;
  uint64_t block_size(uint64_t payload) const { return 2 * copy_size(payload); }
};

std::string encode_journal_header(const journal_header& header);
// kDataLoss when it is corrupt, kUnimplemented when it has an unknown version.
absl::StatusOr<journal_header> decode_journal_header(std::string_view bytes);

// Begins each of the two copies of a block. The file contains it as it is.
struct block_header {
  static constexpr uint64_t size = 56;

  uint64_t sequence = 0;
  uint64_t oldest = 0;    // recovery needs the blocks from this sequence on
  uint64_t length = 0;    // of the payload
  uint64_t checksum = 0;  // of the payload
};

struct block_copy {
  block_header header;
  uint64_t number = 0;  // 0 or 1
};

uint64_t payload_checksum(uint64_t salt, std::string_view payload);
// Appends one copy of a block, padded to whole pages.
void encode_block(const journal_header& journal, const block_copy& copy, std::string_view payload,
                  std::string& to);
// The header at the start of `bytes`, if there is an intact one.
std::optional<block_copy> decode_block_header(uint64_t salt, std::string_view bytes);

// The payload of a block is a sequence of these.
struct journal_record {
  enum class kind : uint16_t {
    write = 1,
    truncate = 2,  // to `offset`
    voids = 3,     // earlier records of this path, and of all below it, do not count
  };

  kind what = kind::write;
  std::string_view path;
  uint64_t offset = 0;
  std::string_view bytes;

  uint64_t size() const;
};

void encode_record(const journal_record& record, std::string& to);
// kUnimplemented when a record has an unknown kind, kDataLoss when one is incomplete.
absl::Status decode_records(std::string_view payload,
                            absl::FunctionRef<void(const journal_record&)> visit);

}  // namespace troupe::storage
