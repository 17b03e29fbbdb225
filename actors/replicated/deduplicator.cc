#include "actors/replicated/deduplicator.h"

#include <algorithm>
#include <utility>

#include "actors/replicated/snapshot_section.h"
#include "storage/try.h"

namespace troupe {
namespace {

constexpr std::string_view sessions_section = "TROUPEX1", repeats_section = "TROUPEX2";

void add_empty(uint32_t count, frames& results) {
  while (count-- > 0) results.add({});
}

}  // namespace

void deduplicator::apply(log_index first, frames_view commands, frames& results) {
  if (!active_) return pass(first, commands, results);
  const auto is_header = [](std::string_view entry) { return header_in(entry).has_value(); };
  while (!commands.empty()) {
    const auto before = commands.size();
    if (run_.left > 0) {
      continue_run(first, take_front(commands, run_.left), results);
    } else if (const auto header = header_in(*commands.begin())) {
      take_front(commands, 1);
      begin_run(*header, first, results);
    } else {
      const auto plain = std::distance(commands.begin(),
                                       std::find_if(commands.begin(), commands.end(), is_header));
      pass(first, take_front(commands, static_cast<uint32_t>(plain)), results);
    }
    first += before - commands.size();
  }
}

void deduplicator::begin_run(const run_header& h, log_index at, frames& results) {
  const auto decision = table_.admit(h, at);
  results.add(codec::encode(decision.verdict));
  skip(at);
  run_ = {at,
          h.count,
          decision.is_new,
          {},
          decision.results ? decision.results->view() : frames_view()};
  if (run_.is_new && run_.left == 0) table_.keep(at, {});
  if (!run_.is_new && h.count > 0) repeats_.add(at.next(), at + h.count);
}

void deduplicator::continue_run(log_index first, frames_view commands, frames& results) {
  run_.left -= commands.size();
  if (!run_.is_new) {
    const auto known = take_front(run_.repeated, commands.size());
    results.add_all(known);
    add_empty(commands.size() - known.size(), results);
    return skip(first + (commands.size() - 1));
  }
  const auto before = results.bytes().size();
  const auto count = results.size();
  pass(first, commands, results);
  run_.results.add_all({std::string_view(results.bytes()).substr(before), results.size() - count});
  const bool has_results = run_.header_at >= held_;
  if (run_.left == 0 && has_results) table_.keep(run_.header_at, std::move(run_.results));
}

void deduplicator::pass(log_index first, frames_view commands, frames& results) {
  reached_ = first + (commands.size() - 1);
  if (first <= held_) {
    const auto done = static_cast<uint32_t>(std::min(held_, reached_).value - first.value + 1);
    take_front(commands, done);
    add_empty(done, results);
    first += done;
  }
  commands_ += commands.size();
  if (!commands.empty()) inner_->apply(first, commands, results);
}

void deduplicator::skip(log_index last) {
  reached_ = last;
  if (last > held_) inner_->skip(last);
}

void deduplicator::begin_new_cluster(log_index last) {
  reached_ = last;
  if (last > held_) inner_->begin_new_cluster(last);
}

std::unique_ptr<snapshot_source> deduplicator::begin_snapshot() {
  if (reached_ < held_ || run_.left > 0) return nullptr;
  auto state = inner_->begin_snapshot();
  if (!state || !active_) return state;
  if (!repeats_.runs.empty())
    state = with_section(repeats_section, codec::encode(repeats_), std::move(state));
  return with_section(sessions_section, table_.save(), std::move(state));
}

// A snapshot without the section is from before the program wrapped its machine.
absl::Status deduplicator::restore(snapshot_source& from) {
  section_reader rest(from);
  TROUPE_TRY_LET(const auto saved, rest.take(sessions_section));
  auto table = saved ? session_table::load(*saved) : session_table();
  TROUPE_TRY_LET(const auto saved_repeats, rest.take(repeats_section));
  auto repeats = saved_repeats ? codec::decode<repeat_log>(*saved_repeats) : repeat_log();
  if (!table || !repeats) return absl::DataLossError("the sessions in the snapshot cannot be read");
  if (!from.last() || from.last() > held_) {
    TROUPE_TRY(inner_->restore(rest));
  } else {
    // The node verifies a snapshot while it is read.
    for (bool ended = false; !ended;) {
      TROUPE_TRY_LET(const auto piece, rest.next());
      ended = piece.empty();
    }
  }
  table_ = *std::move(table);
  repeats_ = *std::move(repeats);
  reached_ = from.last();
  run_ = {};
  return absl::OkStatus();
}

}  // namespace troupe
