// A run: commands of one session that are applied at most once, and after the session's earlier
// runs. In the log, a header entry stands before them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/replicated/codec.h"
#include "proto/frames.h"
#include "proto/ids.h"

namespace troupe {

struct run_header {
  uint64_t session = 0;
  uint64_t number = 0;  // counts the session's runs from 1
  uint64_t oldest = 0;  // the client waits for no earlier run any more
  uint64_t since = 0;   // a log index before any attempt that may have applied this run
  uint32_t count = 0;   // of the commands
};

enum class run_status : uint8_t {
  applied = 0,       // now or earlier; the commands' results follow
  results_lost = 1,  // earlier, or its client has given it up
  out_of_order = 2,  // not applied: an earlier run is missing
  expired = 3,       // not applied now: the session may have been evicted after `since`
};

// The result of the header entry.
struct run_verdict {
  run_status status = run_status::applied;
  uint64_t index = 0;  // of the header that applied the run
};

auto inspect(auto& f, run_header& h) { return f(h.session, h.number, h.oldest, h.since, h.count); }
auto inspect(auto& f, run_verdict& v) { return f(v.status, v.index); }

inline constexpr std::string_view run_magic = "\xff\xfeTROUPE-RUN1";

inline std::string header_entry(const run_header& h) {
  return std::string(run_magic) + codec::encode(h);
}

inline std::optional<run_header> header_in(std::string_view entry) {
  if (!entry.starts_with(run_magic)) return std::nullopt;
  return codec::decode<run_header>(entry.substr(run_magic.size()));
}

}  // namespace troupe
