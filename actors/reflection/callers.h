// The objects behind `counters["k"].add(5)` and `fx.call<account>(key).debit(100)`. Reflection can
// define only data members, so each method is a member that can be called.
#pragma once

#include <utility>

#include "methods.h"

namespace troupe {
namespace reflection_detail {

template <class Send, info Function, class... Arguments>
struct method_call {
  decltype(auto) operator()(Arguments... values) const {
    return (*send)(method<Function>{{std::move(values)...}});
  }
  const Send* send = nullptr;
};

template <class Send, class... Messages>
struct method_calls {
  struct type;
  consteval {
    std::vector<info> members;
    for (const info m : std::vector<info>{dealias(^^Messages)...}) {
      if (!is_a(m, ^^method)) continue;
      const info f = extract<info>(template_arguments_of(m)[0]);
      std::vector<info> arguments{^^Send, std::meta::reflect_constant(f)};
      for (const info p : arguments_of(f)) arguments.push_back(field_type_of(p));
      members.push_back(
          data_member_spec(substitute(^^method_call, arguments), {.name = identifier_of(f)}));
    }
    define_aggregate(^^type, members);
  }
};

}  // namespace reflection_detail

template <class... Messages, class Send>
struct reflection_hooks::method_caller<types<Messages...>, Send>
    : reflection_detail::method_calls<Send, Messages...>::type {
  explicit method_caller(Send send) : troupe_send_(std::move(send)) {
    using calls = reflection_detail::method_calls<Send, Messages...>::type;
    auto& [... members] = static_cast<calls&>(*this);
    ((members.send = &troupe_send_), ...);
  }
  method_caller(const method_caller& other) : method_caller(other.troupe_send_) {}
  method_caller& operator=(const method_caller&) = delete;

 private:
  Send troupe_send_;  // its name must hide no method
};

}  // namespace troupe
