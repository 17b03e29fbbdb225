#include "tools/node/kv/store/rocksdb/rocksdb_store.h"

#include <algorithm>

#include "tools/node/kv/store/rocksdb/rocksdb_error.h"
#include "tools/node/kv/store/rocksdb/rocksdb_records.h"

namespace troupe::kv {
namespace {

// A larger buffer is freed.
constexpr size_t kept_buffer = 1 << 20;

}  // namespace

rocksdb_store::rocksdb_store(rocksdb::DB& database, pages& collections, const state_header& known,
                             uint64_t used)
    : store(&collections),
      db_(database),
      writes_(database, data_begin, data_end),
      collections_(collections),
      used_(used),
      keys_(known.keys),
      expiring_(known.expiring),
      // The first call of remove_expired() finds out when.
      next_expiry_(known.expiring != 0),
      swept_(expiries_begin) {
  if (known.has_collections || collections.used() != 0) expect_collections();
}

// -- one key --------------------------------------------------------------------------------------

// Looks up the key, and returns its head.
std::optional<store::value> rocksdb_store::look_at(std::string_view key) {
  make_head_key(hash_of(key), key, at_);
  size_.reset();
  expires_ = {};
  type_ = value_type::string;
  const auto record = writes_.get(at_);
  if (!record) return std::nullopt;
  const auto head = decode_head(*record);
  if (!head) throw_damaged(db_.GetName(), "a value of an unknown form");
  size_ = head->size;
  expires_ = head->expires;
  type_ = head->type;
  return head;
}

// Makes at_ and size_ those of the key.
void rocksdb_store::know(std::string_view key) {
  make_head_key(hash_of(key), key, scratch_);
  if (scratch_ != at_) look_at(key);
}

std::optional<store::value> rocksdb_store::look_up(std::string_view key) {
  if (loaded_.capacity() > kept_buffer) std::string().swap(loaded_);
  return look_at(key);
}

// Reads no other chunks than those that have these bytes.
std::string_view rocksdb_store::load(size_t first, size_t count) {
  const size_t begin = first / chunk_bytes * chunk_bytes;
  const size_t end =
      std::min(*size_, (first + count + chunk_bytes - 1) / chunk_bytes * chunk_bytes);
  loaded_.clear();
  loaded_.reserve(end - begin);
  for (size_t at = begin; at < end; at += chunk_bytes)
    loaded_ += chunk(static_cast<uint32_t>(at / chunk_bytes));
  if (loaded_.size() != end - begin) throw_damaged(db_.GetName(), "a value does not have its size");
  return std::string_view(loaded_).substr(first - begin, count);
}

std::string_view rocksdb_store::chunk(uint32_t number) {
  const auto bytes = writes_.get(chunk_key(number));
  if (!bytes) throw_damaged(db_.GetName(), "a part of a value is missing");
  return *bytes;
}

std::string_view rocksdb_store::chunk_key(uint32_t number) {
  make_chunk_key(at_, number, chunk_key_);
  return chunk_key_;
}

void rocksdb_store::erase_chunks(uint32_t from, uint32_t to) {
  for (; from < to; ++from) writes_.erase(chunk_key(from));
}

void rocksdb_store::write(std::string_view key, std::string_view bytes, log_time expires,
                          value_type type) {
  know(key);
  type_ = type;
  expire_at(expires);
  const uint32_t old = size_ ? chunks_of(*size_) : 0;
  if (!size_) ++keys_, count(key, {.keys = 1}), used_ += key.size() + overhead;
  used_ += bytes.size() - size_.value_or(0);
  size_ = bytes.size();
  if (bytes.size() <= inline_bytes)
    writes_.put(at_, encode_inline_head(expires_, type_), bytes);
  else
    set_long(bytes);
  erase_chunks(chunks_of(bytes.size()), old);
}

void rocksdb_store::set_long(std::string_view bytes) {
  for (uint32_t i = 0; i < chunks_of(bytes.size()); ++i)
    writes_.put(chunk_key(i), bytes.substr(i * chunk_bytes, chunk_bytes));
  writes_.put(at_, encode_long_head(bytes.size(), expires_, type_));
}

size_t rocksdb_store::extend(std::string_view key, std::string_view bytes) {
  know(key);
  const size_t before = size_.value_or(0), after = before + bytes.size();
  if (after <= inline_bytes) {
    if (!size_) write(key, {}, {}, type_);
    used_ += bytes.size();
    writes_.append(at_, bytes);
    size_ = after;
  } else if (before <= inline_bytes) {
    std::string whole;
    if (const auto old = look_up(key)) whole.assign(old->bytes, old->size);
    write(key, whole.append(bytes), expires_, type_);
  } else {
    used_ += bytes.size();
    append_chunks(bytes);
  }
  return after;
}

void rocksdb_store::append_chunks(std::string_view bytes) {
  while (!bytes.empty()) {
    const auto some = bytes.substr(0, chunk_bytes - *size_ % chunk_bytes);
    const auto number = static_cast<uint32_t>(*size_ / chunk_bytes);
    if (*size_ % chunk_bytes == 0)
      writes_.put(chunk_key(number), some);
    else
      writes_.append(chunk_key(number), some);
    *size_ += some.size();
    bytes.remove_prefix(some.size());
  }
  writes_.put(at_, encode_long_head(*size_, expires_, type_));
}

void rocksdb_store::write_part(std::string_view key, size_t first, std::string_view part) {
  const auto old = look_up(key);
  if (old->bytes != nullptr) {
    std::string whole(old->bytes, old->size);
    writes_.put(at_, encode_inline_head(expires_, type_), whole.replace(first, part.size(), part));
    return;
  }
  while (!part.empty()) {
    const auto number = static_cast<uint32_t>(first / chunk_bytes);
    const auto some = part.substr(0, chunk_bytes - first % chunk_bytes);
    std::string changed(chunk(number));
    writes_.put(chunk_key(number), changed.replace(first % chunk_bytes, some.size(), some));
    first += some.size();
    part.remove_prefix(some.size());
  }
}

std::optional<store::removed> rocksdb_store::remove(std::string_view key) {
  know(key);
  if (!size_) return std::nullopt;
  const removed gone{expires_};
  expire_at({});
  writes_.erase(at_);
  erase_chunks(0, chunks_of(*size_));
  used_ -= key.size() + *size_ + overhead;
  size_.reset();
  --keys_, count(key, {.keys = -1});
  return gone;
}

// -- expiry ---------------------------------------------------------------------------------------

void rocksdb_store::write_expiry(std::string_view key, log_time expires) {
  const auto old = look_up(key);
  if (!old || old->expires == expires) return;
  const std::string bytes(old->bytes == nullptr ? "" : old->bytes, old->bytes ? old->size : 0);
  expire_at(expires);
  if (old->bytes == nullptr)
    writes_.put(at_, encode_long_head(old->size, expires, type_));
  else
    writes_.put(at_, encode_inline_head(expires, type_), bytes);
}

// Changes the records that say when the key expires which was looked up last. The caller writes its
// head.
void rocksdb_store::expire_at(log_time expires) {
  if (expires == expires_) return;
  count(name_of(at_).key, {.expiring = (expires ? 1 : 0) - (expires_ ? 1 : 0)});
  if (expires_) {
    make_expiry_key(expires_, at_, scratch_);
    writes_.erase(scratch_);
    --expiring_;
  }
  expires_ = expires;
  if (!expires) return;
  make_expiry_key(expires, at_, scratch_);
  writes_.put(scratch_, {});
  swept_ = std::min(swept_, scratch_);
  next_expiry_ = next_expiry_ ? std::min(next_expiry_, expires) : expires;
  ++expiring_;
}

// Begins behind the keys that were removed before. The database has not cleared away all of their
// records yet, and would look at each.
void rocksdb_store::remove_expired(size_t most) {
  if (!is_over(next_expiry_)) return;
  const auto from = std::exchange(swept_, std::string(data_end));
  next_expiry_ = {};
  std::vector<std::string> expired;
  const auto visit = [&](std::string_view record_key, std::string_view) {
    const auto [expires, key] = expiry_of(record_key);
    if (is_over(expires) && expired.size() < most) return expired.emplace_back(key), true;
    next_expiry_ = expires;
    swept_ = record_key;
    return false;
  };
  writes_.walk(from, data_end, visit);
  for (const auto& key : expired) {
    release(key);
    remove(key);
  }
}

std::vector<std::string> rocksdb_store::first_to_expire(size_t most) const {
  std::vector<std::string> keys;
  writes_.walk(swept_, data_end, [&](std::string_view record_key, std::string_view) {
    keys.emplace_back(expiry_of(record_key).key);
    return keys.size() < most;
  });
  return keys;
}

// -- all keys -------------------------------------------------------------------------------------

void rocksdb_store::clear_keys() {
  if (keys_ == 0) return;
  writes_.clear();
  keys_ = expiring_ = used_ = 0;
  next_expiry_ = {};
  at_.clear();
}

uint64_t rocksdb_store::scan(uint64_t cursor, uint64_t count,
                             absl::FunctionRef<void(std::string_view key)> visit,
                             absl::FunctionRef<bool()> go_on) const {
  if (cursor >= hash_limit || keys_ == 0) return 0;
  std::string first;
  make_head_key(cursor, {}, first);
  uint64_t seen = 0, last = 0, next = 0;
  writes_.walk(first, heads_end, [&](std::string_view head_key, std::string_view record) {
    const auto head = decode_head(record);
    if (!head) throw_damaged(db_.GetName(), "a value of an unknown form");
    const auto [hash, key] = name_of(head_key);
    if (seen > 0 && hash != last && (seen >= count || !go_on())) return next = hash, false;
    if (!is_over(head->expires)) visit(key);
    ++seen, last = hash;
    return true;
  });
  return next;
}

}  // namespace troupe::kv
