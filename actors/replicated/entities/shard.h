// A shard: the replicated struct that has the entities of the types `Es` for a range of keys. It
// unwraps each message, and gives it to a copy of one entity.
#pragma once

#include <algorithm>
#include <array>
#include <new>
#include <string>
#include <tuple>
#include <utility>

#include <caf/expected.hpp>

#include "../../cow_map.h"
#include "../typed_state.h"
#include "entity_effects.h"

namespace troupe {
namespace entity_detail {

template <class... Es>
struct shard;

// -- the types that an entity adds to its shard --

template <class E, class M>
using response_to = response<request_to<E, M>, typename handler_of<E, M>::stored_value>;

template <template <class, class> class Wrapper, class E, class... Ms>
constexpr auto wrapped(types<Ms...> /*all*/) {
  return types<Wrapper<E, Ms>...>();
}

// A message may be both a request and a timer.
template <class E, class M>
constexpr auto wrappers_of() {
  using as_timer =
      std::conditional_t<decltype(timers_of<E>())::template has<M>, types<timer_of<E, M>>, types<>>;
  if constexpr (E::messages::template has<M>)
    return types<request_to<E, M>, response_to<E, M>>() + as_timer();
  else
    return as_timer();
}
template <class E, class... Ms>
constexpr auto all_wrappers_of(types<Ms...> /*all*/) {
  return (types<>() + ... + wrappers_of<E, Ms>());
}

template <class E>
constexpr version_range versions_of() {
  if constexpr (requires { E::versions; }) return E::versions;
  return {};
}

template <class E>
const std::string& name_of_entity() {
  static const auto name = log_name_of<E>();
  return name;
}

// -- one entity --

template <class M, class E>
concept read_by = handler_of<E, M>::is_read;

template <class E, class M>
using result_of = caf::expected<typename handler_of<E, M>::value>;

template <class E, class M>
result_of<E, M> call_handler(auto& state, const M& m, entity_effects<E>* fx) {
  if constexpr (std::is_void_v<typename handler_of<E, M>::returned>) {
    handler_of<E, M>::call(state, m, fx);
    return result_of<E, M>();
  } else {
    return handler_of<E, M>::call(state, m, fx);
  }
}

// Refuses a state that is too large or could not be loaded again. A single entity that cannot be
// loaded would make every snapshot of its shard fail.
template <class E>
caf::error check_state(std::string_view bytes) {
  if (E loaded{}; !codec::reader(bytes, codec::max_state_depth / 2).get_all(loaded))
    return make_error(raft_errc::invalid, "the state of the entity could not be loaded again");
  return check_state_size(bytes, parsed_schema_of<E>());
}

template <class E>
caf::error store(cow_map<std::string, E>& table, const entity_write& w, E state, bool is_new) {
  static const auto initial = codec::encode(E{});
  if (w.refusal()) return w.refusal();
  if (w.erases()) {
    table.erase(w.self().key);
    return caf::error();
  }
  const auto bytes = codec::encode(state);
  const bool needs_no_storage = is_new && bytes == initial && !w.sets_timer();
  if (needs_no_storage) return {};
  if (auto why = check_state<E>(bytes)) return why;
  table[w.self().key] = std::move(state);
  return {};
}

// Runs the handler on a copy of the entity, so that a failed write changes nothing. std::bad_alloc
// is rethrown and stops this replica: other replicas may have enough memory, so answering with an
// error would make them diverge.
template <class E, class M>
result_of<E, M> write(cow_map<std::string, E>& table, entity_write& w, const M& m) {
  try {
    const auto found = table.find(w.self().key);
    const bool is_new = found == table.end();
    E copy = is_new ? E{} : found->second;
    entity_effects<E> fx(w);
    auto result = call_handler<E>(copy, m, &fx);
    if (!result) return result;
    if (auto why = store(table, w, std::move(copy), is_new)) return why;
    w.commit();
    return result;
  } catch (const std::bad_alloc&) {
    throw;
  } catch (...) {
    return error_of_exception();
  }
}

}  // namespace entity_detail

// A shard adds an entity's effects to the agenda only after the write has succeeded, so it needs
// the agenda itself.
template <class... Es>
class effects<entity_detail::shard<Es...>> {
 public:
  effects(agenda& of, machine_version at, client /*sender*/) : asked(of), version(at) {}

  agenda& asked;
  machine_version version;
};

namespace entity_detail {

template <class... Es>
struct shard {
  static constexpr size_t count = std::max({shard_count<Es>()...});
  static_assert(((shard_count<Es>() == count) && ...), "all entities need the same shard_count");

  static std::string make_log_name() { return kind_of_shards(count); }
  using messages = decltype((types<listing_of<Es>...>() + ... +
                             wrapped<request_to, Es>(typename Es::messages())));
  using timers = decltype((types<>() + ... + wrapped<timer_of, Es>(timers_of<Es>())));
  using responses = decltype((types<>() + ... + wrapped<response_to, Es>(typename Es::messages())));
  using retired = decltype((types<>() + ... + all_wrappers_of<Es>(retired_of<Es>())));
  static constexpr version_range versions{std::max({versions_of<Es>().oldest.value...}),
                                          std::max({versions_of<Es>().newest.value...})};
  // A write may wait for one such batch of every shard on its host.
  static constexpr size_t max_timers_per_batch = 256;

  template <class E, read_by<E> M>
  result_of<E, M> on(const request_to<E, M>& r) const {
    if (auto why = check_own_key(r.key, group.name, count)) return why;
    const auto& table = table_of<E>();
    if (const auto found = table.find(r.key); found != table.end())
      return call_handler<E>(found->second, r.message, nullptr);
    const E missing{};
    return call_handler<E>(missing, r.message, nullptr);
  }

  template <class E, class M>
  result_of<E, M> on(const request_to<E, M>& r, effects<shard>& fx) {
    if (auto why = check_own_key(r.key, group.name, count)) return why;
    const auto from = r.caller.key.empty() ? origin::client : origin::other_entity;
    entity_write w(parts(fx), id_of<E>(), r.key, from, r.caller.key);
    return write(table_of<E>(), w, r.message);
  }

  template <class E, class M>
  void on(const timer_of<E, M>& t, effects<shard>& fx) {
    const std::string nobody;
    entity_write w(parts(fx), id_of<E>(), t.key, origin::timer, nobody);
    w.forget_timer(t.id);
    write_or_retry<E>(w, t.message, t);
  }

  template <class Target, class M, class Result>
  void on(const response<request_to<Target, M>, Result>& r, effects<shard>& fx) {
    index.on_response(r.id);
    const bool is_handled = (respond_as<Es>(r, fx) || ...);
    if (!is_handled && !r.result && !r.is_result_lost)
      log_failed_call(r.request.caller.key, r.request.key, r.error);
  }

  template <class E>
  caf::expected<entity_keys> on(const listing_of<E>& l) const {
    const auto& [prefix, after, limit] = l.what;
    if (auto why = check_listing(l.what)) return why;
    const auto& table = table_of<E>();
    entity_keys page;
    for (auto e = after < prefix ? table.lower_bound(prefix) : table.upper_bound(after);
         e != table.end() && e->first.starts_with(prefix) && !page.has_more; ++e) {
      page.has_more = page.keys.size() == limit;
      if (!page.has_more) page.keys.push_back(e->first);
    }
    return page;
  }

  void migrate(uint64_t to) { (migrate_all(table_of<Es>(), to), ...); }
  std::string problem_for_operators() const { return index.problem(); }

  // Each type is a named field, so a program may append one, and a changed order is refused.
  friend auto inspect(auto& f, shard& s) {
    return f(s.index, f.field(name_of_entity<Es>(), s.template table_of<Es>())...);
  }

  group_identity group;
  agenda_index index;
  std::tuple<cow_map<std::string, Es>...> tables;

  template <class E>
  cow_map<std::string, E>& table_of() {
    return std::get<cow_map<std::string, E>>(tables);
  }
  template <class E>
  const cow_map<std::string, E>& table_of() const {
    return std::get<cow_map<std::string, E>>(tables);
  }

 private:
  using origin = entity_write::origin;

  entity_write::shard_parts parts(effects<shard>& fx) {
    static const std::array entity_types{id_of<Es>()...};
    return {fx.asked, index, fx.version, count, entity_types};
  }

  template <class E, class M>
  void write_or_retry(entity_write& w, const M& m, const auto& wrapper) {
    if (const auto result = write(table_of<E>(), w, m))
      w.note_success(wrapper.id);
    else
      w.retry(wrapper.id, entry_of(wrapper), name_of_entity<E>(), result.error());
  }

  // False unless the caller is an `E` that has a handler for the response.
  template <class E, class Target, class M, class Result>
  bool respond_as(const response<request_to<Target, M>, Result>& r, effects<shard>& fx) {
    if constexpr (decltype(responses_of<E>())::template has<response<M, Result>>) {
      if (r.request.caller.type != id_of<E>()) return false;
      entity_write w(parts(fx), id_of<E>(), r.request.caller.key, origin::other_entity,
                     r.request.key);
      const response<M, Result> own{r.id, r.request.message, r.result, r.error, r.is_result_lost};
      write_or_retry<E>(w, own, r);
      return true;
    }
    return false;
  }

  template <class E>
  static void migrate_all(cow_map<std::string, E>& table, uint64_t to) {
    if constexpr (requires(E & state) { state.migrate(to); })
      for (const auto& entry : table) table[entry.first].migrate(to);
  }
};

}  // namespace entity_detail
}  // namespace troupe
