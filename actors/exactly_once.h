// Exactly-once requests for any state machine, across failovers.
//
//   options.machine = exactly_once(std::make_shared<my_machine>());  // on every node
//   auto node = start_node(system, std::move(options));
//   self->request(spawn_session(system, *node), 60s, propose{id, commands}).then(…);
//
// replicated.h builds on this, and needs neither call.
#pragma once

#include <memory>

#include "machine.h"
#include "raft.h"
#include "session_storage.h"

namespace troupe {

// The machine, with a bounded table of sessions in front of it and in its snapshots. The table
// takes log entries of its own, which `inner` skips. Writes without a session reach `inner` as
// before; they must not begin with `bundle_magic` (programs/sessions/bundle.h).
//
// A machine on its own disk should derive from session_storage too.
//
// To introduce it in a rolling upgrade, give `inner` a new version and pass that as `since`. Use no
// session before the cluster has switched (until::version_at_least).
std::shared_ptr<machine> exactly_once(std::shared_ptr<machine> inner, machine_version since = {});

using session_actor =
    caf::typed_actor<replies_to<propose>::with<outcome>, replies_to<read>::with<outcome>>;

// An actor that takes writes and reads like raft::server(), and repeats them until they are
// answered. Those of one sender take effect once each, in the order in which it sent them. It uses
// only their ids, trace contexts and commands or queries: all reads are linearizable.
//
// The only errors: `busy`, `too_large` and `read_only` at once, `outcome_unknown` after `timeout`,
// and `shutting_down` or `outcome_unknown` when the node exits. The actor exits with the node, or
// with its last handle.
session_actor spawn_session(caf::actor_system& system, const raft& node,
                            duration timeout = default_request_timeout);

}  // namespace troupe
