#include "actors/replicated/entities/shard_state.h"

#include <functional>
#include <stdexcept>
#include <utility>

#include "actors/protocol/recorder/key_text.h"
#include "actors/replicated/actor_snapshot.h"
#include "actors/replicated/entities/shard_draft.h"
#include "actors/replicated/sessions/snapshot_section.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

constexpr std::string_view outcomes_section = "TROUPEO1";

// Adds the table as a map from each key to what `put` appends for its state. Null is an empty
// table.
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

// A value whose fields a function reads, since their number and types are known only at run time.
struct fields_read_by {
  std::function<void(codec::reader&)> read;

  friend caf::error inspect(codec::reader& f, fields_read_by& value) {
    value.read(f);
    return {};
  }
};

// Calls `read_one` for each element of a container.
void read_elements(codec::reader& from, const std::function<void()>& read_one) {
  uint64_t count = 0;
  for (static_cast<void>(from(count)); count > 0 && from.failure() == nullptr; --count) read_one();
}

}  // namespace

std::unique_ptr<erased_state> make_shard_state(const shard_program& program) {
  return std::make_unique<shard_state>(program);
}

std::string shard_state::problem() const {
  if (store_.content().is_frozen) return "the entities are frozen until `ctl entities thaw`";
  for (const auto& [id, table] : store_.content().tables)
    if (!table.migrates_from() && table.oldest_stored_version() < table.version())
      return "an entity of " + store_.program().at(id).name +
             " cannot be migrated; the leader's log has its key";
  if (const auto& calls = store_.content().set_aside; !calls.failing().empty()) {
    const auto& to = calls.all().at(*calls.failing().begin()).between.first;
    return absl::StrCat("a call to ", store_.program().at(to.type).name, " with the ",
                        key_text(to.key), " is set aside; see `ctl failures`");
  }
  const auto tasks = store_.content().tasks.failing();
  if (auto of_events = store_.content().index.problem(); tasks == 0 || !of_events.empty())
    return of_events;
  return absl::StrCat(tasks, tasks == 1 ? " task keeps" : " tasks keep",
                      " failing; see `ctl tasks`");
}

bool shard_state::read(const message_entry& entry, std::string& result) const {
  const auto m = store_.program().address(entry);
  if (!m || (!m->is(entity_message::kind::read) && !m->is(entity_message::kind::listing)))
    return false;
  auto h = run_handler(shard_draft(store_, {clock_}), *m);
  if (h) result = std::move(h->result);
  return h.has_value();
}

// -- until it logs outcomes -----------------------------------------------------------------------

// Each replica makes the outcome by itself, and applies it at once.
bool shard_state::write(const message_entry& entry, write_context /*in*/, std::string& result) {
  if (store_.logs_outcomes()) throw std::runtime_error("a log of outcomes has a request");
  has_seen_requests_ = true;
  const shard_draft draft(store_, {});
  const auto m = store_.program().address(entry);
  if (!m) return false;
  auto h = run_handler(draft, *m);
  if (!h) return false;
  // A full target is no fault of the handler, and needs no operator.
  if (h->error) retry_later(draft, *m, *h, !(h->error == raft_errc::busy));
  if (m->is(entity_message::kind::response)) store_.content().index.on_response(m->id);
  store_.apply(std::move(h->outcome));
  result = std::move(h->result);
  return true;
}

void shard_state::migrate(machine_version to) {
  if (store_.logs_outcomes()) return;
  for (auto& [id, table] : store_.content().tables)
    if (const auto migrate = store_.program().at(id).migrate)
      for (const auto& [key, value] : table.states())
        table.put(key, migrate(entity_table::unpack(value).bytes, to.value));
}

// These two have the bytes of a shard_layout.
void shard_state::save(codec::image& into) const {
  static_cast<void>(codec::writer(into)(store_.content().index));
  const auto style = into.made_for == codec::image::purpose::digest ? codec::writer::style::digest
                                                                    : codec::writer::style::plain;
  for (const auto id : store_.program().type_ids())
    add_table(into, store_.table_of(id),
              [put = store_.program().at(id).put_state, style](entity_table::stored state,
                                                               std::string& out) {
                codec::writer to(out, style);
                put(state.bytes, to);
              });
}

std::optional<codec::reader> shard_state::load(std::string_view bytes, bool keeps) {
  shard_content loaded;
  const auto read_table = [&](type_hash id, codec::reader& f) {
    const auto& type = store_.program().at(id);
    auto& table = loaded.tables.try_emplace(id, type.schema).first->second;
    read_elements(f, [&] {
      std::string key;
      static_cast<void>(f(key));
      table.put(key, type.take_state(f));
    });
  };
  fields_read_by all{[&](codec::reader& f) {
    static_cast<void>(f(loaded.index));
    for (const auto id : store_.program().type_ids())
      static_cast<void>(f(fields_read_by{std::bind_front(read_table, id)}));
  }};
  codec::reader from(bytes, codec::max_state_depth);
  if (from.get_all(all) && keeps) {
    store_.content() = std::move(loaded);
    has_seen_requests_ = true;
  }
  return from;
}

// -- once it logs outcomes ------------------------------------------------------------------------

std::unique_ptr<snapshot_source> shard_state::begin_snapshot() {
  const auto& c = store_.content();
  codec::image image;
  codec::writer into(image);
  static_cast<void>(into(c.last_number, c.requests_up_to, c.index, c.errors, c.tasks, c.is_frozen,
                         uint64_t{c.tables.size()}));
  for (const auto& [id, table] : c.tables) static_cast<void>(into(id, table));
  const auto set_aside = c.set_aside.all().empty() ? "" : codec::encode(c.set_aside);
  return with_section(outcomes_section, set_aside, snapshot_of_image(std::move(image)));
}

absl::Status shard_state::restore(snapshot_source& from) {
  section_reader rest(from);
  TROUPE_TRY_LET(const auto section, rest.take(outcomes_section));
  TROUPE_TRY_LET(const auto bytes, rest.take_rest());
  shard_content c{.logs_outcomes = true};
  auto all =
      std::tie(c.last_number, c.requests_up_to, c.index, c.errors, c.tasks, c.is_frozen, c.tables);
  const auto recount = [](auto& table) { return table.second.recount(); };
  if (!section || !codec::reader(bytes).get_all(all) || !std::ranges::all_of(c.tables, recount))
    return absl::FailedPreconditionError("its entities cannot be read");
  if (!section->empty() && !codec::reader(*section).get_all(c.set_aside))
    return absl::FailedPreconditionError("the calls that it has set aside cannot be read");
  c.tasks.index_all();
  c.set_aside.index_all();
  store_.content() = std::move(c);
  return absl::OkStatus();
}

// The digest needs no type, so members with different programs compare theirs.
std::optional<std::unique_ptr<digest_source>> shard_state::begin_digest() {
  if (!store_.logs_outcomes()) return std::nullopt;
  const auto& c = store_.content();
  codec::image image{codec::image::purpose::digest};
  static_cast<void>(codec::writer(image)(c.last_number, c.index, c.errors, c.tasks, c.is_frozen));
  if (!c.set_aside.all().empty()) static_cast<void>(codec::writer(image)(c.set_aside));
  for (const auto& [id, table] : c.tables)
    add_table(image, &table, [](entity_table::stored state, std::string& out) {
      codec::append(out, std::pair(state.layout, state.change));
      if (state.layout != entity_table::computed_layout) out += state.bytes;
    });
  return digest_of_image(std::move(image), codec::hash_of(outcomes_section));
}

}  // namespace troupe::entity_detail
