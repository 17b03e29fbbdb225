#include "tools/node/kv/snapshot/digest.h"

#include <xxhash.h>

#include "tools/node/kv/format/plain_bytes.h"
#include "tools/node/kv/store/memory/table_view.h"

namespace troupe::kv {
namespace {

// Change it with any change of what is hashed, or of how collections are laid out in pages.
constexpr uint64_t digest_scheme = 1;
constexpr size_t step_bytes = 256 << 10, record_cost = 256;

class memory_digest final : public digest {
 public:
  memory_digest(table& data, memory_pages& collections, engine_state& rest)
      : digest(data.time(), rest), data_(data), pages_(collections.records()) {}

 private:
  bool add_data() override {
    const auto pair = [this](auto key, std::string_view value, log_time expires, value_type type) {
      add_key(key, type, expires, value.size());
      for (size_t at = 0; at < value.size(); at += chunk_bytes)
        add_chunk(key, at / chunk_bytes, value.substr(at, chunk_bytes));
    };
    const auto page = [this](std::string_view number, std::string_view bytes, auto... /*rest*/) {
      add_page(plain_at<uint64_t>(number.data()), bytes);
    };
    const auto more = [this] { return go_on(); };
    return data_.read(pair, more) || pages_.read(page, more);
  }

  table_view data_, pages_;
};

}  // namespace

digest::digest(log_time time, engine_state& rest)
    : sessions_(rest.known),
      waiting_(rest.waiting.all()),
      watched_(rest.watched.all()),
      subscribed_(rest.subscribed.all()) {
  add('t', {time.value, rest.known.given()}, {}, rest.limits.encode());
}

std::optional<state_digest> digest::next() {
  work_ = 0;
  has_data_ = has_data_ && add_data();
  const auto session = [this](const sessions::entry& e) { add('s', {e.sequence}, e.id, e.answer); };
  if (has_data_ || sessions_.read(session, [this] { return go_on(); })) return std::nullopt;
  for (; !waiting_.empty(); waiting_.erase(waiting_.begin())) {
    if (!go_on()) return std::nullopt;
    add('w', {waiting_.begin()->first}, {}, encode(waiting_.begin()->second));
  }
  for (; !watched_.empty(); watched_.pop_back()) {
    if (!go_on()) return std::nullopt;
    const auto& [hash, changed, watched] = watched_.back();
    add('x', {hash, changed.value, watched.value}, {}, {});
  }
  for (; !subscribed_.empty(); subscribed_.erase(subscribed_.begin())) {
    if (!go_on()) return std::nullopt;
    add('y', {subscribed_.begin()->second}, subscribed_.begin()->first, {});
  }
  return state_digest{sum_, digest_scheme};
}

bool digest::go_on() {
  work_ += record_cost;
  return work_ < step_bytes;
}

void digest::add_key(std::string_view key, value_type type, log_time expires, size_t size) {
  add('k', {static_cast<uint64_t>(type), expires.value, size}, key, {});
}

void digest::add_chunk(std::string_view key, uint64_t number, std::string_view bytes) {
  if (!bytes.empty()) add('c', {number}, key, bytes);
}

void digest::add_page(uint64_t id, std::string_view bytes) { add('p', {id}, {}, bytes); }

void digest::add(char kind, std::initializer_list<uint64_t> numbers, std::string_view name,
                 std::string_view bytes) {
  auto hash = XXH3_64bits_withSeed(numbers.begin(), numbers.size() * sizeof(uint64_t), kind);
  for (const auto part : {name, bytes}) hash = XXH3_64bits_withSeed(part.data(), part.size(), hash);
  sum_ += hash;
  work_ += name.size() + bytes.size();
}

std::unique_ptr<digest_source> digest_in_memory(table& data, memory_pages& collections,
                                                engine_state& rest) {
  return std::make_unique<memory_digest>(data, collections, rest);
}

}  // namespace troupe::kv
