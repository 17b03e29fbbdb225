#include "actors/programs/description/entries.h"

#include <tuple>

#include "absl/strings/numbers.h"
#include "actors/protocol/messages/errors.h"
#include "actors/runtime/compat/errors.h"

namespace troupe {
namespace {

constexpr char entry_mark = '\xe7', versioned_mark = '\xe8', error_follows = 1;
constexpr char rollout_advice[] = "; try again after the upgrade";
constexpr size_t entry_head = 1 + sizeof(type_hash);

// An error's code, category and text.
using saved_error = std::tuple<uint8_t, std::string, std::string>;

}  // namespace

// The 32-bit FNV-1a hash of the name, except that 0 is left to the library's entries.
type_hash id_of_name(std::string_view name) {
  type_hash hash = 2166136261U;
  for (const char c : name) hash = (hash ^ static_cast<uint8_t>(c)) * 16777619U;
  return hash == own_message ? 1 : hash;
}

void begin_entry(type_hash id, machine_version since, std::string& out) {
  out.assign(1, since ? versioned_mark : entry_mark);
  const uint64_t head = since.value << 32 | id;
  for (int shift = 0; shift < (since ? 48 : 32); shift += 8)
    out.push_back(static_cast<char>(head >> shift));
}

std::optional<message_entry> parse_entry(std::string_view bytes) {
  const bool versioned = bytes.starts_with(versioned_mark);
  const size_t size = versioned ? entry_head + sizeof(uint16_t) : entry_head;
  if (bytes.size() < size || (!versioned && bytes.front() != entry_mark)) return std::nullopt;
  uint64_t head = 0;
  for (size_t i = size - 1; i > 0; --i) head = head << 8 | static_cast<uint8_t>(bytes[i]);
  return message_entry{static_cast<type_hash>(head), bytes.substr(size),
                       machine_version(head >> 32)};
}

std::string error_result(const caf::error& error) {
  if (!error) return error_result(make_error(raft_errc::invalid));
  const auto [code, category, text] = compat::to_plain(error);
  return error_follows + codec::encode(saved_error{code, category, text});
}

const std::string& postponed_result() {
  // Never destroyed, since actors may still run while the process exits.
  static const auto* const result = new std::string(error_result(
      make_error(raft_errc::busy, "the write must wait for earlier calls and writes")));
  return *result;
}

caf::error open_run_error() { return make_error(raft_errc::not_ready, "the run is still open"); }

std::string full_machine_result() {
  return error_result(make_error(
      raft_errc::busy, "busy: the actor has too many pending effects or idempotency keys"));
}

std::string reused_key_result() {
  return error_result(make_error(raft_errc::precondition_failed,
                                 "the idempotency key was used with another message"));
}

// Released results have no mark for a refusal of the library, so each is known by its bytes.
bool is_declined(std::string_view result, machine_version needed) {
  const auto text = compat::to_plain(error_in(result)).text;
  if (text.ends_with(rollout_advice)) return true;
  uint64_t running = 0;
  if (absl::SimpleAtoi(text.substr(text.rfind(' ') + 1), &running))
    return result == error_result(too_early_error(needed, running));
  return result == full_machine_result() || result == reused_key_result();
}

caf::error too_early_error(machine_version needed, uint64_t running) {
  return make_error(raft_errc::not_ready, absl::StrCat("requires version ", needed.value,
                                                       "; the cluster runs ", running));
}

caf::error rollout_error(std::string_view why) {
  return make_error(raft_errc::not_ready, std::string(why) + rollout_advice);
}

caf::error error_in(std::string_view result) {
  const auto saved = result.starts_with(error_follows)
                         ? codec::decode<saved_error>(result.substr(1))
                         : std::nullopt;
  // The request was applied, but its result is of another version of the program.
  if (!saved) return make_error(raft_errc::outcome_unknown);
  const auto& [code, category, text] = *saved;
  return compat::from_plain({code, category, text});
}

}  // namespace troupe
