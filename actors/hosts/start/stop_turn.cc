#include "actors/hosts/start/stop_turn.h"

#include <algorithm>
#include <random>
#include <string>
#include <utility>

#include "actors/hosts/all_groups.h"
#include "actors/protocol/messages/patience.h"
#include "proto/trace.h"

namespace troupe {
namespace {

void announce_turn(const planning::host_parts& host, stop_turn turn) {
  if (const auto context = host.context.lock()) context->turn = turn;
}

std::string why_it_must_stay(const planning::host_parts& host) {
  const auto found = survey_all(host.admin(std::chrono::seconds(4)));
  if (!found.hosts.has_answered(host.id)) return "the host does not list its groups in time";
  const auto is_leaving = [](const auto& entry) { return entry.second.is_leaving(); };
  if (is_complete(found) && std::ranges::all_of(found.hosts.replies, is_leaving)) return "";
  return why_needed(found, host.id);
}

// Other hosts count a claimant as stopped, and it asks them after its claim. So of two hosts that
// need each other, at least one sees the other's claim. A host that is needed anyway claims
// nothing, and so holds up no other.
std::string try_to_take_turn(const planning::host_parts& host) {
  announce_turn(host, stop_turn::wanted);
  if (auto why = why_it_must_stay(host); !why.empty()) return why;
  announce_turn(host, stop_turn::claimed);
  auto why = why_it_must_stay(host);
  if (!why.empty()) announce_turn(host, stop_turn::wanted);
  return why;
}

}  // namespace

void await_turn_to_stop(const planning::host_parts& host, duration timeout) {
  if (timeout == duration()) return;
  const auto deadline = host.threads->now() + bounded(timeout);
  // Random pauses keep two claimants from meeting again.
  std::mt19937_64 rng(host.seed);
  std::uniform_int_distribution<int> pause_ms(100, 600);
  for (std::string why, logged; !(why = try_to_take_turn(host)).empty();) {
    if (host.threads->now() >= deadline) {
      TROUPE_EVENT(warn) << "stop-quorum-timeout is over, so the host stops although " << why;
      return;
    }
    if (std::exchange(logged, why).empty()) TROUPE_EVENT(warn) << "the stop waits, since " << why;
    if (host.exits.await(std::chrono::milliseconds(pause_ms(rng)))) return;
  }
}

}  // namespace troupe
