#include "actors/programs/snapshot_layout.h"

#include <tuple>
#include <utility>

#include "actors/programs/description/own_request.h"
#include "actors/programs/effects/timer_format.h"
#include "storage/try.h"

namespace troupe {
namespace {

constexpr std::string_view agenda_section = "TROUPEA1", state_section = "TROUPEV1",
                           types_section = "TROUPET1", large_state_section = "TROUPEV2",
                           lives_section = "TROUPEL1", keys_section = "TROUPEI1";
constexpr char agreed_part[] = "agreed", feed_part[] = "feed notes", agenda_part[] = "agenda",
               pause_part[] = "pause of calls", versions_part[] = "agreed versions",
               clock_part[] = "served time", release_part[] = "release", hold_part[] = "hold";

// The content of the types_section, which release 0.3.0 lacks. Release 0.4.0 lacks the appendix of
// `program`.
struct snapshot_types {
  program_types program;
  uint64_t omitted_fields = 0;
  std::string calls_and_clients;

  friend auto inspect(auto& f, snapshot_types& t) {
    return f(t.program, t.omitted_fields, t.calls_and_clients);
  }
};

// A part that is absent leaves `into` as it is.
bool load_part(const format_appendix& from, const char* name, auto&& into) {
  return !from.contains(name) || codec::reader(from.at(name)).get_all(into);
}

}  // namespace

// The agenda is stored in three places: those of the releases 0.3.0, 0.4.0 and 0.5.0.
struct agenda_layout {
  static section_content save_outputs_and_timers(const agenda& a) {
    return save_timers(codec::encode(std::tie(a.now_, a.last_id_, a.outputs_)), a.timers_, a.jobs_);
  }
  static bool load_outputs_and_timers(agenda& a, std::string_view bytes) {
    timer_table::timers_by_id timers;
    auto parts = std::tie(a.now_, a.last_id_, a.outputs_, timers);
    if (!codec::reader(bytes).get_all(parts)) return false;
    a.timers_ = timer_table(std::move(timers));
    return true;
  }

  static std::string save_calls_and_clients(const agenda& a) {
    const bool needs_envelopes = a.required_ >= cluster_version::envelopes;
    const auto identity = a.lives_.first();
    return codec::encode(std::tie(needs_envelopes, identity, a.calls_, a.callers_, a.clients_));
  }
  static bool load_calls_and_clients(agenda& a, std::string_view bytes) {
    bool needs_envelopes = false;
    uint64_t identity = 0;
    auto parts = std::tie(needs_envelopes, identity, a.calls_, a.callers_, a.clients_);
    if (!codec::reader(bytes).get_all(parts)) return false;
    if (needs_envelopes) a.require(cluster_version::envelopes);
    a.lives_.name_first(identity);
    return true;
  }

  static void save_appendix(const agenda& a, format_appendix& into) {
    into[agenda_part] = codec::encode(std::tuple(hash_of_approval(a.required_), a.lives_,
                                                 a.calls_.save_targets(), a.callers_.save_uses()));
    if (a.pauses_calls()) into[pause_part] = codec::encode(a.pause_);
    if (a.is_held()) into[hold_part] = codec::encode(a.hold_);
  }
  static bool load_appendix(agenda& a, const format_appendix& from) {
    if (!load_part(from, pause_part, a.pause_) || !load_part(from, hold_part, std::tie(a.hold_)))
      return false;
    if (!from.contains(agenda_part)) return true;
    type_hash required = 0;
    std::string targets, uses;
    if (!load_part(from, agenda_part, std::tie(required, a.lives_, targets, uses))) return false;
    a.require(approval_of_hash(required));
    return a.calls_.load_targets(targets) && a.callers_.load_uses(uses);
  }
};

namespace snapshot_layout {
namespace {

using source_ptr = std::unique_ptr<snapshot_source>;

source_ptr with_types(const library_state& library, const program_types& types, source_ptr rest,
                      uint64_t omitted_fields = 0) {
  format_appendix more{{agreed_part, codec::encode(std::tie(library.agreed, library.retired_at))},
                       {feed_part, codec::encode(library.feed)}};
  if (const auto& agreed = library.agreed; agreed && agreed->cluster != cluster_version::none)
    more[versions_part] = codec::encode(std::tie(agreed->cluster, agreed->keyed_versions));
  if (library.clock.has_begun()) more[clock_part] = codec::encode(library.clock);
  if (library.agreed && !library.agreed->release.empty())
    more[release_part] = library.agreed->release;
  agenda_layout::save_appendix(library.asked, more);
  types.save_public_forms(more);
  const snapshot_types section{types.with(more), omitted_fields,
                               agenda_layout::save_calls_and_clients(library.asked)};
  return with_section(types_section, codec::encode(section), std::move(rest));
}

// Release 0.4.0 would ignore the appendix. Once the state depends on the appendix, an empty
// lives_section comes first, which makes that release refuse the snapshot.
source_ptr with_agenda(const library_state& library, source_ptr rest) {
  const auto& asked = library.asked;
  auto source =
      with_section(agenda_section, agenda_layout::save_outputs_and_timers(asked), std::move(rest));
  if (library.keys.is_used())
    source = with_section(keys_section, library.keys.save(), std::move(source));
  if (asked.required_version() < cluster_version::lives) return source;
  return with_section(lives_section, "", std::move(source));
}

absl::Status load_types(std::string_view bytes, content& into) {
  auto section = codec::decode<snapshot_types>(bytes);
  if (!section) return absl::FailedPreconditionError("its description of the types cannot be read");
  const auto more = section->program.take_appendix().value_or(format_appendix());
  into.types = std::move(section->program);
  into.types.load_public_forms(more);
  into.omitted_fields = section->omitted_fields;
  auto& library = into.library;
  if (!agenda_layout::load_calls_and_clients(library.asked, section->calls_and_clients) ||
      !agenda_layout::load_appendix(library.asked, more))
    return absl::FailedPreconditionError("its calls and clients cannot be read");
  if (!load_part(more, agreed_part, std::tie(library.agreed, library.retired_at)) ||
      !load_part(more, feed_part, library.feed) ||
      !load_part(more, clock_part, std::tie(library.clock)) ||
      (library.agreed &&
       !load_part(more, versions_part,
                  std::tie(library.agreed->cluster, library.agreed->keyed_versions))))
    return absl::FailedPreconditionError("its appendix cannot be read");
  if (library.agreed && more.contains(release_part))
    library.agreed->release = more.at(release_part);
  return absl::OkStatus();
}

}  // namespace

// Release 0.3.0 ignores what follows the state_section, so the types can always go there.
source_ptr with_small_state(const library_state& library, const program_types& types,
                            std::string state, uint64_t omitted_fields) {
  auto last = with_types(library, types, nullptr, omitted_fields);
  return with_agenda(library, with_section(state_section, std::move(state), std::move(last)));
}

source_ptr with_large_state(const library_state& library, const program_types& types,
                            source_ptr state) {
  auto last = with_section(large_state_section, "", std::move(state));
  return with_agenda(library, with_types(library, types, std::move(last)));
}

// Release 0.3.0 cannot skip a section before the stream. So the snapshot gets the types only after
// the log has an entry that 0.3.0 cannot read either, or for a hold.
source_ptr with_own_stream(const library_state& library, const program_types& types,
                           source_ptr stream) {
  if (library.asked.required_version() >= cluster_version::envelopes || library.asked.is_held())
    stream = with_types(library, types, std::move(stream));
  return with_agenda(library, std::move(stream));
}

absl::StatusOr<content> read(section_reader& from, const program_types& own) {
  content found{own};
  TROUPE_TRY(from.take(lives_section).status());
  TROUPE_TRY_LET(const auto keys, from.take(keys_section));
  if (keys && !found.library.keys.load(*keys))
    return absl::FailedPreconditionError("its idempotency keys cannot be read");
  TROUPE_TRY_LET(const auto asked, from.take(agenda_section));
  if (!asked || !agenda_layout::load_outputs_and_timers(found.library.asked, *asked))
    return absl::FailedPreconditionError("it is not of a replicated actor");
  found.library.clock = served_clock(found.library.asked.now());
  TROUPE_TRY_LET(found.state, from.take(state_section));
  TROUPE_TRY_LET(const auto types, from.take(types_section));
  if (types) TROUPE_TRY(load_types(*types, found));
  TROUPE_TRY_LET(const auto large, from.take(large_state_section));
  if (found.state || large) {
    TROUPE_TRY_LET(auto rest, from.take_rest());
    if (large) found.state = std::move(rest);
  }
  return found;
}

}  // namespace snapshot_layout
}  // namespace troupe
