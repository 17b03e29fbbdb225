// A leader that cannot serve transfers its leadership to a node that can, and one with a slow disk
// or a stalled machine to a node that is better off. Otherwise it goes on. With a full disk it
// answers reads, and writes what core/space_policy.h allows. Without a state in its machine it
// applies nothing: it leads because no other node has all of its log, and brings the others up to
// date. On a busy host, disk and machine may be late by the stall timeout, since they serve all
// groups.
#include "actors/protocol/leader/relief.h"

#include "actors/protocol/leader/leader.h"
#include "proto/trace.h"

namespace troupe {

void leader::on_disk_news(const disk_news& m) {
  if (!space_.on_own_disk(m.space)) return;
  note_space();
  relief_.begin_anew(now());
  if (!space_.is_full()) return;
  // These commands are not in the log, so nothing happened.
  formats_.on_commands_dropped();
  for (auto& c : gathering_.drop()) {
    work_.remove(work_bound::cost(c.bytes));
    c.to.deliver(self_, outcome{c.id, why_no_space()});
  }
  evaluations_.refuse(why_no_space());
  self_->send(options_.server, make_room{});
  watch();
}

void leader::note_space() {
  if (!space_.recount(protocol_.members())) return;
  announce();
  publish();
}

// Clients retry `busy` but not `read_only`, so the latter waits until no successor is in sight.
raft_errc leader::why_no_space() const {
  const bool searches = !change_ && relief_.may_ask(now());
  const bool has_successor = searches && space_.has_space_without(own_id(), protocol_.members());
  return has_successor ? raft_errc::busy : raft_errc::read_only;
}

void leader::on_machine_state(const machine_state& m) {
  note_work();
  state_ = m;
  relief_.begin_anew(now());
  if (state_.missing) {
    evaluations_.refuse(raft_errc::busy);
    make_way();
  }
  watch();
}

log_index leader::purged_without_state() const {
  if (!state_.missing || state_.because != machine_state::cause::lost) return {};
  return purged_;
}

// Whether the machine is stalled. The followers then need an entry to show that theirs are not.
bool leader::watch_machine() {
  // The next leader would take as long for it.
  const auto longest_evaluation = std::chrono::seconds(10) + 2 * node().config.longest_command;
  if (const auto& e = evaluations_.running(); e && now() < e->began + longest_evaluation)
    return false;
  auto& watch = relief_.machine();
  if (watch.look(node().facts->machine.applied, now()))
    self_->request(options_.machine, caf::infinite, hash_log{})
        .then([&watch](const log_hash&) { watch.on_probe_answered(); },
              [](const caf::error&) { /* the node exits */ });
  if (!watch.stalled(now() - node().policy->stall_timeout())) return false;
  if (protocol_.last().last.index == watch.applied()) tell_time();
  return true;
}

void leader::make_way() {
  const bool stalled = watch_machine();
  // A change of the members may bring a node that can serve.
  const bool change_helps = change_ && !can_serve();
  if (transfer_ || change_helps || !relief_.may_ask(now())) return;
  auto better_off = !can_serve() ? protocol_.members().voters()
                    : stalled    ? relief_.machine().ahead()
                                 : protocol_.quicker(now() - node().policy->stall_timeout());
  const auto to = relief_.choose(std::move(better_off), protocol_, now());
  if (!to) return;
  if (can_serve())
    TROUPE_EVENT(warn) << "node " << own_id()
                       << (stalled ? ": the state machine makes no progress, unlike that of node "
                                   : ": the disk is far slower than that of node ")
                       << to;
  transfer_.begin(to, now());
  start_transfer();
}

}  // namespace troupe
