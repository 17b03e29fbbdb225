#include "actors/replicated/actor_feed.h"

#include "actors/replicated/types/own_entries.h"

namespace troupe {
namespace {

class feed_reader {
 public:
  feed_reader(const feed_notes& notes, const program_types& own, log_index from)
      : notes_(&notes), own_(&own), from_(from) {}

  std::vector<std::string> operator()(log_index at, std::optional<std::string_view> command) {
    const auto entry = command ? parse_entry(*command) : std::nullopt;
    const auto own = entry ? own_entry_in(*entry) : std::nullopt;
    const auto envelope = own ? read_envelope(at, *own) : std::nullopt;
    if (at < from_) return {};
    const auto* note = notes_->find(at);
    auto messages = note != nullptr ? note->unlogged : std::vector<std::string>();
    const auto handled = note != nullptr ? note->handled : std::nullopt;
    if (!entry) return messages;
    if (own)
      add_carried(*own, envelope, handled.value_or(feed_notes::id_range(0, UINT64_MAX)), messages);
    else if (!handled && at <= described_up_to_)
      add(*command, messages);
    else if (!handled)
      messages.emplace_back(*command);
    return messages;
  }

 private:
  std::optional<types_envelope> read_envelope(log_index at, const own_entry& entry) {
    if (!entry.request.has_envelope()) return std::nullopt;
    auto envelope = codec::decode<types_envelope>(entry.payload);
    described_up_to_ = at + (envelope ? entry.request.described() : 0);
    if (envelope && std::exchange(types_, envelope->types) != envelope->types)
      to_own_ = translator(types_, *own_);
    return envelope;
  }

  void add_carried(const own_entry& entry, const std::optional<types_envelope>& envelope,
                   feed_notes::id_range handled, std::vector<std::string>& into) const {
    if (!envelope || entry.request.what == own_request::kind::types || !entry.is_approved()) return;
    for (const auto& [id, message] : envelope->messages)
      if (id >= handled.first && id <= handled.second) add(message, into);
  }

  // An entry before the snapshot may be of a type that this program no longer has.
  void add(std::string_view entry, std::vector<std::string>& into) const {
    if (auto own = to_own_.convert_entry(entry); own.ok()) into.push_back(*std::move(own));
  }

  const feed_notes* notes_;
  const program_types* own_;
  log_index from_;
  std::string types_;  // of the last envelope
  translator to_own_;
  log_index described_up_to_;
};

}  // namespace

size_t feed_notes::cost_of_note(const note& n) {
  size_t bytes = cost_of("");
  for (const auto& entry : n.unlogged) bytes += cost_of(entry);
  return bytes;
}

// Returns null for an entry that subscribers can no longer get.
feed_notes::note* feed_notes::note_at(log_index at) {
  while (bytes_ > max_bytes) drop_oldest();
  if (at < known_from()) return nullptr;
  const auto [found, is_new] = notes_.try_emplace(at.value);
  if (is_new) bytes_ += cost_of_note({});
  return &found->second;
}

void feed_notes::add_unlogged(log_index at, std::string entry) {
  auto* n = note_at(at);
  if (n == nullptr) return;
  bytes_ += cost_of(entry);
  n->unlogged.push_back(std::move(entry));
}

void feed_notes::add_exception(log_index at, id_range handled) {
  if (auto* n = note_at(at)) n->handled = handled;
}

void feed_notes::drop_oldest() {
  const auto oldest = notes_.extract(notes_.begin());
  bytes_ -= cost_of_note(oldest.mapped());
  known_from_ = oldest.key() + 1;
}

void feed_notes::forget(log_index up_to) {
  while (!notes_.empty() && notes_.begin()->first <= up_to.value) drop_oldest();
}

void feed_notes::adopt(const translator& messages) {
  log_index unreadable;
  for (auto& [at, n] : notes_) {
    for (auto& entry : n.unlogged) {
      if (auto own = messages.convert_entry(entry); own.ok())
        entry = *std::move(own);
      else
        unreadable = log_index(at);
    }
    bytes_ += cost_of_note(n);
  }
  forget(unreadable);
}

const feed_notes::note* feed_notes::find(log_index at) const {
  const auto found = notes_.find(at.value);
  return found != notes_.end() ? &found->second : nullptr;
}

wrapper_hooks::effect_reader read_feed(const feed_notes& notes, const program_types& own,
                                       log_index from) {
  return feed_reader(notes, own, from);
}

}  // namespace troupe
