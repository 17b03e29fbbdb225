// Lets an inspector of codec.h take the `inspect` functions of CAF 1.x,
//
//   return f.object(x).fields(f.field("name", x.name), f.field("cents", x.cents));
//
// by turning them into those of CAF 0.17, `f(x.name, x.cents)`. So both give the same bytes.
#pragma once

#include <concepts>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>

#include "../runtime/compat/inspect.h"

namespace troupe::codec {

// `loaded(value)` is called when the value was read, and may refuse it.
template <class Value, class Loaded>
struct field_of {
  // A missing field keeps what it has in a new object, as with any other `inspect`.
  field_of fallback(const auto& /*value*/) && { return std::move(*this); }

  auto invariant(auto holds) && {
    auto both = [holds, loaded = loaded](Value& v) mutable { return holds(v) && loaded(v); };
    return field_of<Value, decltype(both)>{std::forward<Value>(value), std::move(both), name};
  }

  Value value;
  Loaded loaded;
  std::string_view name;
};

template <class Inspector, class Done>
struct object_of {
  object_of pretty_name(std::string_view /*name*/) && { return std::move(*this); }
  auto on_load(auto call) && { return std::move(*this).template then<Inspector::is_loading>(call); }
  auto on_save(auto call) && {
    return std::move(*this).template then<!Inspector::is_loading>(call);
  }

  bool fields(auto&&... all) { return !f(all...) && compat::succeeds(done); }

  template <bool Applies, class Call>
  auto then(Call call) && {
    if constexpr (Applies)
      return object_of<Inspector, Call>{f, std::move(call)};
    else
      return std::move(*this);
  }

  Inspector& f;
  Done done;
};

// The base class of the codec's inspectors. `Inspector` must have an operator() that takes fields.
template <class Inspector, bool Loading>
struct object_style {
  using result_type = compat::inspect_error;
  static constexpr bool is_loading = Loading, reads_state = !Loading, writes_state = Loading;

  static constexpr bool has_human_readable_format() { return false; }
  // Errors are ignored here, because the result of `inspect` already tells whether it failed.
  static void set_error(const caf::error& /*why*/) {}
  static void emplace_error(const auto&... /*why*/) {}

  auto object(const auto& /*x*/) {
    return object_of<Inspector, void (*)()>{self(), [] {}};
  }
  bool apply(auto& x) { return !self()(x); }
  bool value(auto& x) { return apply(x); }
  bool apply(auto get, auto set) { return !self()(field({}, get, set)); }

  template <class T>
  static auto field(std::string_view name, T& x) {
    return field_of<T&, bool (*)(T&)>{x, [](T&) { return true; }, name};
  }
  static auto field(std::string_view name, auto get, auto set) {
    using T = std::decay_t<decltype(get())>;
    auto loaded = [set](T& v) mutable {
      return compat::succeeds([&] { return set(std::move(v)); });
    };
    return field_of<T, decltype(loaded)>{get(), std::move(loaded), name};
  }
  static auto field(std::string_view name, auto is_present, auto get, auto reset, auto set) {
    using T = std::optional<std::decay_t<decltype(get())>>;
    const auto store = [reset, set](T v) mutable {
      return v ? compat::succeeds([&] { return set(*std::move(v)); }) : compat::succeeds(reset);
    };
    return field(
        name, [&] { return is_present() ? T(get()) : T(); }, store);
  }

 private:
  friend Inspector;
  object_style() = default;

  Inspector& self() { return static_cast<Inspector&>(*this); }
};

}  // namespace troupe::codec
