#include "storage/groups/journal_format.h"

#include <absl/strings/str_cat.h>

#include "storage/raw_bytes.h"

namespace troupe::storage {
namespace {

constexpr uint64_t journal_magic = 0x4f4a'4550'554f'5254;  // "TROUPEJO"
constexpr uint64_t block_magic = 0x424a'4550'554f'5254;    // "TROUPEJB"
constexpr uint32_t journal_version = 1;

struct raw_journal {
  uint64_t magic = 0;
  uint32_t version = 0;
  uint32_t flags = 0;  // none yet
  journal_header header;
  uint64_t checksum = 0;
};
static_assert(sizeof(raw_journal) == journal_header::size);

struct raw_block {
  uint64_t magic = 0;
  uint64_t copy = 0;
  block_header header;
  uint64_t checksum = 0;
};
static_assert(sizeof(raw_block) == block_header::size);

struct raw_record {
  journal_record::kind what;
  uint16_t path_length;
  uint32_t length;
  uint64_t offset;
};
static_assert(sizeof(raw_record) == 16);

}  // namespace

uint64_t journal_header::copy_size(uint64_t payload) const {
  return (block_header::size + payload + page - 1) / page * page;
}

std::string encode_journal_header(const journal_header& header) {
  const raw_journal raw{journal_magic, journal_version, 0, header};
  return std::string(bytes_of(with_checksum(raw)));
}

absl::StatusOr<journal_header> decode_journal_header(std::string_view bytes) {
  const auto raw = raw_from<raw_journal>(bytes);
  if (!is_intact(raw, journal_magic)) return absl::DataLossError("the header is corrupt");
  if (raw.version != journal_version || raw.flags != 0)
    return absl::UnimplementedError(absl::StrCat("unknown version ", raw.version, " (flags ",
                                                 raw.flags, "): a newer Troupe wrote it"));
  return raw.header;
}

uint64_t payload_checksum(uint64_t salt, std::string_view payload) {
  return XXH3_64bits_withSeed(payload.data(), payload.size(), salt);
}

void encode_block(const journal_header& journal, const block_copy& copy, std::string_view payload,
                  std::string& to) {
  const raw_block raw{block_magic, copy.number, copy.header};
  const uint64_t end = to.size() + journal.copy_size(payload.size());
  to.append(bytes_of(with_checksum(raw, journal.salt))).append(payload).resize(end);
}

std::optional<block_copy> decode_block_header(uint64_t salt, std::string_view bytes) {
  const auto raw = raw_from<raw_block>(bytes);
  if (!is_intact(raw, block_magic, salt)) return std::nullopt;
  return block_copy{raw.header, raw.copy};
}

uint64_t journal_record::size() const { return sizeof(raw_record) + path.size() + bytes.size(); }

void encode_record(const journal_record& record, std::string& to) {
  const raw_record raw{record.what, static_cast<uint16_t>(record.path.size()),
                       static_cast<uint32_t>(record.bytes.size()), record.offset};
  to.append(bytes_of(raw)).append(record.path).append(record.bytes);
}

absl::Status decode_records(std::string_view payload,
                            absl::FunctionRef<void(const journal_record&)> visit) {
  while (!payload.empty()) {
    const auto raw = raw_from<raw_record>(payload);
    if (payload.size() < sizeof raw + raw.path_length + raw.length)
      return absl::DataLossError("a record is incomplete");
    if (raw.what < journal_record::kind::write || raw.what > journal_record::kind::voids)
      return absl::UnimplementedError("a record has an unknown kind: a newer Troupe wrote it");
    const journal_record record{raw.what, payload.substr(sizeof raw, raw.path_length), raw.offset,
                                payload.substr(sizeof raw + raw.path_length, raw.length)};
    visit(record);
    payload.remove_prefix(record.size());
  }
  return absl::OkStatus();
}

}  // namespace troupe::storage
