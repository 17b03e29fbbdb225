// One run of an entity's write handler. What the handler asks for is held back, and takes effect
// only if the whole write succeeds.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <caf/error.hpp>

#include "../../cow_map.h"
#include "../effects/agenda.h"
#include "shard_messages.h"

namespace troupe::entity_detail {

using parsed_schema = std::optional<codec::schema>;

// The result lives until the process ends.
const parsed_schema& parse_schema(const codec::description& of);

template <class T>
const parsed_schema& parsed_schema_of() {
  static const auto& parsed = parse_schema(codec::description_of<T>());
  return parsed;
}

// What a shard knows of its agenda. Replicated state. None of its functions is inline, or each
// program would compile its maps.
struct agenda_index {
  agenda_index();
  agenda_index(agenda_index&& other) noexcept;
  agenda_index& operator=(agenda_index&& other) noexcept;
  ~agenda_index();

  // By its entity and the id that the handler got: the id of a timer in the agenda. The two differ
  // after a retry.
  cow_map<std::pair<entity_id, uint64_t>, uint64_t> pending;
  // The timers and responses whose handlers have failed, by the ids of timers and calls: the type
  // and the key of the entity.
  cow_map<uint64_t, std::pair<std::string, std::string>> failing;
  // A large call counts as several: how many more, by its id, and in sum by the target's group.
  // Each new call needs that sum, which would otherwise take a pass over all of them.
  cow_map<uint64_t, std::pair<std::string, uint64_t>> large_calls;
  std::map<std::string, uint64_t> extra_calls;

  void on_response(uint64_t id);
  std::string problem() const;
  friend caf::error inspect(codec::reader& f, agenda_index& i);
  friend caf::error inspect(codec::writer& f, agenda_index& i);
  friend caf::error inspect(codec::describer& f, agenda_index& i);
};

class entity_write {
 public:
  // These decide what is applied, like entity_limits.
  static constexpr std::chrono::seconds retry_delay{10};
  // In one write, and for all targets, of which each has an equal share.
  static constexpr size_t max_waiting_calls = 1 << 17;
  static constexpr size_t bytes_per_call = 256;

  enum class origin : uint8_t { client, timer, other_entity };
  struct shard_parts {
    agenda& asked;
    agenda_index& index;
    machine_version version;
    size_t shard_count = 0;
    std::span<const type_hash> entity_types;
  };

  // `sender` must outlive it.
  entity_write(const shard_parts& shard, type_hash type, const std::string& key, origin from,
               const std::string& sender);
  ~entity_write();

  const entity_id& self() const { return self_; }
  const std::string& sender() const { return sender_; }
  log_time now() const { return shard_.asked.now(); }
  uint64_t version() const { return shard_.version.value; }

  // -- for the handler --

  // The id that the next timer or call will get.
  uint64_t next_id() const { return shard_.asked.last_id() + held_.size() + 1; }
  // `is_readable` says whether the entry could be decoded again.
  uint64_t add_timer(duration delay, std::string entry, bool is_readable);
  uint64_t add_call(const entity_id& to, std::string entry, bool is_readable,
                    const parsed_schema& schema);
  bool cancel_timer(uint64_t id);
  void erase() { erases_ = true; }

  // -- after the handler --

  // Why what the handler has asked for cannot be done, if that is so.
  const caf::error& refusal() const { return refusal_; }
  bool erases() const { return erases_; }
  bool sets_timer() const;
  void commit();

  // -- for timers and responses, which have nobody to get an error --

  // Call it before the handler of a timer.
  void forget_timer(uint64_t id);
  void note_success(uint64_t id);
  // Has the shard handle `entry` again after `retry_delay`.
  void retry(uint64_t id, std::string entry, const std::string& type, const caf::error& why);

 private:
  struct held_effect {
    std::string entry;
    std::string target;  // of a call; empty for a timer
    duration delay{};
    uint64_t extra_calls = 0;

    bool is_timer() const { return target.empty(); }
  };

  caf::error check_callee(const entity_id& to) const;
  bool is_full(const std::string& target) const;
  uint64_t hold(held_effect effect, bool is_readable);
  void refuse(caf::error why);
  void add_to_agenda(held_effect effect);
  void cancel_all_timers();
  void remove_timer(uint64_t id);

  const shard_parts shard_;
  const entity_id self_;
  const origin origin_;
  const std::string& sender_;
  std::vector<held_effect> held_;
  std::set<uint64_t> cancelled_;
  uint64_t held_calls_ = 0;
  bool erases_ = false;
  caf::error refusal_;
};

// The size of a readable value with this schema, as limits count it (value_size.cc). It is at most
// that of `bytes`.
size_t size_of_value(std::string_view bytes, const parsed_schema& schema);
caf::error check_state_size(std::string_view bytes, const parsed_schema& schema);

// For an error that the calling entity has no handler for.
void log_failed_call(const std::string& caller, const std::string& target,
                     const std::string& error);

}  // namespace troupe::entity_detail
