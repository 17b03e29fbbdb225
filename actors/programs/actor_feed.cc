#include "actors/programs/actor_feed.h"

#include "actors/programs/description/own_request.h"
#include "actors/protocol/messages/compression.h"
#include "proto/check.h"

namespace troupe {
namespace {

// Turns each log entry into the messages that handlers got for it. Entries before `from` yield no
// messages, but their envelopes are read, since they may describe later entries.
class feed_reader {
 public:
  feed_reader(const feed_notes& notes, const program_types& own, log_index from)
      : notes_(&notes), own_(&own), from_(from) {}

  std::vector<std::string> operator()(log_index at, std::optional<std::string_view> command) {
    const auto entry = command ? parse_entry(*command) : std::nullopt;
    const auto own = entry ? own_entry_in(*entry) : std::nullopt;
    if (own && own->is<own_request::idempotent>() && own->has_needed_approval())
      if (const auto request = codec::decode<idempotent_request>(own->payload))
        return (*this)(at, request->entry);
    const auto envelope = own ? read_envelope(at, *own) : std::nullopt;
    if (at < from_) return {};
    const auto* note = notes_->find(at);
    auto messages = note != nullptr ? note->unlogged : std::vector<std::string>();
    if (!entry) return messages;
    // A message of the program has a `handled` note only if the machine has declined it.
    const bool was_declined = note != nullptr && note->handled.has_value();
    const auto handled = was_declined ? *note->handled : feed_notes::id_range(0, UINT64_MAX);
    if (own)
      add_calls_or_responses(*own, envelope, handled, messages);
    else if (!was_declined && at <= described_up_to_)
      add_converted(*command, messages);
    else if (!was_declined)
      messages.emplace_back(*command);
    return messages;
  }

 private:
  std::optional<types_envelope> read_envelope(log_index at, const own_entry& entry) {
    if (!entry.has_envelope()) return std::nullopt;
    auto envelope = codec::decode<types_envelope>(entry.payload);
    described_up_to_ = at + (envelope ? entry.described() : 0);
    if (envelope && std::exchange(types_, envelope->types) != envelope->types)
      to_own_ = translator(types_, *own_);
    return envelope;
  }

  void add_calls_or_responses(const own_entry& entry, const std::optional<types_envelope>& envelope,
                              feed_notes::id_range handled, std::vector<std::string>& into) const {
    if (!envelope || entry.is<own_request::types>() || !entry.has_needed_approval()) return;
    for (const auto& [id, message] : envelope->messages)
      if (id >= handled.first && id <= handled.second) add_converted(message, into);
  }

  // Leaves out a message that cannot be converted. An entry before the snapshot may have a type
  // that this program no longer has.
  void add_converted(std::string_view entry, std::vector<std::string>& into) const {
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

feed_notes::block feed_notes::block::pack(const note_map& notes) {
  const auto plain = codec::encode(notes);
  return {plain.size(), compress(plain, 1)};
}

std::optional<feed_notes::note_map> feed_notes::block::unpack() const {
  return codec::decode<note_map>(decompress(bytes, length).value_or(""));
}

feed_notes::note& feed_notes::note_at(log_index at) {
  constexpr size_t max_newest_bytes = 32 << 10;
  if (!newest_.contains(at.value)) {
    if (newest_bytes_ > max_newest_bytes) pack_newest();
    newest_bytes_ += cost_of("");
  }
  return newest_[at.value];
}

void feed_notes::pack_newest() {
  TROUPE_CHECK(!newest_.empty(), "only notes have bytes");
  add_block(newest_.rbegin()->first, block::pack(newest_));
  newest_.clear();
  newest_bytes_ = 0;
}

void feed_notes::add_block(uint64_t last, block packed) {
  packed.bytes.shrink_to_fit();
  block_bytes_ += cost_of(packed.bytes);
  blocks_[last] = std::move(packed);
  while (block_bytes_ > max_bytes) drop_oldest_block();
}

void feed_notes::drop_oldest_block() {
  TROUPE_CHECK(!blocks_.empty(), "only blocks have bytes");
  const auto oldest = blocks_.extract(blocks_.begin());
  block_bytes_ -= cost_of(oldest.mapped().bytes);
  known_from_ = std::max(known_from_, oldest.key() + 1);
}

void feed_notes::add_unlogged(log_index at, std::string entry) {
  auto& n = note_at(at);
  newest_bytes_ += cost_of(entry);
  n.unlogged.push_back(std::move(entry));
}

void feed_notes::add_exception(log_index at, id_range handled) { note_at(at).handled = handled; }

void feed_notes::forget(log_index up_to) {
  while (!blocks_.empty() && blocks_.begin()->first <= up_to.value) drop_oldest_block();
  const auto drop_from = [&](note_map& notes) {
    const auto kept = notes.upper_bound(up_to.value);
    if (kept == notes.begin()) return false;
    known_from_ = std::max(known_from_, std::prev(kept)->first + 1);
    notes.erase(notes.begin(), kept);
    return true;
  };
  // The size of the newest notes only decides when they are packed, so it may be too high.
  if (drop_from(newest_) && newest_.empty()) newest_bytes_ = 0;
  if (blocks_.empty()) return;
  const auto& [last, oldest] = *blocks_.begin();
  if (auto notes = oldest.unpack(); notes && drop_from(*notes)) {
    block_bytes_ -= cost_of(oldest.bytes);
    unpacked_.clear();
    add_block(last, block::pack(*notes));
  }
}

void feed_notes::adopt(const translator& messages) {
  feed_notes converted;
  converted.known_from_ = known_from_;
  const auto convert = [&](const note_map& notes) {
    for (const auto& [at, n] : notes) {
      for (const auto& entry : n.unlogged) {
        if (auto own = messages.convert_entry(entry); own.ok())
          converted.add_unlogged(log_index(at), *std::move(own));
        else
          converted.known_from_ = std::max(converted.known_from_, at + 1);
      }
      if (n.handled) converted.add_exception(log_index(at), *n.handled);
    }
  };
  for (auto& [last, packed] : blocks_) {
    if (messages.keeps_all())
      converted.add_block(last, std::move(packed));
    else if (const auto notes = packed.unpack())
      convert(*notes);
    else
      converted.known_from_ = std::max(converted.known_from_, last + 1);
  }
  convert(newest_);
  *this = std::move(converted);
}

const feed_notes::note* feed_notes::find(log_index at) const {
  const auto packed = blocks_.lower_bound(at.value);
  if (packed != blocks_.end() && !unpacked_.contains(packed->first))
    unpacked_ = packed->second.unpack().value_or(note_map());
  const auto& notes = packed != blocks_.end() ? unpacked_ : newest_;
  const auto found = notes.find(at.value);
  return found != notes.end() ? &found->second : nullptr;
}

wrapper_hooks::effect_reader read_feed(const feed_notes& notes, const program_types& own,
                                       log_index from) {
  return feed_reader(notes, own, from);
}

}  // namespace troupe
