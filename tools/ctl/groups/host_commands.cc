#include "tools/ctl/groups/host_commands.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/hosts/group_wishes.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/placement/planner.h"
#include "storage/try.h"
#include "tools/ctl/common/admin.h"
#include "tools/ctl/common/member_words.h"
#include "tools/ctl/groups/group_commands.h"
#include "tools/ctl/groups/managed_commands.h"

namespace troupe::tools {
namespace {

// Also those whose hosts are all down, and permanent ones that were removed.
std::vector<std::string> names_in_catalog(session& s, const host_survey& hosts) {
  proto::HostRequest request;
  request.set_catalog(true);
  const auto answer =
      s.node.ask<admin_reply>(to_admin_request(request, s.chosen.patience), s.chosen.patience);
  proto::HostReply reply;
  std::vector<std::string> names;
  if (answer && reply.ParseFromString(answer->bytes))
    for (const auto& r : reply.replicas())
      if (r.group().state() != proto::Group::REMOVED ||
          (hosts.has_answered(node_id(reply.id())) &&
           is_permanent(hosts.replies.at(node_id(reply.id())), r.group().kind())))
        names.push_back(r.group().name());
  return names;
}

// -- moving replicas ------------------------------------------------------------------------------

struct replica_move {
  node_id from, to;  // as for group_admin::move
};
// Nothing: the group stays as it is.
using move_plan = absl::StatusOr<std::optional<replica_move>>;
using move_planner = std::function<move_plan(const host_survey& group)>;

core::membership members_of_group(const host_survey& group) {
  const auto* best = group.leader() ? group.at(group.leader()) : group.bootstrapped();
  return best == nullptr ? group.waiting_founders() : members_in(*best);
}

// A replica that is no member any more is left of an interrupted move.
move_plan plan_move(const host_survey& group, node_id from,
                    const std::function<move_plan()>& plan) {
  if (members_of_group(group).contains(from)) return plan();
  if (group.at(from) != nullptr && group.leader()) return replica_move{from, {}};
  if (!members_of_group(group).voters().empty()) return std::nullopt;
  return absl::UnavailableError("no replica that answers knows its members");
}

std::string text_of_move(const replica_move& m) {
  if (!m.from) return absl::StrCat("adding a replica on host ", m.to.value);
  if (!m.to) return absl::StrCat("removing the replica on host ", m.from.value);
  return absl::StrCat("moving from host ", m.from.value, " to host ", m.to.value);
}

// One command. Each group gets the whole timeout.
class mover {
 public:
  mover(session& s, all_groups found, host_addresses named)
      : session_(s), call_(caller_by(s.node)), found_(std::move(found)), named_(std::move(named)) {}

  const all_groups& found() const { return found_; }
  bool is_managed() const { return session_.node.is_managed(); }

  absl::Status remember(node_id host, uint64_t incarnation) {
    return with_admin([&](group_admin& admin) { return admin.remember(host, incarnation); });
  }

  absl::Status forget(node_id host) {
    found_.known.erase(host);
    return with_admin([&](group_admin& admin) { return admin.forget(host); });
  }

  absl::Status drain(node_id host) { return drain_managed_host(session_, host); }

  absl::Status move_each(const move_planner& plan) {
    size_t number = 0, failed = 0;
    for (const auto& [name, group] : found_.groups) {
      const auto status = carry_out(++number, name, plan(group));
      if (status.ok()) continue;
      ++failed;
      show_step(number, found_.groups.size(), name, absl::StrCat("FAILED: ", status.message()));
    }
    if (failed == 0) return absl::OkStatus();
    return absl::FailedPreconditionError(absl::StrCat(failed, " of ", number, " groups failed"));
  }

  exit_code finish(const absl::Status& status) { return report_change(session_, status); }

 private:
  absl::Status with_admin(const std::function<absl::Status(group_admin&)>& steps) {
    group_admin admin(call_, found_.known, session_.chosen.patience);
    return steps(admin);
  }

  absl::Status carry_out(size_t number, const std::string& name, const move_plan& plan) {
    if (!plan.ok() || !*plan) return plan.status();
    const auto m = **plan;
    show_step(number, found_.groups.size(), name, text_of_move(m));
    return with_admin([&](group_admin& admin) {
      return group_wishes(admin, is_managed())
          .move(name, m.from, m.to, named_[m.to], group_wishes::pin::no);
    });
  }

  session& session_;
  const group_admin::caller call_;
  all_groups found_;
  host_addresses named_;
};

// `target` has the word for the host that gets replicas, if there is one. That host must answer.
absl::StatusOr<action> with_mover(words target,
                                  std::function<absl::Status(mover&, node_id to)> steps) {
  TROUPE_TRY_LET(const auto targets, parse_nodes(target));
  return [targets, steps = std::move(steps)](session& s) -> command_result {
    host_addresses named;
    for (const auto& [id, node] : targets)
      if (!node.address.empty()) named[id] = node.address;
    TROUPE_TRY_LET(auto found, survey_hosts(s, named));
    const auto to = targets.empty() ? node_id() : targets.begin()->first;
    if (to && !found.hosts.has_answered(to))
      return say(refused, absl::StrCat("host ", to.value,
                                       " does not answer; start it, or give it as ID=HOST:PORT"));
    mover all(s, std::move(found), std::move(named));
    return all.finish(steps(all, to));
  };
}

// Lets the others trust a host that has come back with another data directory.
absl::Status introduce(mover& all, node_id host) {
  const auto incarnation = all.found().hosts.replies.at(host).incarnation();
  return incarnation == 0 ? absl::OkStatus() : all.remember(host, incarnation);
}

absl::Status check_known(const all_groups& found, node_id host) {
  const auto has_it = [host](const auto& group) {
    return members_of_group(group.second).contains(host);
  };
  const auto was_met = [host](const auto& reply) {
    return std::ranges::count(reply.second.met(), host.value, &proto::KnownHost::id) != 0;
  };
  if (found.known.contains(host) || std::ranges::any_of(found.groups, has_it) ||
      std::ranges::any_of(found.hosts.replies, was_met))
    return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("host ", host.value, " is not known"));
}

// `to` may be 0.
absl::Status replace(mover& all, node_id from, node_id to) {
  TROUPE_TRY(check_known(all.found(), from));
  if (!all.found().hosts.has_answered(from)) TROUPE_TRY(all.forget(from));
  return all.move_each([&](const host_survey& group) {
    return plan_move(group, from, [&] { return replica_move{from, to}; });
  });
}

absl::StatusOr<action> replace_host(words w) {
  TROUPE_TRY_LET(const auto from, parse_id(w[0]));
  return with_mover(w.subspan(1), [from](mover& all, node_id to) {
    if (from == to)
      return absl::InvalidArgumentError(
          "to use the id again: stop the host, `forget-host` it, start it empty, and `add-host` "
          "it");
    // A planner would fill the old host again, unless it is drained. It also chooses the targets.
    TROUPE_TRY(all.is_managed() ? all.drain(from) : replace(all, from, to));
    return introduce(all, to);
  });
}

absl::StatusOr<action> forget_host(words w) {
  TROUPE_TRY_LET(const auto host, parse_id(w[0]));
  return with_mover({}, [host](mover& all, node_id) {
    if (!all.found().hosts.has_answered(host)) return replace(all, host, {});
    return absl::FailedPreconditionError(
        absl::StrCat("host ", host.value, " answers; `drain` it or stop it first"));
  });
}

absl::StatusOr<action> add_host(words w) {
  return with_mover(w, [](mover& all, node_id to) {
    TROUPE_TRY(all.move_each([to](const host_survey& group) -> move_plan {
      if (!members_of_group(group).is_voter(to)) return replica_move{{}, to};
      const auto* leader = group.at(group.leader());
      if (group.at(to) != nullptr && (leader == nullptr || !is_replaced(*leader, to)))
        return std::nullopt;
      return absl::FailedPreconditionError(
          "the host is a voter, but has lost its replica; stop it, and `forget-host` it first");
    }));
    return introduce(all, to);
  });
}

// For the planner. A host that lacks a kind refuses the move itself.
planning::cluster_state state_of_hosts(const all_groups& found) {
  planning::cluster_state cluster;
  for (const auto& [id, reply] : found.hosts.replies)
    cluster.hosts[id] = {.zone = reply.zone(),
                         .address = found.known.at(id),
                         .kinds = {""},
                         .is_full = reply.disk_full()};
  for (const auto& [name, group] : found.groups) {
    const auto members = members_of_group(group);
    auto& g = cluster.groups.emplace_back(
        planning::group_state{.name = name, .voters = members.voters()});
    for (const auto& [id, member] : members.nodes()) {
      cluster.hosts.try_emplace(id, planning::host_state{planning::liveness::down});
      if (!members.is_voter(id)) g.learners.insert(id);
    }
  }
  return cluster;
}

move_plan drain_group(const host_survey& group, node_id from,
                      const std::map<std::string, node_id>& targets) {
  const auto members = members_of_group(group);
  if (members.joint()) return absl::UnavailableError("a membership change is unfinished");
  if (!members.is_voter(from)) return replica_move{from, {}};
  if (const auto to = targets.at(group.newest().value_or(proto::Group()).name()))
    return replica_move{from, to};
  return absl::FailedPreconditionError(
      "no host can take this replica: all others have one already, or a full disk. Add a host; "
      "or, to shrink the group, stop this host and `forget-host` it");
}

absl::StatusOr<action> drain_by_hand(node_id from) {
  return with_mover({}, [from](mover& all, node_id) {
    const auto& found = all.found();
    TROUPE_TRY(check_known(found, from));
    if (!found.hosts.has_answered(from))
      return absl::FailedPreconditionError(absl::StrCat(
          "host ", from.value, " does not answer; if it is gone for good, use `replace-host`"));
    const auto targets = planning::plan_drain(state_of_hosts(found), from);
    return all.move_each([&](const host_survey& group) {
      return plan_move(group, from, [&] { return drain_group(group, from, targets); });
    });
  });
}

absl::StatusOr<action> drain_host(words w) {
  TROUPE_TRY_LET(const auto from, parse_id(w[0]));
  TROUPE_TRY_LET(const auto by_hand, drain_by_hand(from));
  return [from, by_hand](session& s) -> command_result {
    TROUPE_TRY(hosts_known_to(s.node, s.chosen.patience).status());
    return s.node.is_managed() ? report_change(s, drain_managed_host(s, from)) : by_hand(s);
  };
}

exit_code may_stop(session& s, node_id host) {
  const auto found = survey_hosts(s);
  if (const auto known = found.ok() ? check_known(*found, host) : found.status(); !known.ok())
    return say_why(known);
  const auto why = why_needed(*found, host);
  print_result(s.chosen, {{"may_stop", why.empty()}, {"why", why}},
               why.empty() ? absl::StrCat("yes: all groups keep their quorum without host ",
                                          host.value, "\n")
                           : absl::StrCat("no: ", absl::CHexEscape(why), "\n"));
  return why.empty() ? done : refused;
}

}  // namespace

absl::StatusOr<all_groups> survey_hosts(session& s, const host_addresses& further) {
  TROUPE_TRY_LET(auto known, hosts_known_to(s.node, s.chosen.patience));
  for (const auto& [id, address] : further) known[id] = address;

  group_admin admin(caller_by(s.node), std::move(known), s.chosen.patience);
  TROUPE_TRY_LET(auto all, admin.look_for_all());
  const auto names = names_in_catalog(s, all);
  return by_group(admin.known(), std::move(all), names);
}

void show_step(size_t number, size_t count, const std::string& group, const std::string& what) {
  print_note(absl::StrCat("[", number, "/", count, "] ", absl::CHexEscape(group), ": ",
                          absl::Utf8SafeCHexEscape(what), "\n"));
}

std::span<const command> host_commands() {
  static constexpr command all[] = {
      {"drain ID", drain_host, "moves all replicas away from this host"},
      {"replace-host OLD_ID NEW_ID[=HOST:PORT]", replace_host,
       "moves all replicas of one host to another"},
      {"may-stop ID", with_id<may_stop>,
       "says whether all groups keep their quorum without this host"},
      {"add-host ID[=HOST:PORT]", add_host, "makes this host a voter of every group"},
      {"forget-host ID", forget_host, "removes a lost host from all groups"},
  };
  return all;
}

}  // namespace troupe::tools
