#include "actors/entities/program/shard_program.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_replace.h"
#include "actors/programs/description/initial_values.h"
#include "actors/programs/effects/call_table.h"
#include "proto/check.h"

namespace troupe::entity_detail {

shard_program::shard_program(size_t shard_count)
    : shard_count_(shard_count), builder_(kind_of_shards(shard_count)) {
  description_.logs_outcomes = true;
  description_.extension = static_cast<const shard_program*>(this);
  description_.why_initial_values_stay =
      ". That would undo each write that has left an entity in its initial state, since such a "
      "write stores nothing. Keep the value, and set the new one in the handler that begins an "
      "entity. If the value is computed, or all keys that are not stored may get it, ";
  // A write may wait for one such batch of every shard on its host.
  description_.max_timers_per_batch = 256;
}

shard_program& shard_program::make(size_t shard_count, const described_type& state) {
  auto& made = *new shard_program(shard_count);
  made.builder_.set_state(state);
  return made;
}

void shard_program::add_type(entity_type type) {
  type.schema = schema_of_entity(description_.types.state, type.name);
  type.parsed = codec::schema::parse(type.schema);
  type.has_variable_initial_state =
      type.parsed && any_initial_value_varies(*type.parsed, type.parsed->root());
  if (type.is_workflow) {
    description_.keyed_types_of_library.insert(type.name);
    // A run checks each value that it stores, sends or gets, and names it in its errors.
    type.limits = {.state_bytes = SIZE_MAX,
                   .call_bytes = 4 << 20,
                   .read_row_bytes = SIZE_MAX,
                   .task_result_bytes = call_table::max_entry_bytes,
                   .checks_written_states = false};
  }
  versions_.oldest = std::max(versions_.oldest, type.versions.oldest);
  versions_.newest = std::max(versions_.newest, type.versions.newest);
  if (type.collection)
    description_.types.public_forms.value()[id_of_name(type.name + listing_suffix)] =
        type.collection->form;
  const auto id = type_ids_.emplace_back(id_of_name(type.name));
  TROUPE_CHECK(!types_.contains(~id), "the sender of a notification is no type of the program");
  types_[id] = std::move(type);
  // A type that has `migrate` and no `versions` relies on those of the other types.
  for (const auto entity : type_ids_) {
    auto& t = types_.at(entity);
    if (!t.has_own_versions && t.migrate != nullptr) t.versions = versions_;
    description_.types.keyed[t.name] = {t.versions.oldest.value, t.versions.newest.value};
    for (const auto& [any, rows] : t.rows) types_.at(rows).versions = t.versions;
  }
}

// The members agree on it as on a message, so it needs no place in the shard_layout.
void shard_program::add_row_type(type_hash row, const described_type& row_of, entity_type type) {
  builder_.add_sent(row_of);
  auto& owner = types_.at(type.owner);
  type.versions = owner.versions;
  type.limits = owner.limits;
  type.schema = row_of.describe().schema;
  type.parsed = codec::schema::parse(type.schema).value().of_last_field();
  const auto id = owner.rows[row] = id_of_name(type.name);
  types_[id] = std::move(type);
}

entity_message& shard_program::add_message(type_hash id, entity_message::kind what,
                                           type_hash entity) {
  using kind = entity_message::kind;
  if (what == kind::read || what == kind::write) builder_.set_is_read(id, what == kind::read);
  const auto schema = codec::schema::parse(description_.types.messages.at(id).schema);
  if (what == kind::response) description_.unhandled_responses.insert(id);
  description_.has_background_work |= what == kind::timer || what == kind::task;
  // The requests of an entity are added before its timers.
  const auto twin =
      what == kind::timer ? id_of_name(absl::StrReplaceAll(name_of(id), {{"/timer/", "/"}})) : 0;
  if (messages_.contains(twin)) messages_.at(twin).twin = id;
  return messages_[id] = {.what = what,
                          .entity = entity,
                          .schema = schema,
                          .wrapped = schema ? schema->of_last_field() : codec::schema(),
                          .twin = twin};
}

void shard_program::add_task_name(const std::string& name, const std::string& method) {
  if (methods_of_tasks_.try_emplace(name, method).first->second != method)
    description_.mistake.Update(absl::InvalidArgumentError(
        absl::StrCat("two workers have a task `", name, "`: give each method a name of its own")));
}

void shard_program::add_handler(type_hash message, type_hash entity, entity_handler handler) {
  messages_.at(message).handlers[entity] = handler;
  description_.unhandled_responses.erase(message);
}

const entity_type* shard_program::find(type_hash id) const {
  const auto found = types_.find(id);
  return found != types_.end() ? &found->second : nullptr;
}

std::optional<addressed_message> shard_program::address(const message_entry& entry) const {
  using kind = entity_message::kind;
  const auto found = messages_.find(entry.id);
  if (found == messages_.end()) return std::nullopt;
  addressed_message m{&found->second, entry, {found->second.entity, ""}};
  codec::reader fields(entry.body);
  if (m.is(kind::timer)) {
    static_cast<void>(fields(m.to.key, m.id));
  } else if (m.is(kind::response)) {
    m.from.type = m.to.type;
    static_cast<void>(fields(m.id, m.from.key, m.to.type, m.to.key));
  } else if (m.is(kind::task)) {
    static_cast<void>(fields(m.from.key, m.to.type, m.to.key));
  } else if (!m.is(kind::listing)) {
    static_cast<void>(fields(m.to.key, m.from.type, m.from.key));
  }
  if (fields.failure() != nullptr) return std::nullopt;
  auto& sender = m.is(kind::response) ? m.to : m.from;
  m.is_notification = !sender.key.empty() && types_.contains(~sender.type);
  if (m.is_notification) sender.type = ~sender.type;
  return m;
}

std::optional<addressed_message> shard_program::address(std::string_view entry) const {
  const auto parsed = parse_entry(entry);
  return parsed ? address(*parsed) : std::nullopt;
}

std::string_view addressed_message::wrapped() const {
  using kind = entity_message::kind;
  const auto before = is(kind::timer) ? prefix_of_timer(to.key, id)
                      : is(kind::task)
                          ? prefix_of_task(from.key, to)
                          : prefix_of_request(to.key, is_notification ? as_notifier(from) : from);
  return entry.body.substr(before.size());
}

absl::StatusOr<type_hash> shard_program::type_named(const std::string& name) const {
  return find_named(type_ids_, name);
}

absl::StatusOr<type_hash> shard_program::row_type_named(type_hash owner,
                                                        const std::string& name) const {
  std::vector<type_hash> ids;
  for (const auto& [any, id] : at(owner).rows) ids.push_back(id);
  return ids.empty() ? absl::NotFoundError(at(owner).name + " has no rows") : find_named(ids, name);
}

absl::StatusOr<type_hash> shard_program::find_named(const std::vector<type_hash>& among,
                                                    const std::string& name) const {
  std::vector<type_hash> found;
  std::string all;
  for (const auto id : among) {
    const auto& names = at(id).names;
    if (std::ranges::count(names, name) != 0) return id;
    if (std::ranges::count(names, name, codec::without_namespace) != 0) found.push_back(id);
    absl::StrAppend(&all, all.empty() ? "" : ", ", names.front());
  }
  if (found.size() == 1) return found.front();
  return absl::NotFoundError("name one of these types: " + all);
}

const shard_program& program_of_shard(const actor_description& shard) {
  const auto* program = std::any_cast<const shard_program*>(&shard.extension);
  TROUPE_CHECK(program != nullptr, "the description is that of a shard, not of its handle");
  return **program;
}

std::string schema_of_entity(const std::string& of_shard, const std::string& name) {
  const auto all = codec::schema::parse(of_shard);
  const auto state = all ? all->values_of_map(name) : std::nullopt;
  return state ? all->of_type(*state).bytes() : "";
}

}  // namespace troupe::entity_detail
