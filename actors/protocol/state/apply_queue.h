// The batches that the machine will apply, in the order of the log. Some are not committed yet.
// Their bytes are bounded: the state_machine reads the others from the log.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "actors/protocol/messages/messages.h"

namespace troupe {

class apply_queue {
 public:
  // A batch, with the clients that wait for its results.
  struct item {
    batch_ptr what;
    std::vector<claim> claims;
  };

  // For batches without claims that wait behind a gap.
  static constexpr byte_count usual_bound = MiB(32);

  // The machine has applied all entries up to `applied`.
  void add(const batch_ptr& b, std::vector<claim> claims, log_index applied,
           byte_count bound = usual_bound);
  // The next batch after `applied`, if it is here and committed.
  std::optional<item> take_next(log_index applied, log_index committed);
  // Whether the batch that begins at `index` is here.
  bool has(log_index index) const { return waiting_.contains(index); }
  bool asks_for_digest() const;

 private:
  item take_first();

  std::map<log_index, item> waiting_;  // by first index
  byte_count bytes_;
};

}  // namespace troupe
