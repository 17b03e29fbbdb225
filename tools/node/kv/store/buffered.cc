#include "tools/node/kv/store/buffered.h"

#include <algorithm>
#include <utility>

namespace troupe::kv {
namespace {

constexpr size_t chunk_size = 4096;
// The memory of a change beside its bytes.
constexpr uint64_t buffered_page_overhead = 96, key_overhead = 224;
// New pages are spilled whenever so many bytes were added. The newest stay, since most change
// again.
constexpr uint64_t spill_bytes = 1 << 20, kept_pages = 4;

}  // namespace

// -- pages ----------------------------------------------------------------------------------------

std::optional<std::string_view> buffered_pages::find(page_id id) {
  if (const auto it = changes_.find(id); it != changes_.end())
    return it->second.is_spilled ? base_.find(id)
                                 : std::optional<std::string_view>(it->second.bytes);
  if (cleared_) return std::nullopt;
  costs().charge_fetch();
  return base_.find(id);
}

void buffered_pages::change(page_id id, std::optional<std::string_view> bytes) {
  const auto [it, is_new] = changes_.try_emplace(id);
  page& p = it->second;
  const size_t size = bytes ? bytes->size() : 0;
  costs().release(p.size);
  costs().hold(size + (is_new ? buffered_page_overhead : 0));
  costs().charge_access(size);
  // A page that was cut must not keep the memory that it had.
  if (p.bytes && p.bytes->capacity() > 2 * size) p.bytes.reset();
  p.bytes = bytes;
  p.size = size;
  p.is_spilled = false;
  // After clear(), new pages have numbers that the store still uses.
  if (may_spill_ && !cleared_ && is_new && added_ > added_when_spilled_ + spill_bytes) spill(id);
}

// Each page is spilled at most once: one that changes again stays, so a command that inserts at
// random places does not run at the pace of the disk.
void buffered_pages::spill(page_id up_to) {
  const auto first = static_cast<uint64_t>(std::max(spilled_up_to_, base_.newest())) + 1;
  for (uint64_t number = first; number + kept_pages <= static_cast<uint64_t>(up_to); ++number) {
    page& p = changes_.at(spilled_up_to_ = page_id{number});
    added_when_spilled_ = added_;
    if (!p.bytes) continue;
    base_.write(spilled_up_to_, *p.bytes);
    p.bytes.reset();
    p.is_spilled = true;
  }
}

void buffered_pages::remove_spilled() {
  if (spilled_up_to_ == page_id{}) return;
  const auto last = static_cast<uint64_t>(std::exchange(spilled_up_to_, {}));
  for (auto number = static_cast<uint64_t>(base_.newest()) + 1; number <= last; ++number)
    base_.remove(page_id{number});
}

void buffered_pages::clear() {
  remove_spilled();
  for (const auto& [id, p] : changes_) costs().release(buffered_page_overhead + p.size);
  changes_.clear();
  cleared_ = true;
}

void buffered_pages::commit() {
  for (auto& [id, p] : changes_) {
    if (!p.is_spilled) {
      if (p.bytes)
        base_.write(id, *p.bytes);
      else
        base_.remove(id);
    }
    p.bytes.reset();
  }
  base_.added_ += added_;
  base_.pages_added_ += pages_added_;
}

void buffered_pages::discard() {
  changes_.clear();
  cleared_ = false;
  spilled_up_to_ = {};
  added_ = pages_added_ = added_when_spilled_ = 0;
}

// -- the whole buffer -----------------------------------------------------------------------------

void buffered_database::begin(uint64_t max_work, uint64_t max_memory) {
  costs().begin(max_work, max_memory);
  set_time(base_.time());
  // Always, so that the charges are the same on all replicas.
  expect_collections();
  keys_ = base_.size();
  if (base_.on_change_ && !on_change_)
    observe([this](uint64_t hash) { changed_hashes_.push_back(hash); });
}

bool buffered_database::adds_data() const {
  return buffered_pages_.has_changes() ||
         std::ranges::any_of(changes_, [](const auto& c) { return c.second.exists; });
}

std::vector<std::string_view> buffered_database::changed_keys() const {
  std::vector<std::string_view> keys;
  for (const auto& [key, c] : changes_) keys.push_back(key);
  std::ranges::sort(keys);
  return keys;
}

void buffered_database::commit() {
  if (cleared_) base_.clear();
  if (buffered_pages_.has_changes()) base_.expect_collections();
  buffered_pages_.commit();
  for (auto& [key, c] : changes_) commit(key, std::exchange(c, {}));
  base_.added_ += added_;
  for (const uint64_t hash : changed_hashes_) base_.on_change_(hash);
  discard();
}

void buffered_database::commit(std::string_view key, const change& c) {
  if (!c.exists) return void(base_.remove(key));
  if (c.type != value_type::string) base_.expect_collections();
  if (c.stored == 0) return base_.write(key, c.bytes, c.expires, c.type);
  for (const auto& [offset, chunk] : c.chunks) {
    const std::string_view bytes = chunk;
    const size_t inside = std::min(bytes.size(), c.stored - std::min(offset, c.stored));
    if (inside > 0) base_.write_part(key, offset, bytes.substr(0, inside));
    if (inside < bytes.size()) base_.extend(key, bytes.substr(inside));
  }
  base_.write_expiry(key, c.expires);
}

void buffered_database::discard() {
  buffered_pages_.discard();
  merged_.reset();
  changes_.clear();
  prefixed_sizes() = {};
  changed_hashes_ = std::vector<uint64_t>();
  std::string().swap(loaded_);
  cleared_ = false;
  added_ = 0;
}

// -- reading --------------------------------------------------------------------------------------

std::optional<database::value> buffered_database::stored_value(std::string_view key) {
  if (cleared_) return std::nullopt;
  costs().charge_fetch();
  return base_.look_up(key);
}

std::optional<database::value> buffered_database::look_up(std::string_view key) {
  found_ = changes_.find(key);
  if (found_ == nullptr) return stored_value(key);
  const change& c = found_->second;
  if (!c.exists) return std::nullopt;
  return value{c.size, c.stored == 0 ? c.bytes.data() : nullptr, c.expires, c.type};
}

std::string_view buffered_database::load(size_t first, size_t count) {
  if (found_ == nullptr) return base_.load(first, count);
  const auto& [key, c] = *found_;
  count = std::min(count, c.size - first);
  read_stored(key, c, first, count, loaded_);
  for (auto it = c.chunks.lower_bound(first / chunk_size * chunk_size);
       it != c.chunks.end() && it->first < first + count; ++it) {
    const size_t begin = std::max(first, it->first);
    const auto part = std::string_view(it->second).substr(begin - it->first, first + count - begin);
    loaded_.replace(begin - first, part.size(), part);
  }
  return loaded_;
}

// With zeros behind its end.
void buffered_database::read_stored(std::string_view key, const change& c, size_t first,
                                    size_t count, std::string& out) {
  out.clear();
  if (first < c.stored)
    if (const auto v = stored_value(key))
      out = base_.bytes_of(*v, first, std::min(count, c.stored - first));
  out.resize(count);
}

merged_scan& buffered_database::merged() const {
  if (merged_) return *merged_;
  merged_.emplace(cleared_ ? nullptr : &base_, [this](std::string_view key) {
    using state = merged_scan::key_state;
    const auto* found = changes_.find(key);
    if (found == nullptr) return state::unchanged;
    return found->second.exists && !is_over(found->second.expires) ? state::written
                                                                   : state::removed;
  });
  for (const auto& [key, c] : changes_) merged_->on_change(key);
  return *merged_;
}

uint64_t buffered_database::scan(uint64_t cursor, uint64_t count,
                                 absl::FunctionRef<void(std::string_view key)> visit,
                                 absl::FunctionRef<bool()> go_on) const {
  if (merges_scans_ && !changes_.empty()) return merged().scan(cursor, count, visit, go_on);
  const auto visit_stored = [&](std::string_view key) {
    if (!changes_.contains(key)) visit(key);
  };
  const uint64_t next = cleared_ ? 0 : base_.scan(cursor, count, visit_stored, go_on);
  std::vector<std::pair<uint64_t, std::string_view>> changed;
  for (const auto& [key, c] : changes_) {
    buffered_pages_.costs().charge_access(key.size());
    const uint64_t hash = hash_of(key);
    if (c.exists && !is_over(c.expires) && hash >= cursor && (next == 0 || hash < next))
      changed.emplace_back(hash, key);
  }
  std::ranges::sort(changed);
  for (const auto& [hash, key] : changed) visit(key);
  return next;
}

// -- changing -------------------------------------------------------------------------------------

buffered_database::change& buffered_database::edit(std::string_view key) {
  const auto noted = [this](auto& element) -> change& {
    if (merged_) merged_->on_change(element.first);
    return element.second;
  };
  if (auto* known = changes_.find(key)) return noted(*known);
  costs().hold(key.size() + key_overhead);
  change c;
  if (const auto v = stored_value(key)) {
    c.exists = true;
    c.expires = v->expires;
    c.type = v->type;
    c.size = c.stored = v->size;
  }
  return noted(changes_.insert(key, std::move(c)));
}

void buffered_database::hold(change& c, uint64_t bytes) {
  c.held += bytes;
  costs().hold(bytes);
}

void buffered_database::forget_value(std::string_view key, change& c) {
  costs().release(c.held);
  if (c.exists) {
    --keys_;
    count(key, {.keys = -1});
  }
  const change gone = std::exchange(c, {});
}

void buffered_database::write(std::string_view key, std::string_view bytes, log_time expires,
                              value_type type) {
  change& c = edit(key);
  forget_value(key, c);
  hold(c, bytes.size());
  ++keys_;
  count(key, {.keys = 1});
  c.exists = true;
  c.expires = expires;
  c.type = type;
  c.size = bytes.size();
  c.bytes = bytes;
}

size_t buffered_database::extend(std::string_view key, std::string_view bytes) {
  const change& c = edit(key);
  write_part(key, c.size, bytes);
  return c.size;
}

void buffered_database::write_part(std::string_view key, size_t first, std::string_view part) {
  change& c = edit(key);
  const size_t before = std::exchange(c.size, std::max(c.size, first + part.size()));
  if (c.stored == 0) {
    hold(c, c.size - before);
    c.bytes.replace(first, part.size(), part);
    return;
  }
  while (!part.empty()) {
    const size_t offset = first / chunk_size * chunk_size;
    const auto [it, is_new] = c.chunks.try_emplace(offset);
    if (is_new) {
      hold(c, chunk_size + buffered_page_overhead);
      read_stored(key, c, offset, std::min(chunk_size, before - std::min(offset, before)),
                  it->second);
    }
    const auto some = part.substr(0, offset + chunk_size - first);
    it->second.replace(first - offset, some.size(), some);
    first += some.size();
    part.remove_prefix(some.size());
  }
}

std::optional<database::removed> buffered_database::remove(std::string_view key) {
  const auto old = look_up(key);
  if (!old) return std::nullopt;
  forget_value(key, edit(key));
  return removed{old->expires};
}

void buffered_database::clear_keys() {
  for (const auto& [key, c] : changes_) costs().release(key.size() + key_overhead + c.held);
  merged_.reset();
  changes_.clear();
  cleared_ = true;
  keys_ = 0;
}

}  // namespace troupe::kv
