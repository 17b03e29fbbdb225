// A front that takes entries and gives results as bytes, for callers that lack the C++ types.
#pragma once

#include <functional>
#include <string>

#include "actors/programs/description/actor_description.h"
#include "actors/programs/sessions/front.h"
#include "actors/programs/waiting/read_watcher.h"

namespace troupe {

// Thread safe.
class encoded_front {
 public:
  // `result` is that of the handler, if `code` is `none`.
  using callback = std::function<void(raft_errc code, const std::string& result)>;

  // It takes the public messages of `program`.
  encoded_front(const actor_description& program, front::options o);

  // `then` is called once, in any thread. Requests have no order among each other.
  // `group` is a position in front_options::groups, or 0. `key` is an idempotency key, or empty.
  void ask(size_t group, std::string entry, const std::string& key, callback then) const;
  // As add_waiter.
  std::shared_ptr<void> watch(size_t group, watched_read read, watched_reads::callback then) const;

 private:
  caf::strong_actor_ptr front_;
};

}  // namespace troupe
