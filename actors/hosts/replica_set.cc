#include "actors/hosts/replica_set.h"

#include <algorithm>
#include <exception>
#include <functional>
#include <thread>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "actors/hosts/host_context.h"
#include "actors/hosts/host_survey.h"
#include "actors/hosts/routing.h"
#include "actors/protocol/messages/membership_proto.h"
#include "actors/runtime/compat/thread.h"
#include "actors/runtime/strands.h"
#include "proto/check.h"
#include "proto/trace_subject.h"
#include "storage/try.h"

namespace troupe {
namespace {

bool is_live(const proto::Group& record) { return record.state() == proto::Group::LIVE; }

// The storage returns kFailedPrecondition while exiting actors still hold the files. That will
// pass, so it becomes kAborted, which tells the caller to try again.
absl::Status again_if_held(const absl::Status& status) {
  return absl::IsFailedPrecondition(status) ? absl::AbortedError(status.message()) : status;
}

// Whether an order to start `wanted` is for the replica that `has` names, or may replace its
// record.
absl::Status check_order(const proto::Group& has, const proto::Group& wanted) {
  const bool same_generation = wanted.generation() == has.generation();
  if (is_live(has)) {
    const bool same_founders = !wanted.has_first() || !has.has_first() ||
                               from_proto(wanted.first()) == from_proto(has.first());
    if (same_generation && same_founders && wanted.kind() == has.kind()) return absl::OkStatus();
    return absl::FailedPreconditionError("another group has this name");
  }
  // A replica may return to a host that it has left, but not as a founder: a late order would
  // bootstrap the group a second time. A host that has only kept the name may still be a founder.
  const bool may_return = same_generation && has.state() == proto::Group::MOVED &&
                          (!wanted.has_first() || has.is_name_only());
  if (may_return || wanted.generation() > has.generation()) return absl::OkStatus();
  return absl::FailedPreconditionError("its replica here was removed");
}

bool is_member_after(const raft& node, log_index index) {
  const auto m = node.metrics();
  return m.members_at.index > index && m.members.contains(m.id);
}

}  // namespace

replica_set::replica_set(caf::actor_system& system, options o)
    : system_(system), options_(std::move(o)), rng_(options_.node.seed) {}

// -- reading --------------------------------------------------------------------------------------

std::optional<replica_set::replica> replica_set::find(const std::string& name) const {
  auto found = find(id_of_group(name));
  if (found && found->record.name() != name) found.reset();
  return found;
}

std::optional<replica_set::replica> replica_set::find(group_id group) const {
  const std::lock_guard lock(mutex_);
  const auto found = replicas_.find(group);
  if (found == replicas_.end()) return std::nullopt;
  return found->second;
}

bool replica_set::has_live(const proto::Group& group) const {
  const std::lock_guard lock(mutex_);
  const auto found = replicas_.find(id_of_group(group.name()));
  if (found == replicas_.end()) return false;
  const auto& own = found->second.record;
  return is_live(own) && own.name() == group.name() && own.generation() == group.generation();
}

std::vector<replica_set::replica> replica_set::catalog() const {
  std::vector<replica> records;
  const std::lock_guard lock(mutex_);
  records.reserve(replicas_.size());
  for (const auto& [id, r] : replicas_) records.push_back(r);
  return records;
}

size_t replica_set::count_records() const {
  const std::lock_guard lock(mutex_);
  return replicas_.size();
}

std::vector<raft> replica_set::nodes() const {
  const std::lock_guard lock(mutex_);
  auto found = exiting_;
  for (const auto& [id, r] : replicas_)
    if (r.node.ok()) found.push_back(*r.node);
  return found;
}

std::vector<replica_set::replica> replica_set::all() const {
  auto live = catalog();
  std::erase_if(live, [](const replica& r) { return !is_live(r.record); });
  std::ranges::sort(
      live, {}, [](const replica& r) -> const auto& { return r.record.name(); });
  return live;
}

const group_kind* replica_set::kind_named(const std::string& name) const {
  const auto found = std::ranges::find(options_.kinds, name, &group_kind::name);
  return found == options_.kinds.end() ? nullptr : &*found;
}

// -- starting -------------------------------------------------------------------------------------

absl::StatusOr<std::vector<proto::Group>> replica_set::load() {
  TROUPE_TRY_LET(auto records, read_catalog(*options_.storage));
  const std::lock_guard lock(mutex_);
  for (const auto& record : records) replicas_[id_of_group(record.name())].record = record;
  return records;
}

// Opening mostly waits for the disk. Replicas that ran meanwhile would campaign again and again,
// since no leader reaches the host before it has started. The host's pool cannot do this work: it
// runs only actors, and it has no thread yet.
void replica_set::open_all(size_t threads) {
  std::vector<std::packaged_task<absl::StatusOr<storage::group_files>()>> tasks;
  for (const auto& r : all()) {
    if (kind_named(r.record.kind()) == nullptr) continue;
    tasks.emplace_back([this, name = r.record.name(), incarnation = rng_() | 1] {
      const trace::subject of(name);
      return options_.storage->open(name, incarnation);
    });
    opened_[r.record.name()] = tasks.back().get_future();
  }
  std::atomic<size_t> next = 0;
  const auto work = [&] {
    for (size_t i = next++; i < tasks.size(); i = next++) tasks[i]();
  };
  std::vector<std::thread> workers;
  const absl::Cleanup join = [&] {
    for (auto& worker : workers) worker.join();
  };
  while (workers.size() < std::min(threads, tasks.size()))
    workers.push_back(compat::launch_thread(system_, "troupe.open", work));
}

void replica_set::start_all(size_t threads) {
  if (threads > 0) open_all(threads);
  for (const auto& r : catalog()) {
    const trace::subject of(r.record.name());
    if (const auto status = restart(r.record.name()); !status.ok())
      TROUPE_EVENT(error) << status.message();
  }
}

absl::Status replica_set::restart(const std::string& name) {
  const auto r = find(name);
  if (!r || !is_live(r->record)) return erase(name);
  if (r->node.ok() && r->has_failed())
    TROUPE_EVENT(warn) << "the replica starts again after: " << r->node->metrics().failure_text;
  return r->has_failed() ? run(r->record) : absl::OkStatus();
}

absl::Status replica_set::check_new(const proto::Group& wanted, const proto::Group* before) const {
  TROUPE_TRY(storage::check_group_name(wanted.name()));
  if (!is_live(wanted) || wanted.erased())
    return absl::InvalidArgumentError("it was moved or removed");
  if (kind_named(wanted.kind()) == nullptr)
    return absl::FailedPreconditionError(absl::StrCat(
        "there is no kind '", wanted.kind().substr(0, 200), "'; there are: ",
        absl::StrJoin(options_.kinds, ", ", [](auto* out, const auto& k) { *out += k.name; })));
  if (wanted.has_first()) {
    const auto first = from_proto(wanted.first());
    if (!first || !first->contains(options_.node.id) || !first->check(options_.node.mode).ok())
      return absl::InvalidArgumentError("its members are not valid, or lack this host");
  }
  return before != nullptr ? check_order(*before, wanted) : check_hash(wanted.name());
}

// Replicas are stored and addressed by the hash of their group's name, so two names must not share
// one. Call it only for a name that has no record here.
absl::Status replica_set::check_hash(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  if (!replicas_.contains(id_of_group(name))) return absl::OkStatus();
  return absl::FailedPreconditionError("another group's name has the same hash");
}

absl::Status replica_set::record(const proto::Group& wanted) {
  return record(wanted, find(wanted.name()));
}

absl::Status replica_set::record(const proto::Group& wanted, const std::optional<replica>& before) {
  TROUPE_TRY(check_new(wanted, before ? &before->record : nullptr));
  if (before && is_live(before->record)) return absl::OkStatus();
  if (before) TROUPE_TRY(erase(wanted.name()));
  return save(wanted);
}

absl::Status replica_set::start(const proto::Group& wanted, const std::set<node_id>& absent) {
  const auto before = find(wanted.name());
  TROUPE_TRY(record(wanted, before));
  if (before && is_live(before->record)) return start_again(*before, wanted, absent);
  set_absent(wanted.name(), absent);
  auto status = run(wanted, /*joins=*/!wanted.has_first());
  if (!absl::IsAlreadyExists(status)) return status;
  // No replica after all. The files are not its own, so they must not be deleted.
  auto ended = wanted;
  ended.set_state(proto::Group::MOVED);
  ended.set_erased(true);
  TROUPE_TRY(save(ended));
  set_node(ended.name(), replica().node);
  return status;
}

// A running replica starts again only if it is a founder without a log, and the order changes how
// it begins: it need not wait for some founders, or it must join a group that was restored.
absl::Status replica_set::start_again(const replica& before, const proto::Group& wanted,
                                      const std::set<node_id>& absent) {
  const auto is_empty = [](const metrics& m) {
    return m.life == node_life::running && m.members.empty();
  };
  auto record = before.record;
  if (before.runs()) {
    const bool must_join = !wanted.has_first();
    const bool absent_changed = !absent.empty() && absent != before.absent;
    const bool is_founding = record.has_first() && before.node->board()->read(is_empty);
    if (!is_founding || !(must_join || absent_changed)) return absl::OkStatus();
    if (must_join) record = without_founders(record);
    TROUPE_TRY(save(record));
    set_node(record.name(), absl::AbortedError("it starts again"));
  }
  set_absent(record.name(), absent);
  return run(record);
}

void replica_set::set_absent(const std::string& name, const std::set<node_id>& absent) {
  const std::lock_guard lock(mutex_);
  replicas_[id_of_group(name)].absent = absent;
}

absl::Status replica_set::note(const proto::Group& other) {
  TROUPE_TRY(storage::check_group_name(other.name()));
  const auto rank = [](const proto::Group& g) {
    return std::pair(g.generation(), g.state() == proto::Group::REMOVED);
  };
  const auto before = find(other.name());
  if (before && (is_live(before->record) || rank(before->record) >= rank(other)))
    return erase(other.name());
  TROUPE_TRY(before ? erase(other.name()) : check_hash(other.name()));
  auto record = without_founders(other);
  record.set_is_name_only(other.state() != proto::Group::REMOVED);
  if (record.is_name_only()) record.set_state(proto::Group::MOVED);
  record.set_erased(true);
  return save(record);
}

absl::Status replica_set::save(const proto::Group& record) {
  TROUPE_TRY(options_.storage->put(record.name(), record.SerializeAsString()));
  count_change();
  const std::lock_guard lock(mutex_);
  replicas_[id_of_group(record.name())].record = record;
  return absl::OkStatus();
}

// The program's code must not end the registry, and with it all groups.
absl::Status replica_set::run(const proto::Group& record, bool joins) {
  const auto& name = record.name();
  const trace::subject of(name);
  const runtime::strand_scope scope(runtime::strand_of_group(name, runtime::strands_of(system_)));
  absl::StatusOr<raft> node;
  try {
    node = start_node_of(record, joins);
    if (node.ok())
      node->extension<other_groups_of_host>() = {
          std::bind_front(servers_of_group, options_.router, options_.links),
          options_.request_timeout, options_.node.replica.host->workers};
    set_node(name, node);
    if (node.ok() && kind_named(record.kind())->on_start)
      kind_named(record.kind())->on_start(name, *node);
    return node.status();
  } catch (const std::exception& e) {
    node = absl::InternalError(absl::StrCat("its kind threw: ", e.what()));
  } catch (...) {
    node = absl::InternalError("its kind threw");
  }
  set_node(name, node);
  return node.status();
}

absl::StatusOr<raft> replica_set::start_node_of(const proto::Group& record, bool joins) {
  const auto& name = record.name();
  const auto* kind = kind_named(record.kind());
  if (kind == nullptr)
    return absl::FailedPreconditionError(absl::StrCat("there is no kind '", record.kind(), "'"));
  auto opened = opened_.extract(name);
  auto files = opened ? opened.mapped().get() : options_.storage->open(name, rng_() | 1);
  if (!files.ok()) return again_if_held(files.status());
  // A replica that joins must start empty. Data in its directory may be a restored backup, with
  // which it would become the leader of a second group of this name.
  if (joins && files->log->tail().last)
    return absl::AlreadyExistsError(
        absl::StrCat("groups/", name, " has data already; delete that directory, or remove the ",
                     "group and create it on this host to use the data"));
  auto o = options_.node;
  o.storage = std::move(files->log);
  o.snapshots = std::move(files->snapshots);
  o.machine = kind->make_machine(name);
  o.seed = rng_() | 1;
  o.genesis = from_proto(record.first()).value_or(core::membership());
  o.replica.name = name;
  if (options_.skip_entries.contains(name)) o.skip_entries = options_.skip_entries.at(name);
  o.replica.absent = find(name).value_or(replica()).absent;
  o.replica.group = id_of_group(name);
  o.replica.identity = identity_of_group(name, record.generation());
  // A restored or new cluster may begin where an old one began, which still runs. Several founders
  // cannot do this, since they may not all know the id yet.
  if (record.first().nodes_size() == 1)
    o.replica.identity ^= options_.links->identity()->cluster_map_id();
  o.resolve = [links = options_.links, group = o.replica.group](const server_actor&, node_id id,
                                                                const std::string& address) {
    return links->to(id, address, group);
  };
  return start_node(system_, std::move(o));
}

void replica_set::set_node(const std::string& name, absl::StatusOr<raft> node) {
  const auto group = id_of_group(name);
  router::of(options_.router).set_server(group, node.ok() ? node->server() : server_actor());
  auto& count = options_.node.replica.host->load.replicas;
  if (node.ok()) ++count;
  std::unique_lock lock(mutex_);
  std::swap(replicas_[group].node, node);
  // shutdown() with a zero timeout does not block, and returns true if the node has exited.
  std::erase_if(exiting_, [](raft& r) { return r.board()->ended() && r.shutdown(duration()); });
  if (node.ok()) exiting_.push_back(*node);
  lock.unlock();
  changed_.insert(name);
  if (node.ok()) {
    TROUPE_CHECK(count > 0, "a replica that ends was counted when it began");
    --count;
    node->stop();
  }
}

// -- stopping -------------------------------------------------------------------------------------

absl::Status replica_set::stop(const proto::Group& ended) {
  if (ended.state() != proto::Group::MOVED && ended.state() != proto::Group::REMOVED)
    return absl::InvalidArgumentError("it was not moved or removed");
  const auto before = find(ended.name());
  // A host that never had the group may be the only one that answers when its name is used again.
  if (!before && ended.state() == proto::Group::REMOVED) note(ended).IgnoreError();
  if (!before || before->record.generation() > ended.generation()) return absl::OkStatus();
  auto record = without_founders(before->record);
  if (record.generation() == ended.generation() && record.state() >= ended.state())
    return absl::OkStatus();
  if (ended.moved_at() != 0 && before->node.ok() &&
      is_member_after(*before->node, log_index(ended.moved_at())))
    return absl::FailedPreconditionError("the replica was added again");
  *record.mutable_hosts() = ended.hosts();
  record.set_state(ended.state());
  record.set_generation(ended.generation());
  if (origin_of(ended) != 0) record.set_origin(origin_of(ended));
  record.set_is_name_only(false);
  TROUPE_TRY(save(record));
  set_absent(record.name(), {});
  set_node(record.name(), replica().node);
  return absl::OkStatus();
}

// The record notes that the files are erased, so that they are never deleted a second time. An
// operator may have restored a backup in their place by then.
absl::Status replica_set::erase(const std::string& name) {
  auto ended = find(name);
  if (!ended || is_live(ended->record) || ended->record.erased()) return absl::OkStatus();
  changed_.insert(name);
  TROUPE_TRY(again_if_held(options_.storage->erase(name)));
  ended->record.set_erased(true);
  return save(ended->record);
}

void replica_set::close() {
  for (auto& r : all())
    if (r.node.ok()) r.node->stop();
  router::of(options_.router).close();
  options_.links->close();
  options_ = {};
}

}  // namespace troupe
