#include "testing/simulator/cluster/replica.h"

#include <algorithm>

#include "actors/protocol/leader/leader.h"
#include "actors/protocol/server/server.h"
#include "testing/simulator/cluster/inside.h"

namespace troupe::sim {

replica::replica(node_id id, group& of, std::weak_ptr<watched_storage> log, finder others)
    : id_(id), group_(of), log_(std::move(log)), others_(std::move(others)) {}

replica::~replica() {
  if (const auto log = log_.lock()) log->detach();
  if (machine_) machine_->detach();
  judge_.on_crashed(id_);
}

std::shared_ptr<ledger> replica::make_machine(size_t state_size) {
  machine_ = std::make_shared<ledger>(
      [this](log_index index, uint64_t command, const entry& e) { on_applied(index, command, e); },
      [this](log_index last, const entry& e) {
        judge_.on_restored(id_, last, e.state);
        // Before the replica has started, the machine only loads the state that it kept itself,
        // which repairs nothing.
        if (handle_) judge_.on_state_mended(id_);
      },
      state_size);
  return machine_;
}

bool replica::has_exited() const { return handle_ && has_ended(handle_->server()); }

const server* replica::inner() const {
  return handle_ ? inside<server>(handle_->server()) : nullptr;
}

std::vector<caf::actor_id> replica::leaders() const {
  std::vector<caf::actor_id> actors;
  actors.reserve(leaders_.size());
  for (const auto& [actor, seen] : leaders_) actors.push_back(actor);
  return actors;
}

leader_actor replica::current_leader() const {
  const auto* s = inner();
  return s == nullptr ? leader_actor() : s->current_leader();
}

void replica::observe(caf::actor_id ran) {
  if (const auto l = leaders_.find(ran); l != leaders_.end()) return observe_leader(l->second);
  if (!handle_ || ran != handle_->server().id()) return;
  const auto* s = inner();
  if (s != nullptr && s->protocol() != nullptr) observe_server(*s);
}

void replica::observe_server(const server& s) {
  observe_election(s);
  const auto& acceptor = *s.protocol();
  const auto known = std::max(committed_, acceptor.log().purged().index);
  for (auto i = known.next(); i <= acceptor.committed(); i = i.next()) {
    note_last_words(i);
    if (auto* leader = others_(acceptor.saved().leader.node)) leader->note_last_words(i);
    judge_.on_follower_committed(id_, acceptor.saved(), i,
                                 acceptor.log().leader_at(i).value_or(leader_id()));
  }
  committed_ = acceptor.committed();
  known_ = std::max(known_, committed_);
  judge_.on_position(id_, {log_index(), committed_, acceptor.log().last_index()});
}

void replica::observe_election(const server& s) {
  const auto& actor = s.current_leader();
  if (!actor || actor.id() == newest_leader_) return;
  newest_leader_ = actor.id();
  const auto& elected = s.protocol()->saved();
  const auto& log = judge_.seen().disks.at(id_).log;
  leaders_.emplace(actor.id(), seen_leader{actor, elected, log, s.members(), {}});
  judge_.on_elected(id_, elected, log);
}

void replica::observe_leader(seen_leader& l) {
  const auto* leading = inside<leader>(l.actor);
  if (leading == nullptr) {
    if (has_ended(l.actor)) ended_ = std::move(leaders_.extract(l.actor.id()).mapped());
    return;
  }
  const auto& protocol = leading->protocol();
  for (auto i = l.committed.next(); i <= protocol.committed(); i = i.next()) {
    const batch* before = find_in(l.log, i);
    judge_.on_leader_committed(id_, l.elected, i, before ? before->leader() : l.elected.leader,
                               l.members);
  }
  l.committed = protocol.committed();
  l.members = protocol.members();
  known_ = std::max(known_, l.committed);
  judge_.on_position(id_, {log_index(), l.committed, protocol.last().last.index});
}

// Reports to the judge what an exited leader committed in its last step, up to `upto`. The actor
// cannot be inspected after that step, so those commits show only when a node later commits or
// applies the entries.
void replica::note_last_words(log_index upto) {
  if (!ended_) return;
  const auto& seen = judge_.seen();
  const auto known = std::max(ended_->committed, log_index(seen.committed.size()));
  for (auto i = known.next(); i <= upto; i = i.next()) {
    const batch* b = find_in(seen.disks.at(id_).log, i);
    if (b == nullptr) return;
    judge_.on_leader_committed(id_, ended_->elected, i, b->leader(), ended_->members);
    known_ = i;
  }
}

void replica::on_applied(log_index index, uint64_t command, const entry& e) {
  note_last_words(index);
  judge_.on_applied(id_, index, command, e.state);
  judge_.on_position(id_, {index, known_, std::max(index, known_)});
  group_.truth.on_applied(index, command, e);
}

}  // namespace troupe::sim
