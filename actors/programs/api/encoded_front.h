// Fronts that take entries and give results as bytes, for callers that lack the C++ types.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/programs/description/actor_description.h"
#include "actors/programs/sessions/front.h"
#include "actors/programs/waiting/read_watcher.h"

namespace troupe {

// The way to one group. Thread safe.
class encoded_front {
 public:
  // `result` is that of the handler, if `code` is `none`.
  using callback = std::move_only_function<void(raft_errc code, std::string result)>;

  // Both take the public messages of `program`. The first is for one group, in the current strand.
  // The second is for the shards in front_options::groups, and starts a front in each strand.
  encoded_front(const actor_description& program, front::options o);
  static std::vector<encoded_front> of_shards(const actor_description& program, front::options o);

  // `then` is called once, in a thread that it must not hold up. Requests have no order among each
  // other. `key` is an idempotency key, or empty.
  void ask(std::string entry, const std::string& key, callback then) const;
  // As add_waiter.
  std::shared_ptr<void> watch(watched_read read, watched_reads::callback then) const;

 private:
  caf::strong_actor_ptr front_;
  size_t group_ = 0;  // its position at that front
};

}  // namespace troupe
