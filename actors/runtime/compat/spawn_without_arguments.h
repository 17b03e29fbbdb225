// Repairs CAF 0.17's `spawn` of a function without arguments. CAF dereferences a null pointer to
// the empty tuple of arguments, which aborts under libstdc++'s assertions: g++ has them on at -O0.
#pragma once

#include "version.h"

#if !TROUPE_CAF_1
#include <memory>
#include <tuple>
#include <utility>

#include <caf/behavior.hpp>
#include <caf/detail/init_fun_factory.hpp>

namespace caf::detail {

template <class Base, class F, bool ReturnsBehavior, bool HasSelfPtr>
class init_fun_factory_helper<Base, F, std::shared_ptr<std::tuple<>>, ReturnsBehavior, HasSelfPtr>
    final : public init_fun_factory_helper_base {
 public:
  init_fun_factory_helper(F fun, std::shared_ptr<std::tuple<>> args)
      : fun_(std::move(fun)), args_(std::move(args)) {}

  behavior operator()(local_actor* self) override {
    if (hook_ != nullptr) hook_(self);
    if constexpr (ReturnsBehavior) {
      return std::move(call(self).unbox());
    } else {
      call(self);
      return {};
    }
  }

 private:
  auto call([[maybe_unused]] local_actor* self) {
    if constexpr (HasSelfPtr) {
      return fun_(static_cast<Base*>(self));
    } else {
      return fun_();
    }
  }

  // CAF's own members, since the linker may take its code from a file without this header.
  F fun_;
  std::shared_ptr<std::tuple<>> args_;
};

}  // namespace caf::detail
#endif
