#include "actors/hosts/group_wishes.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "actors/core/backoff.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/move_rules.h"
#include "storage/try.h"

namespace troupe {
namespace {

proto::ClusterMap::Group wish_for(const proto::Group& group, const std::set<node_id>& voters = {}) {
  proto::ClusterMap::Group wish;
  wish.set_name(group.name());
  wish.set_kind(group.kind());
  wish.set_generation(group.generation());
  wish.set_voters(voters.size());
  for (const auto id : voters) wish.add_wished(id.value);
  return wish;
}

bool has_files(const replica_info* r) { return r != nullptr && !r->group().erased(); }

}  // namespace

bool group_wishes::ask_if_planner_takes_wishes() {
  if (!are_hosts_managed_) return false;
  hosts_ = admin_.look_for(system_group);
  return hosts_.bootstrapped() != nullptr;
}

absl::Status group_wishes::check_target(node_id host, const std::string& kind) const {
  const auto refuse = [host](const auto&... why) {
    return absl::FailedPreconditionError(absl::StrCat("host ", host.value, why...));
  };
  if (!hosts_.has_answered(host)) return absl::OkStatus();
  const auto& reply = hosts_.replies.at(host);
  if (is_drained(reply.announcement().cluster_map(), host)) return refuse(" is drained");
  if (!has_kind(reply, kind)) return refuse(": there is no kind '", kind.substr(0, 200), "'");
  return absl::OkStatus();
}

absl::Status group_wishes::record(const proto::ClusterMap::Group& wish) {
  proto::HostRequest request;
  *request.mutable_wish() = wish;
  for (;;) {
    TROUPE_TRY_LET(const auto leader, admin_.find_leader(system_group));
    auto status = admin_.order_once(leader.first, request);
    if (!absl::IsUnavailable(status) || !admin_.pause()) return status;
  }
}

absl::Status group_wishes::await(const std::string& name,
                                 const std::function<bool(const host_survey&)>& is_done) {
  core::backoff pause(std::chrono::milliseconds(10), std::chrono::milliseconds(100));
  do {
    admin_.threads_->block_for(pause.next());
    admin_.last_failure_ = "`ctl hosts` shows what it waits for";
    if (is_done(admin_.look_for(name))) return absl::OkStatus();
  } while (admin_.pause());
  return absl::UnavailableError("the planner has not finished yet; " + admin_.last_failure_);
}

// For a group that exists, group_admin only starts its failed founders again.
absl::Status group_wishes::create(const std::string& name, const std::string& kind,
                                  const host_addresses& on) {
  if (!ask_if_planner_takes_wishes()) return admin_.create(name, kind, on);
  const auto before = admin_.look_for(name).newest();
  if (before && before->state() != proto::Group::REMOVED) return admin_.create(name, kind, on);
  std::set<node_id> founders;
  for (const auto& [host, address] : on) {
    if (!admin_.known().contains(host))
      return absl::InvalidArgumentError(absl::StrCat("host ", host.value, " has not joined"));
    TROUPE_TRY(check_target(host, kind));
    founders.insert(host);
  }
  auto wish = wish_for({}, founders);
  wish.set_name(name);
  wish.set_kind(kind);
  TROUPE_TRY(record(wish));
  TROUPE_TRY(await(name, [&](const host_survey& now) {
    if (now.bootstrapped() != nullptr) wish = wish_for(now.bootstrapped()->group());
    return wish.generation() != 0;
  }));
  // This ends the wish at once. Otherwise it would bring back a group that a program removes now.
  return record(wish);
}

// The system group is removed when it has lost its majority, and can then record nothing.
absl::Status group_wishes::remove(const std::string& name) {
  if (name == system_group || !ask_if_planner_takes_wishes()) return admin_.remove(name);
  const auto found = admin_.look_for(name);
  TROUPE_TRY(group_admin::check_unambiguous(name, found));
  auto wish = wish_for(found.newest().value_or(proto::Group()));
  wish.set_name(name);
  wish.set_is_removed(true);
  TROUPE_TRY(record(wish));
  if (wish.generation() == 0) return absl::NotFoundError("there is no group " + name);
  return await(name, [&](const host_survey& now) {
    return std::ranges::all_of(admin_.known(), [&](const auto& host) {
      const auto* r = now.at(host.first);
      if (r == nullptr) return now.has_answered(host.first);
      return r->group().generation() > wish.generation() ||
             (r->group().state() == proto::Group::REMOVED && !has_files(r));
    });
  });
}

absl::Status group_wishes::move(const std::string& name, node_id from, node_id to,
                                const std::string& address, pin pins) {
  if (!ask_if_planner_takes_wishes()) return admin_.move(name, from, to, address);
  TROUPE_TRY_LET(const auto leader, admin_.prepare_move(name, from, to, address));
  TROUPE_TRY(check_target_is_free(leader, from, to));
  const auto members = members_in(leader);
  auto voters = members.configs().back().voters();
  // Deleting a replica that has no vote, as one of another group, changes no placement.
  if (voters.erase(from) == 0 && !to) return admin_.move(name, from, to, address);
  if (to) voters.insert(to);
  if (voters.empty()) return absl::FailedPreconditionError("no voters left");
  TROUPE_TRY(check_target(to, leader.group().kind()));
  host_survey target;
  if (to) admin_.look_at(to, name, target);
  TROUPE_TRY(order_to_join(leader, to, target.at(to)).status());
  auto wish = wish_for(leader.group(), voters);
  wish.set_is_pinned(pins == pin::yes && to);
  TROUPE_TRY(record(wish));
  return await(name, [&](const host_survey& now) {
    const auto* led = now.at(now.leader());
    if (led == nullptr || !led->members_committed()) return false;
    const auto reached = members_in(*led);
    // The planner may have given that host a new replica since.
    const bool has_left = reached.contains(from)
                              ? reached.incarnation_of(from) != members.incarnation_of(from)
                              : !has_files(now.at(from));
    return !reached.joint() && has_left && (!to || reached.is_voter(to));
  });
}

absl::Status group_wishes::unpin(const std::string& name) {
  if (!ask_if_planner_takes_wishes())
    return absl::FailedPreconditionError("only managed hosts pin groups");
  TROUPE_TRY_LET(const auto leader, admin_.find_leader(name));
  return record(wish_for(leader.second.group()));
}

}  // namespace troupe
