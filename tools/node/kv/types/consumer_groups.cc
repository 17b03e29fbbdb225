// The records. Numbers are big endian, and a name in brackets has its length before it, so that it
// is not the beginning of another.
//
//   key                        value
//   g group                    last id, entries read
//   c [group] consumer         when it was seen
//   p [group] id               when it was delivered, how often, consumer
//   o [group] [consumer] id    when it was delivered, how often
#include "tools/node/kv/types/consumer_groups.h"

#include "tools/node/kv/format/big_endian.h"

namespace troupe::kv {
namespace {

constexpr char groups_prefix[] = "g";

std::string with_name(std::string prefix, std::string_view name) {
  append_big_endian(name.size(), 4, prefix);
  return prefix += name;
}

std::string consumers_prefix(std::string_view group) { return with_name("c", group); }
std::string owned_prefix(std::string_view group) { return with_name("o", group); }
std::string pending_prefix(consumer_groups::owner of) {
  return of.consumer ? with_name(owned_prefix(of.group), *of.consumer) : with_name("p", of.group);
}

std::string group_key(std::string_view group) { return std::string(groups_prefix).append(group); }

consumer_groups::position position_in(std::string_view value) {
  return {stream_id::at(value),
          static_cast<int64_t>(big_endian_at(value.substr(stream_id::key_bytes), 8))};
}

consumer_groups::pending pending_in(stream_id id, std::string_view value) {
  return {id, value.substr(16), log_time(big_endian_at(value, 8)),
          big_endian_at(value.substr(8), 8)};
}

}  // namespace

// -- groups ---------------------------------------------------------------------------------------

uint64_t consumer_groups::size() const { return with_prefix(groups_prefix).count; }

std::optional<consumer_groups::position> consumer_groups::find(std::string_view group) const {
  const auto at = records_.find(group_key(group));
  return at.found ? std::optional(position_in(at.value)) : std::nullopt;
}

void consumer_groups::walk(absl::FunctionRef<bool(std::string_view, position)> visit) const {
  walk_records(groups_prefix, {},
               [&](tree::entry e) { return visit(e.key, position_in(e.value)); });
}

void consumer_groups::put(std::string_view group, position p) {
  std::string value = p.last.key();
  append_big_endian(p.entries_read, 8, value);
  records_.put({group_key(group), value});
}

bool consumer_groups::erase(std::string_view group) {
  if (!records_.erase_key(group_key(group))) return false;
  for (const auto& prefix : {consumers_prefix(group), pending_prefix({group}), owned_prefix(group)})
    if (const auto [first, count] = with_prefix(prefix); count > 0) records_.erase(first, count);
  return true;
}

// -- consumers ------------------------------------------------------------------------------------

uint64_t consumer_groups::count_consumers(std::string_view group) const {
  return with_prefix(consumers_prefix(group)).count;
}

bool consumer_groups::has_consumer(std::string_view group, std::string_view consumer) const {
  return records_.find(consumers_prefix(group).append(consumer)).found;
}

void consumer_groups::walk_consumers(
    std::string_view group, absl::FunctionRef<bool(std::string_view, log_time)> visit) const {
  walk_records(consumers_prefix(group), {},
               [&](tree::entry e) { return visit(e.key, log_time(big_endian_at(e.value, 8))); });
}

void consumer_groups::put_consumer(std::string_view group, std::string_view consumer,
                                   log_time seen) {
  records_.put({consumers_prefix(group).append(consumer), with_big_endian({}, seen.value)});
}

uint64_t consumer_groups::erase_consumer(std::string_view group, std::string_view consumer) {
  if (!records_.erase_key(consumers_prefix(group).append(consumer))) return 0;
  const std::string owned = pending_prefix({group, consumer});
  // The group's records come behind these, whose ranks therefore stay.
  const auto [first, count] = with_prefix(owned);
  for (uint64_t rank = first; rank < first + count; ++rank)
    records_.erase_key(pending_prefix({group}).append(records_.at(rank).key.substr(owned.size())));
  if (count > 0) records_.erase(first, count);
  return count;
}

// -- pending entries ------------------------------------------------------------------------------

uint64_t consumer_groups::count_pending(owner of) const {
  return with_prefix(pending_prefix(of)).count;
}

std::optional<consumer_groups::pending> consumer_groups::find_pending(std::string_view group,
                                                                      stream_id id) const {
  const auto at = records_.find(pending_prefix({group}) + id.key());
  return at.found ? std::optional(pending_in(id, at.value)) : std::nullopt;
}

stream_id consumer_groups::pending_at(std::string_view group, uint64_t rank) const {
  const std::string prefix = pending_prefix({group});
  return stream_id::at(records_.at(records_.find(prefix).rank + rank).key.substr(prefix.size()));
}

void consumer_groups::walk_pending(owner of, stream_id first,
                                   absl::FunctionRef<bool(pending)> visit) const {
  walk_records(pending_prefix(of), first.key(), [&](tree::entry e) {
    pending p = pending_in(stream_id::at(e.key), e.value);
    p.consumer = of.consumer.value_or(p.consumer);
    return visit(p);
  });
}

void consumer_groups::put_pending(std::string_view group, pending p) {
  if (const auto old = find_pending(group, p.id); old && old->consumer != p.consumer)
    records_.erase_key(pending_prefix({group, old->consumer}) + p.id.key());
  std::string value;
  append_big_endian(p.delivered.value, 8, value);
  append_big_endian(p.deliveries, 8, value);
  records_.put({pending_prefix({group, p.consumer}) + p.id.key(), value});
  records_.put({pending_prefix({group}) + p.id.key(), value.append(p.consumer)});
}

bool consumer_groups::erase_pending(std::string_view group, stream_id id) {
  const auto old = find_pending(group, id);
  if (!old) return false;
  records_.erase_key(pending_prefix({group, old->consumer}) + id.key());
  return records_.erase_key(pending_prefix({group}) + id.key());
}

// -- records --------------------------------------------------------------------------------------

consumer_groups::ranks consumer_groups::with_prefix(std::string prefix) const {
  const uint64_t first = records_.find(prefix).rank;
  // The least key behind all that have the prefix, which begins with a letter.
  prefix.erase(prefix.find_last_not_of('\xff') + 1);
  prefix.back() = static_cast<char>(static_cast<uint8_t>(prefix.back()) + 1);
  return {first, records_.find(prefix).rank - first};
}

void consumer_groups::walk_records(const std::string& prefix, std::string_view from,
                                   absl::FunctionRef<bool(tree::entry)> visit) const {
  records_.walk(records_.find(std::string(prefix).append(from)).rank, [&](tree::entry e) {
    return e.key.starts_with(prefix) && visit({e.key.substr(prefix.size()), e.value});
  });
}

}  // namespace troupe::kv
