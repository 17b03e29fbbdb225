#include "actors/protocol/board/disk_watch.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

#include "actors/protocol/messages/end_after.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"
#include "storage/env/posix_env.h"

namespace troupe {
namespace {

namespace fs = std::filesystem;

constexpr duration pause = std::chrono::seconds(1);
// Syncs that take longer are worth a line in the log.
constexpr duration slow_sync = std::chrono::milliseconds(100);

byte_count& part_of(disk_use& d, const fs::path& file) {
  const auto kind = file.extension();
  if (kind == ".lost" || kind == ".damaged") return d.quarantined;
  const auto folder = file.begin()->string();
  if (folder == "snapshots") return d.snapshots;
  return folder == "machine" ? d.state : d.log;
}

bool is_slow(const disk_use& d) { return std::max(d.sync, d.syncing) > slow_sync; }

bool differ_much(const disk_use& a, const disk_use& b) {
  const auto [less, more] = std::minmax(a.free, b.free);
  return a.full != b.full || less.value < more.value / 2 || is_slow(a) != is_slow(b);
}

}  // namespace

disk_use look_at_files(const std::string& data_dir) {
  disk_use found;
  // Checkpoints and snapshots link files of the machine, which count as state while it has them.
  std::map<ino_t, std::pair<byte_count*, uint64_t>> linked;
  std::error_code gone;
  constexpr auto readable = fs::directory_options::skip_permission_denied;  // not lost+found
  for (fs::recursive_directory_iterator at(data_dir, readable, gone), end; !gone && at != end;
       at.increment(gone)) {
    if (at->path().filename() == "before-recovery") at.disable_recursion_pending();
    struct stat file {};
    if (::lstat(at->path().c_str(), &file) != 0 || !S_ISREG(file.st_mode)) continue;
    constexpr uint64_t block = 512;  // of st_blocks
    // Some file systems count no blocks.
    const uint64_t size = file.st_blocks != 0 ? file.st_blocks * block : file.st_size;
    auto& part = part_of(found, at->path().lexically_relative(data_dir));
    if (file.st_nlink <= 1)
      part += size;
    else if (&part == &found.state || !linked.contains(file.st_ino))
      linked[file.st_ino] = {&part, size};
  }
  for (const auto& [inode, file] : linked) *file.first += file.second;
  if (fs::exists(data_dir, gone))
    found.free = byte_count(storage::make_posix_env()->free_space(data_dir));
  return found;
}

disk_watch::disk_watch(handle::pointer self, options o)
    : self_(self), data_dir_(std::move(o.data_dir)), board_(std::move(o.board)) {
  end_after(self_, o.subjects);
  look();
}

void disk_watch::look() {
  auto found = look_at_files(data_dir_);
  found.sync = shown_.sync;
  found.longest_sync = shown_.longest_sync;
  found.syncing = board_->measured().syncing(self_->clock().now());
  board_->post([&](metrics& m) {
    if (const auto syncs = m.totals.syncs - before_.syncs; syncs > 0) {
      found.sync = (m.totals.syncing - before_.syncing) / syncs;
      found.longest_sync = std::exchange(m.longest_sync, {});
    }
    found.full = m.disk_full;
    before_ = m.totals;
    m.disk = found;
  });
  shown_ = found;
  next_.set(self_, self_->clock().now() + pause);
}

void disk_watch::log_changes() {
  if (!differ_much(shown_, logged_)) return;
  TROUPE_EVENT(info) << "disk of " << data_dir_ << ": " << text_of(shown_);
  logged_ = shown_;
}

disk_watch::handle::behavior_type disk_watch::behavior() {
  return {[this](const tick& t) {
    if (!next_.on_tick(self_, t)) return;
    look();
    log_changes();
  }};
}

}  // namespace troupe
