// Every type that the library's actors send, for CAF 1.x. The ids are not on Troupe's wire, but
// they are on that of CAF's middleman: so only append. A type that is defined outside this folder
// also goes into the list of operations.h.
#pragma once

#include <memory>

#include "../../core/messages.h"
#include "../../runtime/compat/type_ids.h"

namespace troupe {

class errand;
namespace entity_detail {
struct serve_worker;
struct add_courier;
struct tasks_wait;
struct attempt_order;
struct worker_result;
struct worker_news;
struct attempt_event;
struct drain_tasks;
}  // namespace entity_detail

// clang-format off
using message_types = compat::type_list<
    // between nodes
    core::vote_request, core::vote_reply, core::append_request, core::append_reply,
    core::transfer_request, core::transfer_reply, core::snapshot_request, core::snapshot_reply,
    struct propose, struct read, struct outcome, struct committed, struct admin_request,
    struct admin_reply, struct initialize, struct done, struct hash_log, struct log_hash,
    struct status_request, struct status, struct fetch_request, struct fetch_reply,
    struct backup_request, struct backup_reply,
    // log
    struct log_state, struct describe_log, struct save_vote, struct append, struct flushed,
    struct sync_now, struct purge_log, struct reset_log, struct refuse_directory, struct read_log,
    struct log_slice, struct repair_log, struct repaired, struct find_batches,
    // state machine
    struct apply, struct applied, struct query, struct digest_more, struct digested,
    struct diverged, struct answer_more, struct visit, struct read_entries, struct entry_slice,
    // leader and server
    struct replicate, struct confirm, struct acked, struct forgot, struct outvoted, struct led,
    struct adopt, struct peer_handles, struct handing_over, struct seal_now, struct configure,
    // snapshots
    struct begin_snapshot, struct add_to_snapshot, struct stage, struct staged,
    struct open_snapshot, struct opened_snapshot, struct quarantine, struct watch_snapshots,
    struct snapshot_kept, struct snapshot_quarantined, struct make_snapshot, struct made_snapshot,
    struct load_snapshot, struct watch_machine, struct machine_state, struct snapshot_more,
    struct fetch_snapshot, struct fetched_snapshot, struct streamed, struct load_machine,
    struct loaded_machine,
    // timers, and the handle
    struct wake, struct stir, struct tick, struct wait_timeout, std::shared_ptr<errand>,
    // connections
    struct dial_request, struct dialed, struct greeting, struct greeted, struct refused,
    struct outgoing, struct envelope,
    // hosts of groups
    struct leader_state, struct follower_state, struct wake_up, struct set_activity,
    struct commit_journal, struct probe_journal,
    // links of snapshots
    struct added_to_snapshot,
    // log
    struct append_and_reply, struct note_committed, struct make_room,
    // leader
    struct leader_news,
    // log
    struct save_lease,
    // leader
    struct founding_committed,
    // news
    struct watch_news, struct disk_news, struct snapshot_news, struct machine_news,
    struct server_news, struct purge_news,
    // hosts of groups
    struct permit_granted,
    // state machine
    struct handler_news, struct standing_query,
    // tasks
    entity_detail::serve_worker, entity_detail::add_courier, entity_detail::tasks_wait,
    entity_detail::attempt_order, entity_detail::worker_result, entity_detail::worker_news,
    entity_detail::attempt_event, entity_detail::drain_tasks,
    // erasure
    struct make_clean_snapshot, struct made_clean_snapshot, struct note_erasure,
    struct wipe_log, struct wipe_journal>;
// clang-format on

}  // namespace troupe

TROUPE_MESSAGE_LIST(troupe::compat::first_type_id, troupe::message_types);
