// Derives from a program's struct what the rest of this folder needs: its typed interface, how its
// messages are encoded and dispatched, and its snapshots.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "actors/compat/signatures.h"
#include "actors/replicated/actor_machine.h"
#include "actors/replicated/effects.h"
#include "actors/replicated/request_kind.h"
#include "caf/expected.hpp"
#include "caf/typed_actor.hpp"

namespace troupe {

template <class R>
struct value_in : std::type_identity<R> {};
template <class R>
struct value_in<caf::expected<R>> : std::type_identity<R> {};

// The handler of `T` for `M`.
template <class T, class M>
struct handler {
  static constexpr bool is_read = requires(const T& state, const M& m) { state.on(m); };

  static auto call(auto& state, const M& m, write_context in) {
    if constexpr (is_read || requires { state.on(m); }) {
      return state.on(m);
    } else {
      effects<T> fx(*in.asked, in.version);
      return state.on(m, fx);
    }
  }

  using returned = decltype(call(std::declval<T&>(), std::declval<const M&>(), {}));
  using value = typename value_in<returned>::type;
  using signature = std::conditional_t<std::is_void_v<value>, reacts_to<M>,
                                       typename replies_to<M>::template with<value>>;

  // Returns false when the entry is not for this handler, or cannot be read.
  static bool run(auto& state, const message_entry& entry, write_context in, std::string& result) {
    const auto m = entry.id == id_of<M>() ? codec::decode<M>(entry.body) : std::nullopt;
    if (!m) return false;
    result.push_back(value_follows);
    if constexpr (std::is_void_v<returned>) {
      call(state, *m, in);
    } else if constexpr (std::is_same_v<returned, value>) {
      codec::append(result, call(state, *m, in));
    } else if (const auto r = call(state, *m, in); !r) {
      result = error_result(r.error());
    } else if constexpr (!std::is_void_v<value>) {
      codec::append(result, *r);
    }
    return true;
  }

  static caf::message respond(const request_result& r) {
    if (r.code != raft_errc::none) return caf::make_message(make_error(r.code));
    const auto result = *r.results.begin();
    if (result.starts_with(value_follows)) {
      if constexpr (std::is_void_v<value>)
        return {};
      else if (auto decoded = codec::decode<value>(result.substr(1)))
        return caf::make_message(*std::move(decoded));
    }
    return caf::make_message(error_in(result));
  }

  static request_kind kind() {
    request_kind k{[](const compat::content& m) { return m.match_elements<M>(); }, is_read,
                   [](const compat::content& m, std::string& scratch, frames& out) {
                     write_entry(m.get_as<M>(0), scratch);
                     out.add(scratch);
                     return is_readable<M>(scratch) ? std::optional(uint64_t{0}) : std::nullopt;
                   },
                   respond};
    if constexpr (requires(const M& m) { trace_context::parse(m.traceparent); })
      k.trace_of = [](const compat::content& m) {
        return trace_context::parse(m.get_as<M>(0).traceparent);
      };
    return k;
  }
};

// A message for the receiver of outputs; empty when the entry cannot be read.
using output_decoder = caf::message (*)(uint64_t id, const message_entry& entry);

// A replicated struct, without its types.
struct actor_description {
  std::vector<request_kind> kinds;
  std::vector<std::string> messages, others;  // log names; others: of timers and outputs
  output_decoder decode_output = nullptr;     // null: it has no outputs
  std::unique_ptr<erased_state> (*make_state)() = nullptr;
};

template <class T, class Messages = typename T::messages, class Timers = decltype(timers_of<T>()),
          class Outputs = decltype(outputs_of<T>())>
class typed_state;

template <class T, class... Ms, class... Timers, class... Outputs>
class typed_state<T, types<Ms...>, types<Timers...>, types<Outputs...>> final
    : public erased_state {
 public:
  using handle = caf::typed_actor<typename handler<T, Ms>::signature...>;

  static actor_description describe() {
    return {{handler<T, Ms>::kind()...},
            {log_name_of<Ms>()...},
            {log_name_of<Timers>()..., log_name_of<Outputs>()...},
            sizeof...(Outputs) == 0 ? nullptr : decode_output,
            []() -> std::unique_ptr<erased_state> { return std::make_unique<typed_state>(); }};
  }

  bool write(const message_entry& entry, write_context in, std::string& result) override {
    return (handler<T, Ms>::run(state_, entry, in, result) || ...) ||
           (handler<T, Timers>::run(state_, entry, in, result) || ...);
  }
  bool read(const message_entry& entry, std::string& result) const override {
    return (read_as<Ms>(entry, result) || ...);
  }
  std::vector<type_hash> known_messages() const override { return {id_of<Ms>()...}; }

  std::unique_ptr<snapshot_source> begin_snapshot() override {
    if constexpr (streams)
      return state_.begin_snapshot();
    else
      return with_section(state_section, codec::encode_without_defaults(state_), nullptr);
  }

  // A struct that has got its own snapshots still reads those from before, while it has `inspect`.
  absl::Status restore(section_reader& from) override {
    const auto saved = from.take(state_section);
    if (!saved.ok()) return saved.status();
    if constexpr (streams)
      if (!*saved) return state_.restore(from);
    if constexpr (!streams || codec::inspectable<T, codec::reader>) {
      auto loaded = *saved ? codec::decode<T>(**saved) : std::nullopt;
      if (const auto end = from.next(); !end.ok()) return end.status();
      if (loaded) return state_ = *std::move(loaded), absl::OkStatus();
    }
    return absl::FailedPreconditionError("the snapshot is of another version of the program");
  }

  // A field that a later program appends changes the bytes of the empty state, and so the scheme.
  std::unique_ptr<digest_source> begin_digest() override {
    if constexpr (requires { state_.begin_digest(); }) {
      return state_.begin_digest();
    } else if constexpr (streams) {
      return nullptr;
    } else {
      const auto bytes = codec::encode_canonically(state_);
      const auto empty = codec::encode_canonically(T{});
      return bytes && empty ? digest_of(*bytes, id_of_name(*empty)) : nullptr;
    }
  }

  version_range versions() const override {
    if constexpr (requires { T::versions; }) return T::versions;
    return {};
  }
  void migrate([[maybe_unused]] machine_version to) override {
    if constexpr (requires { state_.migrate(to.value); }) state_.migrate(to.value);
  }

 private:
  static constexpr bool streams = requires(T & state) { state.begin_snapshot(); };
  static constexpr std::string_view state_section = "TROUPEV1";

  template <class M>
  bool read_as(const message_entry& entry, std::string& result) const {
    if constexpr (handler<T, M>::is_read) return handler<T, M>::run(state_, entry, {}, result);
    return false;
  }

  static caf::message decode_output([[maybe_unused]] uint64_t id,
                                    [[maybe_unused]] const message_entry& entry) {
    caf::message output;
    (
        [&] {
          if (entry.id != id_of<Outputs>()) return;
          if (auto m = codec::decode<Outputs>(entry.body))
            output = caf::make_message(id, *std::move(m));
        }(),
        ...);
    return output;
  }

  T state_{};
};

}  // namespace troupe
