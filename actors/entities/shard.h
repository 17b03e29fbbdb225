// Derives the shard_program of the entities `Es`. Each program compiles these templates, so they
// only decode, call a handler, and encode.
#pragma once

#include <algorithm>
#include <map>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>

#include "../programs/description_builder.h"
#include "../programs/handler.h"
#include "../programs/response_maker.h"
#include "../programs/struct_check.h"
#include "../runtime/compat/inspect_std.h"
#include "entity_check.h"
#include "entity_effects.h"
#include "handle/changes.h"
#include "handle_description.h"
#include "program/row_keys.h"
#include "replica/agenda_index.h"

namespace troupe::entity_detail {

// -- states --

template <class E>
E decode_state(std::string_view bytes) {
  E state{};
  codec::reader from(bytes, codec::max_state_depth);
  if (!from.get_all(state)) throw std::runtime_error("the state of the entity cannot be loaded");
  return state;
}

template <class E>
[[gnu::cold]] std::optional<public_collection> describe_collection() {
  using listed = decltype(public_messages_of<E>());
  constexpr bool has_listing = listed::template has<list_entities>;
  constexpr bool has_changes = listed::template has<read_changes>;
  static_assert(!has_changes || has_feed<E>, "a public `read_changes` needs a `feed_retention`");
  constexpr bool has_runs = listed::template has<list_runs>;
  static_assert(!has_runs || is_workflow<E>,
                "only a workflow has `list_runs`: use `list_entities`");
  if constexpr (has_listing || has_changes || has_runs) {
    public_collection made{{names_of<E>(), {}, false, has_times_as_text<E>},
                           {listing_kind<E>(), change_query_kind()}};
    if constexpr (has_listing) made.form.message_names.emplace_back("list_entities");
    if constexpr (has_runs) {
      made.form.message_names.emplace_back("list_runs");
      made.kinds.push_back(run_listing_kind<E>());
    }
    if constexpr (has_changes) {
      made.form.message_names.emplace_back("read_changes");
      made.feed = feed_type::encoding<E>();
      made.changes = &codec::description_of<changes<E>>().with_cpp_names;
    }
    return made;
  }
  return std::nullopt;
}

// What entities and rows have in common.
template <class T>
[[gnu::cold]] entity_type describe_stored(std::string name) {
  entity_type t{std::move(name), names_of<T>()};
  t.is_loadable = [](std::string_view bytes) {
    T state{};
    return codec::reader(bytes, codec::max_state_depth / 2).get_all(state);
  };
  if constexpr (requires(T & state, uint64_t to) { state.migrate(to); })
    t.migrate = [](std::string_view bytes, uint64_t to) {
      auto state = decode_state<T>(bytes);
      state.migrate(to);
      return encode_state(state);
    };
  t.take_state = [](codec::reader& from) {
    T state{};
    static_cast<void>(from(state));
    return encode_state(state);
  };
  return t;
}

template <class E>
[[gnu::cold]] entity_type describe_entity() {
  auto t = describe_stored<E>(log_name_of<E>());
  t.is_workflow = is_workflow<E>;
  if constexpr (is_workflow<E>) t.reports_progress = has_progress<typename E::workflow_input>;
  t.collection = describe_collection<E>();
  if constexpr (is_retired_type<E>) t.retired_listing = id_of<listing_of<E>>();
  if constexpr (requires { E::versions; }) {
    t.versions = E::versions;
    t.has_own_versions = true;
  }
  if constexpr (has_feed<E>) {
    static_assert(E::feed_retention >= std::chrono::seconds(1),
                  "feed_retention is at least a second");
    t.feed_retention_ms = timer_delay::of(E::feed_retention).ms;
  }
  if constexpr (requires { E::erase_after_last_write; }) {
    static_assert(E::erase_after_last_write >= std::chrono::seconds(1),
                  "erase_after_last_write is at least a second");
    t.lifetime_ms = timer_delay::of(E::erase_after_last_write).ms;
  }
  t.new_state = []() -> const std::string& {
    static const auto bytes = encode_state(E{});
    return bytes;
  };
  t.put_state = [](std::string_view bytes, codec::writer& into) {
    static_cast<void>(into(decode_state<E>(bytes)));
  };
  return t;
}

template <class R>
const codec::schema& schema_of_key() {
  return codec::description_of<typename key_of_row<R>::type>().with_cpp_names;
}

template <class R, const codec::description& (*Describe)()>
const codec::description& describe_with_key() {
  static const auto& made = with_key_type(Describe(), schema_of_key<R>());
  return made;
}

template <class E, class R>
[[gnu::cold]] void add_row_type(shard_program& p) {
  using described = row_of<E, R>;
  auto t = describe_stored<R>(log_name_of<described>());
  t.owner = id_of<E>();
  t.key = &schema_of_key<R>();
  p.add_row_type(id_of<R>(),
                 {log_name_of<described>, describe_with_key<R, codec::description_of<described>>,
                  describe_with_key<R, codec::describe_anew<described>>},
                 std::move(t));
  if (is_retired_type<E> || decltype(retired_of<E>())::template has<R>)
    p.builder().add_retired(id_of<described>());
}

template <class E>
const std::string& name_of_entity() {
  static const auto name = log_name_of<E>();
  return name;
}

// The agreed types describe the states of all entities by this struct. Each type is a named field,
// so a program may append one, and a changed order is refused.
template <class... Es>
struct shard_layout {
  agenda_index index;
  std::tuple<std::map<std::string, Es>...> tables;

  // All that is left of a retired type is its place.
  template <class E>
  void declare_if_dropped([[maybe_unused]] auto& f) {
    if constexpr (is_retired_type<E> && std::is_empty_v<E> &&
                  requires { f.declaration_of(nullptr); })
      f.declaration_of(&std::get<std::map<std::string, E>>(tables)).is_dropped = true;
  }

  friend auto inspect(auto& f, shard_layout& s) {
    (s.declare_if_dropped<Es>(f), ...);
    return f(s.index,
             f.field(name_of_entity<Es>(), std::get<std::map<std::string, Es>>(s.tables))...);
  }
};

// -- handlers --

template <class Wrapper>
std::optional<Wrapper> decode_response(std::string_view body) {
  auto r = codec::decode_stored<Wrapper>(body);
  if (r) r->is_of_task = codec::is_a<typename Wrapper::response_to, task_of>;
  return r;
}

template <class E, bool IsEvent, class M>
auto call_handler(E& state, const M& m, entity_write& w) {
  if constexpr (reads_with_context<E, M>) {
    return with_context<E, M>{state, entity_context(w)}.on(m);
  } else {
    entity_effects<E> fx(w);
    return handler_of<E, M, IsEvent>::call(state, m, &fx);
  }
}

// Nobody gets the value that the handler of an event returns, so its type need not be storable. A
// workflow loads and stores its state itself.
template <class E, bool IsEvent, class M>
void handle(const M& m, entity_write& w) {
  using chosen = handler_of<E, M, IsEvent>;
  const auto& stored = w.state();
  E state = stored && !is_workflow<E> ? decode_state<E>(*stored) : E{};
  w.result().assign(1, value_follows);
  if constexpr (!std::is_same_v<typename chosen::returned, typename chosen::value>) {
    const auto result = call_handler<E, IsEvent>(state, m, w);
    if (!result) return w.fail(error_of_expected(result));
    if constexpr (!IsEvent && !std::is_void_v<typename chosen::value>)
      codec::append(w.result(), *result);
  } else if constexpr (IsEvent || std::is_void_v<typename chosen::value>) {
    static_cast<void>(call_handler<E, IsEvent>(state, m, w));
  } else {
    codec::append(w.result(), call_handler<E, IsEvent>(state, m, w));
  }
  if constexpr ((IsEvent || !chosen::is_read) && !is_workflow<E>) w.finish(encode_state(state));
}

template <class... Es>
class shard {
 public:
  static constexpr size_t count = std::max({shard_count<Es>()...});
  static_assert(((shard_count<Es>() == count) && ...), "all entities need the same shard_count");

  static const shard_program& program() {
    static const auto& made = make();
    return made;
  }

 private:
  using kind = entity_message::kind;

  [[gnu::cold]] static const shard_program& make() {
    auto& p = shard_program::make(count, described_type::of<shard_layout<Es...>>());
    p.builder().fields().idempotency_window = std::max({idempotency_window_of<Es>()...});
    (add_entity<Es>(p, messages_of<Es>(), timers_of<Es>(), tasks_of<Es>(), rows_of<Es>()), ...);
    return p;
  }

  template <class E, class... Requests, class... Timers, class... Tasks, class... Rows>
  static void add_entity(shard_program& p, types<Requests...> /*requests*/,
                         types<Timers...> /*timers*/, types<Tasks...> /*tasks*/,
                         types<Rows...> /*rows*/) {
    mistakes::check_entity<E, Es...>(mistakes::handled_by<E>(types<Requests...>()));
    (mistakes::check_event<E, Timers>(), ...);
    p.add_type(describe_entity<E>());
    (add_row_type<E, Rows>(p), ...);
    add_wrapper<E, list_entities, listing_of<E>, entity_keys>(p, kind::listing);
    p.builder().add_client_message(log_name_of<listing_of<E>>());
    (add_request<E, Requests>(p), ...);
    (add_task<E, Tasks>(p), ...);
    (add_wrapper<E, Timers, timer_of<E, Timers>>(p, kind::timer), ...);
    (p.add_handler(id_of<timer_of<E, Timers>>(), id_of<E>(), {run<E, timer_of<E, Timers>, true>}),
     ...);
  }

  // Any request may be a call, so each has a response.
  template <class E, class M>
  static void add_request(shard_program& p) {
    using request = request_to<E, M>;
    using result = typename handler_of<E, M>::stored_value;
    add_wrapper<E, M, request, result>(p, handler_of<E, M>::is_read ? kind::read : kind::write);
    p.builder().add_client_message(log_name_of<request>());
    add_if_public<E, M, result>(p.builder());
    p.add_handler(id_of<request>(), id_of<E>(), {run<E, request, false>});
    add_response<E, M, request, result, Es...>(p);
  }

  // Over HTTP, the start of a workflow is called `run`, and waits for its result.
  template <class E, class M, class Result>
  static void add_if_public(description_builder& b) {
    if constexpr (is_workflow<E>) {
      if constexpr (std::same_as<M, typename E::workflow_input>)
        return b.add_if_public<E, M, typename E::stored_result, request_to<E, M>>(
            E::id_of_result_read(), {"run"});
      else if constexpr (std::same_as<M, typename E::result_read>)
        return b.add_if_public<E, M, Result, request_to<E, M>>(E::id_of_result_read());
    }
    b.add_if_public<E, M, Result, request_to<E, M>>();
  }

  template <class E, class T>
  static void add_task(shard_program& p) {
    using result = typename task_result<T>::type;
    add_wrapper<E, T, task_of<E, T>, result>(p, kind::task).task = id_of<T>();
    p.add_task_name(log_name_of<T>(), reflection_hooks::is_method<T> ? typeid(T).name() : "");
    add_response<E, T, task_of<E, T>, result, E>(p);
  }

  template <class E, class M, class Request, class Result, class... Callers>
  static void add_response(shard_program& p) {
    using wrapper = response<Request, Result>;
    p.builder().add_call(response_maker<Request, Result>::describe());
    auto& added = add_wrapper<E, M, wrapper>(p, kind::response);
    added.end_in = [](std::string_view body) {
      auto r = decode_response<wrapper>(body).value_or(wrapper());
      return call_end{r.outcome(), r.result.has_value(), r.is_of_task, std::move(r.error)};
    };
    (add_response_handler<Callers, wrapper, response<M, Result>>(p), ...);
    (add_unanswered_handler<Callers, wrapper, M>(added), ...);
  }

  template <class E, class M, class Wrapper, class Result = std::monostate>
  static entity_message& add_wrapper(shard_program& p, kind what) {
    p.builder().add_handled(
        described_type::of<Wrapper>(), codec::description_of<Result>(),
        [](std::string_view body) { return codec::decode_stored<Wrapper>(body).has_value(); });
    constexpr bool is_retired_method = requires { requires M::troupe_is_retired; };
    if (is_retired_type<E> || is_retired_method || decltype(retired_of<E>())::template has<M>)
      p.builder().add_retired(id_of<Wrapper>());
    return p.add_message(id_of<Wrapper>(), what, id_of<E>());
  }

  template <class Caller, class Wrapper, class Response>
  static void add_response_handler([[maybe_unused]] shard_program& p) {
    constexpr bool is_listed = decltype(responses_of<Caller>())::template has<Response>;
    if constexpr (is_workflow<Caller>) {
      if constexpr (Caller::template may_be_step<typename Response::response_to>)
        p.add_handler(id_of<Wrapper>(), id_of<Caller>(),
                      responder<Caller, Wrapper, Response>(true));
    } else if constexpr (is_listed || overloads::own<Caller, Response, entity_effects<Caller>>) {
      mistakes::check_event<Caller, Response>();
      p.add_handler(id_of<Wrapper>(), id_of<Caller>(),
                    responder<Caller, Wrapper, Response>(is_listed));
    }
  }

  template <class Caller, class Wrapper, class Response>
  static entity_handler responder(bool is_listed) {
    return {respond<Caller, Wrapper, Response, false>, is_listed,
            respond<Caller, Wrapper, Response, true>};
  }

  template <class Caller, class Wrapper, class Response, bool NeedsResult>
  static bool respond(std::string_view body, entity_write& w) {
    const auto r = decode_response<Wrapper>(body);
    if (!r || (NeedsResult && !r->result)) return false;
    if constexpr (is_workflow<Caller>)
      Caller::on_response(*r, w);
    else
      handle<Caller, true>(Response{r->id, r->request.message, r->result, r->error,
                                    r->is_result_lost, w.is_for_earlier_entity(), r->is_of_task},
                           w);
    return true;
  }

  template <class Caller, class Wrapper, class M>
  static void add_unanswered_handler([[maybe_unused]] entity_message& of_response) {
    if constexpr (overloads::own<Caller, unanswered<M>, entity_effects<Caller>>) {
      mistakes::check_event<Caller, unanswered<M>>();
      of_response.unanswered_handlers[id_of<Caller>()].run = [](std::string_view body,
                                                                entity_write& w) {
        const auto r = decode_response<Wrapper>(body);
        if (r)
          handle<Caller, true>(
              unanswered<M>{r->id, r->request.message, r->outcome(), w.is_for_earlier_entity()}, w);
        return r.has_value();
      };
    }
  }

  template <class E, class Wrapper, bool IsEvent>
  static bool run(std::string_view body, entity_write& w) {
    const auto wrapper = codec::decode_stored<Wrapper>(body);
    if (wrapper) handle<E, IsEvent>(wrapper->message, w);
    return wrapper.has_value();
  }
};

}  // namespace troupe::entity_detail
