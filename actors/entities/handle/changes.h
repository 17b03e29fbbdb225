// The messages of an entity's feed (tools/docs/reference/changes.md).
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "../../programs/description/entries.h"
#include "../../programs/description/request_kind.h"
#include "../program/keys.h"

namespace troupe {

struct read_changes {
  std::string cursor = {};  // of the last answer; empty: from the beginning
  duration wait = {};       // for a change, if there is none; at most a minute
  friend auto inspect(auto& f, read_changes& m) { return TROUPE_FIELDS(f, m.cursor, m.wait); }
};

template <class E>
struct changes {
  struct change {
    std::string key;
    std::optional<E> state;  // none: it was erased
    friend auto inspect(auto& f, change& c) { return TROUPE_FIELDS(f, c.key, c.state); }
  };

  // Drop all that you have of this type before you apply `all`. This holds at the beginning, and
  // when the cursor is too old or the cluster was restored.
  bool starts_over = false;
  std::vector<change> all = {};
  std::string cursor = {};  // printable ASCII
  // With these, the reader has all changes that were committed before its request.
  bool is_caught_up = false;
  std::string problem = {};  // why the changes of a shard are missing, if they are
  friend auto inspect(auto& f, changes& c) {
    return TROUPE_FIELDS(f, c.starts_over, c.all, c.cursor, c.is_caught_up, c.problem);
  }
};

namespace entity_detail {

template <class E>
concept has_feed = std::is_pointer_v<decltype(&E::feed_retention)> && requires {
  std::chrono::milliseconds(E::feed_retention);
};

// What a handle needs to answer read_changes.
struct feed_type {
  using encoded = changes<std::string>;

  template <class E, bool Encodes = false>
  static const feed_type* of() {
    static const auto* const made =
        new feed_type{log_name_of<E>(), codec::description_of<E>().schema, decode_as<E, Encodes>};
    return made;
  }
  // Its response is the bytes of a changes<E>, which then needs no type id.
  template <class E>
  static const feed_type* encoding() {
    return of<E, true>();
  }

  template <class E, bool Encodes>
  static caf::message decode_as(encoded page) {
    changes<E> typed{
        page.starts_over, {}, std::move(page.cursor), page.is_caught_up, std::move(page.problem)};
    for (auto& [key, state] : page.all) {
      auto& one = typed.all.emplace_back();
      one.key = std::move(key);
      if (state &&
          !codec::reader(*state, codec::max_state_depth, codec::description_of<E>().initial_fields)
               .get_all(one.state.emplace()))
        return caf::make_message(make_error(raft_errc::precondition_failed,
                                            "this program cannot load a state of the feed"));
    }
    if constexpr (Encodes)
      return caf::make_message(codec::encode(typed));
    else
      return caf::make_message(std::move(typed));
  }

  std::string name, schema;
  caf::message (*decode)(encoded page) = nullptr;
};

// How a front takes the queries of a change_reader.
request_kind change_query_kind();

}  // namespace entity_detail

}  // namespace troupe

TROUPE_MESSAGE_TYPES(troupe::compat::first_test_type_id - 3, troupe::read_changes);
