#include "actors/node_config.h"

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"

namespace troupe {
namespace {

absl::Status bad_setting(absl::string_view name, absl::string_view why) {
  return absl::InvalidArgumentError(absl::StrCat(name, ": ", why));
}

absl::Status check_timing(const core::timing& t) {
  if (t.heartbeat_interval < std::chrono::milliseconds(1))
    return bad_setting("heartbeat_interval", "must be at least 1ms");
  // With a shorter timeout a follower would campaign before a heartbeat can come. The random part
  // is drawn from between the two timeouts.
  if (t.election_timeout_min <= t.heartbeat_interval ||
      t.election_timeout_max <= t.election_timeout_min) {
    const auto text = [](duration d) { return absl::FormatDuration(absl::FromChrono(d)); };
    return bad_setting("heartbeat_interval",
                       absl::StrCat("must be less than election_timeout_min, and that less than "
                                    "election_timeout_max; they are ",
                                    text(t.heartbeat_interval), ", ", text(t.election_timeout_min),
                                    " and ", text(t.election_timeout_max)));
  }
  if (t.election_timeout_max > core::timing::longest_election_timeout)
    return bad_setting("election_timeout_max", "must be at most 10m");
  return absl::OkStatus();
}

// A bound of zero would stop all progress.
absl::Status check_limits(const leader_limits& l) {
  if (l.batch.value == 0 || l.batch > MiB(64))
    return bad_setting("batch", "must be from 1 B to 64 MiB");
  const std::pair<absl::string_view, uint64_t> counts[] = {{"under_way", l.under_way.value},
                                                           {"rounds", l.rounds},
                                                           {"window", l.replication.window.value},
                                                           {"request", l.replication.request.value},
                                                           {"requests", l.replication.requests}};
  for (const auto& [name, count] : counts)
    if (count == 0) return bad_setting(name, "must be at least 1");
  // Written in this way, the condition refuses NaN, too.
  if (!(l.clock_drift >= 1 && l.clock_drift <= 10))
    return bad_setting("clock_drift", "must be from 1 to 10");
  return absl::OkStatus();
}

}  // namespace

absl::Status check(const node_config& config) {
  if (auto s = check_timing(config.timing); !s.ok()) return s;
  if (config.compaction.compression > 19) return bad_setting("compression", "must be from 0 to 19");
  if (config.scrub > MiB(1024)) return bad_setting("scrub", "must be at most 1 GiB");
  if (config.longest_command < duration() || config.longest_command > std::chrono::hours(24))
    return bad_setting("longest_command", "must be from 0 to 24h");
  if (config.stop_snapshot_timeout < duration())
    return bad_setting("stop_snapshot_timeout", "must not be negative");
  if (config.stop_delay < duration()) return bad_setting("stop_delay", "must not be negative");
  if (config.stop_quorum_timeout < duration())
    return bad_setting("stop_quorum_timeout", "must not be negative");
  if (config.compaction.snapshot_after_replay < duration())
    return bad_setting("snapshot_after_replay", "must not be negative");
  if (const auto within = config.compaction.erase_within;
      within != duration() && within < std::chrono::seconds(1))
    return bad_setting("erase_within", "must be 0s, or at least 1s");
  if (config.check_interval != duration() &&
      config.check_interval < config.timing.heartbeat_interval)
    return bad_setting("check_interval", "must be 0, or at least heartbeat_interval");
  if (const auto ratio = config.tracing.sample_ratio; !(ratio >= 0 && ratio <= 1))
    return bad_setting("sample_ratio", "must be from 0 to 1");
  return check_limits(config.limits);
}

}  // namespace troupe
