#include "actors/hosts/start/program_check.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <set>
#include <stdexcept>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/command_format.h"
#include "actors/core/result_history.h"
#include "actors/hosts/backup_list.h"
#include "actors/hosts/client/ask_any_server.h"
#include "actors/hosts/client/link_pool.h"
#include "actors/hosts/host_survey.h"
#include "actors/hosts/last_announcement.h"
#include "actors/hosts/routing.h"
#include "actors/hosts/start/check_findings.h"
#include "actors/hosts/start/member_replay.h"
#include "actors/operations/join/member_list.h"
#include "actors/protocol/state/program_fit.h"
#include "storage/env/posix_env.h"
#include "storage/try.h"

namespace troupe {
namespace {

using kinds_by_group = std::map<std::string, std::string>;

absl::Status unfit_unless_empty(const std::string& why) {
  return why.empty() ? absl::OkStatus() : absl::FailedPreconditionError(why);
}

absl::Status check_version(machine& program, machine_version version) {
  const node_config config;
  const auto why = machine_rules(program, config).obstacle(version);
  return unfit_unless_empty(why.empty() ? "" : "the data " + why);
}

// -- a backup -------------------------------------------------------------------------------------

absl::Status check_backup(const std::string& file, machine& program, check_findings& found) {
  const auto files = storage::make_posix_env();
  const auto backup = storage::snapshot_reader::open(*files, file);
  if (const auto whole = backup.ok() ? (*backup)->verify() : backup.status(); !whole.ok())
    return absl::DataLossError(whole.message());
  try {
    const node_config config;
    machine_rules rules(program, config);
    if (const auto loaded = load_backup(**backup, program, rules); !loaded.ok())
      return absl::FailedPreconditionError(loaded.message());
    if (const auto format = program.format()) {
      found.add(review_of_loaded(*format, program));
      found.add(format->review_state(program));
    }
    return absl::OkStatus();
  } catch (const machine_storage_failure& e) {
    return absl::UnavailableError(e.what());
  } catch (const std::exception& e) {
    return absl::FailedPreconditionError(e.what());
  }
}

absl::StatusOr<kinds_by_group> groups_in_backup(const std::string& dir) {
  TROUPE_TRY_LET(const auto list, read_backup_list(dir));
  if (!list.missing.empty()) return absl::DataLossError(dir + " lacks some groups");
  kinds_by_group found;
  for (const auto& group : list.groups) found[group.name] = group.kind;
  return found;
}

// -- a running cluster ----------------------------------------------------------------------------

constexpr auto is_any = [](const auto& /*reply*/) { return true; };

class running_cluster {
 public:
  static absl::StatusOr<std::unique_ptr<running_cluster>> at(caf::actor_system& system,
                                                             const member_options& o) {
    const auto addresses = split_list(o.check_against);
    if (!check_addresses("check-against", addresses, o.network).ok())
      return absl::InvalidArgumentError(absl::StrCat("'", absl::CHexEscape(o.check_against),
                                                     "' is neither a file nor HOST:PORT,..."));
    if (const auto s = check_prepared(system, o.network, o.tls); !s.ok())
      return absl::InvalidArgumentError(s.message());
    auto links = link_pool::of(system, o.tls, o.tls_name, o.network);
    if (!links.ok()) return absl::InvalidArgumentError(links.status().message());
    auto made = std::make_unique<running_cluster>(system, *std::move(links), o);
    for (const auto& address : addresses) made->given_.push_back(made->open(address));
    return made;
  }

  running_cluster(caf::actor_system& system, std::shared_ptr<link_pool> links,
                  const member_options& o)
      : system_(system), links_(std::move(links)), options_(o) {}

  // Asks every host that the first one to answer knows.
  absl::StatusOr<kinds_by_group> list_groups() {
    TROUPE_TRY_LET(const auto first, list_at(given_, "no host"));
    kinds_by_group found;
    for (const auto& host : first.hosts()) {
      const auto link = open(host.address());
      TROUPE_TRY_LET(const auto reply, list_at({link}, absl::StrCat("host ", host.id(), " never")));
      for (const auto& r : reply.replicas()) {
        if (r.group().name() == system_group) continue;  // it is the library's
        found[r.group().name()] = r.group().kind();
        replicas_[r.group().name()].push_back(addressed_to(id_of_group(r.group().name()), link));
      }
    }
    return found;
  }

  // `group` is empty for a plain cluster.
  absl::Status check(const machine_maker& make, const std::string& group, check_findings& found) {
    const auto& via = group.empty() ? given_ : replicas_.at(group);
    const auto view = ask<status>(via, status_request{}, is_usable);
    if (!view) return absl::UnavailableError("no member with a leader answered in time");
    const auto program = make();
    TROUPE_TRY(check_types(*program, *view, via));
    if (!program->format()) return absl::OkStatus();
    auto servers = via;
    if (group.empty())
      for (const auto& [id, member] : view->members.nodes())
        if (const auto server = open(member.address); std::ranges::count(via, server) == 0)
          servers.push_back(server);
    auto config = options_.node;
    if (options_.skip_entries_by_group.contains(group))
      config.skip_entries = options_.skip_entries_by_group.at(group);
    return replay_members(make, *program, *view, servers, config, found);
  }

  // For the end of the result.
  std::string reservations() const {
    if (not_replayed_.empty()) return "";
    return absl::StrCat("; not replayed, since they do not answer: nodes ",
                        absl::StrJoin(not_replayed_, ", ", absl::StreamFormatter()));
  }

 private:
  peer_actor open(const std::string& address) {
    return open_.emplace_back(links_->open(address))->actor();
  }

  template <class Reply, class Request, class Good>
  std::optional<Reply> ask(const std::vector<peer_actor>& servers, const Request& m, Good good) {
    return ask_any_server<Reply>(
        system_, [&] { return servers; }, m, std::chrono::seconds(5), timeout_, good);
  }

  absl::StatusOr<proto::HostReply> list_at(const std::vector<peer_actor>& hosts,
                                           const std::string& who) {
    proto::HostRequest request;
    request.set_list("");
    proto::HostReply reply;
    const auto is_list = [&](const admin_reply& r) {
      return r.code == raft_errc::none && reply.ParseFromString(r.bytes);
    };
    if (ask<admin_reply>(hosts, to_admin_request(request, timeout_), is_list)) return reply;
    return absl::UnavailableError(who + " answered with its groups");
  }

  static bool is_usable(const status& s) {
    return s.leader && s.state_lost.empty() && s.machine.halted.empty() && s.applied >= s.committed;
  }

  absl::Status check_types(machine& program, const status& view,
                           const std::vector<peer_actor>& members) {
    TROUPE_TRY(check_version(program, view.machine.version));
    const auto format = program.format();
    if (!format || format->requirements_query().empty()) return absl::OkStatus();
    if (view.machine.description.empty())
      return absl::UnimplementedError("the cluster does not describe its types");
    TROUPE_TRY(unfit_unless_empty(format->why_unfit_beside(view.machine.description)));
    read question;
    question.queries.add(format->requirements_query());
    const auto answer =
        ask<outcome>(members, question, [](const outcome& o) { return !o.results.empty(); });
    if (!answer) return absl::UnavailableError("no leader answered in time");
    const auto fit = format->assess_requirements(*answer->results.begin());
    if (!fit) return absl::UnavailableError("the leader has not told the program's requirements");
    TROUPE_TRY(unfit_unless_empty(fit->obstacle));
    return fit->snapshot_needed ? check_snapshots(members, view.members, fit->snapshot_needed)
                                : absl::OkStatus();
  }

  absl::Status check_snapshots(const std::vector<peer_actor>& via, const core::membership& members,
                               log_index needed) {
    for (const auto& [id, member] : members.nodes()) {
      const auto own =
          ask<status>(via, status_request{id}, [id = id](const status& s) { return s.id == id; });
      if (!own)
        return absl::UnavailableError(absl::StrCat("node ", id.value, " did not answer in time"));
      if (own->snapshot < needed)
        return absl::FailedPreconditionError(
            absl::StrCat("node ", id.value, " would replay entries of a retired type, up to ",
                         needed.value, "; run `ctl snapshot ", id.value, "`"));
    }
    return absl::OkStatus();
  }

  // One replay stands for all members with the same snapshot and results.
  absl::Status replay_members(const machine_maker& make, const machine& program, const status& view,
                              const std::vector<peer_actor>& servers, const node_config& config,
                              check_findings& found) {
    const bool keeps_version = program.supported_versions().newest <= view.machine.version;
    const auto review = [&](const status& member) {
      found.add(
          program.format()->review_release({member.machine.description, true, keeps_version}));
    };
    review(view);
    constexpr std::chrono::seconds timeout(2);
    auto left = view.members.nodes();
    std::map<log_index, std::vector<core::result_mark>> replayed;  // by the end of the snapshot
    for (const auto& server : servers) {
      if (left.empty()) break;
      const auto own = ask_any_server<status>(
          system_, [&] { return std::vector{server}; }, status_request{}, timeout, timeout, is_any);
      if (!own || !left.contains(own->id) || !view.members.admits(own->id, own->incarnation))
        continue;
      left.erase(own->id);
      if (own->machine.description != view.machine.description) review(*own);
      TROUPE_TRY_LET(const auto data, data_of(*own, server));
      if (data.results.empty()) not_replayed_.insert(own->id);
      const auto known =
          core::compare_results(replayed[own->snapshot], data.results, own->snapshot);
      if (known.reached > own->snapshot && known.reached >= view.applied && !known.difference)
        continue;
      const auto replica = make();
      TROUPE_TRY(replay_member(data, *replica, config));
      found.add({review_of_loaded(*program.format(), *replica).refusals});
      found.add(program.format()->review_state(*replica));
      replayed[own->snapshot] = data.results;
    }
    for (const auto& [id, member] : left) not_replayed_.insert(id);
    return absl::OkStatus();
  }

  absl::StatusOr<member_data> data_of(const status& member, const peer_actor& server) {
    auto silence = absl::UnavailableError(
        absl::StrCat("node ", member.id.value, " did not send its data in time"));
    const auto hash = ask<log_hash>({server}, hash_log{.results_after = member.snapshot}, is_any);
    if (!hash) return silence;
    // On a slow link a piece takes long, and asking again would only send it a second time.
    const auto fetch = [=, this](const backup_request& m) -> absl::StatusOr<backup_reply> {
      auto reply = ask_any_server<backup_reply>(
          system_, [&] { return std::vector{server}; }, m, timeout_, timeout_, is_any);
      if (reply) return *std::move(reply);
      return silence;
    };
    return member_data{member.id, static_cast<bool>(member.snapshot), hash->results, fetch};
  }

  caf::actor_system& system_;
  const std::shared_ptr<link_pool> links_;
  std::vector<std::shared_ptr<link_pool::link>> open_;
  const member_options& options_;
  const duration timeout_ = options_.request_timeout;
  std::set<node_id> not_replayed_;
  std::vector<peer_actor> given_;
  std::map<std::string, std::vector<peer_actor>> replicas_;  // by group
};

bool is_backup(const std::string& source) {
  std::error_code ignored;
  return std::filesystem::exists(source, ignored);
}

// `cluster` is null for a backup. A machine without a format may keep its state on a disk, which
// loading would overwrite. So only its kind and version are checked.
absl::Status check_group(const std::string& group, const std::string& kind,
                         const std::vector<group_kind>& kinds, running_cluster* cluster,
                         const std::string& backup, check_findings& found) try {
  const auto known = std::ranges::find(kinds, kind, &group_kind::name);
  if (known == kinds.end())
    return absl::FailedPreconditionError(
        absl::StrCat("this program has no kind '", absl::CHexEscape(kind), "'"));
  const auto make = [&] {
    if (auto made = known->make_machine(group)) return made;
    throw std::runtime_error("its kind makes no machine");
  };
  if (cluster != nullptr) return cluster->check(make, group, found);
  const auto program = make();
  return program->format() ? check_backup(backup_file_of(backup, group), *program, found)
                           : absl::OkStatus();
} catch (const machine_storage_failure& e) {
  return absl::UnavailableError(e.what());
} catch (const std::exception& e) {
  return absl::FailedPreconditionError(e.what());
}

}  // namespace

absl::StatusOr<std::string> check_actor_program(caf::actor_system& system,
                                                const member_options& options,
                                                const machine_maker& make) {
  check_findings found;
  if (is_backup(options.check_against)) {
    TROUPE_TRY(check_backup(options.check_against, *make(), found));
    return found.result_for("the backup");
  }
  TROUPE_TRY_LET(const auto cluster, running_cluster::at(system, options));
  TROUPE_TRY(cluster->check(make, "", found));
  return found.result_for("the cluster" + cluster->reservations());
}

absl::StatusOr<std::string> check_host_program(caf::actor_system& system,
                                               const member_options& options,
                                               const std::vector<group_kind>& kinds) {
  const auto& source = options.check_against;
  std::unique_ptr<running_cluster> cluster;
  if (!is_backup(source)) {
    TROUPE_TRY_LET(cluster, running_cluster::at(system, options));
  }
  TROUPE_TRY_LET(const auto groups, cluster ? cluster->list_groups() : groups_in_backup(source));
  check_findings found;
  for (const auto& [name, kind] : groups)
    if (const auto fit = check_group(name, kind, kinds, cluster.get(), source, found); !fit.ok())
      return absl::Status(fit.code(),
                          absl::StrCat("group ", absl::CHexEscape(name), ": ", fit.message()));
  return found.result_for(absl::StrCat(groups.size(), groups.size() == 1 ? " group" : " groups",
                                       cluster ? cluster->reservations() : ""));
}

// The program's actors may run already, so no destructor is called.
void exit_with(const absl::StatusOr<std::string>& checked) {
  const bool is_unfit = absl::IsFailedPrecondition(checked.status());
  const auto line =
      checked.ok()
          ? absl::StrCat("this program can run on the data of ", *checked, "\n")
          : absl::StrCat(is_unfit ? "refused: " : "cannot check: ", checked.status().message(),
                         "\n");
  static_cast<void>(std::fputs(line.c_str(), stdout));
  static_cast<void>(std::fflush(nullptr));
  std::_Exit(checked.ok() ? 0 : is_unfit ? 1 : 2);
}

}  // namespace troupe
