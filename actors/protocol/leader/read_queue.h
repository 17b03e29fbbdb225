// Reads on their way to the machine (thesis 6.4). First a round must confirm that this node still
// leads. Then everything that the read must see must be committed.
#pragma once

#include <deque>
#include <optional>
#include <utility>

#include "actors/core/leadership.h"
#include "actors/protocol/messages/messages.h"

namespace troupe {

class read_queue {
 public:
  explicit read_queue(core::leadership& protocol) : protocol_(protocol) {}

  // The read waits for the next round. There is one at a time, which concurrent reads share. True
  // when that round has just become due.
  bool add(query q) {
    unconfirmed_.emplace_back(protocol_.round() + 1, std::move(q));
    return protocol_.confirmed_round() == protocol_.round() && !std::exchange(is_due_, true);
  }
  // The lease has confirmed the read already.
  void add_confirmed(query q) { confirmed_.push_back(std::move(q)); }

  bool has_unconfirmed() const { return !unconfirmed_.empty(); }
  bool is_round_due() const { return is_due_; }
  // Returns what the replicators must be told.
  confirm begin_round() {
    is_due_ = false;
    extend_to_end_of_log();
    return {protocol_.begin_round(), protocol_.committed()};
  }
  // The reads that are not confirmed yet will see all that is in the log now.
  void extend_to_end_of_log() {
    for (auto& [round, q] : unconfirmed_) q.index = protocol_.read_index();
  }
  // Call it when followers have answered. True when the next round is due.
  bool confirm_reads() {
    const auto round = protocol_.confirmed_round();
    on_confirmed(round);
    if (!has_unconfirmed() || round != protocol_.round()) return false;
    return is_due_ = true;
  }
  // The next read that the machine may answer.
  std::optional<query> take() {
    if (confirmed_.empty() || confirmed_.front().index > protocol_.committed()) return std::nullopt;
    auto q = std::move(confirmed_.front());
    confirmed_.pop_front();
    return q;
  }
  // Takes the reads, whether they are confirmed or not.
  std::deque<query> take_all() {
    on_confirmed(UINT64_MAX);
    return std::exchange(confirmed_, {});
  }

 private:
  void on_confirmed(uint64_t round) {
    while (!unconfirmed_.empty() && unconfirmed_.front().first <= round) {
      confirmed_.push_back(std::move(unconfirmed_.front().second));
      unconfirmed_.pop_front();
    }
  }

  core::leadership& protocol_;
  bool is_due_ = false;
  std::deque<std::pair<uint64_t, query>> unconfirmed_;
  std::deque<query> confirmed_;
};

}  // namespace troupe
