#include "actors/entities/outside/entity_import.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/programs/handler.h"
#include "actors/protocol/recorder/machine_activity.h"
#include "actors/runtime/compat/errors.h"
#include "actors/types/json/json_parser.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

using json = codec::json_value;

constexpr size_t uuid_bytes = 36;
// Leaves room for the ids that follow.
constexpr uint64_t max_imported_id = uint64_t{1} << 62;

// These two are the members of a line and of an effect whose types are fixed.
struct line_members {
  std::string type, key;
  std::optional<uint64_t> version;
  uint64_t last_id = 0;
  friend auto inspect(auto& f, line_members& l) {
    return TROUPE_FIELDS(f, l.type, l.key, l.version, l.last_id);
  }
};

struct effect_members {
  uint64_t id = 0;
  std::string name, task_id;
  std::optional<uint64_t> due_ms;
  bool is_of_earlier_entity = false;
  friend auto inspect(auto& f, effect_members& e) {
    return TROUPE_FIELDS(f, e.id, e.name, e.task_id, e.due_ms, e.is_of_earlier_entity);
  }
};

struct row_members {
  std::string type, key, row_type;
  std::optional<uint64_t> version;
  friend auto inspect(auto& f, row_members& r) {
    return TROUPE_FIELDS(f, r.type, r.key, r.row_type, r.version);
  }
};

absl::Status wrong_line(const auto&... why) {
  return absl::InvalidArgumentError(absl::StrCat(why...));
}

// The object may have `others` beside the fields of `T`, and no further member.
template <class T>
absl::StatusOr<T> read_members(const json& object, std::initializer_list<std::string_view> others) {
  static const auto* const type =
      new codec::schema(codec::schema::parse(codec::description_of<T>().schema).value());
  std::vector<std::string_view> known(
      std::from_range, type->root().parts | std::views::transform(&codec::schema::part::name));
  known.append_range(others);
  TROUPE_TRY_LET(const auto bytes,
                 codec::from_parsed_json(*type, object, {.ignores_unknown_fields = true}));
  for (const auto& member : object)
    if (!std::ranges::contains(known, member.name().text))
      return wrong_line(codec::printable_name(std::string(member.name().text)),
                        ": there is no such field, only ",
                        absl::StrJoin(known, ", ", absl::StreamFormatter()));
  return codec::decode<T>(bytes).value();
}

absl::Status status_of_error(const caf::error& why) {
  return why ? wrong_line(compat::to_plain(why).text) : absl::OkStatus();
}

}  // namespace

// One line, in this program's types.
class parsed_line {
 public:
  explicit parsed_line(const shard_store& store) : store_(store) {}

  // The program's `inspect` and `migrate` may throw.
  absl::Status parse(const std::string& line) try {
    TROUPE_TRY_LET(const auto parsed,
                   codec::parse_json(line, {codec::max_state_depth, max_entity_line_bytes}));
    const auto& object = parsed.root();
    if (object.find("row_type") != nullptr) return parse_row(object);
    const auto &state = object["state"], &timers = object["timers"], &tasks = object["tasks"];
    TROUPE_TRY_LET(const auto members,
                   read_members<line_members>(object, {"state", "timers", "tasks"}));
    if ((!timers.is_array() && !timers.is_null()) || (!tasks.is_array() && !tasks.is_null()))
      return wrong_line("timers and tasks are arrays");
    TROUPE_TRY(set_entity(members.type, members.key));
    last_id = members.last_id;
    if (state.is_null() && (tasks.size == 0 || timers.size != 0))
      return wrong_line("it has no state");
    if (!state.is_null()) TROUPE_TRY(named("state", add_state(state, members.version)));
    for (const auto& timer : timers) TROUPE_TRY(named("timers", add_effect(timer, kind::timer)));
    for (const auto& task : tasks) TROUPE_TRY(named("tasks", add_effect(task, kind::task)));
    return last_id <= max_imported_id ? absl::OkStatus() : wrong_line("an id is above 2^62");
  } catch (...) {
    return wrong_line(to_text(error_of_exception()));
  }

  entity_outcome outcome;
  uint64_t last_id = 0;
  std::vector<uint64_t> earlier_tasks;
  // If the line is a row of that entity.
  struct row_line {
    type_hash type = 0;
    std::string key, bytes;
  };
  std::optional<row_line> row;

 private:
  using kind = entity_message::kind;

  static absl::Status named(const char* member, const absl::Status& s) {
    return s.ok() ? s : wrong_line(member, ": ", s.message());
  }

  absl::Status set_entity(const std::string& type, const std::string& key) {
    TROUPE_TRY_LET(outcome.entity.type, program_.type_named(type));
    if (program_.at(outcome.entity.type).retired_listing != 0)
      return wrong_line(type, " is retired, so leave its lines out");
    outcome.entity.key = key;
    return status_of_error(check_own_key(key, store_.group(), program_.shard_count()));
  }

  absl::Status parse_row(const json& object) {
    const auto &key = object["row_key"], &value = object["row"];
    TROUPE_TRY_LET(const auto members, read_members<row_members>(object, {"row_key", "row"}));
    TROUPE_TRY(set_entity(members.type, members.key));
    TROUPE_TRY_LET(const auto id, program_.row_type_named(outcome.entity.type, members.row_type));
    if (program_.description().types.retired.contains(id))
      return wrong_line(members.row_type, " is retired, so leave its lines out");
    if (key.is_null() || value.is_null()) return wrong_line("it needs a row_key and a row");
    auto encoded = codec::from_parsed_json(*program_.at(id).key, key);
    TROUPE_TRY(named("row_key", encoded.status()));
    if (encoded->size() > entity_limits::row_key_bytes)
      return wrong_line("row_key: it has at most ", entity_limits::row_key_bytes, " bytes");
    auto bytes = read_value(program_.at(id), value, members.version);
    TROUPE_TRY(named("row", bytes.status()));
    row = {id, *std::move(encoded), *std::move(bytes)};
    return absl::OkStatus();
  }

  absl::Status add_state(const json& value, std::optional<uint64_t> version) {
    TROUPE_TRY_LET(auto state, read_value(program_.at(outcome.entity.type), value, version));
    outcome.state = {state_change::kind::whole, std::move(state)};
    return absl::OkStatus();
  }

  // Of the entity or of one of its rows, which have its version.
  absl::StatusOr<std::string> read_value(const entity_type& type, const json& value,
                                         std::optional<uint64_t> version) const {
    const auto* table = store_.table_of(outcome.entity.type);
    if (table == nullptr) return wrong_line("a host lacks this type");
    const auto reached = version.value_or(table->version());
    if (reached < type.versions.oldest.value || reached > table->version())
      return wrong_line("it has version ", reached, ", and the shard takes ",
                        version_range(type.versions.oldest.value, table->version()).text());
    TROUPE_TRY_LET(const auto bytes, codec::from_parsed_json(type.parsed.value(), value));
    TROUPE_TRY(status_of_error(check_state(type, bytes)));
    // This gives sets and maps the order that they have in a stored state.
    codec::reader from(bytes, codec::max_state_depth);
    TROUPE_TRY_LET(auto state, table->migrate(type.take_state(from), reached, type));
    TROUPE_TRY(status_of_error(check_state(type, state)));
    return state;
  }

  // A task begins its attempts anew.
  absl::Status add_effect(const json& object, kind what) {
    const auto& message = object["message"];
    TROUPE_TRY_LET(const auto e,
                   read_members<effect_members>(object, {"message", "error", "failed_attempts"}));
    const auto& owner = outcome.entity;
    const auto type = program_.messages().find(id_of_name(e.name));
    if (type == program_.messages().end() || type->second.what != what ||
        type->second.entity != owner.type)
      return wrong_line("this type of entity has none with the name ", e.name);
    if (e.id == 0 || !ids_.insert(e.id).second) return wrong_line("each needs an id of its own");
    const bool is_task = what == kind::task;
    if (is_task && e.task_id.size() != uuid_bytes)
      return wrong_line("each needs a UUID as its task_id");
    if (!is_task && !e.due_ms)
      return wrong_line("each needs a due_ms; a parked one has none, since it has harmed a host");
    TROUPE_TRY_LET(auto body, codec::from_parsed_json(type->second.wrapped, message));
    body.insert(0, is_task ? prefix_of_task(e.task_id, owner) : prefix_of_timer(owner.key, e.id));
    if (!program_.description().is_readable.at(type->first)(body))
      return wrong_line(e.name, " cannot be decoded");
    if (is_task && body.size() > entity_limits::task_bytes)
      return wrong_line("each has at most ", entity_limits::task_bytes, " bytes");
    std::string head;
    begin_entry(type->first, {}, head);
    const auto due = std::clamp<uint64_t>(e.due_ms.value_or(0), 1, entity_write::parked_due - 1);
    outcome.effects.push_back(
        {.entry = head + body, .due = is_task ? job_table::stored_due : due, .imported_id = e.id});
    last_id = std::max(last_id, e.id);
    if (is_task && e.is_of_earlier_entity) earlier_tasks.push_back(e.id);
    return absl::OkStatus();
  }

  const shard_store& store_;
  const shard_program& program_ = store_.program();
  std::set<uint64_t> ids_;
};

import_result check_import(const shard_store& store, const std::vector<std::string>& lines) {
  size_t taken = 0;
  for (machine_activity::time_slice slice; taken < lines.size() && !slice.is_over(); ++taken)
    if (const auto parsed = parsed_line(store).parse(lines[taken]); !parsed.ok())
      return {.taken = taken, .error = std::string(parsed.message())};
  return {taken};
}

// It stops after an entity that differs, so that ctl can leave out the rows of that one.
import_result entity_import::add(const std::vector<std::string>& lines) {
  import_result counts;
  for (bool stops = false;
       !stops && counts.taken < lines.size() && maker_.take_turn(turns::source::import);
       ++counts.taken) {
    parsed_line line(maker_.draft().store());
    auto added = line.parse(lines[counts.taken]);
    if (added.ok()) added = line.row ? add_row(line, counts) : add_entity(line, counts);
    counts.error = std::string(added.message());
    if (!added.ok()) break;
    stops = !line.row && !counts.differing.empty() && counts.differing.back() == counts.taken &&
            !maker_.draft().program().at(line.outcome.entity.type).rows.empty();
  }
  return counts;
}

// The owner is logged again as it is, so that its waiters and the feed learn of the row.
absl::Status entity_import::add_row(parsed_line& line, import_result& counts) try {
  auto& [type, key, bytes] = line.row.value();
  const auto& owner = line.outcome.entity;
  TROUPE_TRY_LET(auto state, maker_.draft().load(owner));
  if (!state) return wrong_line("the entity of this row is not stored");
  row_write rows(maker_.draft(), owner);
  if (const auto existing = rows.get(type, key)) {
    ++counts.existing;
    if (*existing != bytes) counts.differing.push_back(counts.taken);
    return absl::OkStatus();
  }
  rows.put(type, key, std::move(bytes));
  handled_message h{.outcome = {owner, {state_change::kind::whole, *std::move(state)}},
                    .rows = std::move(rows.changes())};
  maker_.admit(h);
  return status_of_error(h.error);
} catch (const row_write::refusal& e) {
  return wrong_line(e.what());
}

absl::Status entity_import::add_entity(parsed_line& parsed, import_result& counts) {
  const auto& store = maker_.draft().store();
  const auto entity = parsed.outcome.entity;
  TROUPE_TRY_LET(const auto state, maker_.draft().load(entity));
  const auto tasks = store.content().tasks.ids_of(entity);
  if (state || added_.contains(entity) || !tasks.empty()) {
    const auto is_pending = [&](const entity_effect& e) {
      const auto id = e.imported_id.value();
      return e.is_job() ? tasks.contains(id) : maker_.draft().has_timer(entity, id);
    };
    ++counts.existing;
    if (state.value_or("") != parsed.outcome.state.bytes ||
        !std::ranges::all_of(parsed.outcome.effects, is_pending))
      counts.differing.push_back(counts.taken);
    return absl::OkStatus();
  }
  maker_.skip_ids(parsed.last_id);
  handled_message h{std::move(parsed.outcome)};
  maker_.admit(h);
  if (h.error) return status_of_error(h.error);
  added_.insert(entity);
  for (const auto id : parsed.earlier_tasks) maker_.add_step(earlier_task_step{entity, id});
  return absl::OkStatus();
}

}  // namespace troupe::entity_detail
