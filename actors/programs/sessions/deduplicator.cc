#include "actors/programs/sessions/deduplicator.h"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "actors/programs/sessions/snapshot_section.h"
#include "proto/check.h"
#include "storage/try.h"

namespace troupe {
namespace {

constexpr std::string_view sessions_section = "TROUPEX1", repeats_section = "TROUPEX2";

// The keys of the records in a session_storage. A session's key is `session_key` and its id.
constexpr char session_key[] = "s", newest_key[] = "n", repeats_key[] = "r";

// The newest bundle, which a restart may find half applied.
struct newest_record {
  uint64_t evicted_up_to = 0;  // as session_table::evicted_up_to()
  uint64_t header_at = 0;
  uint32_t count = 0;
  bool is_new = false;

  friend auto inspect(auto& f, newest_record& r) {
    return f(r.evicted_up_to, r.header_at, r.count, r.is_new);
  }
};

std::string key_of_session(uint64_t id) { return session_key + codec::encode(id); }

void add_empty(uint32_t count, frames& results) {
  while (count-- > 0) results.add({});
}

}  // namespace

deduplicator::deduplicator(std::shared_ptr<machine> inner, machine_version since)
    : inner_(std::move(inner)),
      storage_(dynamic_cast<session_storage*>(inner_.get())),
      held_(inner_->applied()),
      since_(since),
      active_(inner_->supported_versions().oldest >= since) {
  if (storage_ != nullptr) loaded_ = load(storage_->load_records());
}

bool deduplicator::load(const session_storage::records& all) {
  reached_ = held_;
  return std::ranges::all_of(all, [this](const auto& record) {
    const auto& [key, value] = record;
    if (key == repeats_key) return codec::reader(value).get_all(repeats_);
    if (key != newest_key) {
      const auto id = codec::decode<uint64_t>(std::string_view(key).substr(1));
      return key.starts_with(session_key) && id && table_.add_record(*id, value);
    }
    newest_record r;
    if (!codec::reader(value).get_all(r)) return false;
    table_.set_evicted_up_to(r.evicted_up_to);
    // A restart may have interrupted the newest bundle. Its commands after `held_` are still to
    // come, and must not be taken for commands outside a bundle.
    const auto left = std::max(r.header_at + r.count, held_.value) - held_.value;
    bundle_ = {log_index(r.header_at), static_cast<uint32_t>(left), r.is_new, {}, {}};
    return true;
  });
}

void deduplicator::apply(log_index first, frames_view commands, frames& results) {
  if (!loaded_) throw std::runtime_error("the sessions in the machine's state cannot be read");
  if (!active_) return apply_to_inner(first, commands, results);
  const auto is_header = [](std::string_view entry) { return header_in(entry).has_value(); };
  while (!commands.empty()) {
    const auto before = commands.size();
    if (bundle_.left > 0) {
      continue_bundle(first, take_front(commands, bundle_.left), results);
    } else if (const auto header = header_in(*commands.begin())) {
      take_front(commands, 1);
      begin_bundle(*header, first, results);
    } else {
      const auto plain = std::distance(commands.begin(),
                                       std::find_if(commands.begin(), commands.end(), is_header));
      apply_to_inner(first, take_front(commands, static_cast<uint32_t>(plain)), results);
    }
    first += before - commands.size();
  }
}

void deduplicator::begin_bundle(const bundle_header& h, log_index at, frames& results) {
  const auto decision = table_.admit(h, at);
  results.add(codec::encode(decision.verdict));
  bundle_ = {at,
             h.count,
             decision.is_new,
             {},
             decision.results ? decision.results->view() : frames_view()};
  if (bundle_.is_new && bundle_.left == 0) table_.keep(at, {});
  const bool repeats = !bundle_.is_new && h.count > 0;
  if (repeats) repeats_.add(at.next(), at + h.count);
  if (storage_ == nullptr) return skip_in_inner(at);
  const newest_record newest{table_.evicted_up_to(), at.value, h.count, bundle_.is_new};
  storage_->store_record(newest_key, codec::encode(newest));
  storage_->store_record(key_of_session(h.session), table_.record_of(h.session));
  if (decision.evicted) storage_->store_record(key_of_session(*decision.evicted), "");
  if (repeats) storage_->store_record(repeats_key, codec::encode(repeats_));
  // If commands follow, the inner machine is not told to skip the header, since that would cost it
  // one more write.
  if (h.count > 0)
    reached_ = at;
  else
    skip_in_inner(at);
}

void deduplicator::continue_bundle(log_index first, frames_view commands, frames& results) {
  if (!bundle_.is_new) {
    bundle_.left -= commands.size();
    const auto known = take_front(bundle_.repeated, commands.size());
    results.add_all(known);
    add_empty(commands.size() - known.size(), results);
    return skip_in_inner(first + (commands.size() - 1));
  }
  const auto before = results.bytes().size();
  const auto count = results.size();
  apply_to_inner(first, commands, results);
  add_results(commands.size(),
              {std::string_view(results.bytes()).substr(before), results.size() - count});
}

// Collects the results of the next `count` commands of a new bundle. After the last command, the
// session table keeps them, unless the inner machine had applied some before the restart.
void deduplicator::add_results(uint32_t count, frames_view results) {
  TROUPE_CHECK(bundle_.is_new && count <= bundle_.left, "only a new bundle's commands are applied");
  bundle_.left -= count;
  bundle_.results.add_all(results);
  const bool has_results = bundle_.header_at >= held_;
  if (bundle_.left == 0 && has_results) table_.keep(bundle_.header_at, std::move(bundle_.results));
}

// Commands up to `held_` are replayed only to rebuild the session table, and get empty results. The
// inner machine applied them before the restart, and would otherwise apply them twice.
void deduplicator::apply_to_inner(log_index first, frames_view commands, frames& results) {
  reached_ = first + (commands.size() - 1);
  if (first <= held_) {
    const auto done = static_cast<uint32_t>(std::min(held_, reached_).value - first.value + 1);
    take_front(commands, done);
    add_empty(done, results);
    first += done;
  }
  commands_ += commands.size();
  if (!commands.empty()) results_.apply(first, commands, results);
}

// The inner machine evaluates only the commands that it will later apply. The commands of bundles
// that will not be applied are replaced by empty ones.
deduplicator::forecast deduplicator::foresee(frames_view commands) {
  using enum forecast::role;
  forecast found;
  std::map<uint64_t, uint64_t> last;
  uint32_t left = 0;
  bool is_new = false;
  for (const auto command : commands) {
    const auto h = left == 0 && active_ ? header_in(command) : std::nullopt;
    const bool will_be_applied = left == 0 || is_new;
    found.roles.push_back(h ? header : will_be_applied ? passed : dropped);
    if (found.roles.back() == passed) found.passed.add(command);
    if (h) is_new = table_.foresee(*h, last);
    left = h ? h->count : left - std::min(left, 1U);
  }
  return found;
}

void deduplicator::forecast::add_replacements(frames_view commands, frames_view of_passed,
                                              frames& into) const {
  TROUPE_CHECK(commands.size() == roles.size(), "a forecast has a role for each of its commands");
  if (of_passed.size() != passed.size()) return;
  auto own = commands.begin(), next = of_passed.begin();
  for (const role r : roles) {
    into.add(r == role::passed ? *next++ : r == role::header ? *own : std::string_view());
    ++own;
  }
}

void deduplicator::evaluate(moment now, frames_view commands, frames& replacements) {
  const auto expected = foresee(commands);
  frames of_passed;
  inner_->evaluate(now, expected.passed, of_passed);
  expected.add_replacements(commands, of_passed, replacements);
}

evaluated_commands deduplicator::evaluate_outcomes(moment now,
                                                   const command_format::readers& members,
                                                   frames_view commands) {
  const auto expected = foresee(commands);
  auto result = inner_hooks_.evaluate_outcomes(now, members, expected.passed);
  const auto of_passed = std::exchange(result.replacements, {});
  if (result.decision.empty()) expected.add_replacements(commands, of_passed, result.replacements);
  return result;
}

// An operator may order the node to skip a command of a bundle. That command gets an empty result.
void deduplicator::skip(log_index last) {
  const auto count =
      static_cast<uint32_t>(std::min<uint64_t>(bundle_.left, last.value - reached_.value));
  frames empty;
  add_empty(count, empty);
  if (count > 0 && bundle_.is_new) {
    add_results(count, empty);
  } else {
    bundle_.left -= count;
    take_front(bundle_.repeated, count);
  }
  skip_in_inner(last);
}

void deduplicator::skip_in_inner(log_index last) {
  reached_ = last;
  if (last > held_) inner_->skip(last);
}

void deduplicator::begin_new_cluster(log_index last) {
  reached_ = last;
  if (last > held_) inner_->begin_new_cluster(last);
}

std::unique_ptr<snapshot_source> deduplicator::begin_snapshot() {
  // During the replay, the sessions and the inner state belong to different entries. Within a
  // bundle, a node that loads the snapshot would take the rest of a repeated bundle for new
  // commands.
  if (reached_ < held_ || bundle_.left > 0) return nullptr;
  auto state = inner_->begin_snapshot();
  if (!state || !active_) return state;
  if (!repeats_.bundles.empty())
    state = with_section(repeats_section, codec::encode(repeats_), std::move(state));
  return with_section(sessions_section, table_.save(), std::move(state));
}

// A snapshot without a sessions_section was made before the deduplicator was in use, so it restores
// an empty table.
absl::Status deduplicator::restore(snapshot_source& from) {
  section_reader rest(from);
  TROUPE_TRY_LET(const auto saved, rest.take(sessions_section));
  auto table = saved ? session_table::load(*saved) : session_table();
  TROUPE_TRY_LET(const auto saved_repeats, rest.take(repeats_section));
  auto repeats = saved_repeats ? codec::decode<repeat_log>(*saved_repeats) : repeat_log();
  if (!table || !repeats) return absl::DataLossError("the sessions in the snapshot cannot be read");
  if (storage_ != nullptr) {
    session_storage::records all{{newest_key, codec::encode(newest_record{table->evicted_up_to()})},
                                 {repeats_key, codec::encode(*repeats)}};
    for (const auto id : table->ids()) all[key_of_session(id)] = table->record_of(id);
    TROUPE_TRY(storage_->restore_with(rest, saved ? all : session_storage::records()));
  } else if (!from.last() || from.last() > held_) {
    TROUPE_TRY(inner_->restore(rest));
  } else {
    // The inner machine already has this state. The snapshot is still read to its end, since the
    // node verifies a snapshot while it is read.
    for (bool ended = false; !ended;) {
      TROUPE_TRY_LET(const auto piece, rest.next());
      ended = piece.empty();
    }
  }
  table_ = *std::move(table);
  repeats_ = *std::move(repeats);
  reached_ = from.last();
  bundle_ = {};
  loaded_ = true;
  return absl::OkStatus();
}

absl::Status skip_sessions(section_reader& from) {
  for (const auto name : {sessions_section, repeats_section}) TROUPE_TRY(from.take(name).status());
  return absl::OkStatus();
}

}  // namespace troupe
