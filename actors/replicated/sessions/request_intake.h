// Where the threads of the senders leave their requests for a front (front.h), already encoded. So
// a request is no message in the front's mailbox, and the front sleeps while its next bundle fills.
#pragma once

#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "actors/replicated/sessions/bundle_pacer.h"
#include "actors/replicated/sessions/shared_rounds.h"
#include "actors/replicated/types/request_kind.h"
#include "actors/runtime/compat/interception.h"

namespace troupe {

// The bound on the requests in a front's intake, and again on those in its request_queue, including
// an estimate for each caller. Further requests are answered `busy`.
inline constexpr size_t max_waiting_bytes = 32 << 20;

struct encoded_request {
  compat::requester from;
  const request_kind* kind = nullptr;
  instant arrived;
  std::optional<uint64_t> tag = {};  // nullopt: the message cannot be encoded
  uint32_t count = 0;                // of its commands or queries
  trace_context trace = {};
  std::optional<std::string> key = {};  // for idempotency
};

// Thread safe.
class request_intake {
 public:
  struct load {
    std::vector<encoded_request> requests;
    frames items;  // of all requests, in their order
  };
  enum class pushed { wakes_front, waits, full, closed };

  // Moves from `request`, unless the result is `full` or `closed`. A front that waits for the next
  // of its `rounds` is woken by that.
  pushed push(encoded_request& request, frames_view items,
              const std::optional<shared_rounds>& rounds);
  // No push wakes the front from now on, until it calls sleep().
  load take();
  // Lets the pushes wake the front again, once they have brought what it awaits. Returns false if
  // that is here already.
  bool sleep(bundle_pacer::awaited what);
  // Accepts no further request.
  void close();

 private:
  size_t bytes() const;
  bool is_due(bool awaits_round) const;

  std::mutex mutex_;
  load waiting_;
  bool has_read_ = false;
  bundle_pacer::awaited awaited_;
  bool is_asleep_ = true;
  bool is_closed_ = false;
};

}  // namespace troupe
