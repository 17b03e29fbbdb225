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
// (actors/runtime/tuned_scheduler.h).
//
// A class that takes the writes and reads of clients has `static constexpr raft_errc after_exit`:
// the outcome of those that it does not take any more (answering.h).
#pragma once

#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "actors/protocol/messages/answering.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/runtime/prefetch.h"
#include "proto/trace_subject.h"

namespace troupe {

namespace runtime {
class thread_pool;
}  // namespace runtime

// Which threads run an actor (placement.h).
struct placement {
  bool own_thread = false;                               // or else those of the scheduler
  std::shared_ptr<runtime::thread_pool> pool = nullptr;  // in place of either
};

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

// The name of the group whose actor gets these options; empty at a plain node.
template <class Options>
std::string group_name_in(const Options& o) {
  if constexpr (requires { o.board->group_name(); })
    return o.board ? o.board->group_name() : "";
  else if constexpr (requires { o.node->board->group_name(); })
    return o.node->board->group_name();
  else
    return "";
}

// The CAF actor around an object of the class.
template <class Class, class Base>
struct basic_actor : Base {
  using Base::Base;

  const char* name() const override { return Class::actor_name; }
  void on_exit() override { me.reset(); }
  caf::resumable::resume_result resume(compat::context* where, size_t most) override {
    if (me) runtime::prefetch(me.get());
    const trace::subject of(group_name);
    return Base::resume(where, most);
  }

  typename Class::handle::behavior_type begin(typename Class::options o) {
    lifetime::manage(this);
    group_name = group_name_in(o);
    me = std::make_unique<Class>(this, std::move(o));
    return me->behavior();
  }

  std::unique_ptr<Class> me;
  std::string group_name;
};

template <class Class>
struct actor_of final : basic_actor<Class, caf_base<Class>> {
  explicit actor_of(caf::actor_config& config) : basic_actor<Class, caf_base<Class>>(config) {}
};

template <class Class>
typename Class::handle::behavior_type as_actor(actor_of<Class>* self, typename Class::options o) {
  return self->begin(std::move(o));
}

}  // namespace troupe
