// The handle's requests to its server: status, members and leadership, settings.
#include <limits>

#include "actors/protocol/edge/ask.h"
#include "actors/raft.h"
#include "actors/runtime/compat/system.h"

namespace troupe {
namespace {

template <class Request>
std::future<raft_errc> tell(const node_parts& p, Request request, duration deadline) {
  return ask_server<done, raft_errc>(
      p, std::move(request), deadline, [](const done&) { return raft_errc::none; },
      std::identity());
}

std::future<admin_reply> ask_admin(const node_parts& p, admin_request request, duration deadline) {
  request.id = request_id(p.id.value << 48);
  return ask_server<admin_reply, admin_reply>(
      p, std::move(request), deadline, std::identity(), [](raft_errc why) {
        return admin_reply{why, {}, {}, std::string(to_string(why))};
      });
}

}  // namespace

std::future<result<status>> raft::status(duration deadline) { return status_of(id(), deadline); }

std::future<result<status>> raft::status_of(node_id member, duration deadline) {
  using answer = result<troupe::status>;
  return ask_server<troupe::status, answer>(
      *p_, status_request{member}, deadline,
      [](const troupe::status& s) {
        return answer{raft_errc::none, s};
      },
      [](raft_errc why) {
        return answer{why, {}};
      });
}

std::future<raft_errc> raft::initialize(core::membership members, duration deadline) {
  return tell(*p_, troupe::initialize{std::move(members)}, deadline);
}

std::future<admin_reply> raft::order(admin_command command, duration patience, duration deadline) {
  patience = bounded(patience);
  return ask_admin(*p_, {{}, std::move(command), patience}, patience + bounded(deadline));
}

void raft::hand_over(duration patience) {
  if (!is_leader() || voter_ids().size() < 2 || !compat::has_threads(*p_->system)) return;
  patience = std::min<duration>(patience, 2 * config().timing.election_timeout_max);
  const auto until = std::chrono::steady_clock::now() + bounded(patience);
  // The request must stay here: another node that leads by now is not to give up its leadership.
  constexpr auto no_more_hops = std::numeric_limits<uint32_t>::max();
  auto transferred = ask_admin(*p_, {{}, transfer{}, patience, no_more_hops}, patience);
  if (transferred.get().code != raft_errc::none) return;
  // The successor may need this node's vote.
  const auto another_leads = [](const troupe::metrics& m) {
    return m.leader && m.leader.node != m.id;
  };
  wait(another_leads, until - std::chrono::steady_clock::now()).wait_until(until);
}

std::future<raft_errc> raft::enable_elections(bool on, duration deadline) {
  return tell(*p_, configure{on, {}, {}}, deadline);
}

std::future<raft_errc> raft::enable_heartbeats(bool on, duration deadline) {
  return tell(*p_, configure{{}, on, {}}, deadline);
}

std::future<raft_errc> raft::set_compaction(const core::compaction& policy, duration deadline) {
  return tell(*p_, configure{{}, {}, policy}, deadline);
}

}  // namespace troupe
