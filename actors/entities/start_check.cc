#include "actors/entities/start_check.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/entities/program/shard_program.h"
#include "actors/hosts/client/ask_any_server.h"
#include "actors/hosts/host_vitals.h"
#include "actors/operations/service/startup.h"
#include "actors/programs/agreement/actor_format.h"
#include "actors/programs/description/own_request.h"
#include "actors/protocol/state/program_fit.h"
#include "storage/try.h"

namespace troupe::entity_detail {
namespace {

// Returns the requirements of a replica, and the description of its program. A stale read needs no
// leader. This host is asked last, since its replica may be new and empty.
std::optional<frames> ask_replicas(const group_host& host, const std::string& group,
                                   std::chrono::milliseconds timeout) {
  read question{.mode = read_mode::stale, .patience = timeout};
  question.queries.add(bytes_of({own_request::requirements{}}));
  question.queries.add(bytes_of({own_request::description{}}));
  auto servers = host.servers_of(group)();
  std::ranges::reverse(servers);
  auto answer = ask_any_server<outcome>(
      host.system(), [&] { return servers; }, question, timeout, timeout * std::ssize(servers),
      [&](const outcome& got) { return got.results.size() == question.queries.size(); });
  return answer ? std::optional(std::move(answer->results)) : std::nullopt;
}

absl::Status judge_answers(const actor_format& own, const frames& answers) {
  const auto why = objection_beside(own, *std::next(answers.begin()), *answers.begin());
  return why.empty() ? absl::OkStatus() : absl::FailedPreconditionError(why);
}

std::vector<metrics> own_replicas(const group_host& host, const actor_description& shard) {
  std::vector<metrics> all;
  for (const auto& r : host_vitals::replicas_of(host))
    if (r.node.ok() && r.record.kind() == shard.types.state_name) all.push_back(r.node->metrics());
  return all;
}

bool will_answer(const metrics& m) {
  return m.life <= node_life::running && m.machine.halted.empty() && m.state_lost.empty();
}

}  // namespace

absl::Status check_own_replicas(const group_host& host, const actor_description& shard) {
  for (const auto& m : own_replicas(host, shard))
    if (!m.machine.halted.empty() && !m.machine.diverged)
      return absl::FailedPreconditionError(m.machine.halted);
  return absl::OkStatus();
}

// If no replica can answer, the host serves. Each replica still judges the program for itself.
absl::Status check_against_shards(const group_host& host, const actor_description& shard) {
  const actor_format own(shard, {});
  // A shard looks at all its timers for the answer, which may take seconds.
  constexpr std::chrono::milliseconds longest_timeout(16'000);
  std::chrono::milliseconds timeout(250);
  for (size_t attempt = 0;; ++attempt) {
    const auto answers = ask_replicas(
        host, group_of_shard(attempt % program_of_shard(shard).shard_count()), timeout);
    TROUPE_TRY(check_own_replicas(host, shard));
    if (answers) return judge_answers(own, *answers);
    constexpr size_t min_attempts = 3;
    if (attempt < min_attempts) continue;
    if (std::ranges::none_of(own_replicas(host, shard), will_answer)) return absl::OkStatus();
    service::startup::report_waiting("the shards are loading their data");
    timeout = std::min(2 * timeout, longest_timeout);
  }
}

}  // namespace troupe::entity_detail
