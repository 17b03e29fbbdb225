#include "actors/hosts/catalog_sync.h"

#include <algorithm>
#include <utility>

#include "actors/hosts/host_survey.h"
#include "proto/trace.h"
#include "proto/trace_subject.h"
#include "storage/env/errors.h"
#include "storage/try.h"

namespace troupe {
namespace {

// A catalog is sent as a whole, also while groups are created by the thousand. So a large one is
// asked for less often.
constexpr std::chrono::seconds sync_interval(1), sync_timeout(3);
constexpr std::chrono::milliseconds interval_per_replica(1);

const proto::Membership::Node* node_in(const proto::Membership& members, node_id id) {
  const auto found = std::ranges::find(members.nodes(), id.value, &proto::Membership::Node::id);
  return found == members.nodes().end() ? nullptr : &*found;
}

// Whether the group still waits for the first replica of this founder.
bool awaits(const proto::HostReply::Replica& group, node_id founder) {
  const auto* member = node_in(group.members(), founder);
  return member != nullptr && member->incarnation() == 0;
}

// A name gets a later generation only after its group was removed, so that shows a removal too.
bool shows_removal_of(uint64_t generation, const proto::Group& record) {
  return record.generation() > generation ||
         (record.generation() == generation && record.state() == proto::Group::REMOVED);
}

}  // namespace

catalog_sync::catalog_sync(registry_actor::pointer self, options o)
    : self_(self), options_(std::move(o)), all_up_by_(now() + options_.host.pulses.timeout()) {}

// -- asking ---------------------------------------------------------------------------------------

void catalog_sync::on_news(node_id host) {
  for (const auto& link : options_.links.all())
    if (!host || link->id == host) hosts_[link->id].wanted = true;
  for (const auto id : options_.others.met()) hosts_.try_emplace(id);
  advance();
}

void catalog_sync::on_tick(const tick& t) {
  if (again_.on_tick(self_, t)) advance();
}

// A host that is down is not asked. When it answers a pulse again, on_news() is called for it.
void catalog_sync::advance() {
  for (auto& [id, host] : hosts_) {
    host.wanted &= options_.host.pulses.is_up(id);
    if (!host.wanted || host.asking) continue;
    if (now() < host.next)
      again_.set_by(self_, host.next);
    else
      ask(id);
  }
  if (options_.host.knows_removals) return;
  if (now() < all_up_by_) again_.set_by(self_, all_up_by_);
  options_.host.knows_removals = has_asked_all_reachable_hosts();
}

// A host that is still down at `all_up_by_` is left out. Otherwise this host would not get
// `knows_removals` for as long as any other host is down.
bool catalog_sync::has_asked_all_reachable_hosts() const {
  return std::ranges::all_of(hosts_, [this](const auto& entry) {
    const auto& host = entry.second;
    return host.was_asked || (now() >= all_up_by_ && !host.asking && !host.wanted);
  });
}

void catalog_sync::ask(node_id id) {
  const auto link = options_.links.to(id, unknown_address(id));
  // The address is not known until the answer to the host's first pulse has been handled. That
  // leads to on_news(), so the host is asked then.
  if (!link) return;
  const auto pause =
      std::max<duration>(sync_interval, options_.host.load.replicas.load() * interval_per_replica);
  hosts_[id] = {.asking = true, .was_asked = hosts_[id].was_asked, .next = now() + pause};
  const auto finish = [this, id](const absl::Status& outcome) {
    auto& host = hosts_[id];
    host.asking = false;
    host.was_asked |= !absl::IsAborted(outcome);
    host.wanted |= !outcome.ok() && !storage::is_final(outcome);
    options_.changed();
    advance();
  };
  proto::HostRequest request;
  request.set_catalog(true);
  self_->request(link->actor, sync_timeout, to_admin_request(request, sync_timeout))
      .then(
          [this, id, finish](const admin_reply& answer) {
            proto::HostReply reply;
            if (answer.code == raft_errc::invalid) return finish({});  // it keeps no records
            const bool is_valid = answer.code == raft_errc::none &&
                                  reply.ParseFromString(answer.bytes) && reply.id() == id.value;
            finish(is_valid ? learn(reply) : absl::UnavailableError(answer.why));
          },
          [finish](const caf::error&) { finish(absl::UnavailableError("no answer in time")); });
}

// -- learning -------------------------------------------------------------------------------------

// The other host is recorded as met only after all its records have been taken, because this host
// may then answer for it about which names are in use (host_survey::witnesses). kAborted takes
// precedence over other errors, because it tells ask() that a removal may still be pending.
absl::Status catalog_sync::learn(const proto::HostReply& from) {
  const node_id id(from.id());
  if (!options_.others.agrees_on_incarnations(from, options_.id)) return absl::OkStatus();
  absl::Status status;
  for (const auto& theirs : from.replicas()) {
    auto learnt = learn(id, theirs);
    if (storage::is_final(learnt)) {
      const trace::subject of(theirs.group().name());
      TROUPE_EVENT(warn) << "this host cannot have the group: " << learnt.message();
      learnt = options_.replicas.note(theirs.group());
    }
    if (absl::IsAborted(learnt) || (status.ok() && !storage::is_final(learnt))) status = learnt;
  }
  return status.ok() ? options_.others.meet(id, from.incarnation()) : status;
}

absl::Status catalog_sync::learn(node_id from, const proto::HostReply::Replica& theirs) {
  const auto& group = theirs.group();
  // Most records are known already. has_live() tells that without the copy that find() makes.
  if (group.state() == proto::Group::LIVE && options_.replicas.has_live(group))
    return absl::OkStatus();
  TROUPE_TRY(end_if_removed(from, group));
  const auto own = options_.replicas.find(group.name());
  if (group.state() != proto::Group::LIVE || node_in(group.first(), options_.id) == nullptr) {
    const bool keeps_names = options_.links.cluster().contains(options_.id);
    return own || keeps_names ? options_.replicas.note(group) : absl::OkStatus();
  }
  const bool has_had_it =
      own && own->record.generation() >= group.generation() && !own->record.is_name_only();
  if (has_had_it) return absl::OkStatus();
  // Until the group is bootstrapped, its creator may still order the start, or give up.
  if (theirs.members().nodes().empty()) {
    hosts_[from].wanted = true;
    return absl::OkStatus();
  }
  return awaits(theirs, options_.id) ? options_.replicas.start(group)
                                     : options_.replicas.note(group);
}

// Ends this host's replica if the other host's record shows that the group was removed. The report
// is believed only if it comes from a member, or names the founders of this very group. Otherwise
// the removal of an unrelated group with the same name would delete this group's data.
absl::Status catalog_sync::end_if_removed(node_id from, const proto::Group& theirs) {
  const auto own = options_.replicas.find(theirs.name());
  if (!own || own->record.state() != proto::Group::LIVE) return absl::OkStatus();
  const auto generation = own->record.generation();
  if (!shows_removal_of(generation, theirs)) return absl::OkStatus();
  metrics m;
  if (own->node.ok()) m = own->node->metrics();
  if (own->node.ok() && m.life == node_life::starting) return absl::AbortedError("it is starting");
  const bool is_member = m.members.contains(from) || node_in(own->record.first(), from) != nullptr;
  const auto origin =
      theirs.generation() == generation ? origin_of(theirs) : theirs.previous_origin();
  if (!is_member && (origin == 0 || origin != origin_of(own->record))) return absl::OkStatus();
  const trace::subject of(theirs.name());
  TROUPE_EVENT(warn) << "the group was removed, says host " << from << "; deleting its replica";
  auto ended = own->record;
  *ended.mutable_hosts() = theirs.hosts();
  ended.set_state(proto::Group::REMOVED);
  return options_.replicas.stop(ended);
}

}  // namespace troupe
