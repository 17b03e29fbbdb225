// Where ordinary threads leave commands and queries for the edge actor. They are gathered in loads,
// and each load becomes one message.
#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "actors/protocol/edge/callbacks.h"
#include "actors/protocol/messages/messages.h"

namespace troupe {

// Thread safe.
class edge_intake {
 public:
  // The most bytes that may wait: the items, and for each callback its own size and an estimate of
  // what it holds. A larger call is `too_large`.
  static constexpr size_t bound = 32 << 20;

  // All items of a load have the same terms; other terms start a new load.
  struct terms {
    leader_id only_under;                      // of commands
    read_mode mode = read_mode::linearizable;  // of queries
    duration deadline{};
    bool only_futures = false;  // its callbacks fulfil futures, and run no code of the program
    bool frees_space = false;
    bool evaluate = false;

    bool operator==(const terms&) const = default;
  };
  struct load {
    terms under;
    frames items;
    std::vector<callback> callbacks;  // one for each item, or
    outcome_callback whole;           // one for all of them
    // By the item's place in the load; only few items have one.
    std::vector<std::pair<uint32_t, commit_callback>> on_commit;
    bool last = false;  // no load came behind it before it was taken
    // Set by the watchdog, if the load waits that long, so that a push need not read the clock.
    std::optional<instant> until = {};
    trace_context trace = {};
  };

  enum class pushed { first, more, full, too_large, closed };
  // `first`: the edge must be woken. `full`: over the bound for now. `too_large`: over it in any
  // case. `closed`: the node has ended. With the last three nothing was taken, callbacks included.
  pushed push(std::string_view item, const terms& t, callback&& done, commit_callback&& on_commit);
  // Items that belong together: either all are taken or none.
  pushed push(load&& one);
  // The oldest load. When it was the last one, the next push must wake the edge.
  std::optional<load> take();
  // The edge is at work: it takes further loads without being woken.
  void rouse();
  // Gives new loads their deadlines. Later items begin another load, so that none comes early.
  void set_deadlines(instant now);
  // Removes the loads for which `wanted` holds.
  std::vector<load> take_if(absl::FunctionRef<bool(const load&)> wanted);
  bool empty();
  // So many loads wait that a further one would cost throughput.
  bool is_crowded();
  // Returns what waits, and takes nothing from now on.
  std::deque<load> close();

 private:
  static size_t cost_of(const load& l);
  std::optional<pushed> refuse(size_t payload, size_t cost) const;
  pushed taken(size_t cost);

  std::mutex mutex_;
  std::deque<load> loads_;
  size_t bytes_ = 0;     // of all loads
  size_t expected_ = 0;  // items in the next load: clients that are answered together ask together
  size_t expected_bytes_ = 0;
  bool awake_ = false;  // the edge will take the loads
  bool closed_ = false;
};

// Both intakes of a node; shared by all copies of its handle.
struct intakes {
  edge_intake writes;
  edge_intake reads;
  // The loads that the edge has sent and that have no outcome yet. Whoever removes one answers it.
  std::mutex sending;
  std::map<request_id, edge_intake::load> sent;
  // Held around the program's callbacks, which run one at a time. Taken before `sending`.
  std::timed_mutex answering;
  // The watchdog will look again without being woken, soon enough for calls with this deadline.
  std::atomic<duration> watched = duration::max();

  // Lowers `watched` to `deadline`, and returns whether it was higher.
  bool watch(duration deadline) {
    for (auto now = watched.load(); deadline < now;)
      if (watched.compare_exchange_weak(now, deadline)) return true;
    return false;
  }
};

}  // namespace troupe
