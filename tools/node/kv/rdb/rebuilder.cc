#include "tools/node/kv/rdb/rebuilder.h"

#include <utility>

#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/types/dictionary.h"

namespace troupe::kv::rdb {

void rebuilder::run(std::span<const std::string_view> words) {
  for (const auto word : words) in_.charge(50 + word.size() / 8);
  if (in_.ok()) in_.fail(sink_(words));
}

// Only an entry of a stream can have too much: it cannot be split.
void rebuilder::add(std::string word) {
  constexpr size_t most_bytes = max_value_bytes + 4 * max_key_bytes, most_words = 1 << 20;
  if (word.size() > max_value_bytes) return in_.unsupported("a value of more than 32 MiB");
  if (bytes_ + word.size() > most_bytes || words_.size() == most_words)
    return in_.unsupported("an entry of more than 32 MiB or 524,287 fields");
  bytes_ += word.size();
  words_.push_back(std::move(word));
}

void rebuilder::add_name(std::string name) {
  if (name.size() > dictionary::max_name_bytes)
    return in_.unsupported("a field or member of more than 64 KiB");
  add(std::move(name));
}

// So short that the least --command_budget allows it.
void rebuilder::may_end() {
  constexpr size_t enough_words = 128, enough_bytes = 64 << 10;
  if (words_.size() >= enough_words || bytes_ >= enough_bytes) end();
}

void rebuilder::end() {
  if (words_.empty()) return;
  std::vector<std::string_view> all{command_, key_};
  all.insert(all.end(), words_.begin(), words_.end());
  run(all);
  words_.clear();
  bytes_ = 0;
}

}  // namespace troupe::kv::rdb
