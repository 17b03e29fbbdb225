// Finds the messages, timers and tasks of a struct, and refuses a method that can be none.
#pragma once

#include "../entity.h"
#include "fields.h"
#include "methods.h"

namespace troupe {

struct workflow_result;
struct cancel_workflow;

namespace reflection_detail {

// The public methods and the handlers of timers, also those of public bases unless they are hidden.
// A static function counts if it takes effects or a context.
consteval std::vector<info> handlers_of(info type) {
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
    if (is_method && identifier_of(m) != "migrate" &&
        (is_public(m) || (is_function(m) && has(m, mark::timer))))
      all.push_back(m);
  }
  return all;
}

consteval std::string why_no_parameter(info p) {
  if (is_given(p)) return "must take its effects or context last";
  if (is_explicit_object_parameter(p)) return "has an explicit `this`: make it an ordinary method";
  if (!has_identifier(p)) return "needs a name for each parameter, the same in all declarations";
  const auto parameter = "has the parameter `" + std::string(identifier_of(p)) + "`, which ";
  if (has_default_argument(p))
    return parameter + "has a default that Troupe cannot see: make it a `std::optional`";
  if (is_reference_type(type_of(p)) && !is_const_type(remove_reference(type_of(p))))
    return parameter + "could not change the caller's value: take it by value or `const&`";
  const auto why = why_not_stored(field_type_of(p));
  return why.empty() ? "" : parameter + why;
}

consteval std::string why_no_handler(info f, const std::vector<info>& all) {
  if (is_template(f)) return "is a template, which can be no message: make it private";
  if (identifier_of(f) == "on") return parameters_of(f).empty() ? "takes no message" : "";
  const auto is_namesake = [f](info g) { return g != f && identifier_of(g) == identifier_of(f); };
  if (std::ranges::any_of(all, is_namesake)) return "is overloaded, but a name is one message";
  if (has(f, mark::timer) && has(f, mark::http_api))
    return "is the handler of a timer, so it cannot be served over HTTP";
  for (const info p : arguments_of(f))
    if (const auto why = why_no_parameter(p); !why.empty()) return why;
  return "";
}

consteval std::string mistake_in_methods(info type) {
  const auto all = handlers_of(type);
  for (const info f : all)
    if (const auto why = why_no_handler(f, all); !why.empty()) return about(f, why);
  for (const info m : members_of(type, any_access))
    if (is_function(m) && has(m, mark::http_api) && !std::ranges::contains(all, m))
      return about(m, "is private or static, so it cannot be served over HTTP");
  for (const info base : bases_of(type, std::meta::access_context::unprivileged()))
    for (const info hidden : handlers_of(type_of(base)))
      for (const info f : all)
        if (identifier_of(f) == identifier_of(hidden) && identifier_of(f) != "on" &&
            has(hidden, mark::timer) && !has(f, mark::timer))
          return about(f, "hides the handler of a timer, so it needs `troupe::timer_handler` too");
  return "";
}

enum class list : uint8_t { messages, served, timers };

// A struct with a mistake has no messages, so that no other errors follow.
consteval info find(list wanted, info type, info listed_timers) {
  std::vector<info> found;
  if (!mistake_in_methods(type).empty()) return ^^types<>;
  for (const info f : handlers_of(type)) {
    const info m = identifier_of(f) == "on"
                       ? plain_type_of(parameters_of(f)[0])
                       : substitute(^^method, {std::meta::reflect_constant(f)});
    if (is_a(m, ^^response) || is_a(m, ^^unanswered) || std::ranges::contains(found, m)) continue;
    const bool is_timer = has(f, mark::timer) ||
                          std::ranges::contains(template_arguments_of(dealias(listed_timers)), m);
    const bool is_served = has(f, mark::http_api) || has(parent_of(f), mark::http_api);
    if (is_timer ? wanted == list::timers
                 : wanted == list::messages || (wanted == list::served && is_served))
      found.push_back(m);
  }
  return substitute(^^types, found);
}

template <class T>
consteval info listed_timers_of() {
  if constexpr (requires { typename T::timers; }) return ^^typename T::timers;
  return ^^types<>;
}

// Of an entity or a worker.
template <class T>
struct message_lists {
  static_assert(mistake_in_methods(^^T).empty(), mistake_in_methods(^^T));
  using messages = [:find(list::messages, ^^T, listed_timers_of<T>()):];
  using public_messages = [:find(list::served, ^^T, listed_timers_of<T>()):];
  using timers = [:find(list::timers, ^^T, listed_timers_of<T>()):];
};
template <class T>
  requires(lists_messages<T> && !entity_detail::has_function<T>)
struct message_lists<T> {
  using public_messages =
      std::conditional_t<has(^^T, mark::http_api), typename T::messages, types<>>;
};
// What a workflow receives is in the body of `run`, where reflection cannot look.
template <entity_detail::has_function W>
struct message_lists<W> {
  using all = decltype(types<W, workflow_result, cancel_workflow>() +
                       entity_detail::messages_of_workflow<W>());
  using public_messages = std::conditional_t<has(^^W, mark::http_api), all, types<>>;
};

template <class T>
struct task_list {};
template <class T>
  requires is_type_list<typename T::workers>
struct task_list<T> {
  static constexpr auto listed() {
    if constexpr (requires { requires is_type_list<typename T::tasks>; }) return typename T::tasks();
    else return types<>();
  }
  template <class... Workers>
  static auto of_all(types<Workers...> /*all*/) -> decltype((listed() + ... + messages_of<Workers>()));
  using tasks = decltype(of_all(typename T::workers()));
};

}  // namespace reflection_detail

template <reflection_detail::of_program T>
struct reflection_hooks::lists<T> : reflection_detail::message_lists<T>,
                                    reflection_detail::task_list<T> {};

}  // namespace troupe
