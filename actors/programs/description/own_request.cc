#include "actors/programs/description/own_request.h"

#include <algorithm>
#include <type_traits>
#include <utility>

namespace troupe {
namespace {

// A request is stored as its number and its only field.
using stored_request = std::pair<uint64_t, uint64_t>;

template <size_t Position = 0>
own_request::any request_of(uint64_t number, uint64_t field) {
  using request = std::variant_alternative_t<Position, own_request::any>;
  if constexpr (std::is_same_v<request, own_request::other>) {
    return request{number, field};
  } else {
    if (number != own_request::numbers[Position]) return request_of<Position + 1>(number, field);
    if constexpr (std::is_empty_v<request>)
      return request{};
    else
      return request{field};
  }
}

template <class Request>
stored_request to_stored(const Request& request) {
  if constexpr (std::is_same_v<Request, own_request::other>) {
    return {request.number, request.field};
  } else {
    const auto number = own_request::numbers[own_request::any(request).index()];
    if constexpr (std::is_empty_v<Request>) {
      return {number, 0};
    } else {
      const auto [field] = request;
      return {number, field};
    }
  }
}

}  // namespace

cluster_version own_entry::needed_version() const {
  if (is<own_request::calls, own_request::responses>()) return cluster_version::envelopes;
  if (is<own_request::name_life, own_request::fail_calls, own_request::pause_calls>())
    return cluster_version::lives;
  // A restored cluster is held at any version, so its release needs none.
  if (const auto* hold = as<own_request::set_held>(); hold != nullptr && hold->is_on != 0)
    return cluster_version::held_imports;
  return is<own_request::idempotent>() ? cluster_version::outcomes : cluster_version::none;
}

bool own_entry::has_needed_approval() const {
  return approved_for >= std::min(needed_version(), newest_approval);
}

std::optional<own_entry> own_entry_in(const message_entry& entry) {
  if (!is_own(entry.id)) return std::nullopt;
  auto rest = entry.body;
  const auto number = codec::take_number(rest), field = codec::take_number(rest);
  return own_entry{number && field ? request_of(*number, *field) : own_request::other{}, rest,
                   approval_of_hash(entry.id)};
}

std::optional<own_entry> own_entry_in(std::string_view command) {
  const auto entry = parse_entry(command);
  return entry ? own_entry_in(*entry) : std::nullopt;
}

std::string bytes_of(const own_entry& entry) {
  const auto stored = std::visit([](const auto& r) { return to_stored(r); }, entry.request);
  return entry_of(stored, hash_of_approval(entry.approved_for)).append(entry.payload);
}

frames only(const own_entry& entry) {
  frames one;
  one.add(bytes_of(entry));
  return one;
}

}  // namespace troupe
