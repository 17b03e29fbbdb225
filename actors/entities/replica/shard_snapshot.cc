#include "actors/entities/replica/shard_snapshot.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "actors/replicated/actor_snapshot.h"
#include "actors/replicated/sessions/snapshot_section.h"
#include "storage/try.h"

namespace troupe::entity_detail {

namespace {

constexpr std::string_view outcomes_section = "TROUPEO1";

auto tables_of_version_6(auto& c) { return std::tie(c.set_aside, c.attempts, c.erasures); }

// While they are empty, snapshots and digests are those of version 5.
bool uses_version_6(const shard_content& c) {
  return !c.set_aside.all().empty() || !c.attempts.empty() || !c.erasures.empty();
}

}  // namespace

void add_table(codec::image& into, const entity_table* table,
               std::function<void(entity_table::stored, std::string&)> put) {
  const auto states = table != nullptr ? table->states() : entity_table::state_map();
  auto encode_more = [from = entity_table::state_map::reader(states),
                      put = std::move(put)](const codec::image::element_sink& sink) mutable {
    return from.next([&](const auto& entity) {
      auto element = codec::encode(entity.first);
      put(entity_table::unpack(entity.second), element);
      sink(element);
    });
  };
  into.add({0, states.size(), std::move(encode_more), [](std::string_view) { return true; }});
}

std::unique_ptr<snapshot_source> save_content(const shard_content& content) {
  const auto& c = content;
  codec::image image;
  codec::writer into(image);
  static_cast<void>(into(c.last_number, c.requests_up_to, c.index, c.errors, c.tasks, c.is_frozen,
                         uint64_t{c.tables.size()}));
  for (const auto& [id, table] : c.tables) static_cast<void>(into(id, table));
  const auto section = uses_version_6(c) ? codec::encode(tables_of_version_6(c)) : "";
  return with_section(outcomes_section, section, snapshot_of_image(std::move(image)));
}

absl::StatusOr<shard_content> load_content(snapshot_source& from) {
  section_reader rest(from);
  TROUPE_TRY_LET(const auto section, rest.take(outcomes_section));
  TROUPE_TRY_LET(const auto bytes, rest.take_rest());
  shard_content c;
  auto all =
      std::tie(c.last_number, c.requests_up_to, c.index, c.errors, c.tasks, c.is_frozen, c.tables);
  const auto recount = [](auto& table) { return table.second.recount(); };
  if (!section || !codec::reader(bytes).get_all(all) || !std::ranges::all_of(c.tables, recount))
    return absl::FailedPreconditionError("its entities cannot be read");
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
    add_table(image, &table, [](entity_table::stored state, std::string& out) {
      codec::append(out, std::pair(state.layout, state.change));
      if (state.layout != entity_table::computed_layout) out += state.bytes;
    });
  return digest_of_image(std::move(image), codec::hash_of(outcomes_section));
}

}  // namespace troupe::entity_detail
