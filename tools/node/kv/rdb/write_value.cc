#include "tools/node/kv/rdb/write_value.h"

#include <algorithm>
#include <bit>

#include "tools/node/kv/rdb/write_stream.h"
#include "tools/node/kv/store/collection.h"
#include "tools/node/kv/types/hash.h"
#include "tools/node/kv/types/sorted_set.h"
#include "tools/node/kv/types/types.h"

namespace troupe::kv::rdb {
namespace {

void write_list(const list& elements, output& out) {
  out.length(elements.size());
  elements.walk(0, [&](tree::entry e) {
    out.string(e.value);
    return out.ok();
  });
}

void write_dictionary(const dictionary& entries, bool with_values, output& out) {
  out.length(entries.size());
  entries.walk([&](dictionary::entry e) {
    out.string(e.name);
    if (with_values) out.string(e.value);
    return out.ok();
  });
}

// With the overdue fields, which whoever loads them leaves out.
void write_expiring_hash(const hash& fields, log_time first, int64_t time_offset, output& out) {
  const auto date_of = [&](log_time time) {
    return time.value - std::min<uint64_t>(time.value, time_offset);
  };
  write_date(first, time_offset, out);
  out.length(fields.size());
  fields.stored().walk([&](dictionary::entry e) {
    const log_time deadline = fields.deadline_of(e.name);
    out.length(deadline ? date_of(deadline) - date_of(first) + 1 : 0);
    out.string(e.name);
    out.string(e.value);
    return out.ok();
  });
}

// Redis loads them fastest from the greatest score down.
void write_sorted_set(const sorted_set& members, output& out) {
  out.length(members.size());
  members.walk({0, members.size()}, sorted_set::direction::down, [&](sorted_set::entry e) {
    out.string(e.member);
    out.little_endian(std::bit_cast<uint64_t>(e.score), 8);
    return out.ok();
  });
}

}  // namespace

type type_for(database& data, const database::value& value) {
  if (data.first_deadline(value)) return type::expiring_hash_2;
  constexpr type types[] = {type::string, type::hash,       type::list,
                            type::set,    type::sorted_set, type::stream_2};
  return types[static_cast<size_t>(value.type)];
}

void write_value(database& data, const database::value& value, int64_t time_offset, output& out) {
  if (value.type == value_type::string) return out.string(data.read(value));
  const log_time first = data.first_deadline(value);
  auto roots = roots_of(data.read(value));
  pages& in = data.collections();
  if (first) return write_expiring_hash(hash(in, roots), first, time_offset, out);
  if (value.type == value_type::list) return write_list(list(in, roots), out);
  if (value.type == value_type::sorted_set) return write_sorted_set(sorted_set(in, roots), out);
  if (value.type == value_type::stream) return write_stream(stream(in, roots), time_offset, out);
  write_dictionary(dictionary(in, roots), value.type == value_type::hash, out);
}

}  // namespace troupe::kv::rdb
