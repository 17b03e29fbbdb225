// What the library asks about a type that does not declare it by hand. actors/reflect.h specializes
// these, so the library itself needs no reflection.
#pragma once

#include <cstdint>

namespace troupe::reflection_hooks {

// It may have the type lists `messages`, `public_messages`, `timers` and `tasks`.
template <class T>
struct lists {};

// It may have the functions `former()`, for a type, and `former_enumerators()`.
template <class T>
struct names {};

// 0 unless reflection finds the fields of `T`.
template <class T>
inline constexpr uint64_t hash_of_fields = 0;

// An object with a function for each method among `Messages`, which passes its message to `Send`.
template <class Messages, class Send>
struct method_caller {
  static_assert(false, "to call a method by its name, include <troupe/actors/reflect.h>");
  explicit method_caller(Send /*send*/) {}
};

// It may have `static auto function(std::shared_ptr<const Worker>)`, which serves the task `T`.
template <class Worker, class T>
struct task_method {};

template <class Messages, class Send>
auto caller_of(Send send) {
  return method_caller<Messages, Send>(static_cast<Send&&>(send));
}

}  // namespace troupe::reflection_hooks
