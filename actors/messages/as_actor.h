// How this project makes an actor: from a class with a method for each message.
//
//   class log_store {
//    public:
//     static constexpr const char* actor_name = "log_store";
//     using handle = log_store_actor;
//     struct options { … };
//     log_store(handle::pointer self, options o);
//     handle::behavior_type behavior();  // which method takes which message
//   };
//   system.spawn(as_actor<log_store>, log_store::options{…})
//
// The object lives as long as its actor, so its destructor is what the actor does last.
//
// A class that is always done soon says so with `static constexpr bool is_quick = true`: it waits
// for nothing and runs nobody else's code. The thread of the sockets then runs such an actor itself
// (actors/compat/io.h).
//
// A class that takes the writes and reads of clients has `static constexpr raft_errc after_exit`:
// the outcome of those that it does not take any more (answering.h).
#pragma once

#include <memory>
#include <type_traits>
#include <utility>

#include "actors/messages/answering.h"
#include "actors/messages/lifetime.h"

namespace troupe {

template <class Class>
struct base_of {
  using type = compat::actor_base<typename Class::handle::base>;
};
template <class Class>
requires requires { Class::after_exit; }
struct base_of<Class> {
  using type = answering<typename Class::handle::base, Class::after_exit>;
};

template <class Class>
inline constexpr bool is_quick_class = requires {
  requires Class::is_quick;
};
template <class Class, class Base = typename base_of<Class>::type>
using caf_base = std::conditional_t<is_quick_class<Class>, compat::quick<Base>, Base>;

// The CAF actor around an object of the class.
template <class Class>
struct actor_of final : caf_base<Class> {
  explicit actor_of(caf::actor_config& config) : caf_base<Class>(config) {}

  const char* name() const override { return Class::actor_name; }
  void on_exit() override { me.reset(); }

  std::unique_ptr<Class> me;
};

template <class Class>
typename Class::handle::behavior_type as_actor(actor_of<Class>* self, typename Class::options o) {
  lifetime::manage(self);
  self->me = std::make_unique<Class>(self, std::move(o));
  return self->me->behavior();
}

}  // namespace troupe
