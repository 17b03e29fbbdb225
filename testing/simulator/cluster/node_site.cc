#include "testing/simulator/cluster/node_site.h"

#include <utility>

#include "actors/protocol/server/server.h"
#include "caf/send.hpp"
#include "storage/try.h"
#include "testing/simulator/cluster/cluster.h"

namespace troupe::sim {

absl::Status node_site::launch() {
  auto& g = cluster_.main();
  TROUPE_TRY_LET(auto opened,
                 storage::durable_storage::open(files(), cluster_.storage_options(id_)));
  TROUPE_TRY_LET(const std::shared_ptr<storage::snapshot_store> snapshots,
                 storage::snapshot_store::open(files(), storage::snapshots_of(dir())));
  TROUPE_TRY_LET(const auto log, watched_storage::open(std::move(opened), id_, g.rules));
  log_ = log;
  snapshots_ = snapshots;
  auto& r = add_replica(g, log);
  const auto machine = make_machine(r);
  const auto at = next_run();
  auto o = options_at(at);
  o.storage = log;
  o.snapshots = snapshots;
  o.machine = machine;
  o.genesis = cluster_.genesis_of(id_);
  TROUPE_TRY_LET(const auto handle, start_node(cluster_.system(), std::move(o)));
  on_started(r, handle);
  cluster_.net().join(id_, at.incarnation, handle.server());
  return absl::OkStatus();
}

void node_site::stop() {
  if (const auto* r = last_replica({}); r != nullptr && r->has_started())
    caf::anon_send_exit(r->handle().server(), caf::exit_reason::kill);
  abandoned_disk_ = abandon_disk();
}

// The server exits when its disk fails, so its exit counts as a disk failure of the process.
bool node_site::after_step(caf::actor_id ran, std::string_view /*name*/) {
  const auto& r = *last_replica({});
  if (ran != r.handle().server().id()) return true;
  if (const auto* s = r.inner()) set_disk_actor(s->store().id());
  return !r.has_exited();
}

// The log store syncs when it saves a vote, resets the log or is told to sync. It also syncs after
// an append if no other message waits in its mailbox.
bool node_site::syncs_next(caf::scheduled_actor& disk_actor) const {
  const auto* next = disk_actor.peek_at_next_mailbox_element();
  if (next == nullptr) return false;
  const auto& m = next->content();
  const bool appends = m.match_elements<append>() || m.match_elements<append_and_reply>();
  return m.match_elements<save_vote>() || m.match_elements<reset_log>() ||
         m.match_elements<sync_now>() || (appends && disk_actor.mailbox().size() == 1);
}

void node_site::on_wiped() { cluster_.main().rules.on_wiped(id_); }

}  // namespace troupe::sim
