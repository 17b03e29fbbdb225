// Makes a write that is sent twice happen once: keeps the last sequence of each session, and the
// answer to it (Ongaro's thesis, 6.3).
//
// Sessions are part of the replicated state: they depend on the log alone, and so does which of
// them are forgotten. Beyond a bound, the session that was used longest ago, in the order of the
// log, is forgotten. `entries()` in that order and `given()` are the whole state. sessions_view.h
// reads the state of one moment while it changes.
//
// One thread at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <list>
#include <string>
#include <string_view>
#include <vector>

#include <absl/container/flat_hash_map.h>

namespace troupe::kv {

// How many sessions are remembered, and how much memory they may take.
struct sessions_bounds {
  size_t count = 100'000;
  size_t bytes = 64 << 20;  // of ids, answers, and `sessions::overhead` for each session
};

class sessions_view;

class sessions {
 public:
  struct entry {
    std::string id;
    uint64_t sequence = 0;  // the last one; 0: none yet
    std::string answer;     // to it
    uint64_t used = 0;  // number of the last use; the session with the lowest is forgotten first
  };
  // What a session costs besides its id and its answer.
  static constexpr size_t overhead = 128;

  // `on_forgotten` is called with the id of each session that is forgotten.
  explicit sessions(sessions_bounds bounds = {},
                    std::function<void(std::string_view id)> on_forgotten = nullptr)
      : bounds_(bounds), on_forgotten_(std::move(on_forgotten)) {}
  sessions(const sessions&) = delete;
  sessions& operator=(const sessions&) = delete;

  // Begins a session with an id that was never given before: `@1` and so on. The id is valid until
  // the next call.
  std::string_view open();
  // Gives no id up to `last` from now on.
  void skip_ids(uint64_t last) { given_ = std::max(given_, last); }
  // Whether only `open` gives such an id. If the session is not known, it was forgotten or never
  // given.
  static bool is_given(std::string_view id) { return id.starts_with('@'); }

  // The session, or null when it is not known. Counts as a use. Valid until the next call.
  const entry* use(std::string_view id);
  // Stores the last sequence of the session and the answer to it. An unknown session begins.
  void keep(std::string_view id, uint64_t sequence, std::string_view answer);

  // Replaces all sessions. `all` may be in any order: `used` says which is forgotten first.
  void restore(std::vector<entry> all, uint64_t given);

  // The session that was used longest ago comes first.
  const std::list<entry>& entries() const { return entries_; }
  uint64_t given() const { return given_; }
  // The number of uses so far. A session that is used later has a greater `used`, and is at the end
  // of entries().
  uint64_t uses() const { return uses_; }
  size_t bytes() const { return bytes_; }

 private:
  friend class sessions_view;
  using place = std::list<entry>::iterator;

  static size_t cost(const entry& e) { return e.id.size() + e.answer.size() + overhead; }
  void change(place e);
  void forget_oldest();

  sessions_bounds bounds_;
  const std::function<void(std::string_view id)> on_forgotten_;
  std::list<entry> entries_;
  absl::flat_hash_map<std::string_view, place> index_;  // the keys are the entries' ids
  size_t bytes_ = 0;
  uint64_t given_ = 0;
  uint64_t uses_ = 0;
  sessions_view* view_ = nullptr;
};

}  // namespace troupe::kv
