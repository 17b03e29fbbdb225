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
// (actors/network/scheduler.h).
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
struct actor_state {
  static inline const char* name = Class::actor_name;
  std::unique_ptr<Class> me;
};

class quick_actor {
 protected:
  virtual ~quick_actor() = default;
};

template <class Class>
struct base_of {
  using type = typename Class::handle::template stateful_base<actor_state<Class>>;
};
template <class Class>
requires requires { Class::after_exit; }
struct base_of<Class> {
  using type = answering<typename Class::handle::template stateful_base<actor_state<Class>>,
                         Class::after_exit>;
};
template <class Class>
using plain_base = typename base_of<Class>::type;
template <class Class>
struct quick_base final : plain_base<Class>, quick_actor {
  using plain_base<Class>::plain_base;
};
template <class Class>
inline constexpr bool is_quick_class = requires {
  requires Class::is_quick;
};
template <class Class>
using actor_base = std::conditional_t<is_quick_class<Class>, quick_base<Class>, plain_base<Class>>;

template <class Class>
typename Class::handle::behavior_type as_actor(actor_base<Class>* self, typename Class::options o) {
  lifetime::manage(self);
  self->state.me = std::make_unique<Class>(self, std::move(o));
  return self->state.me->behavior();
}

}  // namespace troupe
