// A bundle: commands of one session that are applied at most once, and after the session's earlier
// bundles. In the log, a header entry stands before them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/types/codec.h"
#include "proto/frames.h"
#include "proto/ids.h"

namespace troupe {

struct bundle_header {
  uint64_t session = 0;
  uint64_t number = 0;  // counts the session's bundles from 1
  uint64_t oldest = 0;  // the client waits for no earlier bundle any more
  uint64_t since = 0;   // a log index before any attempt that may have applied this bundle
  uint32_t count = 0;   // the number of commands after the header
};

enum class bundle_status : uint8_t {
  applied = 0,       // applied now or earlier; the commands' results follow
  results_lost = 1,  // applied earlier, or given up by its client; there are no results
  out_of_order = 2,  // not applied: an earlier bundle is missing
  expired = 3,       // not applied now: the session may have been evicted after `since`
};

// The result of the header entry.
struct bundle_verdict {
  bundle_status status = bundle_status::applied;
  uint64_t index = 0;  // of the header that applied the bundle
};

auto inspect(auto& f, bundle_header& h) {
  return f(h.session, h.number, h.oldest, h.since, h.count);
}
auto inspect(auto& f, bundle_verdict& v) { return f(v.status, v.index); }

inline constexpr std::string_view bundle_magic = "\xff\xfeTROUPE-RUN1";

inline std::string header_entry(const bundle_header& h) {
  return std::string(bundle_magic) + codec::encode(h);
}

inline std::optional<bundle_header> header_in(std::string_view entry) {
  if (!entry.starts_with(bundle_magic)) return std::nullopt;
  return codec::decode<bundle_header>(entry.substr(bundle_magic.size()));
}

}  // namespace troupe
