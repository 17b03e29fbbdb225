#include "tools/node/kv/store/memory/table.h"

#include <algorithm>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "proto/check.h"
#include "tools/node/kv/store/memory/packing.h"
#include "tools/node/kv/store/memory/table_view.h"

namespace troupe::kv {
namespace {

bool is_scanned_before(const record* a, const record* b) {
  return a->hash != b->hash ? a->hash < b->hash : a->key() < b->key();
}

// How much longer the value is than what the record holds.
size_t saved_in(const record& r) {
  return r.is_packed ? unpacked_size(r.value()) - r.value().size() : 0;
}

}  // namespace

table::table(pages* collections, hash_function hash, size_t least_step)
    : store(collections),
      collections_(collections),
      hash_(hash),
      least_step_(least_step),
      buckets_(size_t{1} << min_bits, nullptr) {}

table::~table() {
  if (view_ != nullptr) view_->take_over();
  destroy(buckets_);
}

record*& table::link_to(std::string_view key, uint64_t hash) {
  record** link = &buckets_[bucket_of(hash)];
  while (*link != nullptr && ((*link)->hash != hash || (*link)->key() != key))
    link = &(*link)->next;
  return *link;
}

// In the steps of a lookup, since each needs the memory of the one before: all buckets, the first
// records of their chains, the second ones, and so on.
void table::fetch(std::span<const uint64_t> hashes) const {
  if (hashes.size() < 2) return;
  // A short record is in two lines of the cache.
  const auto fetch_record = [](const record* r) {
    __builtin_prefetch(r), __builtin_prefetch(r + 2);
  };
  for (const auto hash : hashes) __builtin_prefetch(&buckets_[bucket_of(hash)]);
  absl::InlinedVector<std::pair<const record*, uint64_t>, 64> open;
  for (const auto hash : hashes)
    if (const record* r = buckets_[bucket_of(hash)]) fetch_record(r), open.emplace_back(r, hash);
  while (!open.empty()) {
    size_t left = 0;
    for (const auto& [r, hash] : open)
      if (r->hash != hash && r->next != nullptr)
        fetch_record(r->next), open[left++] = {r->next, hash};
    open.resize(left);
  }
}

std::optional<store::value> table::look_up(std::string_view key) {
  const record* r = found_ = link_to(key);
  if (r == nullptr) return std::nullopt;
  return value{r->value().size() + saved_in(*r), r->is_packed ? nullptr : r->value().data(),
               r->expires(), value_type(r->type)};
}

std::string_view table::load(size_t first, size_t count) {
  return unpack_sorted_set(found_->value(), unpacked_).substr(first, count);
}

void table::write(std::string_view key, std::string_view bytes, log_time expires, value_type type) {
  const bool packs = type == value_type::sorted_set && pack_sorted_set(bytes, packed_);
  if (packs) bytes = packed_;
  const uint64_t hash = hash_(key);
  record*& link = link_to(key, hash);
  if (link != nullptr) {
    bytes_ -= saved_in(*link);
    splice(link, 0, link->value().size(), bytes, expires);
  }
  record& r =
      link != nullptr ? *link : *insert(record::make(key, {bytes}, expires, least_step_), hash);
  r.type = static_cast<uint8_t>(type), r.is_packed = packs;
  bytes_ += saved_in(r);
}

size_t table::extend(std::string_view key, std::string_view bytes) {
  record*& link = link_to(key);
  if (link == nullptr) return write(key, bytes, {}, value_type::string), bytes.size();
  splice(link, link->value().size(), 0, bytes, link->expires());
  return link->value().size();
}

void table::write_part(std::string_view key, size_t first, std::string_view part) {
  record*& link = link_to(key);
  splice(link, first, part.size(), part, link->expires());
}

// Replaces `count` bytes of a value by `part`. A record that the view needs stays as it is.
void table::splice(record*& link, size_t first, size_t count, std::string_view part,
                   log_time expires) {
  record& old = *link;
  const auto bytes = old.value();
  TROUPE_CHECK(first <= bytes.size(), "a value is changed within its bytes");
  count = std::min(count, bytes.size() - first);
  bytes_ += part.size() - count;
  if (old.suits(bytes.size() + part.size() - count, expires, least_step_) &&
      (view_ == nullptr || !view_->needs(old))) {
    old.replace(first, count, part);
    if (expires == old.expires()) return;
    unlist_expiry(old);
    old.set_expires(expires);
    return list_expiry(old, expiring_.end());
  }
  link = record::make(old.key(), {bytes.substr(0, first), part, bytes.substr(first + count)},
                      expires, least_step_)
             .release();
  link->next = old.next, link->hash = old.hash, link->view = views_;
  link->type = old.type, link->is_packed = old.is_packed;
  // Mostly the new record has the place of the old one, which saves a search.
  list_expiry(*link, retire(&old));
}

record* table::insert(record::owner r, uint64_t hash) {
  if (size_ == buckets_.size()) resize(bits_ + 1);
  record*& head = buckets_[bucket_of(hash)];
  r->next = head, r->hash = hash, r->view = views_;
  head = r.release();
  ++size_, count(head->key(), {.keys = 1});
  bytes_ += head->key().size() + head->value().size();
  list_expiry(*head, expiring_.end());
  return head;
}

std::optional<store::removed> table::remove(std::string_view key) {
  record*& link = link_to(key);
  if (link == nullptr) return std::nullopt;
  const removed gone{link->expires()};
  bytes_ -= key.size() + link->value().size() + saved_in(*link);
  --size_, count(key, {.keys = -1});
  retire(std::exchange(link, link->next));
  // The table shrinks, because a scan walks empty buckets too.
  if (bits_ > min_bits && size_ < buckets_.size() / 8) resize(bits_ - 1);
  return gone;
}

// Takes a record that is in no bucket any more. Returns what unlist_expiry() does.
table::expiring_set::iterator table::retire(record* r) {
  record::owner owned(r);
  const auto next = unlist_expiry(*r);
  if (view_ != nullptr && view_->needs(*r)) view_->keep(std::move(owned));
  return next;
}

// -- expiry ---------------------------------------------------------------------------------------

bool table::expires_first::operator()(const record* a, const record* b) const {
  if (a->expires() != b->expires()) return a->expires() < b->expires();
  return is_scanned_before(a, b);
}

void table::write_expiry(std::string_view key, log_time expires) {
  record*& link = link_to(key);
  if (link != nullptr && link->expires() != expires) splice(link, 0, 0, {}, expires);
}

void table::list_expiry(record& r, expiring_set::iterator hint) {
  if (r.expires()) expiring_.insert(hint, &r), count(r.key(), {.expiring = 1});
}

// Returns the place where it was.
table::expiring_set::iterator table::unlist_expiry(record& r) {
  if (!r.expires()) return expiring_.end();
  count(r.key(), {.expiring = -1});
  return expiring_.erase(expiring_.find(&r));
}

log_time table::next_expiry() const {
  return expiring_.empty() ? log_time() : (*expiring_.begin())->expires();
}

void table::remove_expired(size_t most) {
  for (; most > 0 && is_over(next_expiry()); --most) {
    const auto key = (*expiring_.begin())->key();
    release(key);
    remove(key);
  }
}

std::vector<std::string> table::first_to_expire(size_t most) const {
  std::vector<std::string> keys;
  for (auto e = expiring_.begin(); e != expiring_.end() && keys.size() < most; ++e)
    keys.emplace_back((*e)->key());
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
  std::vector<const record*> keys;
  uint64_t seen = 0, last = 0;
  const size_t first = cursor < hash_limit ? bucket_of(cursor) : buckets_.size();
  for (size_t at = first; at < buckets_.size(); ++at) {
    keys.clear();
    for (const record* e = buckets_[at]; e != nullptr; e = e->next)
      if (e->hash >= cursor) keys.push_back(e);
    std::ranges::sort(keys, is_scanned_before);
    for (const record* e : keys) {
      if (seen > 0 && e->hash != last && (seen >= count || !go_on())) return e->hash;
      if (!is_over(e->expires())) visit(e->key());
      ++seen, last = e->hash;
    }
  }
  return 0;
}

void table::destroy(buckets& all) {
  for (record* e : all) {
    while (e != nullptr) record::deleter()(std::exchange(e, e->next));
  }
  all.clear();
}

void table::resize(int bits) {
  buckets old(size_t{1} << bits, nullptr);
  old.swap(buckets_);
  bits_ = bits;
  for (record* e : old) {
    while (e != nullptr) {
      record* next = e->next;
      record*& head = buckets_[bucket_of(e->hash)];
      e->next = head;
      head = e;
      e = next;
    }
  }
}

}  // namespace troupe::kv
