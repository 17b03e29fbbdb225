#include "tools/node/kv/store/store.h"

// Most keys are so short that a call into the library costs as much as their hash.
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "tools/node/kv/store/collection.h"

namespace troupe::kv {
namespace {

std::string schedule_key() {
  std::string key;
  as_stored(schedule_space, {}, key);
  return key;
}

}  // namespace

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
  if (!old || old->type == value_type::string) return;
  const log_time deadline = first_deadline(*old);
  tree::drop(*pages_, roots_of(read(*old)));
  reschedule(key, deadline, {});
}

void database::forget(std::string_view key) {
  key = note_change(key, 0, change::removed);
  if (const auto old = has_schedule() ? look_up(key) : std::nullopt)
    reschedule(key, first_deadline(*old), {});
  remove(key);
}

void database::update(std::string_view key, value_type type, std::string_view bytes) {
  has_collections_ = true;
  const auto old = look_up(stored(key));
  const auto expires = old ? old->expires : log_time();
  // What has expired is still there, and is not what the collection was.
  const bool is_new = is_over(expires);
  if (is_new) drop_pages(stored(key));
  if (type == value_type::hash)
    reschedule(stored(key), old && !is_new ? first_deadline(*old) : log_time(),
               first_deadline_in(bytes));
  if (bytes.empty()) return void(discard(key, change::emptied));
  if (is_new) note_expired(key);
  write(note_change(key, bytes.size(), change::written), bytes, is_new ? log_time() : expires,
        type);
}

// -- the schedule ---------------------------------------------------------------------------------

// The deadlines are the second tree of a hash.
log_time database::first_deadline_in(std::string_view hash) {
  return hash.empty() ? log_time() : deadlines::first_in(roots_of(hash), 1);
}

// Without a schedule nothing is read, so the charges are those of earlier versions.
log_time database::first_deadline(const value& v) {
  if (v.type != value_type::hash || !has_schedule()) return {};
  return first_deadline_in(bytes_of(v, 0, v.size));
}

log_time database::first_deadline() { return deadlines::first_in(roots_of_schedule(), 0); }

std::string_view database::roots_of_schedule() {
  const auto found = has_schedule() ? look_up(schedule_key()) : std::nullopt;
  return found ? roots_of(bytes_of(*found, 0, found->size)) : std::string_view();
}

deadlines database::schedule() {
  auto roots = roots_of_schedule();
  return {*pages_, roots};
}

// `key` is as it is stored.
void database::reschedule(std::string_view key, log_time from, log_time to) {
  if (from == to) return;
  deadlines all = schedule();
  all.move(key, from, to);
  if (all.size() == 0) return void(remove(schedule_key()));
  std::string bytes = new_collection({});
  all.append_to(bytes);
  write(schedule_key(), bytes, {}, value_type::list);
}

}  // namespace troupe::kv
