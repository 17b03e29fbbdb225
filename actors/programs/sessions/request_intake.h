// Where the threads of the senders leave their requests for a front (front.h), already encoded. So
// a request is no message in the front's mailbox, and the front sleeps while its next bundle fills.
#pragma once

#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "actors/programs/description/request_kind.h"
#include "actors/programs/sessions/bundle_pacer.h"
#include "actors/runtime/compat/interception.h"

namespace troupe {

// The bound on a group's requests in a front's intake, and again on those in its request_queue,
// including an estimate for each caller. Further requests are answered `busy`.
inline constexpr size_t max_waiting_bytes = 32 << 20;

struct encoded_request {
  compat::requester from;
  const request_kind* kind = nullptr;
  instant arrived;
  size_t group = 0;                  // as in front_options::group_of
  std::optional<uint64_t> tag = {};  // nullopt: the message cannot be encoded
  frames items = {};                 // its commands or queries
  trace_context trace = {};
  std::optional<std::string> key = {};  // for idempotency
};

// Thread safe. The front is awake from take() until sleep(). While it sleeps, the one sender whose
// request completes what it awaits must wake it.
class request_intake {
 public:
  enum class pushed : uint8_t { wakes_front, waits, full, closed };

  explicit request_intake(size_t groups) : bytes_of_group_(groups) {}

  // Moves from `request`, unless the result is `full` or `closed`.
  pushed push(encoded_request& request);
  std::vector<encoded_request> take();
  // Returns false if the awaited requests are here already; the front then stays awake.
  bool sleep(bundle_pacer::awaited awaited);
  // Accepts no further request.
  void close();

 private:
  struct backlog {
    bool satisfies(const bundle_pacer::awaited& awaited) const;

    std::vector<encoded_request> requests;
    size_t bytes = 0, reads = 0;
  };

  std::mutex mutex_;
  backlog backlog_;
  std::vector<size_t> bytes_of_group_;                              // in the backlog
  std::optional<bundle_pacer::awaited> sleeps_for_{std::in_place};  // nothing: the front is awake
  bool is_closed_ = false;
};

}  // namespace troupe
