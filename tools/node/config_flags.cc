#include "tools/node/config_flags.h"

#include <fstream>

#include "absl/flags/flag.h"
#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "actors/otlp/otlp.h"
#include "tools/flags/flags.h"
#include "tools/flags/values.h"

using troupe::tools::byte_size;

ABSL_FLAG(absl::Duration, election_timeout_min, absl::Milliseconds(150),
          "lower bound of the randomized election timeout; if you set only --election_timeout_max, "
          "to 150ms or less, this becomes half of it");
ABSL_FLAG(absl::Duration, election_timeout_max, absl::Milliseconds(300),
          "upper bound of the randomized election timeout, and the length of the leader lease; if "
          "you set only --election_timeout_min, to 300ms or more, this becomes twice that");
ABSL_FLAG(absl::Duration, heartbeat_interval, absl::Milliseconds(50),
          "time between the heartbeats of an idle leader; if it is not set and "
          "--election_timeout_min is 50ms or less, this becomes a third of that");
ABSL_FLAG(double, clock_drift, 1.1,
          "lease reads are linearizable while no clock of the cluster runs more than this many "
          "times as fast as another");
ABSL_FLAG(uint64_t, max_promotion_lag, 5000,
          "a node that lags by at most this many log entries may become a voter or the leader");
ABSL_FLAG(byte_size, batch, {troupe::MiB(1)}, "the leader closes a batch of commands at this size");
ABSL_FLAG(byte_size, max_pending_bytes, {troupe::MiB(256)},
          "limit of the commands that the leader has accepted and not applied; beyond it clients "
          "get BUSY");
ABSL_FLAG(byte_size, window, {troupe::MiB(8)}, "limit of the bytes in flight to one follower");
ABSL_FLAG(uint64_t, snapshot_after_entries, troupe::core::compaction().snapshot_after_entries,
          "take a snapshot when the log has grown by this many entries, and by at least the size "
          "of the last snapshot; 0: never for this reason");
ABSL_FLAG(byte_size, snapshot_after_bytes, {troupe::core::compaction().snapshot_after_bytes},
          "take a snapshot when the log has grown by this size, or by the size of the last "
          "snapshot if that is more; 0: never for this reason");
ABSL_FLAG(uint64_t, keep_entries, troupe::core::compaction().keep_entries,
          "log compaction keeps this many entries before a snapshot");
ABSL_FLAG(byte_size, keep_bytes, {troupe::core::compaction().keep_bytes},
          "approximate size limit of the entries that --keep_entries keeps");
ABSL_FLAG(byte_size, snapshot_rate, {troupe::core::compaction().snapshot_rate},
          "bytes per second at which a snapshot is written; 0: no limit");
ABSL_FLAG(byte_size, send_rate, {troupe::core::compaction().send_rate},
          "bytes per second at which a snapshot is sent to a follower; 0: no limit");
ABSL_FLAG(uint32_t, compression, 0, "zstd level for snapshots that are sent, 1 to 19; 0: none");
ABSL_FLAG(bool, elections, true, "start an election when the election timeout expires");
ABSL_FLAG(bool, heartbeats, true, "send heartbeats as the leader");
ABSL_FLAG(bool, leader_restore, true,
          "a sole member resumes leading after a restart, without an election");
ABSL_FLAG(byte_size, scrub, {troupe::MiB(1)},
          "bytes per second at which log and snapshot are checked for corruption in the "
          "background; 0: off");
ABSL_FLAG(bool, auto_upgrade, true,
          "switch to a new machine version when all members support it; false: only on `ctl "
          "upgrade`, so that nodes can be rolled back until then");
ABSL_FLAG(absl::Duration, check_interval, absl::Hours(1),
          "how often the members compare the digests of their states; 0: only on `ctl check`");
ABSL_FLAG(std::string, otlp_endpoint, "",
          "URL of an OpenTelemetry collector that takes spans as OTLP over HTTP, such as "
          "http://127.0.0.1:4318; empty: no tracing");
ABSL_FLAG(
    std::string, otlp_authorization_file, "",
    "file with the value of the Authorization header for --otlp_endpoint, such as `Bearer TOKEN`");
ABSL_FLAG(double, sample_ratio, 0.001,
          "with --otlp_endpoint: the share of this node's writes and reads that are traced");
ABSL_FLAG(bool, log_each_entry, false,
          "log the index of each command before it is applied, to find one that kills the node");
ABSL_FLAG(
    std::string, skip_entries, "",
    "log indices, separated by commas, whose commands are not applied; the same on all members");

namespace troupe::tools {
namespace {

// A default that contradicts a given election timeout follows it, in the ratio of the defaults.
core::timing read_timing() {
  using core::timing;
  auto min = absl::GetFlag(FLAGS_election_timeout_min);
  auto max = absl::GetFlag(FLAGS_election_timeout_max);
  auto heartbeat = absl::GetFlag(FLAGS_heartbeat_interval);
  if (max <= min && !is_given("election_timeout_max")) max = min * timing::max_per_min;
  if (max <= min && !is_given("election_timeout_min")) min = max / timing::max_per_min;
  if (min <= heartbeat && !is_given("heartbeat_interval"))
    heartbeat = min / timing::heartbeats_per_min;
  return {absl::ToChronoNanoseconds(min), absl::ToChronoNanoseconds(max),
          absl::ToChronoNanoseconds(heartbeat)};
}

// check() names a field of node_config, whose value may follow from another flag.
std::string in_terms_of_flags(absl::string_view error) {
  const std::pair<std::string, std::string> parts = absl::StrSplit(error, absl::MaxSplits(':', 1));
  const auto& [field, why] = parts;
  if (field == "under_way") return absl::StrCat("--max_pending_bytes:", why);
  if (is_given(field)) return absl::StrCat("--", error);
  return absl::StrCat(
      is_given("election_timeout_min") ? "--election_timeout_min" : "--election_timeout_max",
      ": is out of range, since ", field, why);
}

// A file keeps the secret out of the list of processes.
absl::StatusOr<std::string> read_otlp_authorization() {
  const auto path = absl::GetFlag(FLAGS_otlp_authorization_file);
  if (path.empty()) return std::string();
  constexpr std::streamsize max_bytes = 16 << 10;
  std::string text(max_bytes + 1, '\0');
  std::ifstream file(path);
  text.resize(file.read(text.data(), max_bytes + 1).gcount());
  absl::StripAsciiWhitespace(&text);
  if (!file.eof() || text.empty())
    return absl::InvalidArgumentError(
        "--otlp_authorization_file: must be a readable file of at most 16 KiB that is not empty");
  return text;
}

}  // namespace

absl::StatusOr<node_config> read_config() {
  node_config c;
  c.timing = read_timing();
  if (is_given("election_timeout_min") && is_given("election_timeout_max") &&
      c.timing.election_timeout_max <= c.timing.election_timeout_min)
    return absl::InvalidArgumentError(
        "--election_timeout_min: must be less than election_timeout_max");
  c.limits.batch = absl::GetFlag(FLAGS_batch).bytes;
  c.limits.under_way = absl::GetFlag(FLAGS_max_pending_bytes).bytes;
  c.limits.replication.window = absl::GetFlag(FLAGS_window).bytes;
  c.limits.caught_up_within = absl::GetFlag(FLAGS_max_promotion_lag);
  c.limits.clock_drift = absl::GetFlag(FLAGS_clock_drift);
  c.elections = absl::GetFlag(FLAGS_elections);
  c.heartbeats = absl::GetFlag(FLAGS_heartbeats);
  c.leader_restore = absl::GetFlag(FLAGS_leader_restore);
  c.compaction.snapshot_after_entries = absl::GetFlag(FLAGS_snapshot_after_entries);
  c.compaction.snapshot_after_bytes = absl::GetFlag(FLAGS_snapshot_after_bytes).bytes;
  c.compaction.keep_entries = absl::GetFlag(FLAGS_keep_entries);
  c.compaction.keep_bytes = absl::GetFlag(FLAGS_keep_bytes).bytes;
  c.compaction.snapshot_rate = absl::GetFlag(FLAGS_snapshot_rate).bytes;
  c.compaction.send_rate = absl::GetFlag(FLAGS_send_rate).bytes;
  c.compaction.compression = absl::GetFlag(FLAGS_compression);
  c.scrub = absl::GetFlag(FLAGS_scrub).bytes;
  c.auto_upgrade = absl::GetFlag(FLAGS_auto_upgrade);
  c.check_interval = absl::ToChronoNanoseconds(absl::GetFlag(FLAGS_check_interval));
  c.tracing.sample_ratio = absl::GetFlag(FLAGS_sample_ratio);
  if (const auto endpoint = absl::GetFlag(FLAGS_otlp_endpoint); !endpoint.empty()) {
    const auto authorization = read_otlp_authorization();
    if (!authorization.ok()) return authorization.status();
    auto sink = otlp_sink(endpoint, "troupe", *authorization);
    if (!sink.ok())
      return absl::InvalidArgumentError(absl::StrCat("--otlp_endpoint: ", sink.status().message()));
    c.tracing.sink = *std::move(sink);
  }
  c.log_each_entry = absl::GetFlag(FLAGS_log_each_entry);
  const auto skipped = absl::GetFlag(FLAGS_skip_entries);
  for (const auto text : absl::StrSplit(skipped, ',', absl::SkipWhitespace())) {
    log_index index;
    if (!absl::SimpleAtoi(text, &index.value) || !index)
      return absl::InvalidArgumentError("--skip_entries: must be log indices, separated by commas");
    c.skip_entries.insert(index);
  }
  if (const auto s = check(c); !s.ok())
    return absl::InvalidArgumentError(in_terms_of_flags(s.message()));
  return c;
}

}  // namespace troupe::tools
