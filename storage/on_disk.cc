#include "storage/on_disk.h"

#include <random>

#include "storage/durable/durable_storage.h"
#include "storage/engine_check.h"
#include "storage/env/file_system.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// The engine is destroyed before the file system whose files it holds open.
struct on_disk {
  std::unique_ptr<env> files;
  std::unique_ptr<durable_storage> engine;
};

struct snapshots_on_disk {
  std::unique_ptr<env> files;
  std::unique_ptr<snapshot_store> store;
};

}  // namespace

uint64_t draw_incarnation() {
  return std::random_device{}() | uint64_t{std::random_device{}()} << 32;
}

absl::StatusOr<std::shared_ptr<log_storage>> open_on_disk(const std::string& dir, node_id node,
                                                          sync_mode sync) {
  return open_on_shared_disk(dir, node, sync, byte_count(0));
}

absl::StatusOr<std::shared_ptr<log_storage>> open_on_shared_disk(const std::string& dir,
                                                                 node_id node, sync_mode sync,
                                                                 byte_count left_free) {
  auto d = std::make_shared<on_disk>();
  d->files = make_posix_env(sync);
  TROUPE_TRY(check_engine(*d->files, dir, engine::files));
  durable_options o;
  o.dir = dir;
  o.node = node;
  o.log.left_free = left_free;
  o.cut_damage = true;
  o.incarnation = draw_incarnation();
  TROUPE_TRY_LET(d->engine, durable_storage::open(*d->files, o));
  warn_of_file_system(dir + "/" + vote_file_name);
  return std::shared_ptr<log_storage>(d, d->engine.get());
}

absl::StatusOr<std::shared_ptr<snapshot_store>> open_snapshots(const std::string& dir,
                                                               sync_mode sync) {
  auto d = std::make_shared<snapshots_on_disk>();
  d->files = make_posix_env(sync);
  TROUPE_TRY_LET(d->store, snapshot_store::open(*d->files, snapshots_of(dir)));
  return std::shared_ptr<snapshot_store>(d, d->store.get());
}

}  // namespace troupe::storage
