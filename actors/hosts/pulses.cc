#include "actors/hosts/pulses.h"

#include <algorithm>

#include <xxhash.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "actors/hosts/host_survey.h"
#include "actors/protocol/messages/version.h"
#include "actors/protocol/messages/wire_vocabulary.h"
#include "caf/send.hpp"
#include "proto/trace.h"
#include "troupe/proto/host.pb.h"

namespace troupe {
namespace {

constexpr size_t max_callers = 256;
// How long a silent caller stays known. One that has left the list of managed hosts is not missed.
constexpr std::chrono::seconds caller_timeout(60), managed_caller_timeout(2);

uint64_t hash_of_leadership(group_id group, leader_id leader) {
  return XXH3_64bits_withSeed(&leader.in.value, sizeof leader.in.value, group.value);
}

}  // namespace

void pulses::add_leadership(group_id group, leader_id leader) {
  own_.insert(hash_of_leadership(group, leader));
  ++epoch_;
}

void pulses::remove_leadership(group_id group, leader_id leader) {
  own_.erase(hash_of_leadership(group, leader));
  ++epoch_;
}

bool pulses::is_listed(group_id group, leader_id leader) const {
  const auto host = others_.find(leader.node);
  return host != others_.end() && host->second.leads.contains(hash_of_leadership(group, leader));
}

std::map<node_id, size_t> pulses::leadership_counts(bool with_slow_disks) const {
  std::map<node_id, size_t> counts;
  for (const auto& [id, host] : others_)
    if (table_.is_up(id) && host.takes_leaderships && (with_slow_disks || !host.has_slow_disk))
      counts[id] = host.leads.size();
  return counts;
}

duration pulses::longest_heartbeat_interval() const {
  duration longest{0};
  for (const auto& [id, host] : others_)
    if (table_.is_up(id)) longest = std::max(longest, host.heartbeat_interval);
  return longest;
}

bool pulses::publish_versions() {
  std::map<node_id, cluster_version> versions;
  for (const auto& [id, address] : options_.links->addresses())
    if (id != options_.id) versions[id] = others_[id].version;
  return table_.set_versions(versions);
}

// Whether the host with this id is up at a different address. If so, the host at `address` is
// either a copy of it, or the same host under another name.
bool pulses::answers_elsewhere(node_id id, const std::string& address) const {
  const auto host = others_.find(id);
  return host != others_.end() && host->second.address != address && table_.is_up(id);
}

admin_reply pulses::answer(const std::string& pulse, bool takes_leaderships, bool has_slow_disk,
                           duration heartbeat_interval) {
  proto::Pulse in;
  if (!in.ParseFromString(pulse)) return {raft_errc::invalid, {}, {}, "not a pulse"};
  const node_id from(in.from());
  if (identity_.is_named(from, in.address())) identity_.adopt(in.cluster_map_id());
  const bool is_foreign = identity_.is_foreign(in.cluster_map_id());
  if (is_foreign && identity_.cluster_map_id() == 0) return refuse_stranger(from, in.address());
  const auto timeout =
      identity_.cluster_map_id() != 0 ? table_.timeout() + managed_caller_timeout : caller_timeout;
  if (!is_foreign && !answers_elsewhere(from, in.address()) &&
      (callers_.contains(from) || callers_.size() < max_callers))
    callers_[from] = {options_.links->to(from, in.address()), now() + timeout};
  proto::PulseReply out;
  out.set_from(options_.id.value);
  out.set_run(options_.run);
  out.set_epoch(epoch_);
  out.set_cluster_map_id(identity_.cluster_map_id());
  out.set_cluster_version(cluster_version_number(cluster_version::newest));
  out.set_takes_leaderships(takes_leaderships);
  out.set_has_slow_disk(has_slow_disk);
  for (const auto type : options_.workers->own().missing) out.add_missing_workers(type);
  out.set_heartbeat_interval_ms(heartbeat_interval / std::chrono::milliseconds(1));
  out.set_catalog_version(*options_.catalog_version);
  if (in.run() != options_.run || in.epoch() != epoch_)
    out.mutable_leaderships()->Add(own_.begin(), own_.end());
  return {raft_errc::none, {}, {}, "", out.SerializeAsString()};
}

// An answer without an id would make that cluster take this host for its own.
admin_reply pulses::refuse_stranger(node_id id, const std::string& address) {
  const auto who =
      absl::StrCat("host ", id.value, " at ", absl::CHexEscape(address.substr(0, 300)));
  if (!identity_.opts_in() && identity_.note_stranger(who))
    TROUPE_EVENT(warn)
        << who
        << " has dialled this new host. No option names it, so it is refused as one "
           "of another cluster. To belong to that cluster, restart this host with `join`";
  return {raft_errc::not_allowed, {}, {}, "it belongs to another cluster"};
}

// Silence is measured until `due`, not until now. If this process was held up, answers may be
// waiting unread, and their hosts would wrongly be reported as lost.
void pulses::send(instant due, duration grace) {
  const auto timeout = table_.timeout() + grace;
  std::erase_if(callers_, [&](const auto& c) { return due >= c.second.until; });
  for (const auto& link : options_.links->all()) send_to(*link, timeout);
  for (const auto& [id, host] : others_) {
    if (!table_.is_up(id) || due < table_.last(id) + timeout) continue;
    TROUPE_EVENT(warn) << "host " << id << " does not answer";
    table_.note_lost(id);
    options_.workers->post_other(id, std::nullopt);
    on_.lost(id);
  }
}

void pulses::send_to(const host_links::link& to, duration timeout) {
  const auto& host = others_[to.id];
  proto::Pulse out;
  out.set_from(options_.id.value);
  out.set_address(options_.address);
  out.set_run(host.run);
  out.set_epoch(host.epoch);
  out.set_cluster_map_id(identity_.cluster_map_id());
  const admin_request request{{}, host_command{out.SerializeAsString(), true}, timeout};
  self_->request(to.connection, timeout, request)
      .then(
          [this, id = to.id, address = to.address, run = host.run, epoch = host.epoch,
           asked = now()](const admin_reply& r) {
            proto::PulseReply in;
            if (r.code == raft_errc::none && in.ParseFromString(r.bytes) && in.from() == id.value)
              on_reply(address, in, in.run() != run || in.epoch() != epoch, asked);
          },
          [](const caf::error&) { /* it is asked again */ });
}

// An answer is late only in comparison with that host's usual round trip. Otherwise a distant host
// would always be late. The usual time is the shortest one seen, but it may rise a little with each
// answer, so that it adapts when the network path becomes longer.
void pulses::note_round_trip(other_host& host, duration took) {
  host.round_trip = std::min(took, host.round_trip.value_or(took) + table_.period() / 100);
  late_ |= took > *host.round_trip + table_.period();
}

// Returns false if the answer comes from another cluster, or from a release that is too old. That
// is logged once for each run of the other host, and not at every pulse.
bool pulses::accept_or_warn(const std::string& address, const proto::PulseReply& reply) {
  const node_id from(reply.from());
  const auto refuse = [&](const char* why) {
    if (std::exchange(others_[from].refused_run, reply.run()) != reply.run())
      TROUPE_EVENT(warn) << "host " << from << " " << why;
    return false;
  };
  if (wire::version_of(reply.cluster_version()) < cluster_version::oldest_peer)
    return refuse(too_old_release);
  if (identity_.opts_in() || identity_.is_named(from, address))
    identity_.adopt(reply.cluster_map_id());
  return !identity_.is_foreign(reply.cluster_map_id()) ||
         refuse(
             "belongs to another cluster, and counts as down; to add it, start it with an empty "
             "directory and `join`");
}

void pulses::on_reply(const std::string& address, const proto::PulseReply& reply, bool has_list,
                      instant asked) {
  const node_id from(reply.from());
  auto& host = others_[from];
  if (!accept_or_warn(address, reply)) return;
  const bool is_from_copy = answers_elsewhere(from, address) && reply.run() != host.run;
  if (is_from_copy) return;
  const bool is_list_known = reply.run() == host.run && reply.epoch() == host.epoch;
  // An answer that a later one has overtaken would bring back an outdated list of leaderships.
  if (asked < host.asked) return;
  // The answer leaves out a list that this host no longer has. Taking it would empty the list.
  if (!has_list && !is_list_known) return;
  const bool came = !table_.is_up(from) || reply.run() != host.run;
  if (!is_list_known) host.leads = {reply.leaderships().begin(), reply.leaderships().end()};
  note_round_trip(host, now() - asked);
  const worker_board::task_types missing(reply.missing_workers().begin(),
                                         reply.missing_workers().end());
  options_.workers->post_other(from,
                               reply.takes_leaderships() ? std::optional(missing) : std::nullopt);
  // A host that lacks a worker would give the shard back.
  host.takes_leaderships = reply.takes_leaderships() && missing.empty();
  host.has_slow_disk = reply.has_slow_disk();
  host.version = wire::version_of(reply.cluster_version());
  host.heartbeat_interval = std::chrono::milliseconds(reply.heartbeat_interval_ms());
  host.run = reply.run();
  host.epoch = reply.epoch();
  host.asked = asked;
  table_.note(from, now());
  if (came) {
    host.address = address;
    table_.note_address(from, address);
    options_.links->on_answer(from, address);
  }
  if (came || host.catalog_version != reply.catalog_version()) report_catalog(from);
  host.catalog_version = reply.catalog_version();
  if (came) {
    TROUPE_EVENT(info) << "host " << from << " answers";
    on_.came(from);
  }
  on_.answered(from, asked, !is_list_known);
}

void pulses::report_catalog(node_id id) {
  if (const auto own = options_.links->to(options_.id, options_.address))
    caf::anon_send(own->actor, catalog_news(id));
}

}  // namespace troupe
