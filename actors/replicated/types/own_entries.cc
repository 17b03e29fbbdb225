#include "actors/replicated/types/own_entries.h"

namespace troupe {

std::optional<own_entry> own_entry_in(const message_entry& entry) {
  if (!is_own(entry.id)) return std::nullopt;
  auto rest = entry.body;
  const auto what = codec::take_number(rest), id = codec::take_number(rest);
  // A malformed request gets this kind, to which no release gives a meaning.
  constexpr uint8_t unknown = UINT8_MAX;
  const own_request request{
      static_cast<own_request::kind>(what && id && *what < unknown ? *what : unknown),
      id.value_or(0)};
  return own_entry{request, rest, static_cast<own_entry_id>(entry.id)};
}

std::string bytes_of(const own_entry& entry) {
  return entry_of(entry.request, static_cast<type_hash>(entry.id)).append(entry.payload);
}

frames only(const own_entry& entry) {
  frames one;
  one.add(bytes_of(entry));
  return one;
}

}  // namespace troupe
