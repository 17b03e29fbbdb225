#include "actors/operations/monitoring/stall_detector.h"

#include <utility>

#include "actors/protocol/state/machine_steps.h"

namespace troupe::monitoring {
namespace {

template <class T>
bool is_pending(const std::future<T>& reply) {
  return reply.valid() && reply.wait_for(duration()) != std::future_status::ready;
}

}  // namespace

void stall_detector::tick() {
  auto node = node_.lock();
  if (!node) return;
  const auto m = node->metrics();
  const auto& measured = node->board()->measured();
  if (m.life != node_life::running) return;
  const bool server_silent = is_pending(from_server_), machine_silent = is_pending(from_machine_);
  if (!server_silent) from_server_ = node->status(duration::max());
  if (!machine_silent)
    from_machine_ = node->with_state_machine([](const machine&) {}, duration::max());
  const bool applies = m.applied != before_.applied;
  const auto steps = node->extension<machine_steps>().count();
  const bool works = std::exchange(steps_before_, steps) != steps;
  const bool loads = m.restoring || m.applied < m.snapshot;
  const bool has_writes = measured.bytes_under_way > 0 || m.cluster_committed > m.applied;
  const bool syncing = measured.sync_began.load() != instant::max();

  const std::lock_guard lock(mutex_);
  extend(stalls_.server, server_silent);
  extend(stalls_.machine, machine_silent && !works && !applies && !loads);
  extend(stalls_.disk, syncing && m.totals.syncs == before_.totals.syncs);
  extend(stalls_.writes, has_writes && !applies);
  before_ = m;
}

stalls stall_detector::get() const {
  const std::lock_guard lock(mutex_);
  return stalls_;
}

}  // namespace troupe::monitoring
