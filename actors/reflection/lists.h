// Finds the messages, timers and tasks of a struct, and refuses a method that can be none.
#pragma once

#include "../entity.h"
#include "fields.h"
#include "methods.h"

namespace troupe {

struct workflow_result;
struct workflow_progress;
struct cancel_workflow;
struct retry_workflow;
struct erase_workflow;

namespace reflection_detail {

// The null reflection unless the type is that of a workflow.
consteval info function_of_workflow(info type) {
  for (const info m : members_of(type, any_access))
    if (has_identifier(m) && identifier_of(m) == "run" && is_public(m) &&
        (is_function_template(m) || (is_function(m) && parameters_of(m).size() == 1 &&
                                     is_a(plain_type_of(parameters_of(m)[0]), ^^flow))))
      return m;
  for (const info base : bases_of(type, any_access))
    if (const info found = function_of_workflow(type_of(base)); found != info()) return found;
  return {};
}

// The public methods and the handlers of timers, also those of public bases unless they are hidden.
// A static function counts if it takes effects or a context.
consteval std::vector<info> handlers_of(info type) {
  const info run = function_of_workflow(type);
  std::vector<info> all, named;
  for (const info m : members_of(type, any_access))
    if ((is_function(m) || is_function_template(m)) && has_identifier(m)) named.push_back(m);
  for (const info base : bases_of(type, std::meta::access_context::unprivileged()))
    for (const info m : handlers_of(type_of(base)))
      if (identifier_of(m) == "on" ||
          std::ranges::none_of(named, [m](info o) { return identifier_of(o) == identifier_of(m); }))
        all.push_back(m);
  for (const info m : named) {
    const bool is_method = is_template(m) || !is_static_member(m) || identifier_of(m) == "on" ||
                           given_type_of(m) != ^^void;
    if (is_method && identifier_of(m) != "migrate" && m != run &&
        (is_public(m) || (is_function(m) && has(m, mark::timer))))
      all.push_back(m);
  }
  return all;
}

consteval std::string why_no_parameter(info p) {
  if (is_a(plain_type_of(p), ^^flow)) return "is a part of `run`, and no message: make it private";
  if (is_given(p)) return "must take its effects or context last";
  if (is_explicit_object_parameter(p)) return "has an explicit `this`: make it an ordinary method";
  if (!has_identifier(p)) return "needs a name for each parameter, the same in all declarations";
  const auto parameter = "has the parameter `" + std::string(identifier_of(p)) + "`, which ";
  if (has_default_argument(p))
    return parameter + "has a default that Troupe cannot see: write `[[=troupe::defaults_to(VALUE)]]` before it";
  if (const auto why = why_misplaced(p); !why.empty()) return parameter + why;
  if (is_reference_type(type_of(p)) && !is_const_type(remove_reference(type_of(p))))
    return parameter + "could not change the caller's value: take it by value or `const&`";
  const auto why = why_not_stored(field_type_of(p));
  return why.empty() ? "" : parameter + why;
}

consteval std::string why_no_handler_of(info message) {
  if (!is_a(message, ^^response) && !is_a(message, ^^unanswered)) return "";
  const info request = dealias(template_arguments_of(message)[0]);
  if (!is_a(request, ^^method)) return "";
  const info f = extract<info>(template_arguments_of(request)[0]);
  if (request == substitute(^^method, {std::meta::reflect_constant(as_member(f))})) return "";
  return "must write `^^" + std::string(identifier_of(f)) + "` without the name of its own class";
}

consteval std::string why_no_handler(info f, const std::vector<info>& all) {
  if (is_template(f)) return "is a template, which can be no message: make it private";
  if (identifier_of(f) == "on")
    return parameters_of(f).empty() ? "takes no message" : why_no_handler_of(plain_type_of(parameters_of(f)[0]));
  const auto is_namesake = [f](info g) { return g != f && identifier_of(g) == identifier_of(f); };
  if (std::ranges::any_of(all, is_namesake)) return "is overloaded, but a name is one message";
  if (const auto why = why_misplaced(f); !why.empty()) return std::string(why);
  for (const info p : arguments_of(f))
    if (const auto why = why_no_parameter(p); !why.empty()) return why;
  return "";
}

consteval std::string_view why_no_message_of_run(info f) {
  constexpr std::array<std::string_view, 7> taken{"on", "start", "result", "progress", "cancel", "retry", "erase"};
  if (std::ranges::contains(taken, identifier_of(f))) return "has a name that every workflow needs: rename it";
  if (!is_const(f) || given_type_of(f) != ^^void || has(f, mark::timer))
    return "is a message of a workflow, so it must be `const`, and can only return something to `run`";
  return why_not_stored(dealias(remove_cvref(return_type_of(f)))).empty()
             ? "" : "returns a pointer or view, which could outlive its message: return the value";
}

// The message of `on` or `run` is a struct, which has its own declarations.
consteval bool describes_message(info f) {
  return std::ranges::any_of(annotations_of(f), [](info a) {
    const info type = plain_type_of(a);
    if (type == ^^mark) return extract<mark>(a) != mark::http_api && extract<mark>(a) != mark::timer;
    return type == ^^doc || type == ^^since_version || type == ^^formerly_named;
  });
}

consteval std::string mistake_in_methods(info type, const std::vector<info>& all) {
  const info run = function_of_workflow(type);
  for (const info f : all) {
    if (const auto why = why_no_handler(f, all); !why.empty()) return about(f, why);
    if (const auto why = run != info() ? why_no_message_of_run(f) : ""; !why.empty()) return about(f, why);
    if (run == info() && has(f, mark::starts_run)) return about(f, "is no message of a workflow, so it can start no run");
  }
  for (const info m : members_of(type, any_access))
    if (is_function(m) && has_identifier(m) && (m == run || identifier_of(m) == "on") && describes_message(m))
      return about(m, "has an annotation that has no effect there: declare that in the struct of its message");
  for (const info m : members_of(type, any_access))
    if (is_function(m) && m != run && has(m, mark::http_api) && !(is_public(m) && std::ranges::contains(all, m)))
      return about(m, "is private or static, so it cannot be served over HTTP");
  for (const info base : bases_of(type, std::meta::access_context::unprivileged()))
    for (const info hidden : handlers_of(type_of(base)))
      for (const info f : all)
        if (identifier_of(f) == identifier_of(hidden) && identifier_of(f) != "on" &&
            has(hidden, mark::timer) && !has(f, mark::timer))
          return about(f, "hides the handler of a timer, so it needs `troupe::timer_handler` too");
  return "";
}

template <bool HasMistake, class Messages = types<>, class Served = types<>, class Timers = types<>>
struct found_lists {
  static constexpr bool has_mistake = HasMistake;
  using messages = Messages;
  using served = Served;
  using timers = Timers;
};

// A struct with a mistake has no messages, so that no other errors follow.
consteval info find_lists(info type, info listed_timers) {
  const auto all = handlers_of(type);
  if (!mistake_in_methods(type, all).empty()) return ^^found_lists<true>;
  std::vector<info> messages, served, timers;
  for (const info f : all) {
    const info m = identifier_of(f) == "on"
                       ? plain_type_of(parameters_of(f)[0])
                       : substitute(^^method, {std::meta::reflect_constant(f)});
    if (is_a(m, ^^response) || is_a(m, ^^unanswered)) continue;
    const auto add_to = [m](std::vector<info>& list) { if (!std::ranges::contains(list, m)) list.push_back(m); };
    const bool is_listed_timer = std::ranges::contains(template_arguments_of(dealias(listed_timers)), m);
    const bool is_timer = is_listed_timer || has(f, mark::timer);
    if (is_timer) add_to(timers);
    if (!is_public(f) || is_listed_timer) continue;
    add_to(messages);
    if (has(f, mark::http_api) || (has(parent_of(f), mark::http_api) && !is_timer)) add_to(served);
  }
  return substitute(^^found_lists, {std::meta::reflect_constant(false), substitute(^^types, messages),
                                    substitute(^^types, served), substitute(^^types, timers)});
}

template <class T>
consteval info listed_timers_of() {
  if constexpr (requires { typename T::timers; }) return ^^typename T::timers;
  return ^^types<>;
}

// For codec::refuse. A method that names another of its struct makes the lists before the struct's
// later bodies are compiled. Reflection has then not seen the methods that return `auto`.
template <class T, bool HasMistake, size_t Seen>
void check_methods() {
  if constexpr (HasMistake) static_assert(false, mistake_in_methods(^^T, handlers_of(^^T)));
  static_assert(members_of(^^T, any_access).size() == Seen,
                about(^^T, "names its own methods in calls, timers or steps, so none may return `auto`: write the type"));
}

// Of an entity, a workflow or a worker.
template <class T>
struct method_lists {
  using found = [:find_lists(^^T, listed_timers_of<T>()):];
  static_assert(codec::refuse<check_methods<T, found::has_mistake, members_of(^^T, any_access).size()>>);
  using messages = found::messages;
  using served = found::served;
  using timers = found::timers;
};
template <lists_messages T>
struct method_lists<T> {
  using served = std::conditional_t<has(^^T, mark::http_api), typename T::messages, types<>>;
};

// For codec::refuse.
template <class T>
void list_beside_annotation() {
  static_assert(false, about(^^T, "serves all its messages by `troupe::http_api`, so `public_messages` cannot limit them: remove one"));
}

template <class T>
constexpr auto listed_public_messages() {
  if constexpr (requires { requires is_type_list<typename T::public_messages>; }) {
    using listed = T::public_messages;
    if constexpr (has(^^T, mark::http_api) &&
                  listed::size > 0UZ + listed::template has<list_entities> + listed::template has<read_changes> +
                                     listed::template has<list_runs>)
      static_assert(codec::refuse<list_beside_annotation<T>>);
    return listed();
  } else {
    return types<>();
  }
}

template <class T>
constexpr auto public_messages_of_run() {
  constexpr info run = function_of_workflow(^^T);
  if constexpr (run != info() && has(^^T, mark::http_api))
    return types<T, workflow_result, cancel_workflow, retry_workflow, erase_workflow>() +
           std::conditional_t<entity_detail::has_progress<T>, types<workflow_progress>, types<>>();
  else if constexpr (run != info() && is_function(run) && has(run, mark::http_api))
    return types<T, workflow_result>();
  else
    return types<>();
}

}  // namespace reflection_detail

template <reflection_detail::of_program T>
struct reflection_hooks::lists<T> : reflection_detail::method_lists<T> {
  using public_messages = decltype(reflection_detail::listed_public_messages<T>() +
                                   reflection_detail::public_messages_of_run<T>() +
                                   typename reflection_detail::method_lists<T>::served());
};

template <reflection_detail::of_program T>
  requires is_type_list<typename T::workers>
struct reflection_hooks::task_list<T> {
  static constexpr auto listed() {
    if constexpr (requires { requires is_type_list<typename T::tasks>; }) return typename T::tasks();
    else return types<>();
  }
  template <class... Workers>
  static auto of_all(types<Workers...> /*all*/) -> decltype((listed() + ... + messages_of<Workers>()));
  using tasks = decltype(of_all(typename T::workers()));
};

}  // namespace troupe
