#include "actors/operations/join/new_cluster.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "actors/protocol/messages/membership_codec.h"
#include "proto/text_of.h"
#include "storage/try.h"

namespace troupe {
namespace {

// The years 2025 and 2223.
constexpr log_index earliest_begin(1'735'689'600'000'000);
constexpr log_index latest_begin(8'000'000'000'000'000);

}  // namespace

absl::StatusOr<log_index> index_for_new_cluster(log_index last, log_index after, absl::Time now) {
  if (after > latest_begin)
    return absl::InvalidArgumentError(
        absl::StrCat("--after_index: must be at most ", latest_begin.value));
  const log_index by_clock(std::max<int64_t>(0, absl::ToUnixMicros(now)));
  if (by_clock > std::max(last, earliest_begin) && by_clock <= latest_begin)
    return std::max(by_clock, after.next());
  if (after) return std::max(last, after).next();
  return absl::FailedPreconditionError(absl::StrCat(
      "the clock shows ", absl::FormatTime(absl::RFC3339_sec, now, absl::UTCTimeZone()),
      ", which is wrong or before this data's cluster began, so fencing tokens could go backwards. "
      "Set the clock, or give --after_index a number above every token so far (the data ends at ",
      last.value, ")"));
}

storage::refounding plan_new_cluster(node_id id, const std::string& address, term last_term,
                                     log_index seed_end, uint64_t incarnation,
                                     cluster_version version) {
  const auto alone = core::membership::of_majority({{id, address}});
  storage::refounding made;
  made.incarnation = incarnation;
  made.first =
      first_batch({alone.configs(), {{id, core::member{address, incarnation}}}}, 0, version);
  made.leader = {std::max(last_term, term_for_new_cluster(seed_end)).next(), id};
  made.seed_end = seed_end;
  return made;
}

absl::StatusOr<storage::refounding> plan_restore(node_id id, const std::string& address,
                                                 const storage::snapshot_meta& backup,
                                                 const std::string& file, log_index after,
                                                 uint64_t incarnation) {
  const auto& end = backup.last.last;
  const auto now = absl::Now();
  TROUPE_TRY_LET(const auto seed_end, index_for_new_cluster(end.index, after, now));
  auto how = plan_new_cluster(id, address, end.leader.in, seed_end, incarnation,
                              cluster_version_in(backup.membership));
  how.record = absl::StrCat("`ctl restore` began a new cluster here.\nwhen: ",
                            absl::FormatTime(absl::RFC3339_sec, now, absl::UTCTimeZone()),
                            "\nwith the backup: ", file, ", up to ", text_of(end), "\n");
  return how;
}

}  // namespace troupe
