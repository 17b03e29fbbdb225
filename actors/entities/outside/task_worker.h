// The actor that carries out one type of task, without that type. ../../tasks.h is for programs.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include <caf/event_based_actor.hpp>

#include "../../replicated/handler.h"
#include "../program/shard_messages.h"

namespace troupe {

struct task_options {
  duration timeout = std::chrono::seconds(30);  // of one attempt
  // The pause after a failed attempt doubles from the first to the longest, and varies by a
  // quarter.
  duration first_backoff = std::chrono::seconds(1), longest_backoff = std::chrono::minutes(1);
  uint64_t max_attempts = 0;  // the error of the last one is the response; 0: there is no last one
  size_t max_running = 16;    // in each shard, for each type of entity
};

namespace entity_detail {

struct task_worker {
  using on_result = std::function<void(std::string result)>;

  template <class T>
  static task_worker of(caf::actor actor, const task_options& options) {
    return {id_of<T>(), std::move(actor), options, ask_for<T>};
  }

  template <class T, class Result = typename task_result<T>::type>
  static void ask_for(caf::event_based_actor* self, const task_worker& worker,
                      const std::string& id, std::string_view body, const on_result& then) {
    static_assert(codec::note_as_sent<T, Result>);
    const auto fail = [then](const caf::error& why) { then(error_result(why)); };
    auto task = codec::decode_stored<T>(body);
    if (!task) return fail(make_error(raft_errc::invalid, "the task cannot be decoded"));
    auto sent = self->request(worker.actor, worker.options.timeout, id, *std::move(task));
    if constexpr (std::same_as<Result, std::monostate>)
      sent.then([then] { then({value_follows}); }, fail);
    else
      sent.then([then](const Result& result) { then(result_with(result)); }, fail);
  }

  type_hash type = 0;
  caf::actor actor;
  task_options options;
  void (*ask)(caf::event_based_actor*, const task_worker&, const std::string&, std::string_view,
              const on_result&) = nullptr;
};

}  // namespace entity_detail

}  // namespace troupe
