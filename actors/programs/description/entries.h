// The commands, queries and results of a program, as bytes (README.md has the format).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <typeinfo>
#include <vector>

#include <absl/strings/str_cat.h>
#include <caf/error.hpp>

#include "../../../proto/machine_entries.h"
#include "../../types/describe.h"

namespace troupe {

// Identifies a type of message in the log: a hash of its name.
using type_hash = uint32_t;
// The ids of the commands and queries that are for the library, and not for a handler.
inline constexpr type_hash own_message = 0;
constexpr bool is_own(type_hash id) { return id == 0 || id == 2 || id == 3; }

type_hash id_of_name(std::string_view name);

template <class M>
[[gnu::cold, gnu::noinline]] std::string log_name_of() {
  if constexpr (requires { M::log_name; })
    return std::string(M::log_name);
  else if constexpr (codec::has_former_names<M> ||
                     requires { reflection_hooks::names<M>::former(); })
    return codec::former_names_of<M>().front();
  else if constexpr (requires { M::make_log_name(); })
    return M::make_log_name();
  else if constexpr (requires { typename M::response_to; })
    return absl::StrCat("troupe::response<", log_name_of<typename M::response_to>(), ">");
  else if constexpr (codec::protobuf<M>)
    return std::string(M().GetTypeName());
  else
    return name_of_type(typeid(M));
}

// The names by which callers and operators know a message or keyed type, with the current one
// first.
template <class T>
[[gnu::cold, gnu::noinline]] std::vector<std::string> names_of() {
  if constexpr (requires { T::make_names(); }) return T::make_names();
  auto names = codec::former_names_of<T>();
  if (!names.empty()) names.insert(names.begin(), name_of_type(typeid(T)));
  if (names.empty() || requires { T::log_name; }) names.push_back(log_name_of<T>());
  return names;
}

template <class M>
type_hash id_of() {
  static const auto id = id_of_name(log_name_of<M>());
  return id;
}

// The first machine version in which a message is accepted.
template <class M>
constexpr machine_version since_version_of() {
  if constexpr (requires { M::since_version; })
    return machine_version(M::since_version);
  else
    return {};
}

struct message_entry {
  type_hash id;
  std::string_view body;
  machine_version since = {};
};
// Returns nullopt for bytes that no program wrote.
std::optional<message_entry> parse_entry(std::string_view bytes);
inline type_hash type_of_entry(std::string_view bytes) {
  return parse_entry(bytes).value_or(message_entry{}).id;
}
// Replaces the content of `out` with the head of an entry, to which the caller appends the body.
void begin_entry(type_hash id, machine_version since, std::string& out);

template <class M>
void write_entry(const M& m, std::string& out, type_hash id = id_of<M>()) {
  begin_entry(id, since_version_of<M>(), out);
  codec::append(out, m);
}

template <class M>
std::string entry_of(const M& m, type_hash id = id_of<M>()) {
  std::string bytes;
  write_entry(m, bytes, id);
  return bytes;
}

// Whether an encoded entry can be decoded again. Some cannot: a Protobuf string that is no UTF-8,
// or a value that is nested too deeply or that its load callback refuses. In the log, such an entry
// would stop every node.
template <class M>
bool is_readable(std::string_view entry) {
  const auto parsed = parse_entry(entry);
  return parsed && codec::decode<M>(parsed->body);
}

// About what an entry takes in memory. The bounds of an agenda count by entry_cost (value_size.h).
inline size_t cost_of(const std::string& entry) { return entry.size() + 128; }

// A result is this byte and the value, or an error.
inline constexpr char value_follows = 0;
std::string error_result(const caf::error& error);
// Returns the error in a result that has no readable value.
caf::error error_in(std::string_view result);
// For a message whose `since_version` is not reached.
caf::error too_early_error(machine_version needed, uint64_t running);
// For a request that has had no effect, since it needs a program that not all members run yet. The
// error equals raft_errc::not_ready.
caf::error rollout_error(std::string_view why);
// The result of a write that has had no effect, because it must wait for a full queue or for its
// turn. A front sends such a write again until its deadline. It is an error that equals
// raft_errc::busy.
const std::string& postponed_result();
// Of a workflow that has no result yet. The error equals raft_errc::not_ready.
caf::error open_run_error();
// The result of a call for which the caller runs no handler now: the target has set the call
// aside and responds later, or the call is itself such a response.
inline constexpr std::string_view no_response_result = "\2";
// Further results of a write that no handler has got.
std::string full_machine_result();
std::string reused_key_result();
// Whether it is one of those two, a rollout_error, or a too_early_error of a message that needs
// this version.
bool is_declined(std::string_view result, machine_version needed);

}  // namespace troupe
