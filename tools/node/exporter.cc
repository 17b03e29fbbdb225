#include "tools/node/exporter.h"

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "storage/env/posix_env.h"
#include "storage/try.h"
#include "tools/node/kv/rdb/export.h"
#include "tools/node/machines.h"

namespace troupe::tools {
namespace {

// The store belongs to its actor. kNotFound when it replaces the snapshot meanwhile.
absl::StatusOr<std::unique_ptr<storage::snapshot_reader>> open_newest_snapshot(
    storage::env& files, const std::string& dir) {
  TROUPE_TRY_LET(const auto newest, storage::newest_by_name(files, dir));
  TROUPE_TRY_LET(const auto names, files.list(dir));
  for (const auto& name : names)
    if (name.ends_with(".snapshot") &&
        std::strtoull(name.c_str(), nullptr, 10) == newest.index.value)
      return storage::snapshot_reader::open(files, std::filesystem::path(dir) / name);
  return absl::NotFoundError("the snapshot was replaced; try again");
}

}  // namespace

exporter::exporter(raft node, std::string data_dir, std::shared_ptr<const kv::memory_gauge> gauge)
    : node_(std::move(node)),
      data_dir_(std::move(data_dir)),
      scratch_(data_dir_ + "/export"),
      gauge_(std::move(gauge)) {
  tidy_up();
}

void exporter::tidy_up() const {
  std::error_code ignored;
  std::filesystem::remove_all(scratch_, ignored);
}

std::future<absl::StatusOr<std::ifstream>> exporter::begin() try {
  std::packaged_task<absl::StatusOr<std::ifstream>()> task([this] { return write(); });
  auto written = task.get_future();
  thread_ = std::jthread(std::move(task));
  return written;
} catch (const std::system_error& e) {
  std::promise<absl::StatusOr<std::ifstream>> refused;
  refused.set_value(absl::UnavailableError(std::string("cannot start a thread: ") + e.what()));
  return refused.get_future();
}

absl::StatusOr<std::ifstream> exporter::write() {
  constexpr auto timeout = std::chrono::hours(1);
  if (!node_.ensure_linearizable().get().ok())
    return absl::UnavailableError("no leader with a quorum answers");
  const auto made = node_.order(snapshot_now{node_.id()}, timeout, timeout).get();
  if (made.code != raft_errc::none)
    return absl::UnavailableError("cannot make a snapshot: " + std::string(to_string(made.code)));

  // A node on RocksDB would exit on a full disk.
  std::error_code error;
  const auto space = std::filesystem::space(data_dir_, error);
  if (!error && space.capacity != 0 && space.available < 2 * gauge_->get().used + MiB(256).value)
    return absl::ResourceExhaustedError("not enough free disk space; use `ctl export`");
  const auto files = storage::make_posix_env();
  TROUPE_TRY(files->create_dirs(scratch_));
  const absl::Cleanup remove = [this] { tidy_up(); };

  auto snapshot = open_newest_snapshot(*files, storage::snapshots_of(data_dir_));
  for (int attempt = 0; attempt < 10 && absl::IsNotFound(snapshot.status()); ++attempt)
    snapshot = open_newest_snapshot(*files, storage::snapshots_of(data_dir_));
  TROUPE_TRY(snapshot.status());
  state_source state(**snapshot);
  const auto path = scratch_ + "/dump.rdb";
  TROUPE_TRY(kv::export_rdb(state, scratch_, path, &stop_,
                            node_.board()->time_offset().value_or(std::chrono::seconds(0))));
  std::ifstream file(path, std::ios::binary);
  if (!file) return absl::UnavailableError("cannot open " + path);
  return file;
}

}  // namespace troupe::tools
