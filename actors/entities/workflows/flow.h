// What the function of a workflow may do. Each step has a name, and begins at once; `get` waits for
// its answer. So steps run in parallel if several begin before the first `get`.
#pragma once

#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "../entity_effects.h"
#include "replay.h"

namespace troupe {

template <class W>
struct workflow;
template <class W>
class flow;

namespace entity_detail {

// What `get` returns for a `receive`.
template <class M>
struct message_or_timeout {};
template <class W, class M>
struct method_or_timeout {};

template <class T>
struct answer_of : std::type_identity<T> {
  using stored = T;
  static T from(std::optional<T> value, const void* /*input*/) { return std::move(value).value(); }
};
template <class M>
struct answer_of<message_or_timeout<M>> : std::type_identity<std::optional<M>> {
  using stored = M;
  static auto from(std::optional<M> message, const void* /*input*/) { return message; }
};
// The method is `const`, so each pass of the function gets the same from it.
template <class W, class M>
struct answer_of<method_or_timeout<W, M>> {
  using handler = overloads::chosen<W, M, void>;
  using returned = typename handler::returned;
  using stored = M;
  using type = std::conditional_t<std::is_void_v<returned>, bool, std::optional<returned>>;

  static type from(const std::optional<M>& message, const void* input) {
    if (!message) return {};
    const auto call = [&] {
      // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): spares a wrong method a second error
      return handler::call(const_cast<W&>(*static_cast<const W*>(input)), *message, nullptr);
    };
    if constexpr (std::is_void_v<returned>) {
      call();
      return true;
    } else {
      return call();
    }
  }
};

template <class M>
step_request request_for(journal_step::kind what, std::string name, entity_id target,
                         type_hash wrapper, const M& message) {
  return {what,
          std::move(name),
          std::move(target),
          wrapper,
          what == journal_step::kind::task ? machine_version() : since_version_of<M>(),
          &codec::description_of<M>().with_cpp_names,
          codec::encode(message)};
}

template <class Target, class M>
concept is_message_of = messages_of<Target>::template has<M>;

template <class Target, class M>
step_request call_request(std::string name, std::string key, const M& message) {
  static_assert(messages_of<Target>::template has<M>, "list this type in the target's `messages`");
  return request_for(journal_step::kind::call, std::move(name), {id_of<Target>(), std::move(key)},
                     id_of<request_to<Target, M>>(), message);
}

template <class W, class T>
step_request task_request(std::string name, const T& task) {
  static_assert(decltype(tasks_of<W>())::template has<T>,
                "list this type in `tasks`, or its worker in `workers`");
  return request_for(journal_step::kind::task, std::move(name), {}, id_of<task_of<W, T>>(), task);
}

// With reflect.h, a call or task may leave out its message, and name a method instead. That is then
// the name of a step without one: `w.call<show>(key).reserve(2)`, `w.run<mailer>().send(text)`.
// `Steps` is the derived class, which takes the message.
template <class W, class Steps>
class method_steps {
 public:
  template <class Target>
  [[nodiscard]] auto call(std::string name, std::string key) {
    return methods_of<Target, messages_of<Target>, reflection_hooks::use::message>(
        std::move(name), [key = std::move(key)](Steps& steps, std::string step, const auto& m) {
          return steps.template call<Target>(std::move(step), key, m);
        });
  }
  template <class Target>
  [[nodiscard]] auto call(std::string key) {
    return call<Target>("", std::move(key));
  }
  template <class Worker>
  [[nodiscard]] auto run(std::string name = {}) {
    return methods_of<Worker, decltype(tasks_of<W>()), reflection_hooks::use::task>(
        std::move(name), [](Steps& steps, std::string step, const auto& task) {
          return steps.run(std::move(step), task);
        });
  }

 private:
  friend Steps;
  method_steps() = default;

  // The result may outlive this object, as in `auto seats = w.on_undo().call<show>(key)`.
  template <class Owner, class Messages, reflection_hooks::use Use>
  auto methods_of(std::string name, auto begin) {
    const auto& self = static_cast<Steps&>(*this);
    return reflection_hooks::caller_of<Owner, Messages, Use>(
        [&pass = self.pass_, &input = self.input_, name = std::move(name),
         begin = std::move(begin)]<class M>(const M& message) {
          Steps steps(pass, input);
          return begin(steps, name.empty() ? step_name_of<M>() : name, message);
        });
  }
  template <class M>
  static std::string step_name_of() {
    if constexpr (reflection_hooks::is_method<M>)
      return M::troupe_step_name();
    else
      return codec::without_namespace(log_name_of<M>());
  }
};

// Takes any value, so that a missing `progress_type` gets a sentence of its own.
struct undeclared_progress {
  undeclared_progress() = default;
  undeclared_progress(const auto& /*any*/) {}  // NOLINT(google-explicit-constructor)
};
template <class W>
struct progress_type_of : std::type_identity<undeclared_progress> {};
template <has_progress W>
struct progress_type_of<W> : std::type_identity<typename W::progress_type> {};
template <class W>
using progress_of = typename progress_type_of<W>::type;

// A value that cannot be decoded again would fail each write of the run.
template <class T>
std::string checked_bytes_of(const T& value, const char* error) {
  auto bytes = encode_state(value);
  if (!codec::decode<T>(bytes)) throw std::runtime_error(error);
  return bytes;
}

}  // namespace entity_detail

// A step that has begun. It is valid only within this call of the function.
template <class T>
class step {
 public:
  // Waits for the answer. Throws step_failed or workflow_cancelled.
  auto get() const {
    using stored = typename entity_detail::answer_of<T>::stored;
    const auto bytes = pass_->await(position_, codec::description_of<stored>());
    if constexpr (!std::same_as<T, std::monostate>) {
      auto value = bytes ? codec::decode_stored<stored>(*bytes) : std::nullopt;
      if (bytes && !value) pass_->stop("it cannot load the answer of '" + name() + "'");
      return entity_detail::answer_of<T>::from(std::move(value), input_);
    }
  }
  // Waits too, and returns whether `get` throws step_failed.
  bool fails() const { return pass_->await_failure(position_); }
  // The call, task or child goes on whatever becomes of the run, which ignores its error.
  void detach() const { pass_->detach(position_); }
  // Cancels a task or child that is not detached. The run waits for its end, and ignores its error;
  // `get` tells whether it has still succeeded. Any other step goes on.
  void cancel() const { pass_->give_up(position_); }
  std::string name() const { return pass_->at(position_).name; }
  // Of a task: the id that its worker gets.
  std::string task_id() const { return pass_->at(position_).target.key; }

 private:
  template <class W>
  friend class flow;

  step(entity_detail::replay& pass, size_t position, const void* input = nullptr)
      : pass_(&pass), position_(position), input_(input) {}

  entity_detail::replay* pass_;
  size_t position_;
  const void* input_;  // the workflow's struct
};

// `W` is the workflow's struct.
template <class W>
class flow : public entity_detail::method_steps<W, flow<W>> {
 public:
  // Steps that undo others. They run only if the function ends with an exception, or calls undo().
  class undo_steps : public entity_detail::method_steps<W, undo_steps> {
   public:
    template <class Target, class M>
    void call(std::string name, std::string key, const M& message) {
      pass_.add_undo(entity_detail::call_request<Target>(std::move(name), std::move(key), message));
    }
    template <class T>
    void run(std::string name, const T& task) {
      pass_.add_undo(entity_detail::task_request<W>(std::move(name), task));
    }
    using entity_detail::method_steps<W, undo_steps>::call;
    using entity_detail::method_steps<W, undo_steps>::run;

   private:
    friend flow;
    friend entity_detail::method_steps<W, undo_steps>;
    undo_steps(entity_detail::replay& pass, const W& input) : pass_(pass), input_(input) {}
    entity_detail::replay& pass_;
    const W& input_;
  };

  flow(entity_detail::replay& pass, const W& input) : pass_(pass), input_(input) {}
  flow(const flow&) = delete;
  flow& operator=(const flow&) = delete;

  const std::string& key() const { return pass_.key(); }
  // The version of `W` when this run began or last restarted.
  uint64_t version() const { return pass_.version(); }

  // Whether an earlier pass has begun this step here. A corrected function tells by it which of two
  // releases has brought the run this far.
  bool is_next(std::string_view name) const { return pass_.is_next(name); }

  // The entity handles the message exactly once.
  template <class Target, class M>
  auto call(std::string name, std::string key, const M& message) {
    auto request = entity_detail::call_request<Target>(std::move(name), std::move(key), message);
    if constexpr (entity_detail::is_message_of<Target, M>)
      return begin<typename entity_detail::handler_of<Target, M>::stored_value>(std::move(request));
    else
      return begin<bool>(std::move(request));
  }
  // The worker of this type (tasks.h) gets the task at least once.
  template <class T>
  step<typename entity_detail::task_result<T>::type> run(std::string name, const T& task) {
    return begin<typename entity_detail::task_result<T>::type>(
        entity_detail::task_request<W>(std::move(name), task));
  }
  using entity_detail::method_steps<W, flow>::call;
  using entity_detail::method_steps<W, flow>::run;
  // Starts the run of another workflow, or joins it. The step's answer is the result of that run.
  template <class Child>
  step<typename workflow<Child>::stored_result> start(std::string name, std::string key,
                                                      const Child& input) {
    auto request =
        entity_detail::call_request<workflow<Child>>(std::move(name), std::move(key), input);
    request.what = kind::child;
    return begin<typename workflow<Child>::stored_result>(std::move(request));
  }

  // A step that ends after `delay`, for first_of.
  template <class Rep, class Period>
  [[nodiscard("this step only begins: use `sleep` to wait")]] step<std::monostate> timer(
      std::string name, std::chrono::duration<Rep, Period> delay) {
    return begin<std::monostate>({.what = kind::sleep,
                                  .name = std::move(name),
                                  .delay = timer_delay::of(delay),
                                  .may_be_deadline = true});
  }
  template <class Rep, class Period>
  void sleep(std::string name, std::chrono::duration<Rep, Period> delay) {
    begin<std::monostate>(
        {.what = kind::sleep, .name = std::move(name), .delay = timer_delay::of(delay)})
        .get();
  }
  // Its answer is the oldest message of this type that no step has taken, or nothing after
  // `timeout`.
  template <class M, class Rep, class Period>
  [[nodiscard(
      "this step takes a message only in `get`")]] step<entity_detail::message_or_timeout<M>>
  receive(std::string name, std::chrono::duration<Rep, Period> timeout) {
    return begin_receiving<entity_detail::message_or_timeout<M>>(std::move(name),
                                                                 timer_delay::of(timeout));
  }
  // With reflect.h, the message may be a method of `W`: `w.receive<^^approve>(1h)`. `get` calls it,
  // and returns its result in a `std::optional`, or `true` if it has none.
  template <auto Method, class Rep, class Period>
  [[nodiscard("this step takes a message only in `get`")]] auto receive(
      std::string name, std::chrono::duration<Rep, Period> timeout) {
    using message = typename reflection_hooks::message<Method>::type;
    return begin_receiving<entity_detail::method_or_timeout<W, message>>(std::move(name),
                                                                         timer_delay::of(timeout));
  }
  template <auto Method, class Rep, class Period>
  [[nodiscard("this step takes a message only in `get`")]] auto receive(
      std::chrono::duration<Rep, Period> timeout) {
    return receive<Method>(reflection_hooks::message<Method>::type::troupe_step_name(), timeout);
  }

  // Sets what callers read as the run's progress. It is no step, so a release may add or drop it.
  template <class Run = W>
  void report(const entity_detail::progress_of<Run>& progress) {
    static_assert(entity_detail::has_progress<Run>,
                  "declare the type: `using progress_type = ...;`");
    if constexpr (entity_detail::has_progress<Run>)
      pass_.report(
          codec::description_of<entity_detail::progress_of<Run>>(),
          entity_detail::checked_bytes_of(progress, "the progress could not be decoded again"));
  }

  // Each replay gets the value of the first.
  std::chrono::sys_time<std::chrono::milliseconds> now(std::string name) {
    using date = std::chrono::sys_time<std::chrono::milliseconds>;
    return step<date>(pass_, pass_.record_time(std::move(name))).get();
  }
  uint64_t random(std::string name) {
    return step<uint64_t>(pass_, pass_.record_random(std::move(name))).get();
  }

  // Waits for the step that ends first, and returns its position. The others go on until the run
  // ends, which cancels them.
  template <class... Ts>
  size_t first_of(const step<Ts>&... steps) {
    return pass_.await_first(std::array<size_t, sizeof...(Ts)>{steps.position_...});
  }
  template <class T>
  size_t first_of(const std::vector<step<T>>& steps) {
    return pass_.await_first(positions_of(steps));
  }
  // Waits until all have ended. Then it returns their answers, or throws the first error.
  template <class T>
  auto all_of(const std::vector<step<T>>& steps) {
    pass_.await_all(positions_of(steps));
    if constexpr (std::same_as<T, std::monostate>) {
      for (const auto& s : steps) s.get();
    } else {
      std::vector<typename entity_detail::answer_of<T>::type> answers;
      answers.reserve(steps.size());
      for (const auto& s : steps) answers.push_back(s.get());
      return answers;
    }
  }

  undo_steps on_undo() { return undo_steps(pass_, input_); }
  // Cancels the tasks and children that are under way, and waits for those and for the calls. Then
  // it runs the undo steps, one at a time and the last one first. No cancellation interrupts that.
  void undo() { pass_.undo(); }

  // Ends the steps as a return does, and runs the function again with this input and an empty
  // journal. Messages that wait are kept.
  [[noreturn]] void restart(const W& input) {
    pass_.restart(entity_detail::checked_bytes_of(
        input, "the input of the restart could not be decoded again"));
  }

 private:
  friend entity_detail::method_steps<W, flow>;
  using kind = entity_detail::journal_step::kind;

  template <class T>
  step<T> begin(entity_detail::step_request request) {
    return {pass_, pass_.begin(std::move(request)), std::addressof(input_)};
  }
  template <class T, class M = typename entity_detail::answer_of<T>::stored>
  step<T> begin_receiving(std::string name, timer_delay timeout) {
    // Reflection has its own sentences about a method.
    static_assert(decltype(entity_detail::messages_of_workflow<W>())::template has<M> ||
                      (reflection_hooks::is_method<M> && !lists_messages<W>),
                  "list this type in `messages`");
    return begin<T>({.what = kind::receive,
                     .name = std::move(name),
                     .target = {id_of<M>(), ""},
                     .delay = timeout});
  }
  template <class T>
  static std::vector<size_t> positions_of(const std::vector<step<T>>& steps) {
    std::vector<size_t> positions;
    positions.reserve(steps.size());
    for (const auto& s : steps) positions.push_back(s.position_);
    return positions;
  }

  entity_detail::replay& pass_;
  const W& input_;
};

}  // namespace troupe
