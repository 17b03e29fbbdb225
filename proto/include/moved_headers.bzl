"""Where releases had the headers that their supported ones include (README.md)."""

_FOLDERS = [
    ("actors/board", "actors/protocol/board", [
        "histogram.h",
        "measurements.h",
        "metrics.h",
        "observed.h",
        "problem_slot.h",
        "progress_watch.h",
        "tracer.h",
        "until.h",
    ]),
    ("actors/board", "actors/protocol/context", ["wall_clock.h"]),
    ("actors/compat", "actors/runtime/compat", [
        "inspect.h",
        "inspect_std.h",
        "mail.h",
        "shared_behavior.h",
        "shared_messages.h",
        "signatures.h",
        "type_ids.h",
        "version.h",
    ]),
    ("actors/context", "actors/protocol/context", [
        "replica_context.h",
        "wall_clock.h",
    ]),
    ("actors/edge", "actors/protocol/edge", [
        "callbacks.h",
    ]),
    ("actors/entities", "actors/entities/program", [
        "keys.h",
        "shard_messages.h",
    ]),
    ("actors/entities", "actors/entities/replica", ["entity_write.h"]),
    ("actors/groups", "actors/hosts", [
        "group_kind.h",
        "host_handle.h",
    ]),
    ("actors/http", "actors/operations/http", [
        "response.h",
    ]),
    ("actors/messages", "actors/protocol/messages", [
        "disk_use.h",
        "errors.h",
        "exchanges.h",
        "host_messages.h",
        "interfaces.h",
        "machine_status.h",
        "messages.h",
        "news_messages.h",
        "operations.h",
        "read_mode.h",
        "route.h",
        "server_interface.h",
        "snapshot_messages.h",
        "snapshot_progress.h",
        "subscription_messages.h",
        "type_ids.h",
        "usage.h",
        "wire.h",
    ]),
    ("actors/replicated/entities", "actors/entities", [
        "entity_check.h",
        "entity_effects.h",
        "handle_description.h",
        "local_shard.h",
        "shard.h",
    ]),
    ("actors/replicated/entities", "actors/entities/handle", ["changes.h"]),
    ("actors/replicated/entities", "actors/entities/outside", ["task_worker.h"]),
    ("actors/replicated/entities", "actors/entities/program", [
        "keys.h",
        "outcome.h",
        "shard_messages.h",
        "shard_program.h",
    ]),
    ("actors/replicated/entities", "actors/entities/replica", [
        "agenda_index.h",
        "entity_write.h",
    ]),
    ("actors/server", "actors/protocol/server", [
        "peer_table.h",
        "resolver.h",
    ]),
]

# The released path of each, with its present one.
MOVED_HEADERS = {
    released + "/" + name: present + "/" + name
    for released, present, names in _FOLDERS
    for name in names
}

def _package_of(path):
    folder = "/".join(path.split("/")[:2])
    return folder if folder in ("actors/entities", "actors/replicated") else "actors"

def moved_below(package):
    """Those of MOVED_HEADERS whose released paths lie in this package, by their names there."""
    return {
        released[len(package) + 1:]: present
        for released, present in MOVED_HEADERS.items()
        if _package_of(released) == package
    }
