#include "actors/entities/replica/shard_snapshot.h"

#include <tuple>
#include <utility>

#include "actors/entities/replica/value_stream.h"
#include "actors/programs/actor_snapshot.h"
#include "actors/programs/sessions/snapshot_section.h"
#include "storage/try.h"

namespace troupe::entity_detail {

namespace {

constexpr std::string_view outcomes_section = "TROUPEO1";

auto tables_of_version_6(auto& c) { return std::tie(c.set_aside, c.attempts, c.erasures); }

// While they are empty, snapshots and digests are those of version 5.
bool uses_version_6(const shard_content& c) {
  return !c.set_aside.all().empty() || !c.attempts.empty() || !c.erasures.empty();
}

// The indexes begin first, so that no second pass over the states is needed.
absl::Status load_tables(value_stream& from, const shard_program& program, shard_content& into) {
  uint64_t left = 0;
  TROUPE_TRY(from.read(left));
  for (type_hash id = 0; left > 0; --left) {
    TROUPE_TRY(from.read(id));
    if (into.tables.contains(id)) return value_stream::malformed();
    auto& table = into.table_for(id, "");
    if (const auto* type = program.find(id)) table.begin_indexes(*type);
    TROUPE_TRY(table.restore(from));
  }
  return absl::OkStatus();
}

}  // namespace

std::unique_ptr<snapshot_source> save_content(const shard_content& content) {
  const auto& c = content;
  codec::image image;
  codec::writer into(image);
  static_cast<void>(into(c.last_number, c.requests_up_to, c.index, c.errors, c.tasks, c.is_frozen,
                         uint64_t{c.tables.size()}));
  for (const auto& [id, table] : c.tables) {
    static_cast<void>(into(id));
    table.save(image);
  }
  const auto section = uses_version_6(c) ? codec::encode(tables_of_version_6(c)) : "";
  return with_section(outcomes_section, section, snapshot_of_image(std::move(image)));
}

absl::StatusOr<shard_content> load_content(snapshot_source& from, const shard_identity& identity) {
  section_reader rest(from);
  TROUPE_TRY_LET(const auto section, rest.take(outcomes_section));
  if (!section) return value_stream::malformed();
  shard_content c{identity.make_store()};
  value_stream values(rest);
  TROUPE_TRY(values.read(c.last_number, c.requests_up_to, c.index, c.errors, c.tasks, c.is_frozen));
  TROUPE_TRY(load_tables(values, identity.program, c));
  TROUPE_TRY(values.check_end());
  if (auto more = tables_of_version_6(c);
      !section->empty() && !codec::reader(*section).get_all(more))
    return absl::FailedPreconditionError("its calls, attempts and erasures cannot be read");
  c.erasures.recount();
  c.tasks.index_all();
  c.set_aside.index_all();
  return c;
}

std::unique_ptr<digest_source> digest_of_content(const shard_content& content) {
  const auto& c = content;
  codec::image image{codec::image::purpose::digest};
  static_cast<void>(codec::writer(image)(c.last_number, c.index, c.errors, c.tasks, c.is_frozen));
  if (uses_version_6(c)) static_cast<void>(codec::writer(image)(tables_of_version_6(c)));
  for (const auto& [id, table] : c.tables)
    table.add_to(image, [](const entity_table::stored& state, std::string& out) {
      codec::append(out, std::pair(state.layout, state.change));
      if (state.layout != entity_table::computed_layout) out += state.bytes;
    });
  return digest_of_image(std::move(image), codec::hash_of(outcomes_section));
}

}  // namespace troupe::entity_detail
