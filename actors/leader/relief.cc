// A leader that cannot serve transfers its leadership to a node that can, and one with a slow disk
// or a stalled machine to a node that is better off. Otherwise it goes on. With a full disk it
// answers reads and refuses commands, as it does when so many followers are full that none could be
// committed. Its own few entries, and commands that free space, use the storage's reserve.
// Without a state in its machine it applies nothing: it leads because no other node has all of its
// log, and brings the others up to date.
#include "actors/leader/relief.h"

#include "actors/leader/leader.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {

void leader::note_disk(bool full) {
  if (full == std::exchange(full_, full)) return;
  note_space();
  relief_.begin_anew(now());
  if (!full) return;
  refuse_gathered(raft_errc::read_only);
  make_room();
  watch();
}

void leader::note_space() {
  const auto& full = relief_.full_followers();
  const auto has_space = [&](node_id id) { return !full.contains(id); };
  options_.node->board->measured().short_of_space =
      full_ ||
      (!full.empty() && !protocol_.members().satisfied(core::quorum_kind::write, has_space));
}

// The margin grows with the commands, so that the shortest, which may clear the whole state, still
// fit when others have used up the reserve.
bool leader::has_space_for(const propose& m) {
  auto& measured = options_.node->board->measured();
  if (!full_ && !measured.short_of_space.load(std::memory_order_relaxed)) return true;
  const uint64_t bytes = m.commands.bytes().size(), with_header = bytes + 256;
  const uint64_t margin = std::min<uint64_t>(bytes, 64) * 256;
  return m.frees_space && (!full_ || measured.take_spare(with_header, with_header + margin));
}

// The log gives up what it keeps for followers behind the newest snapshot, and another one is due.
void leader::make_room() {
  const purge_now all{own_id(), options_.node->board->read(&metrics::snapshot)};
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
  refuse_held(why);
}

void leader::on_machine_state(const machine_state& m) {
  note_work();
  state_missing_ = m.missing;
  relief_.begin_anew(now());
  if (state_missing_) refuse_held(raft_errc::busy), make_way();
  watch();
}

// Whether the machine is stalled. The followers then need an entry to show that theirs are not.
bool leader::watch_machine() {
  // The next leader would take as long for it.
  const auto longest_evaluation =
      std::chrono::seconds(10) + 2 * options_.node->config.longest_command;
  if (evaluations_.frozen && now() < evaluations_.began + longest_evaluation) return false;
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
    TROUPE_EVENT(warn) << "node " << own_id()
                       << (stalled ? ": the state machine makes no progress, unlike that of node "
                                   : ": the disk is far slower than that of node ")
                       << to;
  if (to) return begin_handover({to, now() + timing().election_timeout_max, false, {}});
  relief_.on_all_declined(now());
}

}  // namespace troupe
