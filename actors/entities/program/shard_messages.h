// The messages of a shard, which wrap those of its entities. They exist only as bytes, so they need
// no type ids. Their names and fields are in logs, and never change.
#pragma once

#include <compare>
#include <string>
#include <utility>

#include <absl/strings/str_cat.h>

#include "../../programs/description/program_types.h"
#include "entity_options.h"
#include "keys.h"

namespace troupe::entity_detail {

struct entity_id {
  type_hash type = 0;
  std::string key;

  auto operator<=>(const entity_id&) const = default;
  friend auto inspect(auto& f, entity_id& e) { return TROUPE_FIELDS(f, e.type, e.key); }
};

// The `caller` of a notification has the complement of its type, so that notifications need no
// wrappers of their own. That needs cluster version 7.
inline entity_id as_notifier(entity_id sender) { return {~sender.type, std::move(sender.key)}; }

// From a client, or as the call or notification of another entity.
template <class E, class M>
struct request_to {
  static std::string make_log_name() {
    return absl::StrCat(log_name_of<E>(), "/", log_name_of<M>());
  }
  static constexpr uint64_t since_version = since_version_of<M>().value;

  std::string key;
  entity_id caller;  // its key is empty for a client
  M message{};

  friend auto inspect(auto& f, request_to& r) {
    return TROUPE_FIELDS(f, r.key, r.caller, r.message);
  }
};

// It has the layout of a request_to, so its response finds the owner as that of a call does.
template <class E, class T>
struct task_of {
  static std::string make_log_name() {
    return absl::StrCat(log_name_of<E>(), "/task/", log_name_of<T>());
  }

  std::string task_id;
  entity_id owner;
  T message{};
  friend auto inspect(auto& f, task_of& t) {
    return TROUPE_FIELDS(f, t.task_id, t.owner, t.message);
  }
};

// What the worker of a task responds with.
template <class T>
struct task_result : std::type_identity<std::monostate> {};
template <class T>
requires(!std::is_void_v<typename T::result>) struct task_result<T>
    : std::type_identity<typename T::result> {
};

template <class E, class M>
struct timer_of {
  static std::string make_log_name() {
    return absl::StrCat(log_name_of<E>(), "/timer/", log_name_of<M>());
  }

  std::string key;
  uint64_t id = 0;
  M message{};

  friend auto inspect(auto& f, timer_of& t) { return TROUPE_FIELDS(f, t.key, t.id, t.message); }
};

// A type of row, as the members agree on it. It has the bytes of an `R`. `key` has none: its
// description says what the type of the keys is (row_keys.h).
template <class E, class R>
struct row_of {
  static std::string make_log_name() {
    return absl::StrCat(log_name_of<E>(), row_infix, log_name_of<R>());
  }

  std::monostate key;
  R row{};
  friend auto inspect(auto& f, row_of& r) { return TROUPE_FIELDS(f, r.key, r.row); }
};

// The bytes before the message in a request_to, a task_of and a timer_of.
inline std::string prefix_of_request(const std::string& key, const entity_id& caller = {}) {
  return codec::encode(std::tie(key, caller));
}
inline std::string prefix_of_task(const std::string& task_id, const entity_id& owner) {
  return prefix_of_request(task_id, owner);
}
inline std::string prefix_of_timer(const std::string& key, const uint64_t id) {
  return codec::encode(std::tie(key, id));
}

template <class E>
struct listing_of {
  static std::string make_log_name() { return log_name_of<E>() + listing_suffix; }

  list_entities what;

  friend auto inspect(auto& f, listing_of& l) { return TROUPE_FIELDS(f, l.what); }
};

}  // namespace troupe::entity_detail
