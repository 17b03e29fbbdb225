#include "testing/simulator/cluster/admin.h"

#include "actors/runtime/compat/actor.h"
#include "proto/trace.h"

namespace troupe::sim {
namespace {

using admin_ptr = caf::stateful_actor<admin_state>*;
using std::chrono::milliseconds;

// When the faults are over, an operator aborts a change at most this often. Otherwise, on slow
// disks, two operators could abort each other's repair for ever.
constexpr std::chrono::seconds abort_interval{10};

std::optional<order> think(admin_state& state, instant now) {
  auto& o = state.options;
  const auto believed = o.believes();
  if (believed.members.empty()) return std::nullopt;
  if (!*o.calm && o.chance->chance(0.6)) return any_order(*o.chance, believed);
  auto wanted = repair(believed);
  const bool may_abort = !*o.calm || now >= state.next_abort;
  // A change that is under way cannot finish while a voter's disk is lost.
  if (wanted && state.last == raft_errc::change_in_progress && may_abort && o.chance->chance(0.5))
    return order{abort_change{}};
  if (!wanted && !*o.calm) return any_order(*o.chance, believed);
  return wanted;
}

void give_order(admin_ptr self, const order& wanted) {
  auto& o = compat::state_of(self).options;
  const auto to =
      std::next(o.links.begin(), static_cast<ptrdiff_t>(o.chance->below(o.links.size())));
  const auto patience = o.chance->between(milliseconds(100), milliseconds(1500));
  TROUPE_EVENT(debug) << "SIM an operator asks n" << to->first << " for: " << describe(wanted);
  admin_request m{request_id(uint64_t{1} << 63 | ++compat::state_of(self).requests), wanted.command,
                  patience};
  self->request(to->second, patience + milliseconds(500), std::move(m))
      .then(
          [=](const admin_reply& r) {
            TROUPE_EVENT(debug) << "SIM the operator hears: " << to_string(r.code) << ' ' << r.why;
            compat::state_of(self).last = r.code;
            if (std::holds_alternative<abort_change>(wanted.command) && r.code == raft_errc::none)
              compat::state_of(self).next_abort = self->clock().now() + abort_interval;
            compat::state_of(self).options.heard(wanted, r);
          },
          [](const caf::error&) { /* it may be done or not */ });
}

void on_admin_tick(admin_ptr self) {
  if (const auto wanted = think(compat::state_of(self), self->clock().now()))
    give_order(self, *wanted);
  auto& o = compat::state_of(self).options;
  self->delayed_send(self, o.chance->between(o.think / 10, 2 * o.think), admin_tick{});
}

}  // namespace

caf::behavior admin(admin_ptr self, admin_options options) {
  compat::state_of(self).options = std::move(options);
  self->send(self, admin_tick{});
  return {[=](const admin_tick&) { on_admin_tick(self); }};
}

}  // namespace troupe::sim
