#include "storage/snapshots/snapshot_file.h"

#include <algorithm>
#include <cstddef>
#include <cstring>

#include <absl/strings/str_cat.h>
#include <xxhash.h>

#include "storage/env/files.h"
#include "storage/raw_bytes.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr uint64_t snapshot_magic = 0x4e53'4550'554f'5254;  // "TROUPESN"
constexpr uint32_t format_version = 1;
// Flags.
constexpr uint32_t whole = 0, without_state = 1;
// snapshot_meta::seed_state follows the membership and counts in its length, so that a version
// without this flag finds the header intact and refuses it as a newer one.
constexpr uint32_t of_a_seed = 2;
// The machine version is above 0, so a release that knows no versions must refuse the snapshot.
constexpr uint32_t versioned = 4;
// The file leaves out what its links have. No checksum but the header's own covers this flag.
constexpr uint32_t with_links = 8;
// A longer one cannot be a membership.
constexpr uint32_t longest_membership = 1 << 20;

// The bytes of the membership follow, then the checksum of both.
struct header_bytes {
  uint64_t magic;
  uint32_t version;
  uint32_t flags;
  uint64_t cluster;
  log_tail last;
  log_id membership_at;
  uint32_t membership_length;
  uint32_t machine_version;
};
static_assert(sizeof(header_bytes) == 88);

// Precedes the bytes of a block. The end of the file is a block without bytes.
struct block_bytes {
  uint32_t length;
  uint32_t zero;
  uint64_t state_size;  // of all blocks up to this one
  uint64_t checksum;    // see checksum_of
};
static_assert(sizeof(block_bytes) == 24);

uint64_t checksum_of(const block_bytes& b, std::string_view state, uint64_t before) {
  const uint64_t parts[] = {XXH3_64bits(state.data(), state.size()), b.length, b.state_size};
  return XXH3_64bits_withSeed(parts, sizeof parts, before);
}

// Appends the checksum.
std::string sealed(std::string header) {
  const uint64_t checksum = XXH3_64bits(header.data(), header.size());
  return header.append(bytes_of(checksum));
}

std::string with_flag_flipped(std::string header, uint32_t flag) {
  char& lowest = header[offsetof(header_bytes, flags)];
  lowest = static_cast<char>(lowest ^ flag);
  return header;
}

}  // namespace

// -- writing --------------------------------------------------------------------------------------

absl::StatusOr<std::unique_ptr<snapshot_writer>> snapshot_writer::create(
    env& files, const std::string& path, const snapshot_meta& meta) {
  TROUPE_TRY_LET(auto to, files.open(path, open_mode::create));
  auto made = std::unique_ptr<snapshot_writer>(new snapshot_writer(std::move(to)));
  TROUPE_TRY(made->begin(meta, whole));
  return made;
}

absl::Status snapshot_writer::write_header(env& files, const std::string& path,
                                           const snapshot_meta& meta) {
  TROUPE_TRY_LET(auto to, files.open(path, open_mode::create));
  snapshot_writer made(std::move(to));
  TROUPE_TRY(made.begin(meta, without_state));
  return made.finish();
}

absl::Status snapshot_writer::begin(const snapshot_meta& meta, uint32_t flags) {
  header_bytes fields{.magic = snapshot_magic,
                      .version = format_version,
                      .flags = meta.version ? flags | versioned : flags,
                      .cluster = meta.cluster,
                      .last = meta.last,
                      .membership_at = meta.membership_at,
                      .membership_length = static_cast<uint32_t>(meta.membership.size()),
                      .machine_version = static_cast<uint32_t>(meta.version.value)};
  if (meta.seed_state) {
    fields.flags |= of_a_seed;
    fields.membership_length += sizeof(uint64_t);
  }
  header_ = absl::StrCat(std::string(bytes_of(fields)), meta.membership);
  if (meta.seed_state) header_.append(bytes_of(meta.seed_state->value));
  chain_ = XXH3_64bits(header_.data(), header_.size());
  return write(sealed(header_));
}

// Where the disk has not as much room, the file may still fit.
absl::Status snapshot_writer::reserve(byte_count likely_size) {
  if (likely_size.value <= size_) return absl::OkStatus();
  if (file_->allocate(likely_size.value).ok()) reserved_ = likely_size.value;
  return reserved_ != 0 ? absl::OkStatus() : file_->truncate(size_);
}

absl::Status snapshot_writer::write(std::string_view bytes) {
  TROUPE_TRY(file_->write(size_, bytes));
  size_ += bytes.size();
  if (size_ - synced_ < sync_distance) return absl::OkStatus();
  synced_ = size_;
  return file_->sync();
}

absl::Status snapshot_writer::write_block() {
  state_size_ += block_.size();
  block_bytes b{static_cast<uint32_t>(block_.size()), 0, state_size_, 0};
  b.checksum = chain_ = checksum_of(b, block_, chain_);
  for (; !linked_.empty(); linked_.pop_back())
    block_.erase(linked_.back().first, linked_.back().second);
  TROUPE_TRY(write(bytes_of(b)));
  if (!block_.empty()) TROUPE_TRY(write(block_));
  block_.clear();
  return absl::OkStatus();
}

absl::Status snapshot_writer::fill_blocks(std::string_view state, bool linked) {
  while (!state.empty()) {
    const size_t count = std::min(block_size - block_.size(), state.size());
    if (linked) linked_.emplace_back(block_.size(), count);
    block_.append(state.substr(0, count));
    state.remove_prefix(count);
    if (block_.size() == block_size) TROUPE_TRY(write_block());
  }
  return absl::OkStatus();
}

absl::Status snapshot_writer::add(std::string_view state) { return fill_blocks(state, false); }

absl::StatusOr<bool> snapshot_writer::add_from(std::string_view state, const file_place& place) {
  const bool linked = links_ && links_->add(state_size_ + block_.size(), state, place);
  // The reserve was meant for a copy.
  if (linked && std::exchange(reserved_, 0) != 0) TROUPE_TRY(file_->truncate(size_));
  TROUPE_TRY(fill_blocks(state, linked));
  return linked;
}

absl::Status snapshot_writer::end_section() {
  if (!block_.empty()) TROUPE_TRY(write_block());
  return write_block();
}

absl::Status snapshot_writer::write_links(link_writer& links) {
  TROUPE_TRY_LET(const auto table, links.finish());
  TROUPE_TRY(write(table));
  return file_->write(0, sealed(with_flag_flipped(header_, with_links)));
}

absl::Status snapshot_writer::finish() {
  TROUPE_TRY(end_section());
  if (links_ && !links_->empty()) TROUPE_TRY(write_links(*links_));
  if (reserved_ > size_) TROUPE_TRY(file_->truncate(size_));
  return file_->sync();
}

// -- reading --------------------------------------------------------------------------------------

absl::StatusOr<std::unique_ptr<snapshot_reader>> snapshot_reader::open(
    env& files, const std::string& path, std::shared_ptr<const void> held) {
  TROUPE_TRY_LET(auto opened, open_as(files, path, whole));
  opened->held_ = std::move(held);
  return opened;
}

absl::StatusOr<std::unique_ptr<snapshot_reader>> snapshot_reader::open_stream(
    std::unique_ptr<file> from) {
  auto opened = std::unique_ptr<snapshot_reader>(new snapshot_reader(std::move(from)));
  TROUPE_TRY(opened->read_header(whole));
  return opened;
}

absl::StatusOr<snapshot_meta> snapshot_reader::read_header_of(env& files, const std::string& path) {
  TROUPE_TRY_LET(const auto from, open_as(files, path, without_state));
  return from->meta();
}

absl::StatusOr<std::unique_ptr<snapshot_reader>> snapshot_reader::open_as(env& files,
                                                                          const std::string& path,
                                                                          uint32_t flags) {
  TROUPE_TRY_LET(auto from, files.open(path, open_mode::reading));
  TROUPE_TRY(from->hold());
  auto opened = std::unique_ptr<snapshot_reader>(new snapshot_reader(std::move(from)));
  TROUPE_TRY_LET(opened->size_, opened->file_->size());
  TROUPE_TRY(opened->read_header(flags));
  TROUPE_TRY(opened->read_end());
  return opened;
}

absl::Status snapshot_reader::damaged(const char* what) const {
  return absl::DataLossError(absl::StrCat(file_->path(), " at offset ", at_, ": ", what));
}

absl::Status snapshot_reader::read_header(uint32_t flags) {
  TROUPE_TRY_LET(auto header, read_with_retries(*file_, 0, sizeof(header_bytes)));
  const auto h = raw_from<header_bytes>(header);
  if (header.size() < sizeof h) return damaged("the header is truncated");
  if (h.magic != snapshot_magic || h.membership_length > longest_membership)
    return damaged("this is no header of a snapshot");
  TROUPE_TRY_LET(const auto rest,
                 read_with_retries(*file_, sizeof h, h.membership_length + sizeof seed_));
  if (rest.size() < h.membership_length + sizeof seed_) return damaged("the header is truncated");
  header.append(rest, 0, h.membership_length);
  std::memcpy(&seed_, rest.data() + h.membership_length, sizeof seed_);
  if (seed_ != XXH3_64bits(header.data(), header.size())) return damaged("the header is corrupt");
  if (h.version != format_version || h.flags > (without_state | of_a_seed | versioned | with_links))
    return absl::UnimplementedError(absl::StrCat(file_->path(), " at offset 0: unknown version ",
                                                 h.version, " (flags ", h.flags,
                                                 "): a newer Troupe wrote it"));
  if ((h.flags & without_state) != flags)
    return damaged(flags != whole ? "it is a whole snapshot" : "it is a header without a state");
  if ((h.flags & with_links) != 0) {
    TROUPE_TRY(join(sealed(with_flag_flipped(std::move(header), with_links))));
    return read_header(flags);
  }
  meta_ = {h.last, h.membership_at, header.substr(sizeof h), h.cluster};
  meta_.version = machine_version(h.machine_version);
  if ((h.flags & of_a_seed) != 0) {
    if (h.membership_length < sizeof(uint64_t)) return damaged("the header is truncated");
    const size_t length = h.membership_length - sizeof(uint64_t);
    std::memcpy(&meta_.seed_state.emplace().value, &meta_.membership[length], sizeof(uint64_t));
    meta_.membership.resize(length);
  }
  begin_ = header.size() + sizeof seed_;
  rewind();
  return absl::OkStatus();
}

// From here on, the file seems to have this header, and all bytes of the state.
absl::Status snapshot_reader::join(std::string header) {
  if (size_ == 0) return damaged("it is only a part of a snapshot, which links other files");
  TROUPE_TRY_LET(auto joined, join_links(std::move(file_), {std::move(header), sizeof(block_bytes),
                                                            snapshot_writer::block_size}));
  file_ = std::move(joined.bytes);
  links_ = joined.links;
  TROUPE_TRY_LET(size_, file_->size());
  return absl::OkStatus();
}

absl::Status snapshot_reader::read_end() {
  if (size_ < at_ + sizeof(block_bytes)) return damaged("it is truncated");
  TROUPE_TRY_LET(const auto last, read_with_retries(*file_, size_ - sizeof end_, sizeof end_));
  if (last.size() < sizeof end_) return damaged("it is truncated");
  std::memcpy(&end_, last.data(), sizeof end_);
  return absl::OkStatus();
}

absl::Status snapshot_reader::verify(absl::FunctionRef<bool()> go_on) {
  rewind();
  while (!ended()) {
    if (!go_on()) return absl::CancelledError(file_->path() + ": it is not read to its end");
    TROUPE_TRY(read_block().status());
  }
  rewind();
  return absl::OkStatus();
}

void snapshot_reader::rewind() {
  at_ = begin_, chain_ = seed_, state_size_ = 0;
  sections_ = 0;
}

absl::StatusOr<std::string> snapshot_reader::next() {
  return sections_ == 0 ? read_block() : std::string();
}

absl::StatusOr<std::string> snapshot_reader::next_after_state() {
  while (sections_ == 0) TROUPE_TRY(read_block().status());
  return ended() ? std::string() : read_block();
}

absl::StatusOr<std::string> snapshot_reader::read_block() {
  TROUPE_TRY_LET(const auto fields, read_with_retries(*file_, at_, sizeof(block_bytes)));
  const auto b = raw_from<block_bytes>(fields);
  if (fields.size() < sizeof b) return damaged("it is truncated");
  if (b.length > snapshot_writer::block_size) return damaged("a block that is too long");
  TROUPE_TRY_LET(auto state, read_with_retries(*file_, at_ + sizeof b, b.length));
  if (state.size() < b.length) return damaged("it is truncated");
  state_size_ += b.length;
  if (b.state_size != state_size_ || b.zero != 0 || b.checksum != checksum_of(b, state, chain_))
    return damaged("the block is corrupt");
  chain_ = b.checksum;
  at_ += sizeof b + b.length;
  if (b.length == 0) ++sections_;
  if (!ended()) return state;
  if (size_ == 0) {  // a stream
    TROUPE_TRY_LET(const auto more, read_with_retries(*file_, at_, 1));
    size_ = at_ + more.size(), end_ = chain_;
  }
  if (at_ != size_) return damaged("something follows its end");
  return state;
}

}  // namespace troupe::storage
