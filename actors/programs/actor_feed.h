// What subscribers get of a program: each message that a handler has taken, in the types
// of this program. Most of them are in the log. The notes say where the log alone would mislead.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/programs/description/program_types.h"
#include "actors/protocol/state/wrapper_hooks.h"

namespace troupe {

// Snapshots have the notes, but no result and no digest depends on them. They stay for as long as
// the log does, and most are alike, so all but the newest are compressed.
class feed_notes {
 public:
  // Beyond this size the oldest notes are dropped, and their entries count as purged.
  static constexpr size_t max_bytes = 16 << 20;

  // The ids of the first and the last call or response that were handled; (0, 0) for none.
  using id_range = std::pair<uint64_t, uint64_t>;
  struct note {
    // Timers and events, handled before the entry's own messages.
    std::vector<std::string> unlogged;
    // Absent if all messages of the entry were handled.
    std::optional<id_range> handled;

    friend auto inspect(auto& f, note& n) { return f(n.unlogged, n.handled); }
  };

  // `at` never decreases.
  void add_unlogged(log_index at, std::string entry);
  // Notes that handlers did not get all messages of the entry `at`, but only those in `handled`.
  void add_exception(log_index at, id_range handled = {});
  // Drops the notes up to this index. They may have data that was erased since.
  void forget(log_index up_to);
  // Converts the loaded notes from an earlier program's types to this program's.
  void adopt(const translator& messages);

  // The result is valid until the next call.
  const note* find(log_index at) const;
  log_index known_from() const { return log_index(known_from_); }

  friend auto inspect(auto& f, feed_notes& n) { return f(n.known_from_, n.blocks_, n.newest_); }

 private:
  using note_map = std::map<uint64_t, note>;
  struct block {
    uint64_t length = 0;  // before compression
    std::string bytes;

    static block pack(const note_map& notes);
    std::optional<note_map> unpack() const;
    friend auto inspect(auto& f, block& b) { return f(b.length, b.bytes); }
  };

  note& note_at(log_index at);
  void pack_newest();
  void add_block(uint64_t last, block packed);
  void drop_oldest_block();

  uint64_t known_from_ = 0;
  std::map<uint64_t, block> blocks_;  // by the index of their last note
  note_map newest_;
  size_t block_bytes_ = 0, newest_bytes_ = 0;
  mutable note_map unpacked_;  // the block that was read last
};

// Both references must outlive the result.
wrapper_hooks::effect_reader read_feed(const feed_notes& notes, const program_types& own,
                                       log_index from);

}  // namespace troupe
