// The objects behind `counters["k"].add(5)` and `fx.call<account>(key).debit(100)`. Reflection can
// define only data members, so each method is a member that can be called.
#pragma once

#include <utility>

#include "lists.h"

namespace troupe {
namespace reflection_detail {

consteval std::string list_of_parameters(info function) {
  std::string text;
  for (const info p : arguments_of(function))
    (text += text.empty() ? "" : ", ") += std::string(display_string_of(type_of(p))) + " " + identifier_of(p);
  return "`(" + text + ")`";
}

// Its function takes whatever no other does.
template <class Send, info Function>
struct wrong_arguments {
  template <class = void>
  decltype(auto) operator()(...) const {
    static_assert(false, about(Function, "takes " + list_of_parameters(Function)));
    return (*send)(method<Function>());
  }
  const Send* send = nullptr;
};

template <class Send, info Function, class... Arguments>
struct method_call;

// The method_call that takes the first `count` arguments.
consteval info call_with(info send, info function, size_t count) {
  std::vector<info> arguments{send, std::meta::reflect_constant(function)};
  for (const info p : arguments_of(function))
    if (arguments.size() < 2 + count) arguments.push_back(field_type_of(p));
  return substitute(^^method_call, arguments);
}
// A caller may leave out the last parameters that have a default.
consteval info shorter_call(info send, info function, size_t count) {
  if (count > 0)
    if (const info last = arguments_of(function)[count - 1];
        default_of(last) != info() || has(last, mark::optional) || has(last, mark::removed) ||
        is_a(field_type_of(last), ^^std::optional))
      return call_with(send, function, count - 1);
  return substitute(^^wrong_arguments, {send, std::meta::reflect_constant(function)});
}

template <class Send, info Function, class... Arguments>
struct method_call : [:shorter_call(^^Send, Function, sizeof...(Arguments)):] {
  using shorter = [:shorter_call(^^Send, Function, sizeof...(Arguments)):];
  using shorter::operator();
  decltype(auto) operator()(Arguments... values) const {
    return (*this->send)(method<Function>(std::move(values)...));
  }
};

// A message that every workflow takes.
template <class Send, class Message>
struct struct_call {
  decltype(auto) operator()(Message m = {}) const { return (*send)(std::move(m)); }
  const Send* send = nullptr;
};

consteval std::string_view why_not_sent(info f, reflection_hooks::use wanted) {
  if (extract<bool>(substitute(^^lists_messages, {parent_of(f)}))) return "is no message, since its struct lists `messages` by hand";
  if (!mistake_in_methods(parent_of(f), handlers_of(parent_of(f))).empty()) return "";  // which has its own sentence
  if (wanted == reflection_hooks::use::timer) return "needs `[[=troupe::timer_handler]]` to be a timer";
  if (wanted == reflection_hooks::use::task && std::ranges::contains(handlers_of(parent_of(f)), f))
    return "is no task here: name its struct in `using workers = troupe::types<...>`";
  return "is private or static, so it is no message";
}

template <info Function, reflection_hooks::use Use>
struct refused_call {
  template <class = void>
  auto operator()(...) const {
    static_assert(why_not_sent(Function, Use).empty(), about(Function, why_not_sent(Function, Use)));
    return *this;
  }
  // These spare the caller further errors.
  refused_call get() const;
  template <class T>
  operator T() const;
  bool operator==(const auto& /*any*/) const;

  const void* send = nullptr;
};

template <class Owner, reflection_hooks::use Use, class Send, class... Messages>
struct method_calls {
  struct type;
  consteval {
    std::vector<info> members;
    std::vector<std::string_view> names{"on"};
    const auto add = [&](std::string_view name, info call) {
      if (std::ranges::contains(names, name)) return;
      names.push_back(name);
      members.push_back(data_member_spec(call, {.name = name}));
    };
    info owner = dealias(^^Owner);
    if constexpr (entity_detail::is_workflow<Owner>) {
      owner = dealias(^^typename Owner::workflow_input);
      add("start", substitute(^^struct_call, {^^Send, owner}));
      add("result", ^^struct_call<Send, workflow_result>);
      add("cancel", ^^struct_call<Send, cancel_workflow>);
      add("retry", ^^struct_call<Send, retry_workflow>);
      add("erase", ^^struct_call<Send, erase_workflow>);
      add("progress", ^^struct_call<Send, workflow_progress>);
      names.push_back("run");
    }
    const std::vector<info> sent{dealias(^^Messages)...};
    for (const info f : handlers_of(owner))
      if (!is_template(f) && std::ranges::contains(sent, substitute(^^method, {std::meta::reflect_constant(f)})))
        add(identifier_of(f), call_with(^^Send, f, arguments_of(f).size()));
    auto others = handlers_of(owner);
    others.append_range(members_of(owner, any_access));
    for (const info f : others)
      if ((is_function(f) || is_function_template(f)) && has_identifier(f))
        add(identifier_of(f), substitute(^^refused_call, {std::meta::reflect_constant(f), std::meta::reflect_constant(Use)}));
    define_aggregate(^^type, members);
  }
};

}  // namespace reflection_detail

template <class Owner, reflection_hooks::use Use, class... Messages, class Send>
struct reflection_hooks::method_caller<Owner, Use, types<Messages...>, Send>
    : reflection_detail::method_calls<Owner, Use, Send, Messages...>::type {
  explicit method_caller(Send send) : troupe_send_(std::move(send)) {
    using calls = reflection_detail::method_calls<Owner, Use, Send, Messages...>::type;
    auto& [... members] = static_cast<calls&>(*this);
    ((members.send = &troupe_send_), ...);
  }
  method_caller(const method_caller& other) : method_caller(other.troupe_send_) {}
  method_caller& operator=(const method_caller&) = delete;

 private:
  Send troupe_send_;  // its name must hide no method
};

}  // namespace troupe
