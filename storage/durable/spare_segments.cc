#include "storage/durable/spare_segments.h"

#include "storage/durable/segment_format.h"
#include "storage/env/files.h"
#include "storage/try.h"

namespace troupe::storage {

absl::Status spare_segments::add(const std::string& path) {
  if (paths_.size() >= max_spares || is_space_short()) return files_.remove(path);
  paths_.push_back(path + std::string(spare_suffix));
  return files_.rename(path, paths_.back());
}

std::string spare_segments::take() {
  auto path = std::move(paths_.back());
  paths_.pop_back();
  return path;
}

absl::Status spare_segments::remove_if_space_is_short() {
  return !empty() && is_space_short() ? remove_all() : absl::OkStatus();
}

absl::Status spare_segments::remove_all() {
  paths_.clear();
  TROUPE_TRY_LET(const auto names, files_.list(dir_));
  for (const auto& name : names)
    if (name.ends_with(spare_suffix)) TROUPE_TRY(remove_if_there(files_, dir_ + "/" + name));
  return absl::OkStatus();
}

bool spare_segments::is_space_short() const {
  return files_.free_space(dir_) / segment_size_ < min_free_segments;
}

}  // namespace troupe::storage
