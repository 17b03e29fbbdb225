#include "testing/simulator/cluster/rot.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "proto/check.h"
#include "storage/durable/segment_format.h"
#include "storage/durable/segment_scan.h"
#include "storage/durable/vote_file.h"
#include "storage/env/file_content.h"
#include "storage/env/files.h"
#include "storage/snapshots/snapshot_store.h"

namespace troupe::sim {
namespace {

using storage::decode_header;
using storage::find_mark;

constexpr uint64_t header_size = 88, vote_size = 64, second_vote = 4096;  // FORMAT.md

storage::file_piece piece_from(std::string_view content, uint64_t offset) {
  return {offset, content.substr(std::min<uint64_t>(offset, content.size()))};
}

// How many bytes of the newest segment surely were durable.
uint64_t durable_bytes(std::string_view content) {
  const auto header = decode_header(content);
  if (!header.ok()) return 0;
  uint64_t durable = 0;
  while (const auto m = find_mark(*header, piece_from(content, durable + 1))) durable = m->offset;
  return durable;
}

bool is_in_mark(std::string_view content, uint64_t at) {
  const auto header = decode_header(content);
  const uint64_t from = at < storage::mark::size ? 0 : at - storage::mark::size + 1;
  const auto m =
      header.ok()
          ? find_mark(*header, piece_from(content.substr(0, at + storage::mark::size), from))
          : std::nullopt;
  return m && m->offset <= at;
}

bool is_unfinished(storage::env& files, const std::string& segment) {
  const auto content = storage::file_content::read_all(files, segment);
  return content.ok() && !decode_header(*content).ok() && storage::holds_nothing(*content);
}

// Leaves out a last segment that was never finished. Recovery takes the one before it for the
// newest, whose unmarked end may look like a torn write (storage/FORMAT.md).
std::vector<std::string> segments_in(storage::env& files, const std::string& log_dir) {
  std::vector<std::string> segments;
  for (const auto& name : files.list(log_dir).value_or(std::vector<std::string>()))
    if (storage::parse_segment_name(name)) segments.push_back(log_dir + "/" + name);
  if (segments.size() > 1 && is_unfinished(files, segments.back())) segments.pop_back();
  return segments;
}

struct found_snapshot {
  std::unique_ptr<storage::file> file;
  uint64_t header = 0;  // bytes
  uint64_t size = 0;
};

std::optional<found_snapshot> newest_snapshot(storage::env& files, const std::string& dir) {
  std::string newest;
  for (const auto& name : files.list(dir).value_or(std::vector<std::string>()))
    if (name.ends_with(".snapshot")) newest = std::max(newest, name);
  if (newest.empty()) return {};
  const auto path = dir + "/" + newest;
  const auto reader = storage::snapshot_reader::open(files, path);
  if (!reader.ok()) return {};
  return found_snapshot{*files.open(path, storage::open_mode::existing), (*reader)->position(),
                        (*reader)->size()};
}

void overwrite(storage::file& file, uint64_t at, std::string_view bytes) {
  TROUPE_CHECK(file.write(at, bytes).ok() && file.sync().ok(), "the disk works");
}

void flip(storage::file& file, std::string_view content, uint64_t at, int bit) {
  overwrite(file, at, std::string(1, static_cast<char>(content[at] ^ (1 << bit))));
}

void add_extents_of_segment(const std::string& path, std::string_view content, bool is_newest,
                            std::vector<extent>& to) {
  const auto header = decode_header(content);
  if (!header.ok()) return;
  const uint64_t durable = is_newest ? durable_bytes(content) : content.size();
  storage::visit_readable(
      piece_from(content.substr(0, durable), storage::segment_header::block_size), *header,
      [&](uint64_t offset, const batch_ptr& b) {
        to.push_back({extent::kind::batch, path, offset, b->bytes().size(), durable - offset, b});
      });
  const uint64_t end = durable + storage::mark::size;
  if (durable != 0 && end < content.size() && storage::all_zero(content.substr(end)))
    to.push_back({extent::kind::end_of_log, path, end, 0, content.size() - end});
}

}  // namespace

bool flip_byte_of_entry(storage::env& files, const std::string& log_dir, log_index entry,
                        dice& chance) {
  const auto segments = segments_in(files, log_dir);
  for (const auto& path : segments) {
    const auto file = *files.open(path, storage::open_mode::existing);
    const auto content = *file->read(0, *file->size());
    const auto header = decode_header(content);
    if (!header.ok()) continue;
    uint64_t begin = 0, size = 0;
    storage::visit_readable(piece_from(content, storage::segment_header::block_size), *header,
                            [&](uint64_t offset, const batch_ptr& b) {
                              if (b->first_index() > entry || entry > b->last_index()) return;
                              begin = offset, size = b->bytes().size();
                            });
    if (size == 0) continue;
    if (path == segments.back() && begin >= durable_bytes(content)) return false;
    flip(*file, content, begin + chance.below(size), static_cast<int>(chance.below(8)));
    return true;
  }
  return false;
}

bool flip_byte_of_header(storage::env& files, const std::string& log_dir, dice& chance) {
  const auto segments = segments_in(files, log_dir);
  if (segments.empty()) return false;
  const auto file = *files.open(segments.front(), storage::open_mode::existing);
  const auto content = *file->read(0, *file->size());
  flip(*file, content, chance.below(header_size), static_cast<int>(chance.below(8)));
  return true;
}

bool flip_durable_byte(storage::env& files, const std::string& log_dir, dice& chance) {
  const auto segments = segments_in(files, log_dir);
  if (segments.empty()) return false;
  const auto& victim = segments[chance.below(segments.size())];
  const auto file = *files.open(victim, storage::open_mode::existing);
  const auto content = *file->read(0, *file->size());
  const uint64_t durable = victim == segments.back() ? durable_bytes(content) : content.size();
  if (durable == 0) return false;
  // The storage engine ignores the rest of the header's block.
  constexpr uint64_t padding = storage::segment_header::block_size - header_size;
  // A corrupt mark does no harm either: the engine writes it anew from the bytes around it.
  uint64_t at = 0;
  do {
    at = chance.below(durable - padding);
    if (at >= header_size) at += padding;
  } while (is_in_mark(content, at));
  flip(*file, content, at, static_cast<int>(chance.below(8)));
  return true;
}

bool flip_byte_of_snapshot(storage::env& files, const std::string& snapshots_dir, dice& chance) {
  const auto found = newest_snapshot(files, snapshots_dir);
  if (!found) return false;
  const auto content = *found->file->read(0, found->size);
  const auto at = chance.chance(0.5) ? chance.below(found->header)
                                     : found->header + chance.below(found->size - found->header);
  flip(*found->file, content, at, static_cast<int>(chance.below(8)));
  return true;
}

bool remove_snapshot(storage::env& files, const std::string& snapshots_dir) {
  const auto found = newest_snapshot(files, snapshots_dir);
  return found && files.remove(found->file->path()).ok() && files.sync_dir(snapshots_dir).ok();
}

// -- bad blocks -----------------------------------------------------------------------------------

std::optional<extent> any_sector_of(const extent& place, dice& chance) {
  constexpr uint64_t size = storage::memory_sector_size;
  // The zeros that follow the last mark show where the log ends. Without them the node would wait
  // for an election (damage_test has that).
  const bool is_end = place.what == extent::kind::end_of_log;
  const uint64_t begin = place.offset + (is_end ? size + batch::header_size : 0);
  const uint64_t chosen = (begin + chance.below(place.size + size)) / size;
  if (chosen >= (place.offset + place.room) / size) return {};
  return extent{place.what, place.path, chosen * size, size};
}

storage::sector_fault any_sector_fault(dice& chance) {
  return chance.chance(0.3) ? storage::sector_fault::flaky : storage::sector_fault::lasting;
}

bool spoil_block_of_snapshot(storage::memory_env& files, const std::string& snapshots_dir,
                             dice& chance) {
  const auto found = newest_snapshot(files, snapshots_dir);
  return found && files.spoil_sector(found->file->path(), chance.below(*found->file->size()));
}

// -- misdirected writes ---------------------------------------------------------------------------

std::vector<extent> extents_in(storage::env& files, const std::string& dir, dice& chance) {
  constexpr uint64_t sector = storage::memory_sector_size;
  std::vector<extent> all;
  const auto segments = segments_in(files, dir + "/log");
  for (const auto& path : segments)
    add_extents_of_segment(path, *storage::read_file(files, path), path == segments.back(), all);
  const auto vote_path = dir + "/" + storage::vote_file_name;
  const auto votes = storage::read_file(files, vote_path).value_or("");
  if (votes.size() > second_vote && votes.compare(0, vote_size, votes, second_vote, vote_size) == 0)
    all.push_back(
        {extent::kind::vote, vote_path, chance.below(2) * second_vote, vote_size, sector});
  if (const auto found = newest_snapshot(files, storage::snapshots_of(dir))) {
    const uint64_t offset = chance.below(found->size) / sector * sector;
    const uint64_t room = found->size - offset;
    all.push_back(
        {extent::kind::snapshot, found->file->path(), offset, std::min(sector, room), room});
  }
  return all;
}

bool extent::overlaps(const extent& other) const {
  return path == other.path && offset < other.offset + other.size && other.offset < offset + size;
}

bool misdirected_write::hits(const extent& e) const {
  return e.overlaps(from) ||
         e.overlaps({to.what, to.path, to.offset, std::min(from.size, to.room)});
}

void misdirected_write::apply(storage::env& files) const {
  const auto meant = *files.open(from.path, storage::open_mode::existing);
  const auto bytes = *meant->read(from.offset, from.size);
  overwrite(*meant, from.offset, std::string(from.size, '\0'));
  overwrite(**files.open(to.path, storage::open_mode::existing), to.offset,
            std::string_view(bytes).substr(0, to.room));
}

}  // namespace troupe::sim
