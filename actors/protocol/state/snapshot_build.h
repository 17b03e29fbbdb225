// One snapshot of the machine on its way to the sink.
//
// The machine's state is read piece by piece between the batches that are applied, and no faster
// than the sink writes: only a few pieces are under way at once. So commands wait for one piece at
// most, and the memory is bounded, apart from what the machine holds to keep its old state
// readable.
//
// Part of the state_machine actor. snapshot_maker uses it.
#pragma once

#include <functional>
#include <memory>

#include "actors/core/pace.h"
#include "actors/machine.h"
#include "actors/protocol/context/node_context.h"
#include "actors/protocol/context/progress_log.h"

namespace troupe {

class snapshot_build : public std::enable_shared_from_this<snapshot_build> {
 public:
  using self_ptr = state_machine_actor::pointer;
  using on_end = std::function<void(raft_errc)>;

  // `since`: how much the log grew since the last snapshot, whose size is likely to be that of this
  // one. `ended` is called once,
  // unless the build is destroyed first.
  snapshot_build(self_ptr self, context_ptr node, std::unique_ptr<snapshot_source> from,
                 storage::snapshot_meta meta, core::growth since, bool may_link, on_end ended);
  ~snapshot_build();

  // `may_replace`: as in begin_snapshot.
  void begin(bool may_replace);
  // Reads the next piece. The build asks for this call with snapshot_more.
  void read_more();

  const storage::snapshot_meta& meta() const { return meta_; }
  byte_count size() const { return byte_count(bytes_); }

 private:
  absl::StatusOr<add_to_snapshot> next_piece();
  void send(add_to_snapshot piece);
  void read_more_later(duration pause);
  template <class Reply, class Request, class Then>
  void ask_sink(Request request, Then then);
  void end(raft_errc how);

  self_ptr self_;
  context_ptr node_;
  std::unique_ptr<snapshot_source> from_;
  const storage::snapshot_meta meta_;
  const core::growth since_;
  on_end ended_;
  const bool may_link_;
  uint64_t bytes_ = 0;
  size_t under_way_ = 0;   // pieces
  bool waking_ = false;    // snapshot_more is under way
  bool complete_ = false;  // the last piece was read
  instant began_;
  core::pace pace_;
  progress_log log_;
  span_ptr span_;
};

}  // namespace troupe
