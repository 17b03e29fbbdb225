#include "tools/node/kv/types/stream.h"

#include <algorithm>

#include "tools/node/kv/format/big_endian.h"

namespace troupe::kv {

void stream::append_to(std::string& roots) const {
  entries_.append_to(roots);
  history_.append_to(roots);
  groups_.append_to(roots);
}

stream::history stream::past() const {
  if (!exists()) return {};
  const auto bytes = history_.at(0).value;
  return {stream_id::at(bytes), stream_id::at(bytes.substr(stream_id::key_bytes)),
          big_endian_at(bytes.substr(2 * stream_id::key_bytes), 8)};
}

void stream::set_past(const history& h) {
  std::string bytes = h.last.key() + h.max_deleted.key();
  append_big_endian(h.added, 8, bytes);
  if (exists())
    history_.replace(0, {{}, bytes});
  else
    history_.insert(0, {{}, bytes});
}

// -- entries --------------------------------------------------------------------------------------

stream_id stream::first_id() const {
  return length() == 0 ? stream_id() : stream_id::at(entries_.at(0).key);
}

stream_id stream::top_id() const {
  return length() == 0 ? stream_id() : stream_id::at(entries_.at(length() - 1).key);
}

uint64_t stream::count_above(stream_id id) const {
  const auto at = entries_.find(id.key());
  return length() - at.rank - (at.found ? 1 : 0);
}

std::optional<stream::entry> stream::find(stream_id id) const {
  const auto at = entries_.find(id.key());
  return at.found ? std::optional(entry{id, arguments(at.value)}) : std::nullopt;
}

void stream::walk(stream_id least, stream_id greatest, direction d,
                  absl::FunctionRef<bool(entry)> visit) const {
  const auto visit_inside = [&](tree::entry e) {
    const auto id = stream_id::at(e.key);
    return least <= id && id <= greatest && visit({id, arguments(e.value)});
  };
  if (d == direction::up) return entries_.walk(count_below(least), visit_inside);
  const auto at = entries_.find(greatest.key());
  if (at.found || at.rank > 0) entries_.walk_back(at.found ? at.rank : at.rank - 1, visit_inside);
}

void stream::add(stream_id id, std::span<const std::string_view> fields) {
  std::string bytes;
  append_arguments(fields, bytes);
  entries_.insert(length(), {id.key(), bytes});
  const history h = past();
  set_past({id, h.max_deleted, h.added + 1});
}

bool stream::erase(stream_id id) {
  const auto at = entries_.find(id.key());
  if (!at.found) return false;
  entries_.erase(at.rank);
  const history h = past();
  set_past({h.last, std::max(h.max_deleted, id), h.added});
  return true;
}

void stream::trim(uint64_t count) {
  if (count > 0) entries_.erase(0, count);
}

// -- how far groups have read ---------------------------------------------------------------------

// Counts are added without a sign, since clients may set them to any number.
consumer_groups::position stream::advanced(consumer_groups::position from, stream_id id,
                                           counting how) const {
  // At the end the count is known, which also corrects one that version 1 has left too low.
  const bool recounts = how == counting::without_removed &&
                        (from.last < first_id() || has_gap_from(from.last) || id == past().last);
  if (!recounts && from.entries_read != consumer_groups::position::unknown && !has_gap_from(id))
    return {id, static_cast<int64_t>(static_cast<uint64_t>(from.entries_read) + 1)};
  return {id, past().added == 0 ? from.entries_read : added_up_to(id)};
}

std::optional<int64_t> stream::lag_of(consumer_groups::position p, counting how) const {
  constexpr auto unknown = consumer_groups::position::unknown;
  const uint64_t added = past().added;
  if (added == 0) return 0;
  if (how == counting::without_removed)
    if (const uint64_t unread = count_above(p.last); unread == 0 || unread == length())
      return static_cast<int64_t>(unread);
  const bool is_exact = p.entries_read != unknown && !has_gap_from(p.last);
  const int64_t read = is_exact ? p.entries_read : added_up_to(p.last);
  if (read == unknown) return std::nullopt;
  return static_cast<int64_t>(added - static_cast<uint64_t>(read));
}

// Whether an entry was deleted at this id or later, and behind the first one that is left.
bool stream::has_gap_from(stream_id id) const {
  const stream_id deleted = past().max_deleted;
  return length() > 0 && deleted != stream_id() && id <= deleted && first_id() <= deleted;
}

// Redis knows it only at the two ends, and clients see that.
int64_t stream::added_up_to(stream_id id) const {
  const history h = past();
  if (id == h.last || (length() == 0 && id < h.last)) return static_cast<int64_t>(h.added);
  const stream_id first = first_id();
  if (id > h.last || id > first || has_gap_from({})) return consumer_groups::position::unknown;
  return static_cast<int64_t>(h.added - length() + (id == first ? 1 : 0));
}

}  // namespace troupe::kv
