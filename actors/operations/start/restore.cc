#include "actors/restore.h"

#include "actors/operations/join/new_cluster.h"
#include "storage/on_disk.h"
#include "storage/try.h"

namespace troupe {

absl::Status restore_backup(const std::string& file, const std::string& data_dir, node_id id,
                            const std::string& address, log_index after_index) {
  if (!id || address.empty() || data_dir.empty())
    return absl::InvalidArgumentError("the new node needs a directory, an id and an address");
  const auto files = storage::make_posix_env();
  TROUPE_TRY_LET(const auto backup, storage::snapshot_reader::open(*files, file));
  TROUPE_TRY_LET(const auto how, plan_restore(id, address, backup->meta(), file, after_index,
                                              storage::draw_incarnation()));
  return storage::found_with_backup(*files, *backup, data_dir, id, how);
}

}  // namespace troupe
