// What a machine's results were, in constant space: marks that thin out with age. A batch's place
// among the marks depends only on its indexes, so all members keep the same ones.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/core/machine_reports.h"
#include "proto/batch.h"

namespace troupe::core {

struct entry_range {
  log_index first, last;

  // "entry 5", or "entries 5 to 9"
  std::string text() const;
  bool operator==(const entry_range&) const = default;
};

// Its bytes are stored (storage/FORMAT.md). Zeros are an empty table.
struct mark_table {
  static constexpr size_t levels = 20, per_level = 12;

  // The valid marks, in the order of the log.
  std::vector<result_mark> sorted() const;
  void erase_after(log_index last);

  // The start of the series and two snapshots. Then for each level L the newest batches that cross
  // a multiple of 2^L, and of no higher power.
  std::array<result_mark, 3 + levels * per_level> slots;
};

class result_history {
 public:
  // `table` outlives it. The log is replayed up to the last of the `expected` marks, and the table
  // stays as it is until then.
  result_history(mark_table& table, std::vector<result_mark> expected);

  // The machine has the state as of this batch, without having applied it.
  void jump_to(const log_tail& end);
  // The machine has applied the next batch. A `checksum` of 0 adds nothing. Returns the entries
  // that have had other results before, if any.
  std::optional<entry_range> add(const log_tail& end, uint64_t checksum);
  // The earlier results count no longer.
  void begin_series();
  // A snapshot begins here. Until it is complete, a replay would begin at `newest`.
  void mark_snapshot(log_index newest);

  bool is_replaying() const { return now_.at < replay_end_; }
  log_index replay_end() const { return replay_end_; }
  log_index verified() const { return verified_; }

 private:
  const result_mark* expected_here() const;
  void store(size_t slot);

  mark_table& table_;
  std::vector<result_mark> expected_;
  log_index replay_end_, verified_;
  result_mark now_;
};

struct result_comparison {
  log_index reached;                           // the last mark that both have
  std::optional<entry_range> difference = {};  // the first one that ends after `after`
};
// Both lists are in the order of the log.
result_comparison compare_results(std::span<const result_mark> own,
                                  std::span<const result_mark> other, log_index after);

}  // namespace troupe::core
