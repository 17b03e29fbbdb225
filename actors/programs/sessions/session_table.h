// Which bundles of each session were applied, and their results. Replicated state: every node makes
// the same decisions from the same headers.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/programs/sessions/bundle.h"
#include "proto/frames.h"

namespace troupe {

class session_table {
 public:
  // Beyond this number of sessions, the least recently used one is evicted. The bound decides which
  // bundles are applied, so all nodes and versions must have the same number.
  static constexpr size_t max_sessions = 10'000;
  // Beyond this size the oldest results are dropped. That changes the answer to a repeated bundle,
  // but never whether a bundle is applied.
  static constexpr size_t max_result_bytes = 64 << 20;
  // The number of bundles of one session whose results are kept.
  static constexpr size_t max_bundles = 16;

  struct decision {
    bundle_verdict verdict;
    bool is_new = false;                   // apply the commands, and give their results to keep()
    const frames* results = nullptr;       // of a repeated bundle; valid until the next call
    std::optional<uint64_t> evicted = {};  // the session that was evicted to make room
  };
  decision admit(const bundle_header& h, log_index at);
  // Whether admit() would apply the bundle; the table does not change. `last` maps each session to
  // its newest bundle as predicted by earlier calls, and this call updates it.
  bool foresee(const bundle_header& h, std::map<uint64_t, uint64_t>& last) const;
  void keep(log_index header_at, frames results);

  std::string save() const;
  static std::optional<session_table> load(std::string_view bytes);

  // Save and load the table as one record for each session, without results, for a session_storage.
  // The record of an unknown session is empty.
  std::vector<uint64_t> ids() const;
  std::string record_of(uint64_t id) const;
  bool add_record(uint64_t id, std::string_view record);
  uint64_t evicted_up_to() const { return evicted_up_to_; }
  void set_evicted_up_to(uint64_t index) { evicted_up_to_ = index; }

 private:
  struct session {
    uint64_t used_at = 0;           // log index of its latest header
    uint64_t last = 0;              // the number of its newest bundle
    std::vector<uint64_t> bundles;  // log indexes of the bundles up to `last` that it may repeat

    friend auto inspect(auto& f, session& s) { return f(s.used_at, s.last, s.bundles); }
  };

  decision decide(session& s, const bundle_header& h, log_index at);
  std::optional<uint64_t> evict();
  void keep_newest(session& s, size_t bundles);
  void drop_results(uint64_t index);

  std::map<uint64_t, session> sessions_;
  std::map<uint64_t, uint64_t> by_use_;  // session ids by `used_at`
  uint64_t evicted_up_to_ = 0;           // the last use of any evicted session
  std::map<uint64_t, frames> results_;   // by the index of their header
  size_t result_bytes_ = 0;
};

}  // namespace troupe
