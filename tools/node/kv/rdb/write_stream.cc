#include "tools/node/kv/rdb/write_stream.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "tools/node/kv/rdb/format.h"

namespace troupe::kv::rdb {
namespace {

class listpack_builder {
 public:
  void integer(int64_t n) {
    const size_t start = bytes_.size();
    if (n >= 0 && n < 0x80) {
      put(n, 1);
    } else {
      const bool is_short = n == static_cast<int16_t>(n);
      put(is_short ? 0xf1 : 0xf4, 1);
      put(n, is_short ? 2 : 8);
    }
    end_element(start);
  }
  void string(std::string_view text) {
    const size_t start = bytes_.size();
    if (text.size() < 0x40)
      put(0x80 | text.size(), 1);
    else
      put(0xf0 | text.size() << 8, 5);
    bytes_ += text;
    end_element(start);
  }
  void append(const listpack_builder& other) {
    bytes_ += other.bytes_;
    count_ += other.count_;
  }

  void write(output& out) const {
    constexpr size_t frame_bytes = 7, uncounted = UINT16_MAX;
    out.length(bytes_.size() + frame_bytes);
    out.little_endian(bytes_.size() + frame_bytes, 4);
    out.little_endian(std::min(count_, uncounted), 2);
    out.bytes(bytes_);
    out.byte(0xff);
  }

 private:
  void put(uint64_t n, size_t count) { append_little_endian(n, count, bytes_); }
  // From two bytes on, Redis 7.0 gives the greatest size that would fit one byte more.
  void end_element(size_t start) {
    const uint64_t size = bytes_.size() - start;
    int shift = size < 0x80 ? 0 : 7;
    while ((size + 1) >> shift >= 0x80 && shift > 0) shift += 7;
    put(size >> shift, 1);
    while (shift > 0) put(0x80 | size >> (shift -= 7), 1);
    ++count_;
  }

  std::string bytes_;
  size_t count_ = 0;
};

// Some entries in a row. The fields of the first are those that the others may share.
class stream_node {
 public:
  void add(stream::entry e) {
    std::vector<std::string_view> fields, values;
    while (!e.fields.done()) {
      fields.push_back(e.fields.take());
      values.push_back(e.fields.take());
    }
    if (count_++ == 0) {
      base_ = e.id;
      fields_.assign(fields.begin(), fields.end());
    }
    const bool shares = std::ranges::equal(fields, fields_);
    entries_.integer(shares ? shared_fields : 0);
    entries_.integer(static_cast<int64_t>(e.id.ms - base_.ms));
    entries_.integer(static_cast<int64_t>(e.id.sequence - base_.sequence));
    if (!shares) entries_.integer(std::ssize(fields));
    for (size_t i = 0; i < fields.size(); ++i) {
      if (!shares) entries_.string(fields[i]);
      entries_.string(values[i]);
    }
    entries_.integer(shares ? 3 + std::ssize(fields) : 4 + 2 * std::ssize(fields));
  }

  void write(output& out) const {
    listpack_builder all;
    all.integer(count_);
    all.integer(0);  // are deleted
    all.integer(std::ssize(fields_));
    for (const auto& field : fields_) all.string(field);
    all.integer(0);
    all.append(entries_);
    out.string(base_.key());
    all.write(out);
  }

 private:
  stream_id base_;
  std::vector<std::string> fields_;
  listpack_builder entries_;
  int64_t count_ = 0;
};

// Visits all entries, and says of each whether it begins a node. The bounds are Redis' defaults.
void walk_nodes(const stream& s, absl::FunctionRef<bool(stream::entry, bool begins)> visit) {
  constexpr size_t most_entries = 100, most_bytes = 4096;
  size_t entries = 0, bytes = 0;
  s.walk({}, stream_id::greatest(), stream::direction::up, [&](stream::entry e) {
    const size_t size = e.fields.bytes().size();
    if (entries == most_entries || bytes + size > most_bytes) entries = bytes = 0;
    bytes += size;
    return visit(e, entries++ == 0);
  });
}

void write_entries(const stream& s, output& out) {
  uint64_t nodes = 0;
  walk_nodes(s, [&](stream::entry, bool begins) {
    nodes += begins ? 1 : 0;
    return true;
  });
  out.length(nodes);
  std::optional<stream_node> node;
  walk_nodes(s, [&](stream::entry e, bool begins) {
    if (begins && node) node->write(out);
    if (begins) node.emplace();
    node->add(e);
    return out.ok();
  });
  if (node) node->write(out);
}

void write_id(stream_id id, output& out) {
  out.length(id.ms);
  out.length(id.sequence);
}

void write_group(const consumer_groups& groups, const std::string& group, int64_t time_offset,
                 output& out) {
  out.length(groups.count_pending({group}));
  groups.walk_pending({group}, {}, [&](consumer_groups::pending p) {
    out.bytes(p.id.key());
    write_date(p.delivered, time_offset, out);
    out.length(p.deliveries);
    return out.ok();
  });
  out.length(groups.count_consumers(group));
  groups.walk_consumers(group, [&](std::string_view name, log_time seen) {
    const std::string consumer(name);
    out.string(consumer);
    write_date(seen, time_offset, out);
    out.length(groups.count_pending({group, consumer}));
    groups.walk_pending({group, consumer}, {}, [&](consumer_groups::pending p) {
      out.bytes(p.id.key());
      return out.ok();
    });
    return out.ok();
  });
}

}  // namespace

void write_stream(const stream& s, int64_t time_offset, output& out) {
  write_entries(s, out);
  const auto past = s.past();
  out.length(s.length());
  for (const auto id : {past.last, s.first_id(), past.max_deleted}) write_id(id, out);
  out.length(past.added);
  out.length(s.readers().size());
  s.readers().walk([&](std::string_view group, consumer_groups::position at) {
    out.string(group);
    write_id(at.last, out);
    out.length(at.entries_read);
    write_group(s.readers(), std::string(group), time_offset, out);
    return out.ok();
  });
}

}  // namespace troupe::kv::rdb
