#include "actors/network/admission.h"

#include <sys/resource.h>

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace troupe {

// Clients and nodes each get only a share of the file descriptors, because the log, the links to
// other nodes and the program need some too.
size_t admission::limit_of(kind of) const {
  rlimit files{RLIM_INFINITY, RLIM_INFINITY};
  ::getrlimit(RLIMIT_NOFILE, &files);
  if (of == client) return std::min<size_t>(max_clients_, files.rlim_cur / 2);
  return of == node ? std::clamp<size_t>(files.rlim_cur / 8, max_tools, max_nodes) : max_tools;
}

absl::StatusOr<std::shared_ptr<void>> admission::admit(const hello& caller) {
  const kind of = caller.from ? node : caller.is_client ? client : tool;
  // The first strand of a peer can stand in for its others, so those leave room for first ones.
  const auto limit = limit_of(of) / (of == node && caller.strand != 0 ? 2 : 1);
  const bool has_room = open_[of]++ < limit;
  std::shared_ptr<void> place(this, [me = shared_from_this(), of](void*) { --me->open_[of]; });
  if (has_room) return place;
  if (of != client) return absl::ResourceExhaustedError("too many connections");
  return absl::ResourceExhaustedError(
      absl::StrCat("too many clients: the limit there is ", limit, ", which is ",
                   limit == max_clients_ ? "max-clients" : "half of `ulimit -n`"));
}

size_t admission::max_silent() const {
  const size_t for_clients = limit_of(client);
  // A quarter of the tools' places always counts as free, so that a node can still send its hello
  // when tools and clients have taken all of theirs.
  const size_t left_by_tools = max_tools - std::min(open_[tool].load(), max_tools * 3 / 4);
  const size_t left_by_clients = for_clients - std::min(open_[client].load(), for_clients);
  return left_by_tools + left_by_clients;
}

}  // namespace troupe
