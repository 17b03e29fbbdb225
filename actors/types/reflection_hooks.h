// What the library asks about a type that does not declare it by hand. actors/reflect.h specializes
// these, so the library itself needs no reflection.
#pragma once

#include <cstdint>

namespace troupe::reflection_hooks {

// It may have the type lists `messages`, `public_messages` and `timers`.
template <class T>
struct lists {};
// It may have the type list `tasks`.
template <class T>
struct task_list {};

// It may have the text `doc`, and the functions `former()`, for a type, and `former_enumerators()`.
template <class T>
struct names {};

// 0 unless reflection finds the fields of `T`.
template <class T>
inline constexpr uint64_t hash_of_fields = 0;

// It has the `type` of the message of a method.
template <auto Method>
struct message;

// Whether `M` is the message of a method. It then has `troupe_step_name()`, `troupe_is_retired`,
// and `troupe_refuse_without_worker()`, which stops the compiler with a sentence about it.
template <class M>
concept is_method = requires {
  M::troupe_name();
};

// What a caller wants of a method, for the sentence about one that is not among its messages.
enum class use : uint8_t { message, timer, task };

// An object with a function for each method of `Owner`, which passes its message to `Send`.
template <class Owner, use Use, class Messages, class Send>
struct method_caller {
  static_assert(false, "to call a method by its name, include <troupe/actors/reflect.h>");
  explicit method_caller(Send /*send*/) {}
};

// It may have `static auto function(std::shared_ptr<const Worker>)`, which serves the task `T`.
template <class Worker, class T>
struct task_method {};

template <class Owner, class Messages, use Use = use::message, class Send>
auto caller_of(Send send) {
  return method_caller<Owner, Use, Messages, Send>(static_cast<Send&&>(send));
}

}  // namespace troupe::reflection_hooks
