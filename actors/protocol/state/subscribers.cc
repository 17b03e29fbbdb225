#include "actors/protocol/state/subscribers.h"

#include "actors/protocol/messages/patience.h"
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

// The slice ends at what was applied when the read began, because later entries may be overwritten
// while they are read.
void subscribers::read(const request& r) {
  ++reading_;
  self_->request(node_.store, caf::infinite, read_log{r.from, r.most})
      .then(
          [this, r, applied = applied_](const log_slice& found) {
            if (usable_() && r.from < hooks_.effects_known_from()) return refuse(r);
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
  const auto read_effects = hooks_.begin_reading_effects(r.from);
  size_t bytes = 0;
  for (const auto& b : found.batches) {
    auto index = b->first_index();
    for (const auto entry : b->entries()) {
      const auto at = std::exchange(index, index.next());
      if (at > applied) return slice;
      if (at < r.from && !read_effects) continue;
      auto commands = commands_at(*b, at, entry, read_effects);
      if (at < r.from) continue;
      // A position is a log index, so the commands of one entry are in one slice.
      size_t more = 0;
      for (const auto& command : commands) more += command.size();
      if (bytes > 0 && bytes + more > r.most.value) return slice;
      bytes += more + commands.size() * sizeof(logged_command);
      for (auto& command : commands)
        slice.commands.push_back({{b->leader(), at}, b->time(), std::move(command)});
      slice.next = index;
    }
  }
  return slice;
}

std::vector<std::string> subscribers::commands_at(const batch& b, log_index at,
                                                  std::string_view entry,
                                                  const wrapper_hooks::effect_reader& read) const {
  const bool took_effect = b.kind() == batch_kind::commands &&
                           !node_.config.skip_entries.contains(at) && hooks_.took_effect(at, entry);
  if (read) return read(at, took_effect ? std::optional(entry) : std::nullopt);
  if (took_effect) return {std::string(entry)};
  return {};
}

// Answers a request that could not be read: `purged` if its first entry is gone for good, and
// otherwise `busy`, since an entry may be missing for a while when a corrupt log is repaired.
void subscribers::refuse(const request& r) {
  self_->request(node_.store, caf::infinite, describe_log{})
      .then(
          [this, r](const log_state& s) {
            const auto known = usable_() ? hooks_.effects_known_from() : log_index();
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
    if (now < r.until) {
      expiry_.set_by(self_, r.until);
      return false;
    }
    r.to.deliver(self_, entry_slice{raft_errc::none, {}, r.from});
    return true;
  });
}

}  // namespace troupe
