#include "actors/hosts/group_admin.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/hosts/move_rules.h"
#include "actors/hosts/routing.h"
#include "actors/protocol/messages/membership_proto.h"
#include "actors/protocol/messages/patience.h"
#include "actors/protocol/server/peer_table.h"
#include "storage/engine_check.h"
#include "storage/groups/group_storage.h"
#include "storage/try.h"

namespace troupe {
namespace {

// The record of the group that exists, or of the next one with this name. Hosts that create the
// same group at the same time choose the same.
absl::StatusOr<proto::Group> group_to_create(const std::optional<proto::Group>& before,
                                             const std::string& name, const std::string& kind,
                                             const host_addresses& on) {
  if (!before || before->state() == proto::Group::REMOVED) {
    proto::Group group;
    group.set_name(name);
    group.set_kind(kind);
    group.set_generation(before ? before->generation() + 1 : 1);
    group.set_previous_origin(before ? origin_of(*before) : 0);
    *group.mutable_first() = to_proto(core::membership::of_majority(on));
    return group;
  }
  if (before->kind() != kind)
    return absl::AlreadyExistsError(absl::StrCat(name, " is of the kind '", before->kind(), "'"));
  if (before->state() == proto::Group::LIVE) return *before;
  return absl::UnavailableError(absl::StrCat(
      name, " exists, but no host that answers has a replica; if all are lost, remove the group"));
}

// A creator deletes the replicas that have missed the end of an earlier generation. But the record
// of that end must not be of another cluster, and without a quorum nothing shows which is the right
// one.
absl::Status check_end_is_own(const proto::Group& next, const host_survey& found) {
  for (const auto host : found.earlier_than(next.generation())) {
    if (found.at(host)->group().state() != proto::Group::LIVE) continue;
    for (const auto& [other, ignored] : found.replies)
      if (found.at(other) != nullptr && !found.foreign.contains(other) &&
          found.are_estranged(host, other))
        return absl::UnavailableError(absl::StrCat(
            "hosts ", host.value, " and ", other.value, " have records of ", next.name(),
            " from two clusters that were set up with the same addresses; stop the outdated host"));
  }
  return absl::OkStatus();
}

}  // namespace

group_admin::group_admin(caller call, host_addresses known, duration timeout,
                         std::shared_ptr<detail::admin_threads> threads,
                         std::function<bool()> is_cancelled)
    : call_(std::move(call)),
      threads_(std::move(threads)),
      is_cancelled_(std::move(is_cancelled)),
      known_(std::move(known)),
      deadline_(begun_ + bounded(timeout)) {}

// -- single hosts ---------------------------------------------------------------------------------

// False after the deadline.
bool group_admin::pause() const {
  threads_->block_for(std::chrono::milliseconds(10));
  return threads_->now() < deadline_ && !(is_cancelled_ && is_cancelled_());
}

duration group_admin::patience() const {
  return std::max<duration>(deadline_ - threads_->now(), std::chrono::milliseconds(100));
}

// A host that hangs must not take all of the time.
admin_reply group_admin::ask(node_id host, const proto::HostRequest& request) {
  const bool is_quick = request.has_list() && !request.list().empty();
  const auto wait =
      is_quick ? std::min<duration>(patience(), std::chrono::seconds(1)) : patience() / 2;
  const auto address = known_.find(host);
  auto reply = address == known_.end()
                   ? admin_reply{raft_errc::not_allowed, {}, {}, "it was forgotten"}
                   : call_(host, address->second, to_admin_request(request, wait));
  if (reply.code == raft_errc::none) return reply;
  if (address != known_.end() && address->second == unknown_address(host))
    reply.why = "its address is not known; start it, or `ctl forget-host` it";
  last_failure_ = failure_at(host, reply);
  return reply;
}

// kUnavailable: it may work another time.
absl::Status group_admin::order_once(node_id host, const proto::HostRequest& request) {
  const auto answer = ask(host, request);
  if (answer.code == raft_errc::none) return absl::OkStatus();
  return may_retry(answer.code) ? absl::UnavailableError(last_failure_)
                                : absl::FailedPreconditionError(last_failure_);
}

absl::Status group_admin::order(node_id host, const proto::HostRequest& request) {
  for (;;)
    if (auto status = order_once(host, request); !absl::IsUnavailable(status) || !pause())
      return status;
}

// The hosts of the group become known.
void group_admin::look_at(node_id host, const std::string& name, host_survey& found) {
  proto::HostRequest request;
  request.set_list(name);
  const auto answer = ask(host, request);
  proto::HostReply reply;
  if (answer.code != raft_errc::none || !reply.ParseFromString(answer.bytes)) return;
  for (const auto& other : reply.hosts()) heard_of_[node_id(other.id())] = other.address();
  for (const auto& met : reply.met())
    if (const node_id id(met.id()); met.incarnation() == 0 && !named_.contains(id))
      forgotten_.insert(id);
  for (const auto& r : reply.replicas()) know(r.members().nodes());
  found.replies[host] = std::move(reply);
}

// A host that has moved may still be at its old address in a group.
void group_admin::know(const node_list& hosts) {
  for (const auto& host : hosts)
    if (const node_id id(host.id()); !forgotten_.contains(id))
      known_.emplace(id, heard_of_.contains(id) ? heard_of_[id] : host.address());
}

void group_admin::name_host(node_id host, const std::string& address) {
  known_[host] = address;
  named_.insert(host);
  forgotten_.erase(host);
}

host_survey group_admin::look_for(const std::string& name) {
  host_survey found;
  for (std::set<node_id> asked; asked.size() < known_.size();)
    for (const auto& [host, address] : host_addresses(known_))
      if (asked.insert(host).second) look_at(host, name, found);
  std::erase_if(known_, [&](const auto& host) {
    return forgotten_.contains(host.first) && !found.has_answered(host.first);
  });
  found.find_foreign(found);
  return found;
}

absl::StatusOr<host_survey> group_admin::look_for_all() {
  auto all = look_for("");
  if (all.replies.empty()) return absl::UnavailableError("no host answers; " + last_failure_);
  return all;
}

absl::Status group_admin::forget(node_id host) {
  forgotten_.insert(host);
  known_.erase(host);
  return remember(host, 0);  // as in proto::KnownHost
}

absl::Status group_admin::remember(node_id host, uint64_t incarnation) {
  proto::HostRequest request;
  request.mutable_remember()->set_id(host.value);
  request.mutable_remember()->set_incarnation(incarnation);
  for (const auto& [other, reply] : look_for("").replies)
    if (other != host) TROUPE_TRY(order(other, request));
  return absl::OkStatus();
}

// -- creating -------------------------------------------------------------------------------------

absl::Status group_admin::create(const std::string& name, const std::string& kind,
                                 const host_addresses& on) {
  TROUPE_TRY(storage::check_group_name(name));
  if (const auto end = absl::StrCat(".", storage::before_recovery_dir); name.ends_with(end))
    return absl::InvalidArgumentError("`ctl recover` needs the names that end in " + end);
  if (on.empty()) return absl::InvalidArgumentError("a group needs at least one host");
  for (const auto& [host, address] : on) name_host(host, address);
  for (;;) {
    auto status = try_to_create(name, kind, on, look_for(name));
    if (!absl::IsUnavailable(status) || !pause()) return status;
  }
}

absl::Status group_admin::try_to_create(const std::string& name, const std::string& kind,
                                        const host_addresses& on, host_survey found) {
  // Hosts that have just started meet within a pulse. From then on, one of them may fail.
  if (!found.have_met() && threads_->now() < begun_ + std::chrono::seconds(1) &&
      patience() > std::chrono::seconds(1))
    return absl::UnavailableError("the hosts have just started");
  auto witnesses = found.witnesses(known_);
  if (!found.is_majority_of_cluster(witnesses)) witnesses.clear();
  // A silent host may be the only one that has the group, or the record of its last generation.
  if (found.replies.size() < known_.size() && witnesses.empty() && found.bootstrapped() == nullptr)
    return absl::UnavailableError(absl::StrCat(
        last_failure_, "; it may have a group of this name: start it, or `ctl forget-host` it"));
  TROUPE_TRY_LET(const auto group, group_to_create(found.newest(), name, kind, on));
  if (keeps_losses_ && found.newest().value_or(group).state() == proto::Group::REMOVED)
    return absl::DataLossError(absl::StrCat(name,
                                            " was removed, so its data is lost; restore its "
                                            "backup, or let `ctl create-group` make an empty one"));
  TROUPE_TRY(check_end_is_own(group, found));
  // A founder would take a replica that missed the removal for a sign that its group exists.
  for (const auto host : found.earlier_than(group.generation())) {
    TROUPE_TRY(order_once(host, order_to_stop(found.at(host)->group(), proto::Group::REMOVED)));
    found.replies.at(host).clear_replicas();
  }
  const bool existed = found.bootstrapped() != nullptr;
  if (found.newest().value_or(proto::Group()).generation() < group.generation())
    TROUPE_TRY(reserve_name(group, found));
  TROUPE_TRY(start_founders(group, found, witnesses));
  auto taken = take_name(group, found);
  return existed ? absl::OkStatus() : taken;
}

// All creators ask in the order of the ids, so one of them gets every reservation.
absl::Status group_admin::reserve_name(const proto::Group& group, const host_survey& found) {
  proto::HostRequest request;
  *request.mutable_reserve() = group;
  for (const auto host : found.cluster())
    if (found.has_answered(host)) TROUPE_TRY(order_once(host, request));
  return absl::OkStatus();
}

absl::Status group_admin::start_founders(const proto::Group& group, host_survey& found,
                                         const std::set<node_id>& witnesses) {
  const auto first = from_proto(group.first()).value_or(core::membership());
  const bool exists = found.bootstrapped() != nullptr;
  const bool may_go_without =
      first.satisfied(core::quorum_kind::read, [&](node_id id) { return witnesses.contains(id); });
  proto::HostRequest request;
  *request.mutable_start() = group;
  for (const auto founder : first.voters()) {
    if (found.has_answered(founder)) continue;
    if (may_go_without)
      request.add_absent(founder.value);
    else if (!exists)
      return absl::UnavailableError(
          absl::StrCat(last_failure_, "; a majority of the group's hosts must answer"));
  }
  // The first phase decides between rival creators, host by host. Each host goes on to make its
  // files, which takes most of the time, and the second phase waits for that.
  if (!exists) {
    request.set_answer_early(true);
    TROUPE_TRY(order_founders(request, first, found));
    request.set_answer_early(false);
  }
  return order_founders(request, first, found);
}

absl::Status group_admin::order_founders(const proto::HostRequest& request,
                                         const core::membership& first, host_survey& found) {
  // It may change between the phases, since a refusal updates the survey.
  const bool exists = found.bootstrapped() != nullptr;
  const auto members = exists ? members_in(*found.bootstrapped()) : first;
  const auto has_left = [&](node_id host) {
    const auto* r = found.at(host);
    return r != nullptr && r->group().state() != proto::Group::LIVE && !r->group().is_name_only();
  };
  for (const auto founder : first.voters()) {
    if (!found.has_answered(founder) || !members.contains(founder) || has_left(founder) ||
        found.foreign.contains(founder))
      continue;
    // An only founder that has lost its disk would bootstrap a second group.
    if (exists && first.voters().size() == 1 && found.at(founder) == nullptr) continue;
    // A replica that cannot start again fails alone: the group exists without it.
    const bool had_failed = found.at(founder) != nullptr && !found.at(founder)->failure().empty();
    auto started = order_once(founder, request);
    if (started.ok() || (exists && (had_failed || absl::IsUnavailable(started)))) continue;
    // An operator may have moved the replica away since the survey.
    look_at(founder, request.start().name(), found);
    if (!has_left(founder)) return started;
  }
  return absl::OkStatus();
}

// After the founders have accepted the group, so that a wrong kind takes no name.
absl::Status group_admin::take_name(const proto::Group& group, const host_survey& found) {
  const auto first = from_proto(group.first()).value_or(core::membership());
  const auto cluster = found.cluster();
  proto::HostRequest request;
  *request.mutable_note() = group;
  std::set<node_id> knowing;
  for (const auto& [host, reply] : found.replies) {
    const bool needs_note =
        cluster.contains(host) && found.at(host) == nullptr && !first.contains(host);
    if (!needs_note || order_once(host, request).ok()) knowing.insert(host);
  }
  if (cluster.empty() || found.is_majority_of_cluster(knowing)) return absl::OkStatus();
  return absl::UnavailableError(
      absl::StrCat("no majority of `cluster` has recorded the name; ", last_failure_));
}

// -- removing -------------------------------------------------------------------------------------

// As when a recovered copy runs with the `cluster` of its original. A removal would delete both.
absl::Status group_admin::check_unambiguous(const std::string& name, const host_survey& found) {
  if (found.count_quorums() <= 1) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("the hosts run two unrelated groups named ", name,
                   "; remove the replicas of one, or give a copy its own `cluster`"));
}

// A host that does not answer may have a replica, so it is waited for last. One that refuses does
// not keep the others from freeing their space.
absl::Status group_admin::remove(const std::string& name, uint64_t max_generation) {
  TROUPE_TRY(storage::check_group_name(name));
  const auto found = look_for(name);
  auto group = found.newest();
  if (!group && found.replies.size() < known_.size()) return absl::UnavailableError(last_failure_);
  if (!group) return absl::NotFoundError(absl::StrCat("there is no group ", name));
  if (group->generation() > max_generation) return absl::OkStatus();
  TROUPE_TRY(check_unambiguous(name, found));
  know(group->hosts());
  group->clear_hosts();
  for (const auto& [host, address] : known_)
    to_proto(host, core::member{address}, group->add_hosts());
  const auto request = order_to_stop(*group, proto::Group::REMOVED);
  absl::Status status;
  for (const bool answered : {true, false})
    for (const auto& [host, address] : known_)
      if (found.has_answered(host) == answered) status.Update(order(host, request));
  return status;
}

// -- moving ---------------------------------------------------------------------------------------

absl::StatusOr<std::pair<node_id, replica_info>> group_admin::find_leader(const std::string& name) {
  do {
    const auto found = look_for(name);
    const auto group = found.newest();
    if (group ? group->state() == proto::Group::REMOVED : found.replies.size() == known_.size())
      return absl::NotFoundError(absl::StrCat("there is no group ", name));
    if (const auto leader = found.leader()) return std::pair(leader, *found.at(leader));
    // The founders wait for each other, and one may have died since the group was created.
    if (!found.waiting_founders().voters().empty())
      try_to_create(name, group->kind(), {}, found).IgnoreError();
  } while (pause());
  return absl::UnavailableError(absl::StrCat(
      name, " has no leader", last_failure_.empty() ? "" : " that answers; ", last_failure_));
}

// A host that has just started needs a moment to make itself known.
absl::Status group_admin::find_host(node_id host, const std::string& name) {
  if (!host || known_.contains(host)) return absl::OkStatus();
  const auto until = threads_->now() + std::chrono::seconds(3);
  while (!heard_of_.contains(host) && threads_->now() < until && pause()) look_for(name);
  if (!heard_of_.contains(host))
    return absl::InvalidArgumentError(absl::StrCat("host ", host.value, " is not known"));
  name_host(host, heard_of_[host]);
  return absl::OkStatus();
}

absl::Status group_admin::start_replica(node_id host, const replica_info& leader) {
  const auto& name = leader.group().name();
  host_survey found;
  look_at(host, name, found);
  TROUPE_TRY_LET(const auto join, order_to_join(leader, host, found.at(host)));
  return order(host, join);
}

// Returns what the leader lists when the members are changed.
absl::StatusOr<replica_info> group_admin::change(const std::string& name, node_id from,
                                                 node_id to) {
  do {
    TROUPE_TRY_LET(const auto found, find_leader(name));
    const auto& [host, leader] = found;
    TROUPE_TRY(check_target_is_free(leader, from, to));
    if (to) TROUPE_TRY(start_replica(to, leader));
    auto next = next_members_step(leader, from, to, to ? known_[to] : "");
    if (next.is_done) return leader;
    if (!next.order) continue;
    const auto reply = call_(host, known_.at(host), *std::move(next.order));
    if (reply.code != raft_errc::none) last_failure_ = failure_at(host, reply);
    if (!may_retry(reply.code)) return absl::FailedPreconditionError(last_failure_);
  } while (pause());
  return absl::UnavailableError(
      absl::StrCat("the members were not changed in time; ", last_failure_));
}

// Checks the move, and returns what the leader lists.
absl::StatusOr<replica_info> group_admin::prepare_move(const std::string& name, node_id from,
                                                       node_id to, const std::string& address) {
  TROUPE_TRY(storage::check_group_name(name));
  if (from == to)
    return absl::InvalidArgumentError(
        "the source and the target of a move must be different hosts");
  if (to && !address.empty()) name_host(to, address);
  TROUPE_TRY_LET(const auto leader, find_leader(name));
  for (const auto host : {is_gone(from) ? node_id() : from, to}) TROUPE_TRY(find_host(host, name));
  const auto members = members_in(leader.second);
  if (from && to && !members.contains(from) && !members.is_voter(to))
    return absl::FailedPreconditionError(
        absl::StrCat("host ", from.value, " has no replica of ", name));
  return leader.second;
}

absl::Status group_admin::move(const std::string& name, node_id from, node_id to,
                               std::string address) {
  TROUPE_TRY(prepare_move(name, from, to, address).status());
  TROUPE_TRY_LET(const auto leader, change(name, from, to));
  if (!from || is_gone(from)) return absl::OkStatus();
  // That host may be gone for good.
  deadline_ = std::min(deadline_, threads_->now() + std::chrono::seconds(10));
  auto deleted = order(from, order_to_delete_source(leader));
  if (deleted.ok()) return deleted;
  return absl::Status(deleted.code(),
                      absl::StrCat("the members are changed, but the old replica is not "
                                   "deleted yet; ",
                                   deleted.message()));
}

}  // namespace troupe
