#include "actors/entities/machine/entity_store_option.h"

#include <sys/stat.h>

#include <filesystem>

#include "proto/trace.h"

namespace troupe::entity_detail {

// A check may run beside a host with the same options, so it keeps out of the data directory.
absl::Status entity_store_option::apply(const member_options& options, size_t shards,
                                        entity_memory& to) {
  const bool is_check = !options.check_against.empty();
  if (!is_check && !options.data_dir.empty()) dir_ = options.data_dir + "/entity-store";
  is_on_disk_ = options.entity_store == entity_store_kind::disk;
  if (!is_on_disk_) return absl::OkStatus();
  if (linked_disk_maker() == nullptr)
    return absl::InvalidArgumentError(
        "entity-store: disk needs a program that includes <troupe/actors/entities_on_disk.h>");
  std::error_code why;
  const auto dir = is_check ? std::filesystem::temp_directory_path(why).string() : dir_;
  if (why) return absl::InvalidArgumentError("entity-store: TMPDIR: " + why.message());
  to.use_disk(linked_disk_maker()(dir, shards), shards, options.node.entity_memory);
  return absl::OkStatus();
}

void entity_store_option::prepare_directory() {
  if (dir_.empty()) return;
  std::call_once(prepared_, [this] {
    std::error_code why;
    // The directory itself may be a mount point, or a link to another volume.
    for (std::filesystem::directory_iterator old(dir_, why); !why && old != end(old);
         old.increment(why)) {
      if (!old->path().filename().string().starts_with("entities-")) continue;
      if (std::error_code kept; std::filesystem::remove_all(old->path(), kept) == 0 || kept)
        TROUPE_EVENT(warn) << "cannot remove " << old->path() << ": " << kept.message();
    }
    if (is_on_disk_) ::mkdir(dir_.c_str(), S_IRWXU);
  });
}

}  // namespace troupe::entity_detail
