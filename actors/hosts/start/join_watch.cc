#include "actors/hosts/start/join_watch.h"

#include <map>
#include <set>
#include <utility>

#include "absl/strings/escaping.h"
#include "actors/hosts/client/ask_any_server.h"
#include "actors/hosts/host_vitals.h"
#include "actors/hosts/placement/announcement_json.h"
#include "actors/hosts/routing.h"
#include "actors/hosts/start/join_scanner.h"
#include "actors/hosts/start/rivalry.h"

namespace troupe {
namespace {

class join_watch {
 public:
  join_watch(const group_host& host, const member_options& options, const security& how,
             uint64_t founded_at)
      : host_(host_vitals::parts_of(host)),
        system_servers_(host.servers_of(system_group)),
        scanner_(host.system(), options, how),
        rivalry_(options.join, founded_at),
        may_undrain_(options.management.undrain_on_start) {
    host_.links->identity()->set_standing(rivalry_.standing());
  }

  void run() {
    do {
      scan();
      if (may_undrain_ && hears_planner()) undrain();
    } while (!host_.exits.await(std::chrono::seconds(hears_planner() ? 2 : 1)));
  }

 private:
  proto::Announcement announcement() const {
    return host_.announcement->get(host_.threads->now()).value_or(proto::Announcement());
  }
  bool hears_planner() const { return !planning::is_outdated(announcement()); }

  std::set<node_id> reached_hosts() const {
    std::set<node_id> reached;
    for (const auto& [id, address] : host_.links->addresses())
      if (host_.reaches(id)) reached.insert(id);
    return reached;
  }

  // A link is enough to find the cluster: the host sends pulses over it, and so both sides learn of
  // each other.
  void scan() {
    const bool is_in_touch = hears_planner();
    // An address changes its owner only when a host has gone. So a quiet cluster needs no
    // connection.
    const auto reached = reached_hosts();
    if (std::exchange(reached_, reached) != reached || !is_in_touch) own_addresses_.clear();
    if (is_in_touch) found_.clear();
    const auto own = host_.links->identity()->cluster_map_id();
    std::vector<rivalry::rival> rivals;
    for (const auto& [address, reply, dialed] : scanner_.scan(own_addresses_).hosts) {
      if (own != 0 && reply.cluster_map_id() != own) {
        rivals.push_back(
            {absl::Utf8SafeCHexEscape(address), reply.cluster_map_id(), reply.standing()});
        continue;
      }
      own_addresses_.insert(dialed);
      if (const node_id id(reply.id()); !is_in_touch) found_[id] = host_.links->to(id, address);
    }
    if (!rivals.empty() && !std::exchange(has_warned_, true))
      TROUPE_EVENT(warn) << "`join` leads to a host of another cluster than that of this data "
                         << "directory, at " << rivals.front().address;
    rivalry_.on_scan(own, hears_planner(), rivals);
    host_.links->identity()->set_standing(rivalry_.standing());
  }

  // The next call repeats a command that is lost. A later drain is not undone.
  void undrain() {
    may_undrain_ = is_drained(announcement().cluster_map(), host_.id);
    if (!may_undrain_) return;
    proto::ClusterMapCommand command;
    command.set_undrain(host_.id.value);
    propose m{.group = id_of_group(system_group)};
    m.commands.add(command.SerializeAsString());
    constexpr std::chrono::seconds timeout(2);
    const auto is_done = [](const outcome& got) { return !got.results.empty(); };
    may_undrain_ =
        !ask_any_server<outcome>(*host_.system, system_servers_, m, timeout, timeout, is_done);
    if (!may_undrain_) TROUPE_EVENT(info) << "this host has ended its drain, by undrain-on-start";
  }

  const planning::host_parts host_;
  const std::function<std::vector<peer_actor>()> system_servers_;
  join_scanner scanner_;
  rivalry rivalry_;
  bool may_undrain_;
  bool has_warned_ = false;
  std::set<node_id> reached_;                      // at the last scan
  std::set<std::string> own_addresses_;            // where hosts of this cluster have answered
  std::map<node_id, host_links::link_ptr> found_;  // while no planner reports
};

}  // namespace

absl::Status watch_join(const group_host& host, const member_options& options, const security& how,
                        uint64_t founded_at) {
  const auto watch = std::make_shared<join_watch>(host, options, how, founded_at);
  return host_vitals::parts_of(host).threads->launch(host.system(), "troupe.join",
                                                     [watch] { watch->run(); });
}

}  // namespace troupe
