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
    ("actors/entities", "actors/replicated/entities", [
        "entity_effects.h",
        "entity_write.h",
        "handle_description.h",
        "keys.h",
        "shard.h",
        "shard_messages.h",
    ]),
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
