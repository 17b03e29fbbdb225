#include "storage/durable/segment_format.h"

#include <charconv>

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>
#include <xxhash.h>

#include "storage/env/errors.h"
#include "storage/raw_bytes.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr uint64_t header_magic = 0x474c'4550'554f'5254;  // "TROUPELG"
constexpr uint32_t format_version = 1;
constexpr uint32_t flag_starts_log = 1;

struct header_bytes {
  uint64_t magic;
  uint32_t version;
  uint32_t flags;
  node_id node;
  uint64_t incarnation;
  uint64_t sequence;
  log_tail previous;
  uint64_t is_reused;  // no flag, since versions before 0.5.0 would refuse that
  uint64_t checksum;   // XXH3-64 of all bytes before it
};
static_assert(sizeof(header_bytes) == 88);

struct mark_bytes {
  uint64_t checksum;  // XXH3-64, seeded, of all bytes after it
  uint32_t length;
  uint32_t zero;
  uint64_t offset;
  log_tail tail;
  uint64_t sequence;  // not in the file
};
static_assert(offsetof(mark_bytes, sequence) == mark::size && mark::size < batch::header_size);

uint64_t checksum_of(const mark_bytes& m, uint64_t incarnation) {
  return XXH3_64bits_withSeed(&m.length, sizeof m - offsetof(mark_bytes, length), incarnation);
}

constexpr std::string_view suffix = ".segment";
constexpr size_t digits = 20;

}  // namespace

std::string encode_header(const segment_header& header) {
  const uint32_t flags = header.starts_log ? flag_starts_log : 0;
  const header_bytes h{header_magic,       format_version,  flags,           header.node,
                       header.incarnation, header.sequence, header.previous, header.is_reused};
  std::string bytes(bytes_of(with_checksum(h)));
  bytes.resize(segment_header::block_size);
  return bytes;
}

absl::StatusOr<segment_header> decode_header(std::string_view bytes) {
  const auto h = raw_from<header_bytes>(bytes);
  if (bytes.size() < sizeof h) return absl::DataLossError("segment header is cut off");
  if (!is_intact(h, header_magic)) return absl::DataLossError("segment header is corrupt");
  if (h.version != format_version || (h.flags & ~flag_starts_log) != 0)
    return absl::UnimplementedError(absl::StrCat("segment of unknown version ", h.version,
                                                 " (flags ", h.flags,
                                                 "): a newer Troupe wrote it"));
  const bool starts_log = (h.flags & flag_starts_log) != 0;
  return segment_header{h.node,     h.incarnation, h.sequence,
                        h.previous, starts_log,    h.is_reused != 0};
}

absl::StatusOr<segment_header> decode_header(const file_content& content) {
  if (!content.is_readable(0, sizeof(header_bytes)))
    return unreadable_error("the segment header cannot be read");
  return decode_header(content.from(0));
}

std::string encode_mark(const segment_header& segment, const mark& m) {
  mark_bytes b{
      .length = mark::size, .offset = m.offset, .tail = m.tail, .sequence = segment.sequence};
  b.checksum = checksum_of(b, segment.incarnation);
  return std::string(bytes_of(b).substr(0, mark::size));
}

std::optional<mark> decode_mark(const segment_header& segment, uint64_t offset,
                                std::string_view bytes) {
  if (bytes.size() < mark::size) return std::nullopt;
  auto b = raw_from<mark_bytes>({bytes.data(), mark::size});
  b.sequence = segment.sequence;
  if (b.length != mark::size || b.offset != offset ||
      b.checksum != checksum_of(b, segment.incarnation))
    return std::nullopt;
  return mark{offset, b.tail};
}

std::optional<mark> find_mark(const segment_header& segment, const file_piece& piece) {
  for (uint64_t at = 0; at + mark::size <= piece.bytes.size(); ++at)
    if (const auto found = decode_mark(segment, piece.offset + at, piece.bytes.substr(at)))
      return found;
  return std::nullopt;
}

std::optional<mark> find_mark(const segment_header& segment, const file_content& content,
                              uint64_t from) {
  for (const auto& piece : content.pieces_from(from))
    if (const auto found = find_mark(segment, piece)) return found;
  return std::nullopt;
}

std::string segment_name(uint64_t sequence) {
  return absl::StrCat(absl::Dec(sequence, absl::kZeroPad20), std::string(suffix));
}

std::optional<uint64_t> parse_segment_name(std::string_view name) {
  if (name.size() != digits + suffix.size() || name.substr(digits) != suffix) return std::nullopt;
  uint64_t sequence = 0;
  const auto [end, error] = std::from_chars(name.data(), name.data() + digits, sequence);
  if (error != std::errc() || end != name.data() + digits) return std::nullopt;
  return sequence;
}

std::string segment_path(const std::string& dir, uint64_t sequence) {
  return dir + "/" + segment_name(sequence);
}

absl::StatusOr<std::vector<uint64_t>> list_segments(env& files, const std::string& dir) {
  TROUPE_TRY_LET(const auto names, files.list(dir));
  std::vector<uint64_t> sequences;
  for (const auto& name : names)
    if (const auto sequence = parse_segment_name(name)) sequences.push_back(*sequence);
  return sequences;
}

}  // namespace troupe::storage
