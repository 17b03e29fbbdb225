#include "actors/replicated/types/own_request.h"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "actors/replicated/types/released_entries.h"

namespace troupe {
namespace {

// A request is stored as two numbers: its position in own_request::any, and its only field.
template <size_t Position = 0>
own_request::any request_at(uint64_t position, uint64_t field) {
  using request = std::variant_alternative_t<Position, own_request::any>;
  if constexpr (!std::is_same_v<request, own_request::unknown>)
    if (position != Position) return request_at<Position + 1>(position, field);
  if constexpr (std::is_empty_v<request>)
    return request{};
  else
    return request{field};
}

template <class Request>
uint64_t stored_field(const Request& request) {
  if constexpr (std::is_empty_v<Request>) {
    return released::unused_field(request);
  } else {
    const auto [field] = request;
    return field;
  }
}

}  // namespace

cluster_version own_entry::needed_version() const {
  if (is<own_request::calls, own_request::responses>()) return cluster_version::envelopes;
  if (is<own_request::name_life, own_request::fail_calls, own_request::pause_calls>())
    return cluster_version::lives;
  if (is<own_request::outcomes, own_request::retry_failures, own_request::drop_failure,
         own_request::idempotent, own_request::task_results, own_request::retry_tasks,
         own_request::fail_task, own_request::import_lines, own_request::freeze>())
    return cluster_version::outcomes;
  return cluster_version::none;
}

// Versions above 4 are stored with the hash of version 4, so that approval counts for them too.
bool own_entry::has_needed_approval() const {
  return approved_for >= std::min(needed_version(), last_version_without_barrier);
}

std::optional<own_entry> own_entry_in(const message_entry& entry) {
  if (!is_own(entry.id)) return std::nullopt;
  auto rest = entry.body;
  const auto position = codec::take_number(rest), field = codec::take_number(rest);
  return own_entry{position && field ? request_at(*position, *field) : own_request::unknown{}, rest,
                   released::version_of_hash(entry.id)};
}

std::string bytes_of(const own_entry& entry) {
  const auto field = std::visit([](const auto& r) { return stored_field(r); }, entry.request);
  return entry_of(std::pair<uint64_t, uint64_t>(entry.request.index(), field),
                  released::hash_of_version(entry.approved_for))
      .append(entry.payload);
}

frames only(const own_entry& entry) {
  frames one;
  one.add(bytes_of(entry));
  return one;
}

}  // namespace troupe
