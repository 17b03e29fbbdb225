#include "actors/protocol/server/digest_checker.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/core/digests.h"
#include "proto/trace.h"

namespace troupe {

void digest_checker::begin(const digested& own) {
  at_ = own.at;
  digests_ = {{node_.id, own.digest}};
  reported_as_diverged_.clear();
  awaited_.clear();
  for (const auto& [id, member] : members().nodes())
    if (id != node_.id) awaited_.insert(id);
  backoff_.reset();
  ask();
}

void digest_checker::on_tick(const tick& t) {
  if (next_ask_.on_tick(self_, t)) ask();
}

void digest_checker::ask() {
  std::erase_if(awaited_, [this](node_id id) { return !members().contains(id); });
  if (awaited_.empty()) return;
  for (const auto id : awaited_)
    if (const auto peer = peers_.find(id))
      ask_peer(peer, status_request{}, [this, id](const status& s) { on_status(id, s); });
  next_ask_.set(self_, now() + backoff_.next());
}

// The id and the data directory are checked first, because a node of another cluster may be at a
// member's address, and its digest must not count.
void digest_checker::on_status(node_id from, const status& s) {
  if (s.id != from || !members().admits(from, s.incarnation)) return;
  if (s.machine.owes_digest(at_, s.applied) || awaited_.erase(from) == 0) return;
  const auto& check = s.machine.check;
  if (check.at == at_ && check.digest) digests_.emplace(from, *check.digest);
  compare_digests();
}

void digest_checker::compare_digests() {
  const auto verdict = core::compare(digests_, members().voters());
  if (verdict.disputed || !verdict.majority.empty())
    node_.board->post([&](metrics& m) { m.machine.disputed = verdict.disputed; });
  if (verdict.disputed && awaited_.empty())
    TROUPE_EVENT(error) << "the members' states differ at entry " << at_
                        << ", and none has a majority";
  if (verdict.majority.size() == members().nodes().size()) on_equal_();
  for (const auto id : verdict.minority) {
    if (!reported_as_diverged_.insert(id).second) continue;
    auto why = absl::StrCat("node ", id.value, " has diverged: its state at entry ", at_.value,
                            " differs from that of nodes ",
                            absl::StrJoin(verdict.majority, ", ", absl::StreamFormatter()),
                            "; `ctl rebuild ", id.value, "` replaces it");
    if (id == node_.id)
      self_->send(machine_, diverged{at_, std::move(why)});
    else
      TROUPE_EVENT(warn) << why;
  }
}

}  // namespace troupe
