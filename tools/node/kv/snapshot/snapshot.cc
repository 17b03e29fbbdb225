#include "tools/node/kv/snapshot/snapshot.h"

#include <vector>

#include "storage/try.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/format/plain_bytes.h"

namespace troupe::kv {
namespace {

constexpr size_t longest = max_value_bytes + (1 << 16);

enum class tag : uint8_t {
  pair = 1,
  session = 2,
  end = 3,
  expiring_pair = 4,
  time = 5,
  collection = 6,
  page = 7,
  waiting = 8,
  watched = 9,
  quotas = 10,
  subscribed = 11
};

void put(std::string& out, std::string_view a, std::string_view b) {
  put_number(out, static_cast<uint32_t>(a.size()));
  put_number(out, static_cast<uint32_t>(b.size()));
  out.append(a).append(b);
}

// Reads two lengths and the two texts that follow them.
std::pair<std::string_view, std::string_view> take_two(taker& from) {
  const size_t first = from.number<uint32_t>(), second = from.number<uint32_t>();
  if (first > longest || second > longest) from.fail("the snapshot has an invalid length");
  const auto both = from.bytes(first + second);
  if (!from.status().ok()) return {};
  return {both.substr(0, first), both.substr(first)};
}

void take_place(taker& from, lines::places& places) {
  const auto [number, bytes] = take_two(from);
  const auto client = from_bytes<uint64_t>(number);
  const auto place = decode_place(bytes);
  if (!client || !place) return from.fail("the snapshot has an invalid place");
  places[*client] = *place;
}

}  // namespace

snapshot::snapshot(table& data, memory_pages& collections, engine_state& rest)
    : time_(data.time()),
      page_count_(collections.records().size()),
      data_(data),
      pages_(collections.records()),
      sessions_(rest.known),
      waiting_(rest.waiting.all()),
      watched_(rest.watched.all()),
      subscribed_(rest.subscribed.all()),
      quotas_(rest.limits.encode()) {}

void snapshot::put_beginning(std::string& piece) const {
  const bool is_third = !watched_.empty() || !quotas_.empty() || !subscribed_.empty();
  piece += is_third ? third_pairs_magic : time_ ? timed_pairs_magic : pairs_magic;
  if (time_) {
    put_number(piece, tag::time);
    put_number(piece, time_.value);
    put_number(piece, page_count_);
  }
  if (quotas_.empty()) return;
  put_number(piece, tag::quotas);
  put(piece, {}, quotas_);
}

absl::StatusOr<std::string> snapshot::next() {
  std::string piece;
  if (ended_) return piece;
  piece.reserve(piece_bytes + 4096);
  if (!std::exchange(begun_, true)) put_beginning(piece);
  const auto has_room = [&] { return piece.size() < piece_bytes; };
  const auto pair = [&](std::string_view key, std::string_view value, log_time expires,
                        value_type type) {
    ++pairs_;
    const bool is_string = type == value_type::string;
    put_number(piece, !is_string ? tag::collection : expires ? tag::expiring_pair : tag::pair);
    if (!is_string) put_number(piece, type);
    if (!is_string || expires) put_number(piece, expires.value);
    put(piece, key, value);
  };
  const auto page = [&](std::string_view number, std::string_view bytes, auto...) {
    put_number(piece, tag::page);
    put(piece, number, bytes);
  };
  const auto session = [&](const sessions::entry& e) {
    ++known_;
    put_number(piece, tag::session);
    put_number(piece, e.sequence);
    put_number(piece, e.used);
    put(piece, e.id, e.answer);
  };
  if (data_.read(pair, has_room) || pages_.read(page, has_room) ||
      sessions_.read(session, has_room))
    return piece;
  while (!waiting_.empty() && has_room()) {
    const auto first = waiting_.extract(waiting_.begin());
    put_number(piece, tag::waiting);
    put(piece, encode_number(static_cast<int64_t>(first.key())), encode(first.mapped()));
  }
  for (; !watched_.empty() && has_room(); watched_.pop_back()) {
    put_number(piece, tag::watched);
    piece += as_bytes(watched_.back());
  }
  for (; !subscribed_.empty() && has_room(); subscribed_.erase(subscribed_.begin())) {
    put_number(piece, tag::subscribed);
    put(piece, subscribed_.begin()->first, as_bytes(subscribed_.begin()->second));
  }
  if (!waiting_.empty() || !watched_.empty() || !subscribed_.empty()) return piece;
  put_number(piece, tag::end);
  put_number(piece, pairs_);
  put_number(piece, known_);
  put_number(piece, sessions_.given());
  ended_ = true;
  return piece;
}

absl::Status unknown_snapshot() {
  return absl::UnimplementedError(
      "it is not the snapshot of a key-value machine, or this version does not know its format");
}

absl::Status check_for_memory(std::string_view begin) {
  if (!begin.starts_with(files_magic)) return absl::OkStatus();
  return absl::UnimplementedError(
      "it is the snapshot of a machine on RocksDB, which the machine in memory cannot load: start "
      "this node with --machine=rocksdb");
}

absl::Status restore(snapshot_source& from, store& data, engine_state& rest) {
  taker in(from);
  data.clear();
  const auto magic = in.bytes(magic_bytes);
  TROUPE_TRY(in.status());
  TROUPE_TRY(check_for_memory(magic));
  if (!has_pairs(magic)) return unknown_snapshot();
  return restore_pairs(in, data, rest, [] {});
}

absl::Status restore_pairs(taker& in, store& data, engine_state& rest,
                           absl::FunctionRef<void()> stored) {
  std::vector<sessions::entry> all;
  lines::places places;
  std::vector<watches::record> watched;
  channels::records subscribed;
  rest.limits.restore({});
  uint64_t pages_left = 0;
  bool ended = false;
  while (!ended && in.status().ok()) {
    const auto next = tag(in.number<uint8_t>());
    if (next == tag::pair || next == tag::expiring_pair) {
      const log_time expires(next == tag::pair ? 0 : in.number<uint64_t>());
      const auto [key, value] = take_two(in);
      if (in.status().ok()) data.put(key, value, expires), stored();
    } else if (next == tag::time) {
      data.set_time(log_time(in.number<uint64_t>()));
      pages_left = in.number<uint64_t>();
    } else if (next == tag::collection) {
      const auto type = in.number<uint8_t>();
      const log_time expires(in.number<uint64_t>());
      if (type == 0 || type > uint8_t(value_type::stream))
        in.fail("the snapshot has an unknown type");
      const auto [key, value] = take_two(in);
      if (in.status().ok()) data.restore(key, value, expires, value_type(type)), stored();
    } else if (next == tag::page) {
      const auto [number, bytes] = take_two(in);
      if (number.size() != sizeof(page_id)) in.fail("the snapshot has an invalid page");
      if (!in.status().ok()) break;
      data.collections().write(plain_at<page_id>(number.data()), bytes);
      data.expect_collections();  // or pages that were dropped would stay
      --pages_left, stored();
    } else if (next == tag::session) {
      const auto sequence = in.number<uint64_t>(), used = in.number<uint64_t>();
      const auto [id, answer] = take_two(in);
      if (used == 0) in.fail("the snapshot has an invalid session");
      all.push_back({std::string(id), sequence, std::string(answer), used});
    } else if (next == tag::waiting) {
      take_place(in, places);
    } else if (next == tag::watched) {
      if (const auto one = from_bytes<watches::record>(in.bytes(sizeof(watches::record))))
        watched.push_back(*one);
    } else if (next == tag::quotas) {
      if (!rest.limits.restore(take_two(in).second)) in.fail("the snapshot has invalid quotas");
    } else if (next == tag::subscribed) {
      const auto [key, number] = take_two(in);
      subscribed.emplace(key, from_bytes<uint64_t>(number).value_or(0));
    } else if (next == tag::end) {
      ended = true;
    } else {
      in.fail("the snapshot has an unknown record");
    }
  }
  const bool complete = in.number<uint64_t>() == data.size() &&
                        in.number<uint64_t>() == all.size() && pages_left == 0;
  if (!complete) in.fail("keys or sessions of the snapshot are missing");
  if (!rest.subscribed.restore(subscribed)) in.fail("the snapshot has an invalid subscription");
  rest.watched.restore(watched);
  rest.known.restore(std::move(all), in.number<uint64_t>());
  rest.waiting.restore(std::move(places));
  in.expect_end();
  return in.status();
}

}  // namespace troupe::kv
