// Derives from a program's struct what the rest of this folder needs: its typed interface, the
// description of its types, and how its messages are dispatched.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <caf/typed_actor.hpp>

#include "../programs/description_builder.h"
#include "../programs/handler.h"
#include "../programs/response_maker.h"
#include "../programs/struct_check.h"
#include "../runtime/compat/inspect_std.h"

namespace troupe {

template <class T, class Messages = typename T::messages, class Own = own_messages_of<T>,
          class Outputs = decltype(outputs_of<T>())>
class typed_state;

// `Own` are the messages that no client sends: timers, responses and client_down.
template <class T, class... Ms, class... Own, class... Outputs>
class typed_state<T, types<Ms...>, types<Own...>, types<Outputs...>> final : public erased_state {
 public:
  using handle = caf::typed_actor<typename handler<T, Ms>::signature...>;

  static const actor_description& describe() {
    static const auto& made = with_caf_messages(make_description());
    return made;
  }

  // This description lacks the parts that handle CAF messages, so that a machine alone needs no CAF
  // type ids.
  const actor_description& description() const override {
    static const auto& made = make_description().fields();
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
  static constexpr bool has_own_snapshots = takes_own_snapshots<T>;
  // A struct that has changed to its own snapshots can still load the earlier ones, as long as it
  // keeps its `inspect`.
  static constexpr bool is_loadable = !has_own_snapshots || codec::inspectable<T, codec::reader>;

  [[gnu::cold]] static description_builder make_description() {
    mistakes::check_actor<T>(mistakes::handled_by<T>(types<Ms...>()));
    description_builder b(log_name_of<T>());
    auto& d = b.fields();
    (b.add_client_message(log_name_of<Ms>()), ...);
    (b.set_is_read(id_of<Ms>(), handler<T, Ms>::is_read), ...);
    (b.add_if_public<T, Ms, typename handler<T, Ms>::stored_value>(), ...);
    (b.add_output(id_of<Outputs>()), ...);
    d.outputs_have_life = has_life_in_outputs<T>;
    d.has_background_work = !std::same_as<decltype(timers_of<T>()), types<>> ||
                            !std::same_as<decltype(responses_of<T>()), types<>> ||
                            sizeof...(Outputs) != 0;
    d.idempotency_window = idempotency_window_of<T>();
    d.make_state = [] { return std::unique_ptr<erased_state>(new typed_state()); };
    add_retired(b, retired_of<T>());
    if constexpr (is_loadable) b.set_state(described_type::of<T>());
    (add_handled<Ms>(b), ...);
    (add_handled<Own>(b), ...);
    (b.add_sent(described_type::of<Outputs>()), ...);
    if constexpr (requires { T::outputs_in_flight; }) d.outputs_in_flight = T::outputs_in_flight;
    if constexpr (requires { T::max_timers_per_batch; })
      d.max_timers_per_batch = T::max_timers_per_batch;
    add_calls(b, responses_of<T>());
    if constexpr (has_clients<T>) add_notices(b, notices_of<T>());
    return b;
  }
  static const actor_description& with_caf_messages(description_builder b) {
    (b.add_kind(handler<T, Ms>::kind()), ...);
    if constexpr (sizeof...(Outputs) != 0) b.fields().decode_output = decode_output;
    if constexpr (has_clients<T>) add_notice_decoder(b.fields(), notices_of<T>());
    return b.fields();
  }

  template <class... Ts>
  static void add_retired([[maybe_unused]] description_builder& b, types<Ts...> /*all*/) {
    (b.add_retired(id_of<Ts>()), ...);
  }
  template <class M>
  static void add_handled(description_builder& b) {
    using result = std::conditional_t<types<Ms...>::template has<M>,
                                      typename handler<T, M>::stored_value, std::monostate>;
    b.add_handled(described_type::of<M>(), codec::description_of<result>(),
                  [](std::string_view body) { return codec::decode_stored<M>(body).has_value(); });
  }

  template <class... Requests, class... Results>
  static void add_calls([[maybe_unused]] description_builder& b,
                        types<response<Requests, Results>...> /*all*/) {
    (b.add_sent(described_type::of<Requests>()), ...);
    (b.add_call(response_maker<Requests, Results>::describe()), ...);
  }

  template <class... Notices>
  static void add_notices(description_builder& b, types<Notices...> /*all*/) {
    (b.add_sent(described_type::of<Notices>()), ...);
    (b.add_notice(id_of<Notices>()), ...);
    b.fields().client_timeout = client_timeout_of<T>();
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
    static_assert(codec::note_as_sent<Candidates...>);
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
