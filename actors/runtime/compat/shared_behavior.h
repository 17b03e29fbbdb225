// One implementation of CAF 0.17's behavior for handlers of the library's messages: those of an
// actor, and those that `then`, `await` and `receive` take.
//
// CAF's own is a std::tuple of match cases, each a class with its own copy of the matching code.
// Here a handler costs one small function, and the matching is compiled once.
#pragma once

#include "shared_messages.h"

#if !TROUPE_CAF_1

#include <span>
#include <tuple>
#include <type_traits>
#include <utility>

#include <caf/detail/behavior_impl.hpp>

namespace troupe::compat {

// Calls the first handler that takes the type of the message's only value.
class handler_table : public caf::detail::behavior_impl {
 public:
  using visitor = caf::detail::invoke_result_visitor;
  struct entry {
    caf::rtti_pair type;
    bool modifies;  // it needs a copy of a value that others share
    // False: the handler skips the message.
    bool (*call)(void* handler, void* value, visitor& result);
    void* handler;
  };

  ~handler_table() override;
  using behavior_impl::invoke;
  caf::match_case::result invoke(visitor& result, caf::type_erased_tuple& message) final;

 protected:
  std::span<const entry> entries_;
};

// Has no members unless the list is one plain parameter: no atom, and no caf::param.
template <class Parameters>
struct only_parameter {};
template <class P>
requires(std::is_same_v<typename caf::param_decay<P>::type, std::decay_t<P>> &&
         !caf::is_atom_constant<std::decay_t<P>>::value)  //
    struct only_parameter<caf::detail::type_list<P>> {
  using type = std::decay_t<P>;
  static constexpr bool modifies = std::is_same_v<P, type&>;
};
template <class Handler>
using parameter_of = only_parameter<typename caf::detail::get_callable_trait<Handler>::arg_types>;

// `Index` keeps two handlers of one type apart.
template <size_t Index, class Handler>
struct stored_handler {
  using value_type = typename parameter_of<Handler>::type;

  static bool call(void* handler, void* value, handler_table::visitor& result) {
    auto& f = *static_cast<Handler*>(handler);
    auto& argument = *static_cast<value_type*>(value);
    if constexpr (std::is_void_v<decltype(f(argument))>) {
      f(argument);
      return result.visit(caf::unit);
    } else {
      auto returned = f(argument);
      return result.visit(returned);
    }
  }
  handler_table::entry describe() {
    return {caf::make_rtti_pair<value_type>(), parameter_of<Handler>::modifies, call, &stored};
  }

  Handler stored;
};

template <class Indices, class... Handlers>
class stored_handlers;
template <size_t... Indices, class... Handlers>
class stored_handlers<std::index_sequence<Indices...>, Handlers...>
    : public handler_table, stored_handler<Indices, Handlers>... {
 public:
  explicit stored_handlers(Handlers&&... handlers)
      : stored_handler<Indices, Handlers>{std::move(handlers)}...,
        table_{stored_handler<Indices, Handlers>::describe()...} {
    entries_ = table_;
  }

 private:
  entry table_[sizeof...(Handlers)];
};

template <class... Values>
concept any_shared_message = (shared_message<Values> || ...);

}  // namespace troupe::compat

// What caf::behavior and caf::typed_behavior create.
template <class... Handlers>
requires troupe::compat::any_shared_message<
    typename troupe::compat::parameter_of<Handlers>::type...>
class caf::detail::default_behavior_impl<std::tuple<caf::trivial_match_case<Handlers>...>> final
    : public troupe::compat::stored_handlers<std::index_sequence_for<Handlers...>, Handlers...> {
 public:
  using default_behavior_impl::stored_handlers::stored_handlers;
};

#endif
