#include "storage/rocksdb/rocksdb_records.h"

#include <absl/strings/str_cat.h>

#include "storage/raw_bytes.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr uint64_t state_magic = 0x5453'4550'554f'5254;  // "TROUPEST"
constexpr uint32_t format_version = 1;
constexpr uint32_t committed_flag = 1;
constexpr uint32_t joined_flag = 2;
constexpr std::string_view batch_prefix = "batch";

struct state_bytes {
  uint64_t magic;
  uint32_t version;
  uint32_t flags;
  identity owner;
  uint64_t number;
  leader_id voted;
  log_tail purged;
  uint64_t shortened;
  uint64_t checksum;  // XXH3-64 of all bytes before it
};
static_assert(sizeof(state_bytes) == 104);

}  // namespace

std::string encode(const state_record& s) {
  const uint32_t flags = (s.voted.committed ? committed_flag : 0) | (s.joined ? joined_flag : 0);
  const state_bytes b{state_magic, format_version, flags,    s.owner,
                      s.number,    s.voted.leader, s.purged, s.shortened};
  return std::string(bytes_of(with_checksum(b)));
}

absl::StatusOr<state_record> decode_state(std::string_view bytes) {
  const auto b = raw_from<state_bytes>(bytes);
  if (bytes.size() != sizeof b || !is_intact(b, state_magic))
    return absl::DataLossError("the state record is corrupt");
  if (b.version != format_version)
    return absl::UnimplementedError(
        absl::StrCat("state record of unknown version ", b.version, ": a newer Troupe wrote it"));
  const vote voted{b.voted, (b.flags & committed_flag) != 0};
  const bool joined = (b.flags & joined_flag) != 0;
  return state_record{b.owner, b.number, voted, joined, b.purged, b.shortened};
}

std::string batch_key(log_index first) {
  std::string key(batch_prefix);
  for (int shift = 56; shift >= 0; shift -= 8)
    key.push_back(static_cast<char>(first.value >> shift));
  return key;
}

std::string end_of_batches() {
  std::string end(batch_prefix);
  ++end.back();
  return end;
}

std::string encode_number(uint64_t number) { return std::string(bytes_of(number)); }

absl::StatusOr<batch_record> decode_batch(std::string_view key, std::string_view value) {
  batch_record record{};
  if (value.size() < sizeof record.number) return absl::DataLossError("a batch record is cut off");
  record.number = raw_from<uint64_t>(value);
  TROUPE_TRY_LET(record.batch, batch::parse(std::string(value.substr(sizeof record.number))));
  if (key != batch_key(record.batch->first_index()))
    return absl::DataLossError(absl::StrCat(
        "the batch of index ", record.batch->first_index().value, " is in the place of another"));
  return record;
}

}  // namespace troupe::storage
