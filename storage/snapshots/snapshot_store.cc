#include "storage/snapshots/snapshot_store.h"

#include <algorithm>

#include <absl/strings/ascii.h>
#include <absl/strings/match.h>
#include <absl/strings/numbers.h>
#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/str_split.h>
#include <absl/strings/strip.h>

#include "proto/trace.h"
#include "storage/env/bad_blocks.h"
#include "storage/env/errors.h"
#include "storage/env/files.h"
#include "storage/raw_bytes.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

constexpr const char* complete = ".snapshot";
constexpr const char* unfinished = ".part";
constexpr const char* aside = ".damaged";
constexpr const char* beginning = "beginning";
constexpr const char* diverged_file = "DIVERGED";
constexpr const char* erasure_file = "erasure";

struct raw_erasure_note {
  static constexpr uint64_t own_magic = 0x5245'4550'554f'5254;  // "TROUPEER"

  uint64_t magic = own_magic;
  erasure_note note;
  uint64_t checksum = 0;
};
static_assert(sizeof(raw_erasure_note) == 32);

// Sorted by these names, the newest snapshot is the last.
std::string name_of(const log_id& last) {
  return absl::StrFormat("%020d-%020d-%020d", last.index.value, last.leader.in.value,
                         last.leader.node.value);
}

std::optional<log_id> parse_name(absl::string_view name) {
  if (!absl::ConsumeSuffix(&name, complete) && !absl::ConsumeSuffix(&name, aside))
    return std::nullopt;
  const std::vector<absl::string_view> parts = absl::StrSplit(name, '-');
  uint64_t n[3] = {};
  if (parts.size() != 3) return std::nullopt;
  for (size_t i = 0; i < 3; ++i)
    if (parts[i].size() != 20 || !absl::SimpleAtoi(parts[i], &n[i])) return std::nullopt;
  return log_id{{term(n[1]), node_id(n[2])}, log_index(n[0])};
}

stored_snapshot describe(const snapshot_reader& from, const std::string& path) {
  return {from.meta(), path, from.name()};
}

}  // namespace

absl::StatusOr<log_id> newest_by_name(env& files, const std::string& dir) {
  const auto names = files.list(dir);
  if (absl::IsNotFound(names.status())) return log_id{};
  if (!names.ok()) return names.status();
  log_id newest;
  for (const auto& name : *names)
    if (const auto id = parse_name(name); id && id->index > newest.index) newest = *id;
  return newest;
}

absl::Status snapshot_part::add(std::string_view bytes) {
  TROUPE_TRY(file_->write(size_, bytes));
  size_ += bytes.size();
  if (size_ - synced_ < snapshot_writer::sync_distance) return absl::OkStatus();
  synced_ = size_;
  return file_->sync();
}

absl::StatusOr<std::unique_ptr<snapshot_store>> snapshot_store::open(env& files,
                                                                     const std::string& dir) {
  TROUPE_TRY(files.create_dirs(dir));
  auto opened = std::unique_ptr<snapshot_store>(new snapshot_store(files, dir));
  TROUPE_TRY_LET(auto names, files.list(dir));
  std::ranges::sort(names, std::greater());
  for (const auto& name : names)
    opened->begun_links_ = std::max(opened->begun_links_, set_of_link(name).value_or(link_set()));
  TROUPE_TRY(opened->read_beginning());
  TROUPE_TRY(opened->read_diverged());
  for (const auto& name : names)
    if (parse_name(name) && !opened->newest_) TROUPE_TRY(opened->look_at(dir + "/" + name));
  if (!opened->diverged_.empty()) TROUPE_TRY(opened->set_aside(opened->diverged_));
  const auto& known = opened->beginning_;
  const auto& newest = opened->newest_;
  const bool is_there =
      !known || (newest && newest->meta.last.last.index >= known->last.last.index);
  if (!is_there && !opened->damaged_)
    opened->damaged_ = {absl::StrCat(opened->path_of(known->last.last), ": it is missing"), known};
  TROUPE_TRY(opened->tidy_up());
  // Nothing waits for a sync yet, and the disk may be full.
  opened->removed_.free_all();
  return opened;
}

absl::Status snapshot_store::read_beginning() {
  const auto found = snapshot_reader::read_header_of(files_, absl::StrCat(dir_, "/", beginning));
  if (found.ok()) beginning_ = *found;
  return absl::IsNotFound(found.status()) || absl::IsDataLoss(found.status()) ? absl::OkStatus()
                                                                              : found.status();
}

// The file counts even if a crash has left it empty.
absl::Status snapshot_store::read_diverged() {
  const auto from = files_.open(absl::StrCat(dir_, "/", diverged_file), open_mode::reading);
  if (!from.ok()) return absl::IsNotFound(from.status()) ? absl::OkStatus() : from.status();
  TROUPE_TRY_LET(diverged_, (*from)->read(0, 1024));
  diverged_.erase(std::ranges::find_if_not(diverged_, absl::ascii_isprint), diverged_.end());
  if (diverged_.empty()) diverged_ = "its state differs from that of the majority";
  return absl::OkStatus();
}

// The mark comes first: with it, open() quarantines the snapshot after a crash.
absl::Status snapshot_store::mark_diverged(const std::string& why) {
  diverged_ = why;
  auto status = write_diverged();
  status.Update(set_aside(why));
  return status;
}

absl::Status snapshot_store::write_diverged() {
  const auto path = absl::StrCat(dir_, "/", diverged_file);
  TROUPE_TRY(remove_if_there(files_, path));
  TROUPE_TRY_LET(const auto to, files_.open(path, open_mode::create));
  TROUPE_TRY(files_.sync_dir(dir_));
  TROUPE_TRY(to->write(0, diverged_ + "\n"));
  return to->sync();
}

erasure_note snapshot_store::erasure() const {
  const auto bytes = read_file(files_, absl::StrCat(dir_, "/", erasure_file));
  const auto raw = raw_from<raw_erasure_note>(bytes.value_or(""));
  return is_intact(raw, raw_erasure_note::own_magic) ? raw.note : erasure_note();
}

absl::Status snapshot_store::save_erasure(const erasure_note& note) {
  const auto path = absl::StrCat(dir_, "/", erasure_file);
  auto to = files_.open(path, open_mode::existing);
  if (absl::IsNotFound(to.status())) to = files_.open(path, open_mode::create);
  TROUPE_TRY(to.status());
  return write_over_bad_blocks(**to, 0, bytes_of(with_checksum(raw_erasure_note{.note = note})));
}

absl::Status snapshot_store::write_beginning(const snapshot_meta& meta) {
  if (beginning_ == meta) return absl::OkStatus();
  const auto path = absl::StrCat(dir_, "/", beginning), part = path + unfinished;
  TROUPE_TRY(remove_if_there(files_, part));
  TROUPE_TRY(snapshot_writer::write_header(files_, part, meta));
  TROUPE_TRY(files_.rename(part, path));
  TROUPE_TRY(files_.sync_dir(dir_));
  beginning_ = meta;
  return absl::OkStatus();
}

// Takes the snapshot as the newest if it is intact.
absl::Status snapshot_store::look_at(const std::string& path) {
  const bool set_aside_before = absl::EndsWith(path, aside);
  auto from = snapshot_reader::open(files_, path);
  if (from.ok() && beginning_ && (*from)->meta().cluster != beginning_->cluster)
    return absl::FailedPreconditionError(
        absl::StrCat(path, " and ", dir_, "/", beginning,
                     " are of two clusters; move away the one that is not this node's"));
  if (from.ok() && !absl::StrContains(path, name_of((*from)->meta().last.last)))
    from = absl::DataLossError(absl::StrCat(path, " at offset 0: this is another snapshot"));
  const bool damaged = absl::IsDataLoss(from.status()) || set_aside_before;
  if (!from.ok() && !damaged) return from.status();
  if (from.ok() && !set_aside_before) {
    newest_ = describe(**from, path);
    newest_links_ = (*from)->links();
    begun_links_ = std::max(begun_links_, newest_links_);
    TROUPE_EVENT(info) << "the newest snapshot is " << path << ", of " << (*from)->size()
                       << " bytes";
    return absl::OkStatus();
  }
  damaged_snapshot what{absl::StrCat(path, ": it was found to be corrupt"), beginning_};
  if (from.ok()) what.meta = (*from)->meta();
  if (!set_aside_before) what.why = std::string(from.status().message());
  if (!damaged_) damaged_ = std::move(what);
  return set_aside_before ? absl::OkStatus() : quarantine_if_corrupt(path, from.status());
}

// Makes a new name durable before anything that it replaces is removed.
absl::Status snapshot_store::tidy_up() {
  TROUPE_TRY(files_.sync_dir(dir_));
  // While a newer snapshot is missing, `beginning` keeps the header of that one.
  if (!damaged_) copy_header();
  TROUPE_TRY_LET(const auto names, files_.list(dir_));
  bool removed = newest_ && !std::exchange(diverged_, {}).empty();
  if (removed) TROUPE_TRY(remove_if_there(files_, absl::StrCat(dir_, "/", diverged_file)));
  // The newest snapshot may have replaced one of the same name, which had other links.
  std::weak_ptr<const void> readers_of_links;
  if (newest_) readers_of_links = readers_[newest_->meta.last.last];
  for (const auto& name : names) {
    const auto path = dir_ + "/" + name;
    const auto id = parse_name(name);
    const bool other = newest_ && path != newest_->path && id;
    const bool superseded = other && (!damaged_ || path < newest_->path);
    if (!superseded && !absl::EndsWith(name, unfinished)) continue;
    const auto readers = id ? readers_[*id] : std::weak_ptr<const void>();
    TROUPE_TRY(removed_.add(files_, path, readers));
    if (!readers.expired()) readers_of_links = readers;
    if (id) readers_.erase(*id);
    removed = true;
  }
  if (newest_) readers_.erase(newest_->meta.last.last);
  // A corrupt snapshot keeps its links, and may not be able to say which they are.
  if (!damaged_)
    retire_links(
        names, [this](link_set set) { return set != newest_links_; }, readers_of_links);
  // The removal must be durable: if an older snapshot came back, the log might begin after its end.
  return removed ? files_.sync_dir(dir_) : absl::OkStatus();
}

void snapshot_store::retire_links(const std::vector<std::string>& names,
                                  absl::FunctionRef<bool(link_set)> unused,
                                  const std::weak_ptr<const void>& readers) {
  for (const auto& name : names)
    if (const auto set = set_of_link(name); set && unused(*set))
      removed_.add_link(files_, dir_ + "/" + name, readers);
}

// The header is only a second copy, so an error, such as a full disk, is no failure.
void snapshot_store::copy_header() {
  if (!newest_) return;
  if (const auto s = write_beginning(newest_->meta); !s.ok())
    TROUPE_EVENT(warn) << "the newest snapshot's header is not written twice: " << s.message();
}

absl::StatusOr<std::unique_ptr<snapshot_reader>> snapshot_store::read() {
  if (!newest_) return absl::NotFoundError(absl::StrCat(dir_, ": there is no snapshot"));
  auto& known = readers_[newest_->meta.last.last];
  auto readers = known.lock();
  if (!readers) known = readers = std::make_shared<char>();
  return snapshot_reader::open(files_, newest_->path, std::move(readers));
}

absl::Status snapshot_store::quarantine_if_corrupt(const std::string& path,
                                                   const absl::Status& loss) {
  // A bad block may be readable at the next start, and this may be the only copy of the state.
  if (is_unreadable(loss)) {
    TROUPE_EVENT(warn) << loss.message() << "; the snapshot is not used before the next start";
    return absl::OkStatus();
  }
  const auto other = absl::StrCat(absl::StripSuffix(path, complete), aside);
  TROUPE_EVENT(warn) << loss.message() << "; it is quarantined as " << other;
  TROUPE_TRY(files_.rename(path, other));
  return files_.sync_dir(dir_);
}

absl::Status snapshot_store::stop_using_newest(const absl::Status& loss) {
  if (!newest_) return absl::OkStatus();
  const auto was = *std::exchange(newest_, std::nullopt);
  damaged_ = {std::string(loss.message()), was.meta};
  return quarantine_if_corrupt(was.path, loss);
}

absl::Status snapshot_store::set_aside(const std::string& why) {
  return stop_using_newest(absl::DataLossError(why));
}

std::string snapshot_store::path_of(const log_id& last) const {
  return absl::StrCat(dir_, "/", name_of(last), complete);
}

std::string snapshot_store::part_of(const log_id& last) const {
  return absl::StrCat(dir_, "/", name_of(last), unfinished);
}

absl::Status snapshot_store::begin_at(const log_id& last) {
  TROUPE_TRY(give_up());
  begun_ = last;
  begun_links_ = link_set{static_cast<uint64_t>(begun_links_) + 1};
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<snapshot_writer>> snapshot_store::begin(const snapshot_meta& meta,
                                                                       byte_count likely_size) {
  TROUPE_TRY(begin_at(meta.last.last));
  TROUPE_TRY_LET(auto to, snapshot_writer::create(files_, part_of(*begun_), meta));
  TROUPE_TRY(to->reserve(likely_size));
  if (!meta.seed_state) to->link_with({files_, dir_, begun_links_});
  return to;
}

absl::StatusOr<std::unique_ptr<snapshot_part>> snapshot_store::receive(const snapshot_name& name) {
  TROUPE_TRY(begin_at(name.last));
  TROUPE_TRY_LET(auto to, files_.open(part_of(*begun_), open_mode::create));
  return std::make_unique<snapshot_part>(std::move(to));
}

absl::StatusOr<snapshot_meta> snapshot_store::verify(const snapshot_name& name) const {
  const auto path = part_of(name.last);
  TROUPE_TRY_LET(const auto received, snapshot_reader::open(files_, path));
  if (received->name() != name || received->links() != link_set::none)
    return absl::DataLossError(absl::StrCat(path, " at offset 0: this is another snapshot"));
  TROUPE_TRY(received->verify());
  return received->meta();
}

absl::Status snapshot_store::give_up() {
  if (!begun_) return absl::OkStatus();
  const auto path = part_of(*begun_);
  begun_.reset();
  const auto gone = removed_.add(files_, path);
  // After a keep() that failed, the file may have its final name, and then needs its links.
  if (!gone.ok()) return absl::IsNotFound(gone) ? absl::OkStatus() : gone;
  TROUPE_TRY_LET(const auto names, files_.list(dir_));
  retire_links(names, [this](link_set set) { return set == begun_links_; });
  return absl::OkStatus();
}

absl::Status snapshot_store::keep() {
  if (!begun_) return absl::FailedPreconditionError(absl::StrCat(dir_, ": none was begun"));
  const auto path = path_of(*begun_);
  // A snapshot of the same entry may still be read, and must be freed in pieces like any other.
  const auto replaced = absl::StrCat(path, ".old", unfinished);
  const bool replaces = newest_ && newest_->path == path && files_.link(path, replaced).ok();
  TROUPE_TRY(files_.rename(part_of(*begun_), path));
  TROUPE_TRY(files_.sync_dir(dir_));
  if (replaces) TROUPE_TRY(removed_.add(files_, replaced, readers_[*begun_]));
  begun_.reset();
  TROUPE_TRY_LET(const auto kept, snapshot_reader::open(files_, path));
  newest_ = describe(*kept, path);
  newest_links_ = kept->links();
  damaged_.reset();
  TROUPE_EVENT(info) << "saved the snapshot " << path << ", of " << kept->size() << " bytes";
  return tidy_up();
}

}  // namespace troupe::storage
