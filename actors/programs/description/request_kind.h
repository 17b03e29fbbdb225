// How one type of CAF message becomes commands or queries, and their results a response.
#pragma once

#include <optional>
#include <string>

#include <caf/message.hpp>

#include "../../../proto/frames.h"
#include "../../../proto/ids.h"
#include "../../../proto/trace_context.h"
#include "../../protocol/messages/errors.h"
#include "../../runtime/compat/mail.h"

namespace troupe {

struct request_result {
  raft_errc code = raft_errc::none;
  uint64_t tag = 0;            // what `encode` returned
  log_index index;             // of the last command, or of the state that answered
  frames_view results;         // one for each command or query, if `code` is `none`
  bool has_no_effect = false;  // despite `outcome_unknown`, since no leader has taken it
};

struct request_kind {
  bool (*matches)(const compat::content& message) = nullptr;
  bool is_read = false;
  // Appends the message's commands or queries to `out`. Returns a tag for request_result, or
  // nullopt if the message is invalid. `scratch` is a reused buffer that saves an allocation.
  std::optional<uint64_t> (*encode)(const compat::content& message, std::string& scratch,
                                    frames& out) = nullptr;
  caf::message (*respond)(const request_result& result) = nullptr;
  // Null if this type of message carries no trace context.
  trace_context (*trace_of)(const compat::content& message) = nullptr;
  uint32_t type = 0;  // of a program's message, as type_hash

  // Sets `trace_of` if `M`, the last element of the message, has a `traceparent`.
  template <class M>
  void take_trace_from() {
    if constexpr (requires(const M& m) { trace_context::parse(m.traceparent); })
      trace_of = [](const compat::content& m) {
        return trace_context::parse(m.get_as<M>(m.size() - 1).traceparent);
      };
  }
};

}  // namespace troupe
