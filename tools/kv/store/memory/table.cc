#include "tools/kv/store/memory/table.h"

#include <algorithm>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "tools/kv/store/memory/table_view.h"

namespace troupe::kv {

table::table(pages* collections)
    : store(collections), collections_(collections), buckets_(size_t{1} << min_bits, nullptr) {}

table::~table() {
  if (view_ != nullptr) view_->take_over();
  destroy(buckets_);
}

table::entry* table::entry_of(std::string_view key, uint64_t hash) const {
  for (entry* e = buckets_[bucket_of(hash)]; e != nullptr; e = e->next)
    if (e->hash == hash && e->key == key) return e;
  return nullptr;
}

// In the steps of a lookup, since each needs the memory of the one before: all buckets, the first
// entries of their chains, the second ones, and so on.
void table::fetch(std::span<const uint64_t> hashes) const {
  if (hashes.size() < 2) return;
  const auto fetch_entry = [](const entry* e) {
    __builtin_prefetch(e), __builtin_prefetch(&e->value);
  };
  for (const auto hash : hashes) __builtin_prefetch(&buckets_[bucket_of(hash)]);
  absl::InlinedVector<std::pair<const entry*, uint64_t>, 64> open;
  for (const auto hash : hashes)
    if (const entry* e = buckets_[bucket_of(hash)]) fetch_entry(e), open.emplace_back(e, hash);
  while (!open.empty()) {
    size_t left = 0;
    for (const auto& [e, hash] : open) {
      if (e->hash == hash)
        __builtin_prefetch(e->key.data()), __builtin_prefetch(e->value.data());
      else if (e->next != nullptr)
        fetch_entry(e->next), open[left++] = {e->next, hash};
    }
    open.resize(left);
  }
}

std::optional<store::value> table::look_up(std::string_view key) {
  const entry* e = entry_of(key, hash_of(key));
  if (e == nullptr) return std::nullopt;
  return value{e->value.size(), e->value.data(), e->expires, value_type(e->type)};
}

void table::write(std::string_view key, std::string_view bytes, log_time expires, value_type type) {
  const uint64_t hash = hash_of(key);
  entry* e = entry_of(key, hash);
  const bool is_new = e == nullptr;
  if (is_new) e = insert(key, hash);
  bytes_ += bytes.size() - e->value.size();
  if (!is_new && view_ != nullptr && view_->needs(*e))
    view_->keep(*e, std::exchange(e->value, std::string(bytes)));
  else if (e->value.capacity() > 2 * bytes.size() + overhead)
    std::string(bytes).swap(e->value);  // assign() would keep the memory of the longer value
  else
    e->value.assign(bytes);
  e->type = static_cast<uint8_t>(type);
  expire_at(*e, expires);
}

size_t table::extend(std::string_view key, std::string_view bytes) {
  const uint64_t hash = hash_of(key);
  entry* e = entry_of(key, hash);
  if (e == nullptr)
    e = insert(key, hash);
  else if (view_ != nullptr && view_->needs(*e))
    view_->keep(*e, e->value);
  bytes_ += bytes.size();
  // append() would double the allocation, and an rlimit counts all of it.
  if (const size_t size = e->value.size() + bytes.size(); size > e->value.capacity()) {
    std::string grown;
    grown.reserve(size + e->value.size() / 8);
    grown.append(e->value).append(bytes).swap(e->value);
    return size;
  }
  return e->value.append(bytes).size();
}

void table::write_part(std::string_view key, size_t first, std::string_view part) {
  entry* e = entry_of(key, hash_of(key));
  if (view_ != nullptr && view_->needs(*e)) view_->keep(*e, e->value);
  e->value.replace(first, part.size(), part);
}

table::entry* table::insert(std::string_view key, uint64_t hash) {
  if (size_ == buckets_.size()) resize(bits_ + 1);
  entry*& head = buckets_[bucket_of(hash)];
  head = new entry{head, hash, views_, 0, {}, std::string(key), {}};
  ++size_, count(key, {.keys = 1});
  bytes_ += key.size();
  return head;
}

std::optional<store::removed> table::remove(std::string_view key) {
  const uint64_t hash = hash_of(key);
  for (entry** link = &buckets_[bucket_of(hash)]; *link != nullptr; link = &(*link)->next) {
    entry* e = *link;
    if (e->hash != hash || e->key != key) continue;
    bytes_ -= key.size() + e->value.size();
    if (view_ != nullptr && view_->needs(*e)) view_->keep(*e, std::move(e->value));
    const removed gone{e->expires};
    expire_at(*e, {});
    count(key, {.keys = -1});
    *link = e->next;
    delete e;
    --size_;
    // The table shrinks, because a scan walks empty buckets too.
    if (bits_ > min_bits && size_ < buckets_.size() / 8) resize(bits_ - 1);
    return gone;
  }
  return std::nullopt;
}

// -- expiry ---------------------------------------------------------------------------------------

bool table::expires_first::operator()(const entry* a, const entry* b) const {
  if (a->expires != b->expires) return a->expires < b->expires;
  return a->hash != b->hash ? a->hash < b->hash : a->key < b->key;
}

void table::write_expiry(std::string_view key, log_time expires) {
  entry* e = entry_of(key, hash_of(key));
  if (e == nullptr || e->expires == expires) return;
  if (view_ != nullptr && view_->needs(*e)) view_->keep(*e, e->value);
  expire_at(*e, expires);
}

void table::expire_at(entry& e, log_time expires) {
  if (expires == e.expires) return;
  if (e.expires) expiring_.erase(&e);
  count(e.key, {.expiring = (expires ? 1 : 0) - (e.expires ? 1 : 0)});
  e.expires = expires;
  if (expires) expiring_.insert(&e);
}

log_time table::next_expiry() const {
  return expiring_.empty() ? log_time() : (*expiring_.begin())->expires;
}

void table::remove_expired(size_t most) {
  for (; most > 0 && is_over(next_expiry()); --most) {
    const std::string& key = (*expiring_.begin())->key;
    release(key);
    remove(key);
  }
}

std::vector<std::string> table::first_to_expire(size_t most) const {
  std::vector<std::string> keys;
  for (auto e = expiring_.begin(); e != expiring_.end() && keys.size() < most; ++e)
    keys.push_back((*e)->key);
  return keys;
}

// -- all keys -------------------------------------------------------------------------------------

uint64_t table::used() const {
  return bytes_ + size_ * overhead + (collections_ != nullptr ? collections_->used() : 0);
}

void table::clear_keys() {
  expiring_.clear();
  if (view_ != nullptr) view_->take_over();
  destroy(buckets_);
  size_ = bytes_ = 0;
  bits_ = min_bits;
  buckets_ = buckets(size_t{1} << min_bits, nullptr);
}

uint64_t table::scan(uint64_t cursor, uint64_t count,
                     absl::FunctionRef<void(std::string_view key)> visit,
                     absl::FunctionRef<bool()> go_on) const {
  std::vector<const entry*> keys;
  uint64_t seen = 0, last = 0;
  const size_t first = cursor < hash_limit ? bucket_of(cursor) : buckets_.size();
  for (size_t at = first; at < buckets_.size(); ++at) {
    keys.clear();
    for (const entry* e = buckets_[at]; e != nullptr; e = e->next)
      if (e->hash >= cursor) keys.push_back(e);
    std::ranges::sort(keys, [](const entry* a, const entry* b) {
      return a->hash != b->hash ? a->hash < b->hash : a->key < b->key;
    });
    for (const entry* e : keys) {
      if (seen > 0 && e->hash != last && (seen >= count || !go_on())) return e->hash;
      if (!is_over(e->expires)) visit(e->key);
      ++seen, last = e->hash;
    }
  }
  return 0;
}

void table::destroy(buckets& all) {
  for (entry* e : all) {
    while (e != nullptr) {
      entry* next = e->next;
      delete e;
      e = next;
    }
  }
  all.clear();
}

void table::resize(int bits) {
  buckets old(size_t{1} << bits, nullptr);
  old.swap(buckets_);
  bits_ = bits;
  for (entry* e : old) {
    while (e != nullptr) {
      entry* next = e->next;
      entry*& head = buckets_[bucket_of(e->hash)];
      e->next = head;
      head = e;
      e = next;
    }
  }
}

}  // namespace troupe::kv
