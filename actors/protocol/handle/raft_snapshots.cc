// The methods of the `raft` handle that read a snapshot from a node and install one at a node.
#include "actors/protocol/edge/ask.h"
#include "actors/raft.h"
#include "storage/try.h"

namespace troupe {
namespace {

template <class Reply, class Request>
absl::StatusOr<Reply> await_server(const node_parts& p, Request request, duration deadline,
                                   absl::Status (*explain)(raft_errc)) {
  using reply_or = absl::StatusOr<Reply>;
  return ask_server<Reply, reply_or>(p, std::move(request), deadline, std::identity(), explain)
      .get();
}

absl::Status try_again(raft_errc code) {
  return absl::UnavailableError(std::string(to_string(code)));
}

absl::Status why_not_given(raft_errc code) {
  if (code != raft_errc::not_allowed) return try_again(code);
  return absl::NotFoundError("the node has no snapshot, or has replaced this one");
}

absl::Status why_not_installed(raft_errc code) {
  switch (code) {
    case raft_errc::not_allowed:
      return absl::FailedPreconditionError("the node keeps no snapshots");
    case raft_errc::not_ready:
      return absl::FailedPreconditionError(
          "the node leads, or is bootstrapping a cluster; install it at a follower or a new node");
    case raft_errc::invalid:
      return absl::FailedPreconditionError("the snapshot is of another cluster");
    case raft_errc::storage_failed:
      return absl::DataLossError("the snapshot is corrupt or cannot be stored; see the node's log");
    default:
      return try_again(code);
  }
}

}  // namespace

absl::StatusOr<snapshot_stream> raft::get_snapshot(duration deadline) {
  const auto fetch = [p = p_, deadline](const snapshot_name& of, uint64_t offset) {
    return await_server<backup_reply>(*p, backup_request{of, offset}, deadline, why_not_given);
  };
  TROUPE_TRY_LET(const auto first, fetch({}, 0));
  const auto own = metrics();
  return snapshot_stream(
      own.cluster, first.of,
      [fetch, name = first.of](uint64_t offset) -> absl::StatusOr<std::string> {
        TROUPE_TRY_LET(auto piece, fetch(name, offset));
        return std::move(piece.bytes);
      },
      own.founding);
}

// Sends the snapshot piece by piece. A final empty piece asks the node to verify and install it, so
// that request may get a longer deadline.
absl::Status raft::install_snapshot(snapshot_stream from, duration deadline) {
  from.rewind();
  const auto time_to_verify = core::time_to_install(config().timing, from.name().size);
  for (uint64_t offset = 0;;) {
    TROUPE_TRY_LET(auto bytes, from.next());
    const auto end = offset + bytes.size();
    const bool is_last = bytes.empty();
    TROUPE_TRY_LET(
        const auto reply,
        await_server<staged>(
            *p_, stage{from.cluster(), from.name(), offset, std::move(bytes), 0, from.founding()},
            is_last ? std::max(deadline, time_to_verify) : deadline, why_not_installed));
    if (reply.whole) return absl::OkStatus();
    if (is_last || reply.wanted < end)
      return absl::AbortedError("another snapshot has taken its place");
    offset = end;
  }
}

}  // namespace troupe
