#include "storage/groups/pending_files.h"

#include <algorithm>

namespace troupe::storage {
namespace {

uint64_t held_by(const pending_file& f) { return f.frozen.bytes() + f.active.bytes(); }
bool is_clean(const pending_file& f) { return f.frozen.empty() && f.active.empty(); }

}  // namespace

pending_ptr pending_files::find(std::string_view name) const {
  const auto found = files_.find(name);
  return found == files_.end() ? nullptr : found->second;
}

pending_ptr pending_files::find_or_add(std::string_view name) {
  if (auto found = find(name)) return found;
  auto made = std::make_shared<pending_file>(std::string(name));
  files_.emplace(made->name, made);
  return made;
}

std::vector<pending_ptr> pending_files::below(std::string_view name) const {
  if (auto found = find(name)) return {std::move(found)};
  const std::string dir = std::string(name) + "/";
  std::vector<pending_ptr> found;
  for (auto at = files_.lower_bound(dir); at != files_.end() && at->first.starts_with(dir); ++at)
    found.push_back(at->second);
  return found;
}

void pending_files::apply(const pending_ptr& to, const journal_record& change) {
  bytes_ -= to->active.bytes();
  if (change.what == journal_record::kind::write) {
    to->active.write(change.offset, change.bytes);
    to->size = std::max(to->size, change.offset + change.bytes.size());
  } else {
    to->active.truncate(change.offset);
    to->size = change.offset;
  }
  bytes_ += to->active.bytes();
  if (!std::exchange(to->listed, true)) dirty_.push_back(to);
}

std::vector<pending_ptr> pending_files::freeze() {
  for (const auto& f : dirty_) {
    bytes_ -= held_by(*f);
    f->frozen.absorb(std::exchange(f->active, {}));
    bytes_ += held_by(*f);
  }
  prune();
  return dirty_;
}

void pending_files::prune() {
  for (const auto& f : dirty_) f->listed = !is_clean(*f);
  std::erase_if(dirty_, [](const auto& f) { return !f->listed; });
}

void pending_files::written(const pending_ptr& which) {
  if (which->frozen.empty()) return;
  bytes_ -= which->frozen.bytes();
  which->frozen = {};
  release(which);
}

void pending_files::drop(const pending_ptr& which) {
  if (which->gone) return;
  bytes_ -= held_by(*which);
  which->frozen = which->active = {};
  which->gone = true;
  files_.erase(which->name);
}

void pending_files::release(const pending_ptr& which) {
  if (!which->gone && which->handles == 0 && is_clean(*which)) files_.erase(which->name);
}

}  // namespace troupe::storage
