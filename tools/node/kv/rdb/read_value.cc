#include "tools/node/kv/rdb/read_value.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <iterator>
#include <optional>
#include <utility>

#include "tools/node/kv/rdb/packed.h"
#include "tools/node/kv/rdb/read_stream.h"
#include "tools/node/kv/store/store.h"
#include "tools/node/kv/types/hash.h"
#include "tools/node/kv/types/numbers.h"

namespace troupe::kv::rdb {
namespace {

using strings = absl::FunctionRef<std::string()>;

class value_reader {
 public:
  value_reader(input& in, rebuilder& out) : in_(in), out_(out) {}

  void plain(value_type of) {
    plain(of, [this] { return in_.string(); });
  }
  // `second` gives a field's value or a member's score.
  void plain(value_type of, strings second) {
    for (uint64_t left = in_.length(); left > 0 && in_.ok(); --left) add(of, in_.string(), second);
  }

  void unpack(value_type of, packing how) {
    for (packed all(in_, how); all.has_more();) add(of, all.next(), [&] { return all.next(); });
  }

  void nodes_of_list(packing how) {
    constexpr uint64_t one_element = 1, many_elements = 2;
    for (uint64_t left = in_.length(); left > 0 && in_.ok(); --left) {
      const uint64_t form = how == packing::listpack ? in_.length() : many_elements;
      if (form == many_elements)
        unpack(value_type::list, how);
      else if (form == one_element)
        add(value_type::list, in_.string(), [] { return std::string(); });
      else
        in_.corrupt("a node of a list has an unknown form");
    }
  }

  // 0 stands for no date, and 1 for `earliest`.
  void fields_behind_dates(uint64_t earliest) {
    for (uint64_t left = in_.length(); left > 0 && in_.ok(); --left) {
      const uint64_t distance = in_.length();
      auto field = in_.string();
      add_field(std::move(field), in_.string(),
                distance == 0 ? std::nullopt : std::optional(earliest + distance - 1));
    }
  }
  void fields_before_dates() {
    for (uint64_t left = in_.length(); left > 0 && in_.ok(); --left) {
      auto field = in_.string(), value = in_.string();
      const int64_t date = in_.signed_number(8);
      add_field(std::move(field), std::move(value),
                date < 0 ? std::nullopt : std::optional<uint64_t>(date));
    }
  }
  void unpack_fields_with_dates() {
    for (packed all(in_, packing::listpack); all.has_more();) {
      auto field = all.next(), value = all.next();
      const int64_t date = all.next_integer();
      add_field(std::move(field), std::move(value),
                date == 0 ? std::nullopt : std::optional<uint64_t>(date));
    }
  }

  std::string binary_score() {
    char text[32];
    const auto score = std::bit_cast<double>(in_.little_endian(8));
    return {text, std::to_chars(text, std::end(text), score).ptr};
  }
  std::string score_as_text() {
    constexpr const char* special[] = {"nan", "inf", "-inf"};
    const uint8_t size = in_.byte();
    return std::string(size < 253 ? in_.bytes(size) : special[size - 253]);
  }

 private:
  void add(value_type of, std::string first, strings second) {
    constexpr std::string_view commands[] = {"set", "hset", "rpush", "sadd", "zadd"};
    out_.begin(commands[static_cast<size_t>(of)]);
    if (of == value_type::sorted_set) add_score(second());
    if (of == value_type::list)
      out_.add(std::move(first));
    else
      out_.add_name(std::move(first));
    if (of == value_type::hash) out_.add(second());
    out_.may_end();
  }
  // Valkey takes later dates than Redis, whose last is in the year 4199.
  void add_field(std::string field, std::string value, std::optional<uint64_t> date) {
    if (!date) return add(value_type::hash, std::move(field), [&] { return std::move(value); });
    out_.end();
    out_.begin("hsetex");
    out_.add("pxat");
    out_.add(std::to_string(std::min<uint64_t>(*date, max_field_date)));
    out_.add("fields");
    out_.add("1");
    out_.add_name(std::move(field));
    out_.add(std::move(value));
    out_.end();
  }
  void add_score(std::string text) {
    in_.charge(200);
    if (double score = 0; !parse_number(text, score)) in_.corrupt("a score is not a number");
    out_.add(std::move(text));
  }

  input& in_;
  rebuilder& out_;
};

void read_elements(input& in, uint64_t version, type of, rebuilder& out) {
  value_reader read(in, out);
  switch (of) {
    case type::string:
      out.begin("set");
      return out.add(in.string());
    case type::list:
      return read.plain(value_type::list);
    case type::list_ziplist:
      return read.unpack(value_type::list, packing::ziplist);
    case type::list_ziplists:
      return read.nodes_of_list(packing::ziplist);
    case type::list_listpacks:
      return read.nodes_of_list(packing::listpack);
    case type::set:
      return read.plain(value_type::set);
    case type::set_intset:
      return read.unpack(value_type::set, packing::intset);
    case type::set_listpack:
      return read.unpack(value_type::set, packing::listpack);
    case type::hash:
      return read.plain(value_type::hash);
    case type::hash_zipmap:
      return read.unpack(value_type::hash, packing::zipmap);
    case type::hash_ziplist:
      return read.unpack(value_type::hash, packing::ziplist);
    case type::hash_listpack:
      return read.unpack(value_type::hash, packing::listpack);
    case type::expiring_hash_1:
      return version == version_of_valkey_9 ? read.fields_before_dates()
                                            : read.fields_behind_dates(1);
    case type::expiring_hash_2:
      return read.fields_behind_dates(in.little_endian(8));
    case type::expiring_hash_listpack_1:
      return read.unpack_fields_with_dates();
    case type::expiring_hash_listpack_2:
      in.bytes(8);
      return read.unpack_fields_with_dates();
    case type::sorted_set:
      return read.plain(value_type::sorted_set, [&] { return read.binary_score(); });
    case type::sorted_set_with_texts:
      return read.plain(value_type::sorted_set, [&] { return read.score_as_text(); });
    case type::sorted_set_ziplist:
      return read.unpack(value_type::sorted_set, packing::ziplist);
    case type::sorted_set_listpack:
      return read.unpack(value_type::sorted_set, packing::listpack);
    case type::stream_1:
    case type::stream_2:
    case type::stream_3:
    case type::stream_4:
    case type::stream_5:
      return read_stream(in, of, out);
    case type::early_module:
    case type::module:
      return in.refuse_module();
    case type::array:
      return in.unsupported("an array");
    default:
      return in.unsupported("the unknown type " + std::to_string(static_cast<int>(of)));
  }
}

}  // namespace

void read_value(input& in, uint64_t version, type of, std::string_view key, command_sink sink) {
  rebuilder out(in, key, sink);
  read_elements(in, version, of, out);
  out.end();
}

}  // namespace troupe::kv::rdb
