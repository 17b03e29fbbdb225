// The typed interfaces of the actors that run the protocol: read server_interface.h and this
// first, then messages.h.
//
//   clients ──propose, read──► server ──delegates──► leader ──replicate──► replicator ──► peer
//                                │                     │ append               append_request │
//                                └────append────► log_store ◄────────────────────────────────┘
//                                                      │
//                                leader, server ──apply──► state_machine ──outcome──► clients
#pragma once

#include <caf/typed_actor.hpp>

#include "host_messages.h"
#include "messages.h"
#include "server_interface.h"

namespace troupe {

// One for each leadership of this node.
using leader_actor =
    caf::typed_actor<replies_to<propose>::with<outcome>, replies_to<read>::with<outcome>,
                     replies_to<admin_request>::with<admin_reply>, reacts_to<acked>,
                     reacts_to<forgot>, reacts_to<outvoted>, reacts_to<applied>,
                     reacts_to<seal_now>, reacts_to<handing_over>, reacts_to<machine_state>,
                     replies_to<snapshot_kept>::with<purge_log>, reacts_to<wake_up>,
                     reacts_to<disk_news>, reacts_to<machine_news>, reacts_to<purge_news>,
                     reacts_to<permit_granted>, reacts_to<tick>>;

// One for each follower and replication session.
using replicator_actor =
    caf::typed_actor<reacts_to<replicate>, reacts_to<confirm>, reacts_to<streamed>,
                     reacts_to<set_activity>, reacts_to<leader_news>, reacts_to<wake_up>,
                     reacts_to<tick>>;

// One for each snapshot that is sent to a follower.
using snapshot_streamer_actor = caf::typed_actor<reacts_to<tick>>;

// One for each snapshot that this node fetches from any member, because its own is corrupt.
using snapshot_fetcher_actor =
    caf::typed_actor<replies_to<fetch_snapshot>::with<fetched_snapshot>, reacts_to<tick>>;

// The only writer of vote and log on its node. As the fence, it refuses outdated writers.
using log_store_actor = caf::typed_actor<
    replies_to<describe_log>::with<log_state>, replies_to<save_vote>::with<log_state>,
    replies_to<save_lease>::with<done>, replies_to<append>::with<flushed>,
    replies_to<append_and_reply>::with<core::append_reply>, replies_to<read_log>::with<log_slice>,
    replies_to<repair_log>::with<repaired>, replies_to<find_batches>::with<log_slice>,
    replies_to<purge_log>::with<log_state>, replies_to<reset_log>::with<log_state>,
    replies_to<wipe_log>::with<done>, replies_to<refuse_directory>::with<done>,
    reacts_to<note_committed>, reacts_to<watch_news>, reacts_to<sync_now>, reacts_to<tick>>;

// The only writer of snapshots on its node: those of its own machine, and those that another node
// sends.
using snapshot_sink_actor = caf::typed_actor<
    replies_to<begin_snapshot>::with<done>, replies_to<add_to_snapshot>::with<added_to_snapshot>,
    replies_to<stage>::with<staged>, replies_to<open_snapshot>::with<opened_snapshot>,
    replies_to<backup_request>::with<backup_reply>, replies_to<quarantine>::with<done>,
    replies_to<note_erasure>::with<done>, reacts_to<watch_snapshots>, reacts_to<watch_news>,
    reacts_to<diverged>, reacts_to<tick>>;

// Hosts the user's machine.
using state_machine_actor = caf::typed_actor<
    reacts_to<apply>, reacts_to<query>, replies_to<visit>::with<done>,
    replies_to<hash_log>::with<log_hash>, replies_to<make_snapshot>::with<made_snapshot>,
    replies_to<make_clean_snapshot>::with<made_clean_snapshot>, reacts_to<load_snapshot>,
    reacts_to<snapshot_quarantined>, replies_to<watch_machine>::with<machine_state>,
    reacts_to<configure>, reacts_to<snapshot_more>, reacts_to<answer_more>, reacts_to<digest_more>,
    replies_to<read_entries>::with<entry_slice>, reacts_to<make_room>, reacts_to<diverged>,
    reacts_to<server_news>, reacts_to<handler_news>, reacts_to<purge_news>, reacts_to<tick>,
    replies_to<standing_query>::with<outcome>>;

// Brings what ordinary threads want to their node.
using edge_actor = caf::typed_actor<reacts_to<wake>, reacts_to<committed>, reacts_to<tick>>;

// Tells those who wait for something to become true of the node.
using herald_actor = caf::typed_actor<reacts_to<stir>, reacts_to<tick>>;

// One for each host of groups: makes the logs of all its replicas durable.
using journal_actor =
    caf::typed_actor<reacts_to<commit_journal>, replies_to<probe_journal>::with<done>,
                     replies_to<wipe_journal>::with<done>, reacts_to<sync_now>>;

// One for each host of groups: watches the other hosts, wakes replicas and spreads the leaders.
using coordinator_actor =
    caf::typed_actor<replies_to<admin_request>::with<admin_reply>, reacts_to<leader_state>,
                     reacts_to<follower_state>, reacts_to<tick>>;

}  // namespace troupe
