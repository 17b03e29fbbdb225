// A leader that cannot serve transfers its leadership to a node that can, and one with a slow disk
// or a stalled machine to a node that is better off. Otherwise it goes on. With a full disk it
// refuses commands and answers reads; heartbeats and its own few entries use the storage's reserve.
// Without a state in its machine it applies nothing: it leads because no other node has all of its
// log, and brings the others up to date.
#include "actors/leader/relief.h"

#include "actors/leader/leader.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

void leader::note_disk(bool full) {
  if (full == std::exchange(full_, full)) return;
  relief_.begin_anew(now());
  if (!full) return;
  refuse_gathered(raft_errc::read_only);
  make_room();
  watch();
}

// The log gives up what it keeps for followers behind the newest snapshot, and another one is due.
void leader::make_room() {
  const purge_now all{own_id(), options_.node->board->get().snapshot};
  const auto patience = timing().rpc_timeout();
  self_->request(options_.server, patience, admin_request{{}, all, patience})
      .then([](const admin_reply&) {}, [](const caf::error&) { /* a snapshot may still do it */ });
  self_->send(options_.machine, configure{});
}

// These commands are not in the log, so nothing happened.
void leader::refuse_gathered(raft_errc why) {
  for (auto& c : gathering_.drop()) {
    work_.remove(work_bound::cost(c.bytes));
    c.to.deliver(self_, refusal(c.id, why));
  }
}

void leader::on_machine_state(const machine_state& m) {
  state_missing_ = m.missing;
  relief_.begin_anew(now());
  watch();
}

// Whether the machine is stalled. The followers then need an entry to show that theirs are not.
bool leader::watch_machine() {
  auto& watch = relief_.machine();
  if (watch.look(options_.node->board->measured().applied, now()))
    self_->request(options_.machine, caf::infinite, hash_log{})
        .then([&watch](const log_hash&) { watch.on_probe_answered(); },
              [](const caf::error&) { /* the node exits */ });
  if (!watch.stalled(now())) return false;
  if (protocol_.last().last.index == watch.applied()) tell_time();
  return true;
}

void leader::make_way() {
  const bool stalled = watch_machine();
  // A change of the members may bring a node that can serve.
  const bool change_helps = change_ && !can_serve();
  if (handover_ || change_helps || !relief_.may_ask(now())) return;
  auto better_off = !can_serve() ? protocol_.members().voters()
                    : stalled    ? relief_.machine().ahead()
                                 : protocol_.quicker(now());
  if (better_off.empty()) return;
  for (const auto id : relief_.declined()) better_off.erase(id);
  const auto to = protocol_.successor(now(), better_off);
  if (to && can_serve())
    TROUPE_EVENT(warn) << "n" << own_id()
                       << (stalled ? ": the state machine makes no progress, unlike that of n"
                                   : ": the disk is far slower than that of n")
                       << to;
  if (to) return begin_handover({to, now() + timing().election_timeout_max, false, {}});
  relief_.on_all_declined(now());
}

}  // namespace troupe
