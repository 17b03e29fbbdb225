// Workflows: a plain function with named steps, which survives any crash.
// tools/docs/reference/workflows.md is the manual.
//
//   struct reminder {
//     using tasks = troupe::types<mail>;
//     std::string to;  // the fields are the input
//
//     bool run(troupe::flow<reminder>& w) const {
//       w.sleep("a day", 24h);
//       return w.run("remind", mail{to}).get();
//     }
//   };
//   auto [host, reminders] = value_or_exit(spawn_entities<troupe::workflow<reminder>>(system));
//   self->send(reminders, "ann-1", reminder{"ann@example.com"});
#pragma once

#include <chrono>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "entities/client/call_error.h"
#include "entities/workflows/flow.h"
#include "entities/workflows/workflow_run.h"
#include "tasks.h"
#include "waiting.h"

namespace troupe {
namespace entity_detail {

template <class T>
concept is_error_result = codec::is_a<T, caf::expected> || std::same_as<T, caf::error>;

// The error of a std::expected fails the run as an exception does.
template <class Returned>
decltype(auto) value_of_run(const Returned& returned) {
  if constexpr (codec::is_a<Returned, std::expected>) {
    if (!returned) {
      const auto why = plain_error_of(error_of_expected(returned));
      if (why.http_status != 0) throw http_error(why.http_status, why.text);
      throw std::runtime_error(why.text);
    }
    return *returned;
  } else {
    return returned;
  }
}

// The conditions make the errors name the type.
template <class W>
void check_workflow([[maybe_unused]] const W& input, [[maybe_unused]] flow<W>& w) {
  if constexpr (!has_function<W>)
    static_assert(sizeof(W) == 0,
                  "a workflow needs a public `Result run(troupe::flow<W>& w) const`");
  else if constexpr (noexcept(input.run(w)))
    static_assert(sizeof(W) == 0, "`run` may wait by an exception, so it must not be `noexcept`");
  else if constexpr (is_error_result<decltype(input.run(w))>)
    static_assert(sizeof(W) == 0, "`run` fails by throwing, or by a `std::expected`");
  else if constexpr (codec::is_a<decltype(input.run(w)), step>)
    static_assert(sizeof(W) == 0, "`run` returns a step: call its `get()`");
}

// A function that is refused counts as one that returns nothing, so that no other errors follow.
template <class W>
struct result_of_workflow : std::type_identity<void> {};
template <has_function W>
struct result_of_workflow<W> {
  using returned =
      std::remove_cvref_t<decltype(std::declval<const W&>().run(std::declval<flow<W>&>()))>;
  using type = std::conditional_t<is_error_result<returned> || codec::is_a<returned, step>, void,
                                  typename value_in<returned>::type>;
};

template <class W>
constexpr version_range versions_of_workflow() {
  if constexpr (requires { W::versions; }) return W::versions;
  return {};
}

template <class M>
concept may_start_run = requires {
  requires M::may_start_run;
};

// Those of `Ms` that are among `Chosen` and may start a run, each with the input.
template <class W, class Chosen, class... Ms>
auto starting_messages(types<Ms...> /*all*/)
    -> decltype((types<>() + ... +
                 std::conditional_t<may_start_run<Ms> && Chosen::template has<Ms>,
                                    types<start_and_send<W, Ms>>, types<>>()));

}  // namespace entity_detail

// This overload only says in one error that the struct of a workflow is no entity.
template <class... Es>
requires(entity_detail::has_function<Es> ||
         ...) auto spawn_entities(caf::actor_system& /*system*/) {
  static_assert(!(entity_detail::has_function<Es> || ...),
                "this struct is the input of a workflow: list it as `troupe::workflow<W>`");
  return absl::StatusOr<std::tuple<group_host, std::conditional_t<true, caf::actor, Es>...>>();
}

// The entity that has the runs of `W`, one for each key. Its handle takes a `W`, which starts or
// joins a run; the messages of workflow_messages.h; and the `messages` of `W`.
template <class W>
struct workflow {
  using workflow_input = W;
  using result_type = typename entity_detail::result_of_workflow<W>::type;
  using stored_result =
      std::conditional_t<std::is_void_v<result_type>, std::monostate, result_type>;
  using effects = entity_effects<workflow>;

  using result_read = workflow_result;

 private:
  using own_messages = decltype(entity_detail::messages_of_workflow<W>());
  using own_public = decltype(public_messages_of<W>());
  template <class Chosen>
  using starts_with = decltype(entity_detail::starting_messages<W, Chosen>(own_messages()));

 public:
  using messages = decltype(types<W, workflow_result, cancel_workflow, retry_workflow,
                                  erase_workflow, entity_detail::run_ended>() +
                            std::conditional_t<entity_detail::has_progress<W>,
                                               types<workflow_progress>, types<>>() +
                            own_messages() + starts_with<own_messages>());
  using public_messages =
      decltype(own_public() +
               starts_with<std::conditional_t<own_public::template has<W>, own_public, types<>>>());
  using timers = types<entity_detail::workflow_timer>;
  using tasks = decltype(tasks_of<W>());
  using rows = types<entity_detail::journal_page, entity_detail::journal_answer,
                     entity_detail::journal_item>;
  using retired = std::conditional_t<is_retired_type<W>, whole_type, decltype(retired_of<W>())>;
  static constexpr size_t shard_count = entity_detail::shard_count<W>();
  static constexpr version_range versions = entity_detail::versions_of_workflow<W>();
  static constexpr std::chrono::milliseconds idempotency_window = idempotency_window_of<W>();
  static constexpr bool times_as_text = has_times_as_text<W>;
  static std::string make_log_name() { return log_name_of<W>(); }
  static std::vector<std::string> make_names() { return names_of<W>(); }
  static type_hash id_of_result_read() {
    return id_of<entity_detail::request_to<workflow, workflow_result>>();
  }

  // The handlers work on the bytes of the state.
  static caf::expected<void> on(const W& /*m*/, effects& fx) {
    return start_run(entity_detail::write_of(fx), type());
  }
  caf::expected<result_type> on(const workflow_result& /*m*/, const entity_context& context) const {
    const auto bytes = result_of_run(entity_detail::write_of(context), type());
    if (!bytes) return bytes.error();
    if constexpr (std::is_void_v<result_type>)
      return {};
    else
      return codec::decode_stored<result_type>(*bytes).value();
  }
  static caf::expected<void> on(const cancel_workflow& m, effects& fx) {
    return cancel_run(entity_detail::write_of(fx), type(), m);
  }
  static caf::expected<void> on(const retry_workflow& /*m*/, effects& fx) {
    return retry_run(entity_detail::write_of(fx), type());
  }
  static caf::expected<void> on(const erase_workflow& /*m*/, effects& fx) {
    return erase_run(entity_detail::write_of(fx), type());
  }
  template <std::same_as<workflow_progress> M, class Progress = entity_detail::progress_of<W>>
  caf::expected<std::optional<Progress>> on(const M& /*m*/, const entity_context& context) const {
    const auto bytes =
        progress_of_run(entity_detail::write_of(context), codec::description_of<Progress>());
    if (!bytes) return bytes.error();
    return *bytes ? codec::decode_stored<Progress>(**bytes) : std::nullopt;
  }
  template <class M>
  static caf::expected<void> on(const start_and_send<W, M>& m, effects& fx) {
    return start_run_with(
        entity_detail::write_of(fx), type(), codec::encode(m.input),
        {id_of<M>(), codec::description_of<M>().schema, codec::encode(m.message)});
  }
  template <class M>
  requires(own_messages::template has<M>) caf::expected<void> on(const M& /*m*/, effects& fx) {
    return give_message_to_run(entity_detail::write_of(fx), type(), id_of<M>(),
                               codec::description_of<M>().schema);
  }
  static void on(const entity_detail::run_ended& m, effects& fx) {
    tell_run_of_other(entity_detail::write_of(fx), type(), m);
  }
  static caf::expected<void> on(const entity_detail::workflow_timer& m, effects& fx) {
    return wake_run(entity_detail::write_of(fx), type(), m);
  }

  // A call without a handler for its response is repeated if it meets a limit at its target.
  template <class M>
  static constexpr bool may_be_step = !std::same_as<M, entity_detail::run_ended>;
  // The handler of all other responses.
  template <class Request, class Result>
  static void on_response(const response<Request, Result>& r, entity_detail::entity_write& write) {
    give_answer_to_run(write, type(),
                       {r.id, &codec::description_of<Result>().schema,
                        r.result ? std::optional(codec::encode(*r.result)) : std::nullopt, r.error,
                        r.is_result_lost});
  }

  // These describe the state, whose bytes a run_store reads and writes.
  entity_detail::journal journal;
  std::optional<W> input, restarted_with;
  std::optional<stored_result> result;

  friend auto inspect(auto& f, workflow& w) {
    return TROUPE_FIELDS(f, w.journal, w.input, w.restarted_with, w.result);
  }

 private:
  static const entity_detail::workflow_type& type() {
    static const entity_detail::workflow_type made{
        codec::description_of<W>(), codec::description_of<stored_result>(), retention(), call};
    return made;
  }
  static timer_delay retention() {
    if constexpr (requires { W::result_retention; }) return timer_delay::of(W::result_retention);
    return timer_delay::of(std::chrono::hours(24));
  }
  static std::string call(entity_detail::replay& pass, std::string_view input) {
    const auto current = codec::decode_stored<W>(input);
    if (!current) pass.stop("it cannot load its input");
    flow<W> w(pass, *current);
    entity_detail::check_workflow(*current, w);
    if constexpr (!std::is_void_v<result_type>)
      return entity_detail::checked_bytes_of<result_type>(
          entity_detail::value_of_run(current->run(w)), "the result could not be decoded again");
    else if constexpr (requires { current->run(w).error(); })
      static_cast<void>(entity_detail::value_of_run(current->run(w)));
    else if constexpr (entity_detail::has_function<W>)
      static_cast<void>(current->run(w));
    return "";
  }
};

}  // namespace troupe
