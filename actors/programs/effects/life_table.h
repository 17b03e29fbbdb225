// The lives of a program. One begins with each founding, and with each restore or
// recovery, after which the actor may hand out ids that an earlier life or another copy has used.
// So others know its calls and outputs by the identity of their life, and by their id. Replicated
// state.
//
// An identity must be unique, so no replica can compute it: a leader puts it into the log.
#pragma once

#include <cstdint>
#include <iterator>
#include <map>
#include <optional>

namespace troupe {

// Tells a courier that the present life has no identity yet.
struct identity_request {
  std::optional<uint64_t> after_id;  // the last id of the life before; none for the first life
  uint64_t now = 0;                  // log time

  friend auto inspect(auto& f, identity_request& r) { return f(r.after_id, r.now); }
};

class life_table {
 public:
  // A new cluster continues from this state. The ids up to `last_id` stay with their life, which
  // may have delivered them already.
  void begin_life(uint64_t last_id) {
    if (first_ != 0 && !unnamed_after_) unnamed_after_ = last_id;
  }
  // Cancels begin_life. Called when a leader without lives has delivered calls since the restore
  // with the earlier identity: under a new one, their targets would not recognize repeats.
  void continue_life() { unnamed_after_.reset(); }

  // Returns nullopt if the present life has its identity.
  std::optional<identity_request> request(uint64_t now) const {
    if (first_ != 0 && !unnamed_after_) return std::nullopt;
    return identity_request{unnamed_after_, now};
  }
  // A life keeps its first identity, so name_first and name_later ignore a second one for it.
  void name_first(uint64_t identity) { first_ = first_ != 0 ? first_ : identity; }
  // A replica that has loaded a snapshot without lives has missed begin_life, so the log says
  // where the life begins.
  void name_later(uint64_t after_id, uint64_t identity) {
    later_.emplace(after_id, identity);
    unnamed_after_.reset();
  }

  // The identity of the life that has handed out this id. Precondition: there is no request().
  uint64_t identity_of(uint64_t id) const {
    const auto next = later_.lower_bound(id);
    return next == later_.begin() ? first_ : std::prev(next)->second;
  }
  uint64_t first() const { return first_; }
  const std::map<uint64_t, uint64_t>& later() const { return later_; }

  // A snapshot has first() in another place (snapshot_layout.cc).
  friend auto inspect(auto& f, life_table& t) { return f(t.later_, t.unnamed_after_); }

 private:
  uint64_t first_ = 0;
  std::map<uint64_t, uint64_t> later_;  // identities, by the last id of the life before
  // While a later life has no identity yet: the last id of the life before it.
  std::optional<uint64_t> unnamed_after_;
};

}  // namespace troupe
