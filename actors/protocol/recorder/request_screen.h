// Decides whether a request may run, by what the members have reported of equal requests. A request
// that succeeds here refutes the suspicion that it has ended another member's process.
#pragma once

#include <array>
#include <functional>
#include <utility>

#include "actors/core/suspect_table.h"

namespace troupe {

class request_screen {
 public:
  using refuter = std::function<void(core::suspect)>;

  explicit request_screen(std::function<instant()> now) : now_(std::move(now)) {}
  // `refute` tells the other members that suspected work has succeeded here.
  void connect(refuter refute) { refute_ = std::move(refute); }

  core::suspect_table::verdict judge(uint64_t fingerprint, request_id id) {
    return suspects_.empty() ? core::suspect_table::verdict()
                             : suspects_.judge(fingerprint, id, now_());
  }
  // Only the recent successes are known.
  bool has_succeeded(uint64_t fingerprint) const {
    return successes_[slot_of(fingerprint)] == fingerprint;
  }
  void on_success(uint64_t fingerprint) {
    successes_[slot_of(fingerprint)] = fingerprint;
    acquit(fingerprint);
  }
  // A node reports a kill when it starts again, and by then this one may have done the work.
  void hear(const core::suspect& s) {
    suspects_.hear(s, now_());
    if (has_succeeded(s.fingerprint)) acquit(s.fingerprint);
  }
  void forget_suspects() { suspects_ = {}; }

 private:
  static constexpr size_t slots = 64;
  static size_t slot_of(uint64_t fingerprint) { return (fingerprint >> 1) % slots; }

  void acquit(uint64_t fingerprint) {
    if (!suspects_.empty() && suspects_.acquit(fingerprint, now_()) && refute_)
      refute_({.fingerprint = fingerprint, .has_succeeded = true});
  }

  const std::function<instant()> now_;
  refuter refute_;
  core::suspect_table suspects_;
  std::array<uint64_t, slots> successes_{};
};

}  // namespace troupe
