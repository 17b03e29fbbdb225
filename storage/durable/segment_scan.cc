#include "storage/durable/segment_scan.h"

#include <algorithm>

#include <absl/status/status.h>
#include <absl/strings/str_cat.h>

#include "storage/append_check.h"

namespace troupe::storage {
namespace {

absl::Status damage_at(const std::string& path, uint64_t offset, const std::string& what) {
  return absl::DataLossError(absl::StrCat(path, " at offset ", offset, ": ", what));
}

// Whether the log continues after a possible mark at `offset`: with another mark, with a batch that
// continues it, or with a batch of a newer Troupe.
bool goes_on_behind_a_mark(const file_content& content, const segment_header& header,
                           uint64_t offset, const log_tail& tail) {
  const uint64_t behind = offset + mark::size;
  if (behind >= content.end() || !content.is_readable(offset, mark::size)) return false;
  const auto rest = content.from(behind);
  if (const auto m = decode_mark(header, behind, rest)) return m->tail == tail;
  const auto next = batch_at(rest);
  if (!next.ok()) return absl::IsUnimplemented(next.status());
  return check_follows(tail, **next).ok();
}

// Whether a batch may begin at `offset` and run into unreadable bytes. If not, the readable bytes
// there show that the log ends, whatever the unreadable ones are.
bool may_hide_a_batch(const file_content& content, uint64_t offset) {
  constexpr size_t length_ends_at = 12;  // in a batch and in a mark
  const auto rest = content.from(offset);
  if (offset + rest.size() >= content.end() || content.end() - offset < batch::header_size)
    return false;
  if (rest.size() < batch::header_size) return rest.size() < length_ends_at || !all_zero(rest);
  return batch::peek_length(rest) > rest.size();
}

bool is_zero_where_readable(const file_content& content, uint64_t from) {
  return std::ranges::all_of(content.pieces_from(from),
                             [](const file_piece& piece) { return all_zero(piece.bytes); });
}

// The offset in `rest` of the next batch after the first byte; the end when there is none. Commands
// may contain what looks like a batch, so at most `budget` bytes are hashed in the search.
size_t next_batch(std::string_view rest, uint64_t& budget) {
  for (size_t at = 1; at + batch::header_size <= rest.size(); ++at) {
    const size_t length = batch::peek_length(rest.substr(at));
    if (length == 0 || length > rest.size() - at) continue;
    if (length > budget) break;
    budget -= length;
    if (batch_at(rest.substr(at)).ok()) return at;
  }
  return rest.size();
}

}  // namespace

absl::StatusOr<batch_ptr> batch_at(std::string_view rest) {
  const size_t length = batch::peek_length(rest);
  if (length == 0 || length > rest.size()) return absl::DataLossError("batch: length does not fit");
  return batch::parse(std::string(rest.substr(0, length)));
}

bool all_zero(std::string_view bytes) {
  return std::all_of(bytes.begin(), bytes.end(), [](char c) { return c == 0; });
}

absl::StatusOr<scan_result> scan_segment(
    const std::string& path, const file_content& content, const segment_header& header, bool newest,
    const noted_end& noted,
    absl::FunctionRef<void(uint64_t offset, const batch_ptr& batch)> visit) {
  const log_id& durable = noted.durable;
  scan_result at;
  constexpr uint64_t first_batch = segment_header::block_size;
  at.end = first_batch;
  at.tail = header.previous;
  while (at.end < content.end()) {
    const auto rest = content.from(at.end);
    if (const auto m = decode_mark(header, at.end, rest)) {
      if (m->tail != at.tail) {
        at.damage = damage_at(path, at.end, "a mark that was written after other batches");
        return at;
      }
      at.proven = at.end;
      at.end += mark::size;
      at.marked = true;
      continue;
    }
    if (may_hide_a_batch(content, at.end) &&
        !(newest && noted.is_exact && at.tail.last >= durable)) {
      at.damage = damage_at(path, at.end, "batch: it cannot be read");
      return at;
    }
    auto next = batch_at(rest);
    const auto follows = next.ok() ? check_follows(at.tail, **next) : next.status();
    // Old bytes may look like anything, so only a mark or the note can show that they are not.
    if (!follows.ok() && header.is_reused && newest && at.tail.last >= durable &&
        !goes_on_behind_a_mark(content, header, at.end, at.tail) &&
        !find_mark(header, content, at.end)) {
      at.torn = !all_zero(rest.substr(0, batch::header_size));
      break;
    }
    if (absl::IsUnimplemented(next.status()))
      return absl::UnimplementedError(
          absl::StrCat(path, " at offset ", at.end, ": ", next.status().message()));
    if (!next.ok()) {
      const bool last_mark = !newest && rest.size() == mark::size &&
                             at.end + mark::size == content.end() && at.end > first_batch;
      if (last_mark || goes_on_behind_a_mark(content, header, at.end, at.tail)) {
        at.corrupt_marks.push_back({at.end, at.tail});
        at.end += mark::size;
        continue;
      }
      if (!newest || find_mark(header, content, at.end) ||
          (at.tail.last < durable && !is_zero_where_readable(content, at.end)))
        at.damage = damage_at(path, at.end, std::string(next.status().message()));
      else
        at.torn = !is_zero_where_readable(content, at.end);
      break;
    }
    // An intact batch in the wrong place cannot be a torn write.
    if (!follows.ok()) {
      at.damage = damage_at(path, at.end, std::string(follows.message()));
      return at;
    }
    visit(at.end, *next);
    at.end += (*next)->bytes().size();
    at.tail = (*next)->tail();
    at.marked = false;
  }
  if (newest && at.damage.ok() && at.tail.last < durable)
    at.damage = damage_at(
        path, at.end,
        absl::StrCat("the log was durable up to entry ", durable.index.value, " and ends here"));
  return at;
}

readable_end last_readable(const file_content& content, const segment_header& segment,
                           uint64_t from) {
  constexpr uint64_t min_entry_size = 4;  // its length
  readable_end last;
  // A misdirected write may have put an old batch behind newer ones.
  const auto note = [&](const log_tail& found) {
    if (last.tail.last < found.last) last.tail = found;
  };
  uint64_t at = from;
  while (at < content.end()) {
    // No batch reaches beyond the next mark. This bound keeps bytes from being read many times.
    const auto m = find_mark(segment, content, at);
    auto rest = content.from(at).substr(0, m ? m->offset - at : std::string_view::npos);
    while (const auto next = batch_at(rest).value_or(nullptr)) {
      note(next->tail());
      at += next->bytes().size();
      rest.remove_prefix(next->bytes().size());
    }
    if (!m) break;
    note(m->tail);
    at = m->offset + mark::size;
  }
  if (may_hide_a_batch(content, at))
    last.max_hidden_entries = (content.end() - at) / min_entry_size;
  return last;
}

void visit_readable(const file_piece& piece, const segment_header& segment,
                    absl::FunctionRef<void(uint64_t, const batch_ptr&)> visit) {
  uint64_t budget = 16 * piece.bytes.size();
  for (uint64_t at = 0; at < piece.bytes.size();) {
    const auto rest = piece.bytes.substr(at);
    const uint64_t offset = piece.offset + at;
    if (const auto next = batch_at(rest).value_or(nullptr)) {
      visit(offset, next);
      at += next->bytes().size();
      continue;
    }
    const auto m = find_mark(segment, {offset, rest});
    const bool here = m && m->offset == offset;
    at += here ? mark::size
               : next_batch(rest.substr(0, m ? m->offset - offset : rest.size()), budget);
  }
}

bool holds_nothing(const file_content& content) {
  constexpr uint64_t first_batch = segment_header::block_size;
  return is_zero_where_readable(content, first_batch) && !may_hide_a_batch(content, first_batch);
}

}  // namespace troupe::storage
