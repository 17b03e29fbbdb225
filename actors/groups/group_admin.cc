#include "actors/groups/group_admin.h"

#include <algorithm>
#include <thread>

#include "absl/strings/str_cat.h"
#include "actors/groups/routing.h"
#include "actors/messages/membership_proto.h"
#include "actors/messages/patience.h"
#include "actors/messages/wire_vocabulary.h"
#include "storage/groups/group_storage.h"
#include "storage/try.h"

namespace troupe {
namespace {

using std::chrono::steady_clock;

bool may_retry(raft_errc code) {
  return code != raft_errc::invalid && code != raft_errc::not_allowed;
}

std::string failure_at(node_id host, const admin_reply& reply) {
  const bool unreachable = reply.code == raft_errc::not_leader && reply.why.empty();
  const auto code = to_string(unreachable ? raft_errc::unreachable : reply.code);
  return absl::StrCat("host ", host.value, ": ", reply.why.empty() ? std::string(code) : reply.why);
}

core::membership members_in(const proto::HostReply::Replica& r) {
  return from_proto(r.members()).value_or(core::membership());
}

// Of the records with the newest generation: that of its end, else a founder's, else any.
template <class Survey>
std::optional<proto::Group> newest_in(const Survey& found) {
  const auto rank = [](const proto::Group& g) {
    return std::tuple(g.generation(), g.state() == proto::Group::REMOVED, g.has_first());
  };
  std::optional<proto::Group> newest;
  for (const auto& [host, r] : found)
    if (r && (!newest || rank(r->group()) > rank(*newest))) newest = r->group();
  return newest;
}

template <class Survey>
bool is_bootstrapped(const Survey& found) {
  const auto newest = newest_in(found);
  return newest && newest->state() != proto::Group::REMOVED &&
         std::ranges::any_of(found, [&](const auto& host) {
           const auto& r = host.second;
           return r && r->group().generation() == newest->generation() &&
                  !r->members().nodes().empty();
         });
}

}  // namespace

group_admin::group_admin(caller call, host_addresses known, duration timeout)
    : call_(std::move(call)),
      known_(std::move(known)),
      deadline_(steady_clock::now() + bounded(timeout)) {}

// -- single hosts ---------------------------------------------------------------------------------

// False after the deadline.
bool group_admin::pause() const {
  std::this_thread::sleep_for(std::chrono::milliseconds(10));
  return steady_clock::now() < deadline_;
}

duration group_admin::patience() const {
  return std::max<duration>(deadline_ - steady_clock::now(), std::chrono::milliseconds(100));
}

// A host that hangs must not take all of the time.
admin_reply group_admin::ask(node_id host, const proto::HostRequest& request) {
  const auto wait =
      request.has_list() ? std::min<duration>(patience(), std::chrono::seconds(1)) : patience() / 2;
  auto reply = call_(host, known_.at(host), {{}, host_command{request.SerializeAsString()}, wait});
  if (reply.code != raft_errc::none) last_failure_ = failure_at(host, reply);
  return reply;
}

absl::Status group_admin::order(node_id host, const proto::HostRequest& request) {
  for (;;) {
    const auto code = ask(host, request).code;
    if (code == raft_errc::none) return absl::OkStatus();
    if (!may_retry(code)) return absl::FailedPreconditionError(last_failure_);
    if (!pause()) return absl::UnavailableError(last_failure_);
  }
}

absl::Status group_admin::stop(node_id host, proto::Group group, proto::Group::State why) {
  proto::HostRequest request;
  group.set_state(why);
  *request.mutable_stop() = std::move(group);
  return order(host, request);
}

// The hosts of the group become known.
void group_admin::look_at(node_id host, const std::string& name, survey& found) {
  proto::HostRequest request;
  request.set_list(name);
  const auto answer = ask(host, request);
  proto::HostReply reply;
  if (answer.code != raft_errc::none || !reply.ParseFromString(answer.bytes)) return;
  for (const auto& other : reply.hosts()) heard_of_[node_id(other.id())] = other.address();
  auto& has = found[host];
  if (reply.replicas().empty()) return;
  has = reply.replicas(0);
  know(has->members().nodes());
}

void group_admin::know(const node_list& hosts) {
  for (const auto& host : hosts) known_.emplace(node_id(host.id()), host.address());
}

// Asks each known host once.
group_admin::survey group_admin::look_for(const std::string& name) {
  survey found;
  for (std::set<node_id> asked; asked.size() < known_.size();)
    for (const auto& [host, address] : host_addresses(known_))
      if (asked.insert(host).second) look_at(host, name, found);
  return found;
}

// -- groups ---------------------------------------------------------------------------------------

// A silent host may be the only one that has the group, or the record of its last generation. Hosts
// that create the same group at the same time choose the same generation.
absl::Status group_admin::create(const std::string& name, const std::string& kind,
                                 const host_addresses& on) {
  TROUPE_TRY(storage::check_group_name(name));
  if (on.empty()) return absl::InvalidArgumentError("a group needs at least one host");
  for (const auto& [host, address] : on) known_[host] = address;
  auto found = look_for(name);
  for (; found.size() < known_.size() && !is_bootstrapped(found); found = look_for(name))
    if (!pause()) return absl::UnavailableError(last_failure_);
  const auto before = newest_in(found);
  proto::HostRequest request;
  auto& group = *request.mutable_start();
  if (before && before->state() != proto::Group::REMOVED) {
    if (before->kind() != kind)
      return absl::AlreadyExistsError(absl::StrCat(name, " is of the kind '", before->kind(), "'"));
    group = *before;
  } else {
    group.set_name(name), group.set_kind(kind);
    group.set_generation(before ? before->generation() + 1 : 1);
    *group.mutable_first() = to_proto(core::membership::of_majority(on));
  }
  // A founder would take a replica that missed the removal for a sign that its group exists.
  for (auto& [host, has] : found)
    if (has && has->group().generation() < group.generation())
      TROUPE_TRY(stop(host, std::exchange(has, std::nullopt)->group(), proto::Group::REMOVED));
  for (const auto& founder : group.first().nodes()) {
    const auto has = found.find(node_id(founder.id()));
    if (has == found.end() || (has->second && has->second->group().state() != proto::Group::LIVE))
      continue;
    // A replica that cannot start again fails alone: the group exists without it.
    auto started = order(has->first, request);
    const bool had_failed = has->second && !has->second->failure().empty();
    if (started.ok() || (had_failed && is_bootstrapped(found))) continue;
    // An operator may have moved the replica away since the survey.
    look_at(has->first, name, found);
    if (!has->second || has->second->group().state() != proto::Group::MOVED) return started;
  }
  return absl::OkStatus();
}

// A host that does not answer may have a replica, so it is waited for last.
absl::Status group_admin::remove(const std::string& name) {
  TROUPE_TRY(storage::check_group_name(name));
  const auto found = look_for(name);
  auto group = newest_in(found);
  if (!group && found.size() < known_.size()) return absl::UnavailableError(last_failure_);
  if (!group) return absl::NotFoundError(absl::StrCat("there is no group ", name));
  know(group->hosts());
  group->clear_hosts();
  for (const auto& [host, address] : known_)
    to_proto(host, core::member{address}, group->add_hosts());
  for (const bool answered : {true, false})
    for (const auto& [host, address] : known_)
      if (found.contains(host) == answered) TROUPE_TRY(stop(host, *group, proto::Group::REMOVED));
  return absl::OkStatus();
}

absl::StatusOr<std::pair<node_id, group_admin::replica>> group_admin::find_leader(
    const std::string& name) {
  do {
    const auto found = look_for(name);
    const auto group = newest_in(found);
    if (group ? group->state() == proto::Group::REMOVED : found.size() == known_.size())
      return absl::NotFoundError(absl::StrCat("there is no group ", name));
    std::pair<node_id, replica> leader;
    uint64_t term = 0;
    for (const auto& [host, r] : found) {
      if (!r || r->group().generation() != group->generation()) continue;
      term = std::max(term, r->term());
      if (r->leader() == host.value && r->term() == term) leader = {host, *r};
    }
    if (leader.first && leader.second.term() == term) return leader;
  } while (pause());
  return absl::UnavailableError(absl::StrCat(name, " has no leader"));
}

// A host that has just started needs a moment to make itself known.
absl::Status group_admin::find_host(node_id host, const std::string& name) {
  if (!host || known_.contains(host)) return absl::OkStatus();
  const auto until = steady_clock::now() + std::chrono::seconds(3);
  while (!heard_of_.contains(host) && steady_clock::now() < until && pause()) look_for(name);
  if (!heard_of_.contains(host))
    return absl::InvalidArgumentError(absl::StrCat("host ", host.value, " is not known"));
  known_[host] = heard_of_[host];
  return absl::OkStatus();
}

// Returns its commit index when a leader other than `from` has committed the goal.
absl::StatusOr<log_index> group_admin::change(const std::string& name, node_id from, node_id to) {
  using kind = core::member_change::kind;
  do {
    TROUPE_TRY_LET(const auto leader, find_leader(name));
    const auto members = members_in(leader.second);
    // Another move has taken `to`. To remove `from` as well would leave the group a voter short.
    if (members.contains(from) && members.is_voter(to) && !members.joint())
      return absl::FailedPreconditionError(
          absl::StrCat("host ", to.value, " already has a replica of ", name));
    change_members wanted;
    wanted.only_if.membership = wire::get(leader.second.members_at());
    if (to && !members.is_voter(to))
      wanted.changes.push_back({kind::add_voters, {{to, {known_.at(to)}}}, {}});
    if (members.contains(from)) wanted.changes.push_back({kind::remove_nodes, {{from, {}}}, {}});
    const bool settled = !members.joint() && leader.second.members_committed();
    if (settled && wanted.changes.empty() && leader.first != from)
      return log_index(leader.second.committed());
    if (!settled || wanted.changes.empty()) continue;
    admin_request request{{}, std::move(wanted), patience()};
    request.group = id_of_group(name);
    const auto reply = call_(leader.first, known_.at(leader.first), std::move(request));
    if (reply.code != raft_errc::none) last_failure_ = failure_at(leader.first, reply);
    if (!may_retry(reply.code)) return absl::FailedPreconditionError(last_failure_);
  } while (pause());
  return absl::UnavailableError(
      absl::StrCat("the members were not changed in time; ", last_failure_));
}

absl::Status group_admin::move(const std::string& name, node_id from, node_id to,
                               std::string address) {
  TROUPE_TRY(storage::check_group_name(name));
  if (from == to) return absl::InvalidArgumentError("a replica moves to another host");
  if (to && !address.empty()) known_[to] = std::move(address);
  TROUPE_TRY_LET(const auto leader, find_leader(name));
  for (const auto host : {from, to}) TROUPE_TRY(find_host(host, name));
  const auto members = members_in(leader.second);
  if (from && to && !members.contains(from) && !members.is_voter(to))
    return absl::FailedPreconditionError(
        absl::StrCat("host ", from.value, " has no replica of ", name));
  proto::HostRequest join;
  *join.mutable_start() = leader.second.group();
  join.mutable_start()->clear_first();
  if (to) TROUPE_TRY(order(to, join));
  TROUPE_TRY_LET(const auto changed, change(name, from, to));
  join.mutable_start()->set_moved_at(changed.value);
  // That host may be gone for good.
  deadline_ = std::min(deadline_, steady_clock::now() + std::chrono::seconds(10));
  auto deleted = from ? stop(from, join.start(), proto::Group::MOVED) : absl::OkStatus();
  if (deleted.ok()) return deleted;
  return absl::Status(deleted.code(),
                      absl::StrCat("the members are changed, but the old replica is not "
                                   "deleted yet; ",
                                   deleted.message()));
}

}  // namespace troupe
