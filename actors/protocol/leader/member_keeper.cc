#include "actors/protocol/leader/member_keeper.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "proto/check.h"
#include "proto/trace.h"

namespace troupe {

member_keeper::member_keeper(leader_part part, const core::log_view& log,
                             const core::version_offers& offers, leader_calls leader)
    : leader_part(std::move(part)), log_(log), offers_(offers), leader_(std::move(leader)) {
  for (const auto& [id, incarnation] : options_.voted)
    directories_.on_incarnation(options_.members, id, incarnation);
  directories_.on_incarnation(options_.members, node().id, options_.incarnation);
  directories_.on_start(options_.members, node().id, options_.started);
}

// It names the data directories of the nodes that voted, if the cluster does not know them. So
// before anything else is committed, none of these nodes can come back empty and vote again. It
// also has the addresses of members that were found elsewhere, the founding id, and a cluster
// version of at least `oldest_peer`.
bool member_keeper::write_first_entry() {
  if (directories_.knows_incarnations())
    tend();
  else if (options_.moved)
    write(options_.members);
  else if ((lacks_founding() && choose_founding()) || may_raise_version())
    append(options_.members);
  else
    return false;
  return true;
}

// Registers new data directories, takes the next step of a change, finishes one that an earlier
// leader began, and steps down when this node may not lead any more.
void member_keeper::tend() {
  announce_founding();
  register_incarnations();
  step_change();
  if (change_ || !protocol_.settled() || leader_.transfer()) return;
  if (change_.leave_joint()) {
    start_change();
  } else if (!protocol_.members().is_voter(node().id)) {
    leader_.step_down();
  } else {
    if (!protocol_.members().may_lead(node().id)) leader_.make_way();
    if (leader_.transfer()) return;
    register_starts();
    if (space_.is_full()) return;
    if ((lacks_founding() && choose_founding()) || may_raise_version()) append(protocol_.members());
  }
}

// -- changes --------------------------------------------------------------------------------------

void member_keeper::on_order(const change_members& order, membership_change::activity leader,
                             instant deadline, const admin_answer& answer) {
  if (change_.on_order(order, leader, deadline, answer)) start_change();
}

void member_keeper::on_abort(membership_change::activity leader, const admin_answer& answer) {
  if (change_.on_abort(leader, answer)) start_change();
}

bool member_keeper::undo_joint() {
  if (!change_.undo_joint()) return false;
  start_change();
  return true;
}

void member_keeper::on_time() {
  if (change_.on_time(now())) tend();
}

void member_keeper::start_change() {
  demand_answers();
  step_change();
  watch_();
}

// During a transfer of the leadership nothing more is written: the successor has the whole log.
void member_keeper::step_change() {
  if (!change_ || leader_.transfer()) return;
  const auto next = change_.next_step(now());
  if (!next) return;
  write(*next);
  TROUPE_EVENT(info) << "membership at " << protocol_.members_at() << ": " << *next;
}

void member_keeper::write(const core::membership& wanted) {
  append(core::with_founder(protocol_.members(), wanted, node().clock(now())));
}

void member_keeper::append(core::membership next, cluster_version at_least) {
  next.set_version(std::max(at_least, next_version()));
  if (next.version() > protocol_.members().version())
    TROUPE_EVENT(info) << "node " << node().id << " raises the cluster version to "
                       << cluster_version_number(next.version());
  next.set_founding(choose_founding());
  leader_.seal_commands();
  // A copy from the time when this node was alone would serve alone, so growth counts as a start.
  if (protocol_.members().nodes().size() == 1 && next.nodes().size() > 1)
    directories_.on_start(protocol_.members(), node().id, protocol_.last().last);
  const auto at = leader_.append(next);
  TROUPE_CHECK(protocol_.members_at() == at, "a membership is effective when it is appended");
  directories_.on_membership(next);
  change_.on_written(at);
}

// -- data directories and addresses ---------------------------------------------------------------

void member_keeper::on_answer(node_id from, uint64_t incarnation) {
  directories_.set_replaced(from, false);
  directories_.on_incarnation(protocol_.members(), from, incarnation);
}

void member_keeper::on_report(const acked& m, const acked::follower_report& report) {
  // In an idle cluster, a node that has started needs an entry that it can write.
  if (directories_.on_start(protocol_.members(), m.from, report.started) &&
      protocol_.last().last <= report.started)
    leader_.tell_time();
  if (!lacks_founding()) return;
  // An entry of this leader proves that the follower's log is of this cluster.
  const bool has_own_entry = m.durable.leader == options_.elected.leader ||
                             protocol_.durable(m.from).index >= protocol_.first_own();
  if (has_own_entry) founding_.on_report(m.from, report.founding);
}

void member_keeper::register_incarnations() {
  if (!directories_.knows_incarnations() || leader_.transfer().is_closed()) return;
  const bool is_first = protocol_.members_at() == options_.membership_at;
  if (!protocol_.settled() && !is_first) return;
  TROUPE_EVENT(info) << "node " << node().id << " registers the data directories of node "
                     << absl::StrJoin(directories_.unregistered(), ", node ",
                                      absl::StreamFormatter());
  write(directories_.take_incarnations(protocol_.members()));
}

// A sole member has nobody who could refuse its copy.
void member_keeper::register_starts() {
  if (!directories_.has_news() || protocol_.members().nodes().size() == 1 || space_.is_full())
    return;
  const auto held = [this](node_id id) {
    const auto index = std::min(protocol_.durable(id).index, protocol_.committed());
    return log_id{log_.leader_at(index).value_or(leader_id{}), index};
  };
  if (const auto next = directories_.take_starts(protocol_.members(), held)) write(*next);
}

void member_keeper::correct_own_address() {
  if (address_.has_moved(protocol_.members(), followers_) && !change_ && !leader_.transfer() &&
      protocol_.settled())
    write(address_.corrected(protocol_.members()));
}

// -- the founding id ------------------------------------------------------------------------------

// 0 while the leader can choose none yet. A choice is final.
core::founding_id member_keeper::choose_founding() {
  return founding_.choose(protocol_.members(), protocol_.members_at().index);
}

// An id that is not committed may be replaced by another leader's, so no node may rely on it.
void member_keeper::announce_founding() {
  if (is_founding_committed_ || lacks_founding() || !protocol_.settled()) return;
  is_founding_committed_ = true;
  const auto id = protocol_.members().founding();
  self_->send(options_.server, founding_committed{id});
  followers_.announce_founding(id);
}

// -- the cluster version --------------------------------------------------------------------------

// Every membership carries it, so a rise often needs no entry of its own.
cluster_version member_keeper::next_version() const {
  const auto& members = protocol_.members();
  if (members.version() >= node().versions.cluster) return members.version();
  auto automatic = offers_.automatic_cluster_version(members, now());
  if (const auto& hosts = node().policy->pulses)
    automatic = std::min(automatic, offers_.is_new() ? hosts->version_for_new_group()
                                                     : hosts->version_for_others(members));
  return std::max({members.version(), automatic, cluster_version::oldest_peer});
}

void member_keeper::raise_version() {
  const auto common = offers_.common_cluster_version(protocol_.members(), now());
  if (common > protocol_.members().version()) append(protocol_.members(), common);
}

// A learner that has the entries before the rise may seem caught up, but exits at the next one.
std::string member_keeper::objection_to(node_id id) const {
  const auto version = protocol_.members().version();
  if (offers_.supported_by(id).value_or(version) < version)
    return absl::StrCat("does not support cluster version ", cluster_version_number(version));
  return leader_.objection_to(id);
}

}  // namespace troupe
