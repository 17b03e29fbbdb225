#include "storage/env/retired_files.h"

#include <algorithm>
#include <functional>

#include "proto/trace.h"
#include "storage/env/files.h"
#include "storage/try.h"

namespace troupe::storage {
namespace {

// Cuts one piece off the end. True when there is nothing more to free.
absl::StatusOr<bool> cut(file& from) {
  if (from.has_name()) return true;
  TROUPE_TRY_LET(const auto size, from.size());
  const auto left = size - std::min(size, retired_files::piece);
  TROUPE_TRY(from.truncate(left));
  return left == 0;
}

}  // namespace

absl::Status retired_files::add(env& files, const std::string& path,
                                std::weak_ptr<const void> readers) {
  auto bytes = files.open(path, open_mode::existing);
  TROUPE_TRY(files.remove(path));
  if (bytes.ok()) files_.push_back({*std::move(bytes), std::move(readers)});
  return absl::OkStatus();
}

void retired_files::add_link(env& files, const std::string& path,
                             std::weak_ptr<const void> readers) {
  links_.try_emplace(path, link{&files, std::move(readers)});
}

bool retired_files::remove_a_link() {
  if (!std::ranges::all_of(files_, [](const retired& f) { return f.bytes->claim(); })) return false;
  const auto found =
      std::ranges::find_if(links_, [](const auto& l) { return l.second.readers.expired(); });
  if (found == links_.end()) return false;
  if (const auto s = remove_if_there(*found->second.files, found->first); !s.ok())
    TROUPE_EVENT(warn) << "cannot remove a link: " << s.message();
  links_.erase(found);
  return true;
}

bool retired_files::free_some() {
  const auto found = std::ranges::find_if(files_, &retired::try_claim);
  if (found == files_.end()) return remove_a_link();
  const auto done = cut(*found->bytes);
  if (!done.ok()) TROUPE_EVENT(warn) << "a removed file is freed in one go: " << done.status();
  // Closing the file frees whatever is left of it.
  if (!done.ok() || *done) files_.erase(found);
  return true;
}

void retired_files::free_all() {
  std::erase_if(files_, std::mem_fn(&retired::try_claim));
  while (remove_a_link()) continue;
}

}  // namespace troupe::storage
