// Derives from a program's struct what the rest of this folder needs: its typed interface, the
// description of its types, and how its messages are dispatched.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/typed_actor.hpp>

#include "../compat/inspect_std.h"
#include "actor_machine.h"
#include "handler.h"
#include "response_maker.h"

namespace troupe {

// Adds a message type to a description. A type that is already there is not replaced, so that it
// keeps the result schema of its handler.
void add_type(actor_description& to, std::string name, const std::string& schema,
              const std::string& result = {});

template <class T, class Messages = typename T::messages, class Own = own_messages_of<T>,
          class Outputs = decltype(outputs_of<T>())>
class typed_state;

// `Own` are the messages that no client sends: timers, responses and client_down.
template <class T, class... Ms, class... Own, class... Outputs>
class typed_state<T, types<Ms...>, types<Own...>, types<Outputs...>> final : public erased_state {
 public:
  using handle = caf::typed_actor<typename handler<T, Ms>::signature...>;

  static const actor_description& describe() {
    static const auto made = with_caf_messages(make_description());
    return made;
  }

  // This description lacks the parts that handle CAF messages, so that a machine alone needs no CAF
  // type ids.
  const actor_description& description() const override {
    static const auto made = make_description();
    return made;
  }
  bool write(const message_entry& entry, write_context in, std::string& result) override {
    return (handler<T, Ms>::run(state_, entry, in, result) || ...) ||
           (handler<T, Own>::run(state_, entry, in, result) || ...);
  }
  bool read(const message_entry& entry, std::string& result) const override {
    return (read_as<Ms>(entry, result) || ...);
  }
  version_range versions() const override {
    if constexpr (requires { T::versions; }) return T::versions;
    return {};
  }
  void migrate([[maybe_unused]] machine_version to) override {
    if constexpr (requires { state_.migrate(to.value); }) state_.migrate(to.value);
  }
  void set_group([[maybe_unused]] const std::string& name) override {
    if constexpr (has_group_identity<T>) state_.group.name = name;
  }
  std::string problem() const override {
    if constexpr (requires { state_.problem_for_operators(); })
      return state_.problem_for_operators();
    return {};
  }

  void save([[maybe_unused]] codec::image& into) const override {
    if constexpr (!has_own_snapshots) static_cast<void>(codec::writer(into)(state_));
  }
  std::optional<codec::reader> load([[maybe_unused]] std::string_view bytes,
                                    [[maybe_unused]] bool keeps) override {
    if constexpr (is_loadable) {
      T loaded{};
      if constexpr (has_group_identity<T>) loaded.group = state_.group;
      codec::reader from(bytes, codec::max_state_depth, codec::description_of<T>().initial_fields);
      if (from.get_all(loaded) && keeps) state_ = std::move(loaded);
      return from;
    }
    return std::nullopt;
  }

  bool streams() const override { return has_own_snapshots; }
  std::unique_ptr<snapshot_source> begin_snapshot() override {
    if constexpr (has_own_snapshots) return state_.begin_snapshot();
    return nullptr;
  }
  absl::Status restore([[maybe_unused]] snapshot_source& from) override {
    if constexpr (has_own_snapshots && has_group_identity<T>) {
      // The function may assign a whole new struct.
      const auto group = state_.group;
      auto restored = state_.restore(from);
      state_.group = group;
      return restored;
    } else if constexpr (has_own_snapshots) {
      return state_.restore(from);
    }
    return absl::FailedPreconditionError("the snapshot is of another version of the program");
  }
  std::optional<std::unique_ptr<digest_source>> begin_digest() override {
    if constexpr (requires { state_.begin_digest(); }) return state_.begin_digest();
    return std::nullopt;
  }

 private:
  static constexpr bool has_own_snapshots = requires(T & state) { state.begin_snapshot(); };
  // A struct that has changed to its own snapshots can still load the earlier ones, as long as it
  // keeps its `inspect`.
  static constexpr bool is_loadable = !has_own_snapshots || codec::inspectable<T, codec::reader>;

  static actor_description make_description() {
    actor_description d;
    d.messages = {log_name_of<Ms>()...};
    d.outputs = {id_of<Outputs>()...};
    d.outputs_have_life = has_life_in_outputs<T>;
    d.make_state = []() -> std::unique_ptr<erased_state> {
      return std::make_unique<typed_state>();
    };
    d.types.state_name = log_name_of<T>();
    d.types.retired = ids_of(retired_of<T>());
    if constexpr (is_loadable) {
      d.types.state = codec::description_of<T>().schema;
      d.describe_again[own_message] = codec::describe_anew<T>;
    }
    (add_handled<Ms>(d), ...);
    (add_handled<Own>(d), ...);
    (add_sent<Outputs>(d), ...);
    if constexpr (requires { T::outputs_in_flight; }) d.outputs_in_flight = T::outputs_in_flight;
    if constexpr (requires { T::max_timers_per_batch; })
      d.max_timers_per_batch = T::max_timers_per_batch;
    add_calls(d, responses_of<T>());
    if constexpr (has_clients<T>) add_notices(d, notices_of<T>());
    return d;
  }
  static actor_description with_caf_messages(actor_description d) {
    d.kinds = {handler<T, Ms>::kind()...};
    if (!d.outputs.empty()) d.decode_output = decode_output;
    if constexpr (has_clients<T>) add_notice_decoder(d, notices_of<T>());
    return d;
  }

  template <class... Ts>
  static std::set<type_hash> ids_of(types<Ts...> /*all*/) {
    return {id_of<Ts>()...};
  }
  template <class M>
  static void add_handled(actor_description& d) {
    using result = std::conditional_t<types<Ms...>::template has<M>,
                                      typename handler<T, M>::stored_value, std::monostate>;
    add_type(d, log_name_of<M>(), codec::description_of<M>().schema,
             codec::description_of<result>().schema);
    d.describe_again[id_of<M>()] = codec::describe_anew<M>;
    d.is_readable[id_of<M>()] = [](std::string_view body) {
      return codec::decode_stored<M>(body).has_value();
    };
  }
  template <class M>
  static void add_sent(actor_description& d) {
    add_type(d, log_name_of<M>(), codec::description_of<M>().schema);
    d.describe_again[id_of<M>()] = codec::describe_anew<M>;
  }

  template <class... Requests, class... Results>
  static void add_calls([[maybe_unused]] actor_description& d,
                        types<response<Requests, Results>...> /*all*/) {
    (add_sent<Requests>(d), ...);
    ((d.calls[id_of<Requests>()] = response_maker<Requests, Results>::describe()), ...);
    ((d.lose_result[id_of<response<Requests, Results>>()] =
          response_maker<Requests, Results>::lose_result),
     ...);
  }

  template <class... Notices>
  static void add_notices(actor_description& d, types<Notices...> /*all*/) {
    (add_sent<Notices>(d), ...);
    d.notices = {id_of<Notices>()...};
    d.client_timeout = client_timeout_of<T>();
  }
  template <class... Notices>
  static void add_notice_decoder(actor_description& d, types<Notices...> /*all*/) {
    d.decode_notice = [](const message_entry& entry) { return decode_any<Notices...>(entry); };
  }
  static caf::message decode_output([[maybe_unused]] const std::string& group,
                                    [[maybe_unused]] uint64_t life, uint64_t id,
                                    const message_entry& entry) {
    const auto decode = [&](auto... first) {
      if constexpr (has_life_in_outputs<T>)
        return decode_any<Outputs...>(entry, first..., life, id);
      else
        return decode_any<Outputs...>(entry, first..., id);
    };
    if constexpr (has_group_in_outputs<T>)
      return decode(group);
    else
      return decode();
  }
  template <class... Candidates>
  static caf::message decode_any([[maybe_unused]] const message_entry& entry,
                                 [[maybe_unused]] auto... before) {
    caf::message decoded;
    (
        [&] {
          if (entry.id != id_of<Candidates>()) return;
          if (auto m = codec::decode_stored<Candidates>(entry.body))
            decoded = caf::make_message(before..., *std::move(m));
        }(),
        ...);
    return decoded;
  }

  template <class M>
  bool read_as(const message_entry& entry, std::string& result) const {
    if constexpr (handler<T, M>::is_read) return handler<T, M>::run(state_, entry, {}, result);
    return false;
  }

  T state_{};
};

}  // namespace troupe
