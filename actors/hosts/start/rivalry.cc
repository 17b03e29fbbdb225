#include "actors/hosts/start/rivalry.h"

#include <tuple>

#include "absl/strings/str_cat.h"

namespace troupe {
namespace {

auto precedence_of(const proto::Standing& standing, uint64_t cluster_map_id) {
  return std::tuple(standing.hears_planner(), ~standing.founded_at(), cluster_map_id);
}

}  // namespace

rivalry::rivalry(const std::string& join, uint64_t founded_at) {
  standing_.set_join(join);
  standing_.set_founded_at(founded_at);
  standing_.set_why_yielding("the host has not asked the hosts of `join` yet");
}

// A host that yields goes on to do so until all its rivals do, whatever their precedence. So the
// two clusters are not both ready while one takes over.
void rivalry::on_scan(uint64_t own_id, bool hears_planner, std::span<const rival> rivals) {
  if (has_met_older_) return;
  standing_.set_hears_planner(hears_planner);
  const bool has_yielded = !standing_.why_yielding().empty();
  standing_.clear_why_yielding();
  for (const auto& [address, id, theirs] : rivals) {
    // A host with another `join` does not look for this one, and so would never yield.
    if (theirs.join() != standing_.join()) continue;
    has_met_older_ = theirs.hears_planner() && theirs.founded_at() < standing_.founded_at();
    if (has_met_older_) {
      standing_.set_hears_planner(false);  // so the older cluster never yields to this host
      return standing_.set_why_yielding(absl::StrCat(
          "`join` also leads to an older cluster, at ", address,
          ". Stop the hosts of one cluster and empty their data directories; then restart this "
          "host"));
    }
    if (precedence_of(theirs, id) > precedence_of(standing_, own_id) ||
        (has_yielded && theirs.why_yielding().empty()))
      standing_.set_why_yielding(absl::StrCat("`join` also leads to another cluster, at ", address,
                                              ", and only one of them may be ready"));
  }
}

}  // namespace troupe
