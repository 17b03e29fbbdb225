#include "actors/state/subscribers.h"

#include "actors/messages/patience.h"
#include "caf/typed_event_based_actor.hpp"

namespace troupe {

void subscribers::add(const read_entries& m) {
  const auto from = std::max(m.from, log_index(1));
  const request r{++requests_, from, std::min(m.most, max_slice),
                  self_->clock().now() + bounded(m.timeout),
                  route::of_current(self_, entry_slice{raft_errc::shutting_down, {}, from})};
  if (waiting_.size() + reading_ >= max_requests)
    return r.to.deliver(self_, entry_slice{raft_errc::busy, {}, from});
  waiting_.emplace(from, r);
  expiry_.set_by(self_, r.until);
}

// The request that has waited longest goes first, so that a reader that is far behind cannot starve
// those at the end of the log.
void subscribers::serve(log_index applied) {
  applied_ = applied;
  const auto number = [](const auto& waiting) { return waiting.second.number; };
  while (reading_ < max_reads && !waiting_.empty() && waiting_.begin()->first <= applied) {
    const auto next =
        std::ranges::min_element(waiting_.begin(), waiting_.upper_bound(applied), {}, number);
    read(waiting_.extract(next).mapped());
  }
}

// Entries that are not applied yet may be overwritten while they are read.
void subscribers::read(const request& r) {
  ++reading_;
  self_->request(node_.store, caf::infinite, read_log{r.from, r.most})
      .then(
          [this, r, applied = applied_](const log_slice& found) {
            if (usable_() && r.from < machine_.effects_known_from()) return refuse(r);
            on_read(r, slice_of(r, found, applied));
          },
          [this, r](const caf::error&) { refuse(r); });
}

void subscribers::on_read(const request& r, entry_slice slice) {
  --reading_;
  r.to.deliver(self_, std::move(slice));
  serve(applied_);
}

entry_slice subscribers::slice_of(const request& r, const log_slice& found,
                                  log_index applied) const {
  if (!usable_()) return {raft_errc::busy, {}, r.from};
  entry_slice slice{raft_errc::none, {}, r.from};
  size_t bytes = 0;
  for (const auto& b : found.batches) {
    auto index = b->first_index();
    for (const auto command : b->entries()) {
      const auto at = std::exchange(index, index.next());
      if (at < r.from) continue;
      if (at > applied || (bytes > 0 && bytes + command.size() > r.most.value)) return slice;
      slice.next = index;
      if (b->kind() != batch_kind::commands || node_.config.skip_entries.contains(at)) continue;
      if (!machine_.took_effect(at, command)) continue;
      slice.commands.push_back({{b->leader(), at}, b->time(), std::string(command)});
      bytes += command.size() + sizeof(logged_command);
    }
  }
  return slice;
}

// An entry that is not purged may be missing while a corrupt log is repaired.
void subscribers::refuse(const request& r) {
  self_->request(node_.store, caf::infinite, describe_log{})
      .then(
          [this, r](const log_state& s) {
            const auto known = usable_() ? machine_.effects_known_from() : log_index();
            const auto first = std::max({s.purged.index.next(), known, r.from});
            on_read(r, {r.from < first ? raft_errc::purged : raft_errc::busy, {}, first});
          },
          [this, r](const caf::error&) {
            on_read(r, {raft_errc::shutting_down, {}, r.from});
          });
}

void subscribers::on_tick(const tick& t) {
  if (!expiry_.on_tick(self_, t)) return;
  std::erase_if(waiting_, [this, now = self_->clock().now()](const auto& waiting) {
    const request& r = waiting.second;
    if (r.from <= applied_) return false;  // it only waits for its turn
    if (now < r.until) return expiry_.set_by(self_, r.until), false;
    return r.to.deliver(self_, entry_slice{raft_errc::none, {}, r.from}), true;
  });
}

}  // namespace troupe
