#include "tools/kv/store/store.h"

// Most keys are so short that a call into the library costs as much as their hash.
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "tools/kv/types/collection.h"

namespace troupe::kv {

uint64_t database::hash_of(std::string_view key) {
  return XXH3_64bits(key.data(), key.size()) >> 16;
}

void database::tell(std::string_view key, change what) {
  if (on_change_) on_change_(hash_of(stored(key)));
  if (journal_ == nullptr || !selected_) return;
  if (journal_->empty() || journal_->back().key != key || journal_->back().db != selected_->db ||
      journal_->back().what == change::expired)
    journal_->push_back({std::string(key), selected_->db});
  journal_->back().what = what;
}

// It is not charged, because only some replicas have a journal.
bool database::has_expired(std::string_view key) {
  const meter charged = std::exchange(costs(), meter());
  const auto old = look_up(stored(key));
  costs() = charged;
  return old && is_over(old->expires);
}

void database::note_expired(std::string_view key) {
  if (journal_ != nullptr && selected_)
    journal_->push_back({std::string(key), selected_->db, change::expired});
}

bool database::discard(std::string_view key, change what) {
  charge(key.size());
  const auto gone = remove(stored(key));
  if (!gone) return false;
  if (is_over(gone->expires)) return note_expired(key), false;
  tell(key, what);
  return true;
}

void database::drop_pages(std::string_view key) {
  const auto old = look_up(key);
  if (old && old->type != value_type::string) tree::drop(*pages_, roots_of(read(*old)));
}

void database::update(std::string_view key, value_type type, std::string_view bytes) {
  has_collections_ = true;
  const auto old = look_up(stored(key));
  const auto expires = old ? old->expires : log_time();
  // What has expired is still there, and is not what the collection was.
  const bool is_new = is_over(expires);
  if (is_new) drop_pages(stored(key));
  if (bytes.empty()) return void(discard(key, change::emptied));
  if (is_new) note_expired(key);
  write(note_change(key, bytes.size(), change::written), bytes, is_new ? log_time() : expires,
        type);
}

}  // namespace troupe::kv
