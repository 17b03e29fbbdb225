// Answers this node's clients that wait in XREAD, right after the write that gives them an entry.
// If they only asked again (lines.h), the entry could be deleted or trimmed by then.
//
// Nothing here is part of the state, or changes it. One thread at a time.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "tools/node/kv/engine/context.h"

namespace troupe::kv {

class stream_readers {
 public:
  // `feed` gets the replies; null: there is no gateway.
  explicit stream_readers(message_feed* feed) : feed_(feed) {}

  // The client waits with these words of XREAD, as arguments. Ignores clients of other nodes.
  void add(uint64_t client, uint8_t db, std::string_view words);
  void remove(uint64_t client) { reads_.erase(client); }
  void clear() { reads_.clear(); }
  size_t size() const { return reads_.size(); }

  // There may be new entries at the key, or at any.
  void note(lines::key_in_database key);
  void note_all(const lines& waiting);
  // Call it between commands, outside of transactions and scripts.
  void serve(const lines& waiting, const context& now);

 private:
  struct read {
    uint8_t db = 0;
    std::string words;
  };

  void serve(uint64_t client, const lines& waiting, const context& now);

  message_feed* const feed_;
  std::map<uint64_t, read> reads_;  // by client_number
  std::set<std::string> noted_;     // lines
};

}  // namespace troupe::kv
