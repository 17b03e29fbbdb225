#include "actors/programs/sessions/request_intake.h"

#include <algorithm>
#include <utility>

namespace troupe {

bool request_intake::backlog::satisfies(const bundle_pacer::awaited& awaited) const {
  if (requests.empty()) return false;
  const bool fills_bundle =
      requests.size() >= bundle_pacer::many_calls || bytes >= bundle_pacer::many_bytes;
  const bool is_late = requests.back().arrived >= awaited.until;
  return (reads != 0 && !awaited.holds_reads) || fills_bundle || is_late ||
         requests.size() - reads >= awaited.calls;
}

// A request that is too large by itself gets to the front, which says so.
request_intake::pushed request_intake::push(encoded_request& request) {
  const std::lock_guard lock(mutex_);
  if (is_closed_) return pushed::closed;
  if (bytes_of_group_[request.group] >= max_waiting_bytes) return pushed::full;
  const auto bytes = request.items.bytes().size() + sizeof request;
  bytes_of_group_[request.group] += bytes;
  backlog_.bytes += bytes;
  if (request.kind->is_read) ++backlog_.reads;
  backlog_.requests.push_back(std::move(request));
  if (!sleeps_for_ || !backlog_.satisfies(*sleeps_for_)) return pushed::waits;
  sleeps_for_.reset();
  return pushed::wakes_front;
}

std::vector<encoded_request> request_intake::take() {
  const std::lock_guard lock(mutex_);
  sleeps_for_.reset();
  std::ranges::fill(bytes_of_group_, 0);
  return std::exchange(backlog_, {}).requests;
}

bool request_intake::sleep(bundle_pacer::awaited awaited) {
  const std::lock_guard lock(mutex_);
  if (backlog_.satisfies(awaited)) return false;
  sleeps_for_ = awaited;
  return true;
}

void request_intake::close() {
  const std::lock_guard lock(mutex_);
  is_closed_ = true;
}

}  // namespace troupe
