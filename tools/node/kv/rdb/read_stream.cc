#include "tools/node/kv/rdb/read_stream.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/rdb/packed.h"
#include "tools/node/kv/types/stream_id.h"

namespace troupe::kv::rdb {
namespace {

constexpr uint64_t bytes_of_tree_node = 80;

// Braces evaluate from left to right.
stream_id raw_id(input& in) { return {in.big_endian(8), in.big_endian(8)}; }
stream_id short_id(input& in) { return {in.length(), in.length()}; }

class stream_reader {
 public:
  stream_reader(input& in, type of, rebuilder& out) : in_(in), of_(of), out_(out) {}

  void read() {
    for (uint64_t left = in_.length(); left > 0 && in_.ok(); --left) read_node();
    if (entries_ == 0) {
      out_.run({"xgroup", "create", out_.key(), "g", "0", "mkstream"});
      out_.run({"xgroup", "destroy", out_.key(), "g"});
    }
    read_counters();
    for (uint64_t left = in_.length(); left > 0 && in_.ok(); --left) read_group();
    if (of_ >= type::stream_4) skip_producers();
  }

 private:
  struct delivery {
    int64_t date;
    uint64_t count;
  };
  using deliveries = std::map<stream_id, delivery>;

  void read_node() {
    const std::string name = in_.string();
    if (name.size() != stream_id::key_bytes) return in_.corrupt("a node of a stream has no id");
    packed node(in_, packing::listpack);
    // how many entries are present, and how many are deleted
    node.next();
    node.next();
    const int64_t count = node.next_integer();
    if (count >= 1 << 19) return in_.unsupported("an entry of more than 524,287 fields");
    std::vector<std::string> fields;
    while (std::ssize(fields) < count && in_.ok()) fields.push_back(node.next());
    if (node.next_integer() != 0) in_.corrupt("the head of a stream's node has no end");
    while (node.has_more()) read_entry(node, stream_id::at(name), fields);
  }

  void read_entry(packed& node, stream_id id, const std::vector<std::string>& fields) {
    const int64_t flags = node.next_integer();
    const bool present = (flags & deleted_entry) == 0, shares = (flags & shared_fields) != 0;
    id.ms += node.next_integer();
    id.sequence += node.next_integer();
    const int64_t count = shares ? std::ssize(fields) : node.next_integer();
    if (present) {
      if (id <= top_ || count < 1) return in_.corrupt("an entry is out of order, or empty");
      top_ = id;
      ++entries_;
      out_.begin("xadd");
      out_.add(id.text());
    }
    for (int64_t i = 0; i < count && in_.ok(); ++i) {
      if (!shares) {
        auto field = node.next();
        if (present) out_.add(std::move(field));
      } else if (present) {
        out_.add(fields[i]);
      }
      if (auto value = node.next(); present) out_.add(std::move(value));
    }
    node.next();  // for reading backwards
    out_.end();
  }

  void read_counters() {
    const uint64_t length = in_.length();
    const stream_id last = short_id(in_);
    stream_id last_deleted;
    uint64_t added = length;
    if (of_ != type::stream_1) {
      short_id(in_);  // of the first entry
      last_deleted = short_id(in_);
      added = in_.length();
    }
    if (length != entries_ || last < top_ || added < length || added > INT64_MAX)
      return in_.corrupt("the counters of a stream do not match its entries");
    // XSETID of an older Redis could go below an entry that was deleted.
    out_.run({"xsetid", out_.key(), last.text(), "entriesadded", std::to_string(added),
              "maxdeletedid", std::min(last_deleted, last).text()});
  }

  std::string read_name() {
    auto name = in_.string();
    if (name.size() > max_key_bytes) in_.unsupported("a group or consumer of more than 64 KiB");
    return name;
  }

  void read_group() {
    constexpr int64_t unknown = -1;
    const std::string group = read_name();
    in_.borrow(group.size() + bytes_of_tree_node);
    if (!groups_.insert(group).second) return in_.corrupt("two groups have the same name");
    const stream_id last = short_id(in_);
    const auto read = of_ == type::stream_1 ? unknown : static_cast<int64_t>(in_.length());
    out_.run({"xgroup", "create", out_.key(), group, last.text(), "entriesread",
              std::to_string(std::max(read, unknown))});
    deliveries pending;
    for (uint64_t left = in_.length(); left > 0 && in_.ok(); --left) {
      in_.charge(200);
      in_.borrow(bytes_of_tree_node);
      const stream_id id = raw_id(in_);
      pending[id] = {in_.signed_number(8), in_.length()};
    }
    for (uint64_t left = in_.length(); left > 0 && in_.ok(); --left) read_consumer(group, pending);
    if (of_ >= type::stream_5 && in_.length() > 0) in_.unsupported("entries that XNACK released");
    if (!pending.empty()) in_.corrupt("a pending entry has no consumer");
  }

  void read_consumer(const std::string& group, deliveries& pending) {
    const std::string consumer = read_name();
    in_.bytes(of_ >= type::stream_3 ? 16 : 8);  // its dates
    out_.run({"xgroup", "createconsumer", out_.key(), group, consumer});
    for (uint64_t left = in_.length(); left > 0 && in_.ok(); --left) {
      const auto its = pending.extract(raw_id(in_));
      if (its.empty()) return in_.corrupt("a consumer has an entry that is not pending");
      const auto [date, count] = its.mapped();
      out_.run({"xclaim", out_.key(), group, consumer, "0", its.key().text(), "time",
                std::to_string(date), "retrycount",
                std::to_string(std::min<uint64_t>(count, INT64_MAX)), "justid", "force",
                "keepdeleted"});
    }
  }

  void skip_producers() {
    // for how long, and how many, ids are remembered
    in_.length();
    in_.length();
    for (uint64_t producers = in_.length(); producers > 0 && in_.ok(); --producers) {
      in_.string();
      for (uint64_t ids = in_.length(); ids > 0 && in_.ok(); --ids) {
        in_.string();
        short_id(in_);
      }
    }
    // statistics
    in_.length();
    in_.length();
  }

  input& in_;
  const type of_;
  rebuilder& out_;
  uint64_t entries_ = 0;
  stream_id top_;
  std::set<std::string> groups_;
};

}  // namespace

void read_stream(input& in, type of, rebuilder& out) { stream_reader(in, of, out).read(); }

}  // namespace troupe::kv::rdb
