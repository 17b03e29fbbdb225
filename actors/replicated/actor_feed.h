// What subscribers get of a replicated actor: each message that a handler has taken, in the types
// of this program. Most of them are in the log. The notes say where the log alone would mislead.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "../wrapper_hooks.h"
#include "types/program_types.h"

namespace troupe {

// Snapshots have the notes, but no result and no digest depends on them.
class feed_notes {
 public:
  // Beyond this size the oldest notes are dropped, and their entries count as purged.
  static constexpr size_t max_bytes = 16 << 20;

  // The ids of the first and the last call or response that were handled; (0, 0) for none.
  using id_range = std::pair<uint64_t, uint64_t>;
  struct note {
    std::vector<std::string>
        unlogged;                     // timers and events, handled before the entry's own messages
    std::optional<id_range> handled;  // unless all messages of the entry were

    friend auto inspect(auto& f, note& n) { return f(n.unlogged, n.handled); }
  };

  void add_unlogged(log_index at, std::string entry);
  void add_exception(log_index at, id_range handled = {});
  void forget(log_index up_to);
  // Converts the loaded notes from an earlier program's types to this program's.
  void adopt(const translator& messages);

  const note* find(log_index at) const;
  log_index known_from() const { return log_index(known_from_); }

  friend auto inspect(auto& f, feed_notes& n) { return f(n.known_from_, n.notes_); }

 private:
  static size_t cost_of_note(const note& n);
  note* note_at(log_index at);
  void drop_oldest();

  uint64_t known_from_ = 0;
  std::map<uint64_t, note> notes_;
  size_t bytes_ = 0;
};

// Both references must outlive the result.
wrapper_hooks::effect_reader read_feed(const feed_notes& notes, const program_types& own,
                                       log_index from);

}  // namespace troupe
