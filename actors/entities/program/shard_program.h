// The entities of a program without their C++ types: what shard.h gives to the rest of this folder.
// States and messages are bytes in the program's own types.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "../../programs/description/response.h"
#include "../../programs/description/value_size.h"
#include "../../programs/description_builder.h"
#include "run_listing.h"
#include "shard_messages.h"

namespace troupe::entity_detail {

class entity_write;
struct feed_type;

// What the API port needs for the listings and the feed of one type.
struct public_collection {
  public_form form;                        // its messages are those of them that are public
  std::vector<request_kind> kinds = {};    // for a front
  const feed_type* feed = nullptr;         // its responses are encoded; null unless it is public
  const codec::schema* changes = nullptr;  // of those responses
};

// Those of entity_limits that differ between types. A row has those of its owner.
struct type_limits {
  size_t state_bytes = entity_limits::state_bytes, call_bytes = entity_limits::call_bytes;
  size_t read_row_bytes = entity_limits::read_row_bytes;
  size_t task_result_bytes = entity_limits::task_bytes;
  bool checks_written_states = true;
};

// Or a type of row.
struct entity_type {
  std::string name;                // in the log
  std::vector<std::string> names;  // as from names_of
  version_range versions = {};
  type_hash retired_listing = 0;   // if the type is retired: the id of its listing_of
  bool has_own_versions = false;   // the struct declares `versions`
  uint64_t feed_retention_ms = 0;  // 0: it has no feed
  uint64_t lifetime_ms = 0;        // after its last write; 0: it never expires
  // These may throw.
  const std::string& (*new_state)() = nullptr;
  bool (*is_loadable)(std::string_view state) = nullptr;
  std::string (*migrate)(std::string_view state, uint64_t to) = nullptr;  // null if it has none
  // Between these bytes and those of a state within a shard_layout.
  std::string (*take_state)(codec::reader& from) = nullptr;
  void (*put_state)(std::string_view state, codec::writer& into) = nullptr;

  std::string schema = {};
  parsed_schema parsed = {};
  bool is_workflow = false, reports_progress = false;
  type_limits limits = {};
  bool has_variable_initial_state = false;  // so a write that leaves it is stored too
  std::optional<public_collection> collection = {};
  std::map<type_hash, type_hash> rows = {};  // from the id of each struct to that of its row_of

  // Only of a type of row. Its `schema` is that of the row_of, and `parsed` that of the struct.
  type_hash owner = 0;
  const codec::schema* key = nullptr;
  bool is_row() const { return key != nullptr; }
  // For a change_index. Expiry needs the order of changes, but no erasures.
  uint64_t change_retention_ms() const {
    return feed_retention_ms == 0 && lifetime_ms != 0 ? 1 : feed_retention_ms;
  }
};

struct entity_handler {
  // Returns false if the message cannot be decoded. The exceptions of the handler pass through.
  bool (*run)(std::string_view body, entity_write& w) = nullptr;
  bool is_listed = true;  // false for a response that `responses` lacks, which 0.5.0 ignored
  // Only for a response: as `run`, but also returns false if it has no result.
  decltype(run) run_with_result = nullptr;
};

// What a response says, without its request and result.
struct call_end {
  call_outcome outcome = call_outcome::handled;
  bool has_result = false, is_of_task = false;
  std::string error = {};
};

// One of the wrappers in shard_messages.h, or the response to one.
struct entity_message {
  enum class kind : uint8_t { write, read, listing, timer, response, task };

  kind what = kind::write;
  type_hash entity = 0;                               // for a response, the one that was called
  std::map<type_hash, entity_handler> handlers = {};  // by the type of entity
  // These two are only for a response.
  std::map<type_hash, entity_handler> unanswered_handlers = {};
  call_end (*end_in)(std::string_view body) = nullptr;
  parsed_schema schema = {};
  codec::schema wrapped = {};  // of the program's message; not for a response
  type_hash task = 0;          // of a task: the id of its type without the wrapper
  type_hash twin = 0;          // the timer or request that has the same handler, if any
};

// A message, and whom it concerns. A task is addressed to its owner, and has its id as the sender's
// key.
struct addressed_message {
  const entity_message* type = nullptr;
  message_entry entry{};
  entity_id to = {}, from = {};  // the sender's key is empty for a client and a timer
  uint64_t id = 0;               // of a timer, or of the call that a response answers
  bool is_notification = false;  // or the response to one

  bool is(entity_message::kind what) const { return type->what == what; }
  bool is_event() const {
    return is(entity_message::kind::timer) || is(entity_message::kind::response);
  }
  bool is_request() const { return !is_event() && !is(entity_message::kind::task); }
  // The program's message in a request, timer or task.
  std::string_view wrapped() const;
  bool is_from_entity() const { return !from.key.empty(); }
};

class shard_program {
 public:
  // -- for shard.h --

  // The result lives until the process ends. `state` is a shard_layout.
  static shard_program& make(size_t shard_count, const described_type& state);
  description_builder& builder() { return builder_; }
  void add_type(entity_type type);
  // `row_of` describes the struct with the id `row`. Call it after add_type for the owner.
  void add_row_type(type_hash row, const described_type& row_of, entity_type type);
  // Call it after the builder has the message.
  entity_message& add_message(type_hash id, entity_message::kind what, type_hash entity);
  // Workers are found by the name of their task, which two methods may share. `method` tells those
  // apart, and is empty for a struct.
  void add_task_name(const std::string& name, const std::string& method);
  void add_handler(type_hash message, type_hash entity, entity_handler handler);

  // -- for the shard --

  const actor_description& description() const { return description_; }
  size_t shard_count() const { return shard_count_; }
  // The maximum of the types' oldest versions, and of their newest: {0, 2} and {1, 1} give {1, 2}.
  version_range machine_versions() const { return versions_; }
  // Of the entities, in the order of the program's list.
  const std::vector<type_hash>& type_ids() const { return type_ids_; }
  // Of the entities and of their rows.
  const std::map<type_hash, entity_type>& types() const { return types_; }
  const entity_type* find(type_hash id) const;
  // False also for a type that the program lacks, such as that of a client.
  bool is_workflow(type_hash id) const {
    const auto* type = find(id);
    return type != nullptr && type->is_workflow;
  }
  const entity_type& at(type_hash id) const { return types_.at(id); }
  // `name` is any of a type's names, with or without its namespace.
  absl::StatusOr<type_hash> type_named(const std::string& name) const;
  absl::StatusOr<type_hash> row_type_named(type_hash owner, const std::string& name) const;
  const std::map<type_hash, entity_message>& messages() const { return messages_; }
  const std::string& name_of(type_hash message) const {
    return description_.types.messages.at(message).name;
  }
  // Decodes only the wrapper. Returns nullopt for an unknown or malformed one.
  std::optional<addressed_message> address(const message_entry& entry) const;
  std::optional<addressed_message> address(std::string_view entry) const;

 private:
  explicit shard_program(size_t shard_count);
  absl::StatusOr<type_hash> find_named(const std::vector<type_hash>& among,
                                       const std::string& name) const;

  size_t shard_count_;
  description_builder builder_;
  actor_description& description_ = builder_.fields();
  version_range versions_;
  std::vector<type_hash> type_ids_;
  std::map<type_hash, entity_type> types_;
  std::map<type_hash, entity_message> messages_;
  std::map<std::string, std::string> methods_of_tasks_;
};

// The schema of one type of entity within that of a shard_layout; empty if it lacks the type.
std::string schema_of_entity(const std::string& of_shard, const std::string& name);

const shard_program& program_of_shard(const actor_description& shard);

}  // namespace troupe::entity_detail
