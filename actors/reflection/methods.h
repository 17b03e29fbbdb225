// A method as a message, whose fields are its parameters.
#pragma once

#include "../entities/entity_effects.h"
#include "../entities/tasks/task_worker.h"
#include "annotations.h"
#include "fields.h"

namespace troupe {

template <class W>
struct workflow;

namespace reflection_detail {

// Troupe fills in a last parameter of such a type.
consteval bool is_given(info parameter) {
  const info type = plain_type_of(parameter);
  return is_a(type, ^^entity_effects) || type == ^^entity_context || type == ^^task_context;
}
consteval info given_type_of(info function) {
  const auto all = parameters_of(function);
  return !all.empty() && is_given(all.back()) ? plain_type_of(all.back()) : ^^void;
}
consteval std::vector<info> arguments_of(info function) {
  auto all = parameters_of(function);
  if (given_type_of(function) != ^^void) all.pop_back();
  return all;
}
consteval info field_type_of(info parameter) {
  const info type = plain_type_of(parameter);
  return type == dealias(^^std::string_view) ? dealias(^^std::string) : type;
}

template <info Function>
struct arguments {
  struct type;
  consteval {
    std::vector<info> fields;
    for (const info p : arguments_of(Function)) {
      std::meta::data_member_options options{.name = identifier_of(p)};
      for (const info a : annotations_of(p)) options.annotations.push_back(constant_of(a));
      fields.push_back(data_member_spec(field_type_of(p), options));
    }
    define_aggregate(^^type, fields);
  }
};

consteval uint64_t first_version_of(info function) {
  const auto all = annotations_of_with_type(function, ^^since_version);
  return all.empty() ? 0 : extract<since_version>(all.front()).number;
}

// "shop::" of "shop::cart" and of "shop::box<a::b>".
inline std::string namespace_in(const std::string& type_name) {
  const auto colons = type_name.rfind("::", type_name.find('<'));
  return colons == std::string::npos ? "" : type_name.substr(0, colons + 2);
}

// It has the name and the bytes of a struct `add` with those fields, beside the method's class.
template <info Function>
struct method : arguments<Function>::type {
  static constexpr bool allows_missing_fields = has(Function, mark::missing_fields);
  static constexpr bool ignores_unknown_fields = has(Function, mark::unknown_fields);
  static constexpr bool may_start_run = has(Function, mark::starts_run);
  static constexpr bool troupe_is_retired = has(Function, mark::retired);
  static constexpr uint64_t since_version = first_version_of(Function);

  method() : arguments<Function>::type{} {
    template for (constexpr info f : std::define_static_array(fields_of(^^typename arguments<Function>::type)))
      if constexpr (default_of(f) != info())
        this->[:f:] = typename[:type_of(f):]{[:default_of(f):].value};
  }
  // From its first arguments.
  template <class... Values>
    requires(sizeof...(Values) != 0 && (!std::derived_from<std::remove_cvref_t<Values>, method> && ...))
  explicit method(Values&&... values) : method() {
    auto& [... fields] = static_cast<arguments<Function>::type&>(*this);
    template for (constexpr size_t place : std::define_static_array(std::views::iota(0UZ, sizeof...(Values))))
      fields...[place] = std::forward<Values...[place]>(values...[place]);
  }

  static std::vector<std::string> make_names() {
    std::vector<std::string> all{troupe_name()};
    for (const char* name : std::span(former_names_of(Function))) all.push_back(qualified(name));
    return all;
  }
  static std::string make_log_name() { return qualified(troupe_step_name()); }

  static std::string troupe_name() {
    return qualified(std::define_static_string(identifier_of(Function)));
  }
  // The oldest name, since journals have it.
  static std::string troupe_step_name() {
    if constexpr (constexpr auto former = former_names_of(Function); !former.empty())
      return former.front();
    else
      return std::define_static_string(identifier_of(Function));
  }
  static void troupe_refuse_without_worker() {
    static_assert(false, about(Function, "is a task, so pass `serve` exactly one object that has it"));
  }

 private:
  static std::string qualified(const std::string& name) {
    if (name.starts_with("::")) return name.substr(2);
    if (name.contains("::")) return name;
    return namespace_in(log_name_of<typename[:parent_of(Function):]>()) + name;
  }
};

template <info Function, info Message>
decltype(auto) invoke([[maybe_unused]] auto& object, const method<Message>& m, auto&... given) {
  const auto& [... values] = static_cast<const arguments<Message>::type&>(m);
  // Through a pointer, since the handler of a timer may be private.
  if constexpr (is_static_member(Function))
    return (&[:Function:])(values..., given...);
  else
    return (object.*&[:Function:])(values..., given...);
}

template <info Function>
using returned_by = [:remove_cvref(return_type_of(Function)):];

// For g++ 16.2, `^^account::debit` equals its entry in members_of, but makes another type as a
// template argument. A handler for the response to that type would silently get nothing.
// While its class is incomplete, only a parameter leads to that entry; lists.h refuses the rest.
consteval info as_member(info function) {
  if (const auto all = parameters_of(function); !all.empty()) return parent_of(all.front());
  if (!is_complete_type(parent_of(function))) return function;
  const auto all = members_of(parent_of(function), any_access);
  return *std::ranges::find(all, function);
}

}  // namespace reflection_detail

// The entity of a workflow only gives the message to its run.
template <class T, std::meta::info F, class Effects, bool IsEvent>
  requires(!codec::is_a<T, workflow>)
struct overloads::chosen<T, reflection_detail::method<F>, Effects, IsEvent> {
  using message = reflection_detail::method<F>;
  using given = [:reflection_detail::given_type_of(F):];
  static constexpr bool takes_effects = codec::is_a<given, entity_effects>;
  static constexpr bool is_read = (is_const(F) || is_static_member(F)) && !takes_effects;

  using returned = reflection_detail::returned_by<F>;
  using value = value_in<returned>::type;
  using stored_value = std::conditional_t<std::is_void_v<value>, std::monostate, value>;
  template <class... Before>
  using signature_with =
      std::conditional_t<std::is_void_v<value>, reacts_to<Before..., message>,
                         typename replies_to<Before..., message>::template with<value>>;

  static returned call(auto& state, const message& m, [[maybe_unused]] Effects* fx) {
    if constexpr (takes_effects) {
      return reflection_detail::invoke<F>(state, m, *fx);
    } else if constexpr (std::same_as<given, entity_context>) {
      const entity_context context(entity_detail::write_of(*fx));
      return reflection_detail::invoke<F>(state, m, context);
    } else {
      return reflection_detail::invoke<F>(state, m);
    }
  }
};

template <std::meta::info F>
struct entity_detail::task_result<reflection_detail::method<F>> {
  using type = overloads::chosen<typename[:parent_of(F):], reflection_detail::method<F>,
                                 void>::stored_value;
};

template <std::meta::info F>
struct reflection_hooks::names<reflection_detail::method<F>> {
  static constexpr const char* doc = reflection_detail::doc_of(F);
};

template <std::meta::info F>
struct reflection_hooks::message<F> {
  static_assert(is_public(F) && !is_static_member(F), reflection_detail::about(F, "is private or static, so it is no message"));
  using type = reflection_detail::method<reflection_detail::as_member(F)>;
};

// The message of a method, as in `troupe::unanswered<troupe::message_of<^^account::debit>>`.
template <std::meta::info F>
using message_of = reflection_detail::method<reflection_detail::as_member(F)>;

// The response to a call or a task: `void on(const troupe::response_to<^^account::debit>& r)`.
template <std::meta::info F>
using response_to =
    response<message_of<F>, typename entity_detail::task_result<message_of<F>>::type>;

}  // namespace troupe
