#include "tools/bench/calls.h"

#include <string>

#include "absl/flags/flag.h"
#include "absl/strings/numbers.h"
#include "absl/time/time.h"
#include "storage/try.h"
#include "tools/bench/cluster.h"
#include "tools/bench/table.h"

// For --clients_over=calls.
ABSL_FLAG(uint64_t, threads, 0, "threads of each scheduler; 0: one for each core");
ABSL_FLAG(std::string, transport, "in-process",
          "in-process; or over loopback: tcp (Troupe's own connections), middleman (CAF's)");
ABSL_FLAG(std::string, store, "memory", "memory, or disk: the durable engine with fdatasync");
ABSL_FLAG(std::string, handle, "raw",
          "raw: calls of troupe::raft; typed: actors that ask a replicated actor; or both");
ABSL_FLAG(uint64_t, groups, 0,
          "each node is a host of so many groups, which share the clients; 0: plain nodes");
ABSL_FLAG(absl::Duration, election_timeout, absl::Milliseconds(150),
          "the shortest election timeout; the other timeouts follow from it");
ABSL_FLAG(std::string, scheduler, "tuned", "tuned, or default: CAF's own, with its own settings");
ABSL_FLAG(std::string, snapshot_after, "",
          "a snapshot after so many entries, and the log is purged but for 1000, as openraft does; "
          "0: the whole log is kept; default: the library's own policy. Without this flag: 5000 in "
          "memory, and the library's policy on the disk");

namespace troupe::bench {
namespace {

absl::StatusOr<core::compaction> chosen_compaction(bool disk) {
  auto after = absl::GetFlag(FLAGS_snapshot_after);
  if (after.empty()) after = disk ? "default" : "5000";
  core::compaction policy;
  if (after == "default") return policy;
  if (!absl::SimpleAtoi(after, &policy.snapshot_after_entries))
    return absl::InvalidArgumentError("--snapshot_after must be a number of entries, or default");
  policy.snapshot_after_bytes = {};
  policy.keep_entries = 1000;
  return policy;
}

absl::Status measure_handle(cluster_options options, bool disk) {
  const scratch_dir dir(disk);
  options.disk_dir = dir.path();
  if (disk && options.typed) options.disk_dir += "/typed";
  const auto c = cluster::start(options);
  if (!c.ok()) return c.status();
  if (!options.typed)
    return print_table({"put", [&](const work& w) { return run((*c)->leaders(), w); }});
  const auto measure = [&](const char* unit, const std::vector<replicated<put_counter>>& targets) {
    return print_table({unit, [&](const work& w) { return run(targets, w); }});
  };
  const auto actors = (*c)->actors();
  if (auto s = measure("request", actors); !s.ok()) return s;
  return measure("plain request", {spawn_unreplicated(actors[0].home_system())});
}

}  // namespace

bool has_groups() { return absl::GetFlag(FLAGS_groups) != 0; }

absl::Status measure_calls(size_t members) {
  const auto transport = absl::GetFlag(FLAGS_transport);
  const auto store = absl::GetFlag(FLAGS_store);
  if (transport != "in-process" && transport != "tcp" && transport != "middleman")
    return absl::InvalidArgumentError("--transport must be in-process, tcp or middleman");
  if (store != "memory" && store != "disk")
    return absl::InvalidArgumentError("--store must be memory or disk");
  const auto handle = absl::GetFlag(FLAGS_handle);
  const auto scheduler = absl::GetFlag(FLAGS_scheduler);
  if (handle != "raw" && handle != "typed" && handle != "both")
    return absl::InvalidArgumentError("--handle must be raw, typed or both");
  if (handle != "raw" && is_open_loop())
    return absl::InvalidArgumentError("--rate needs --handle=raw");
  if (scheduler != "tuned" && scheduler != "default")
    return absl::InvalidArgumentError("--scheduler must be tuned or default");
  cluster_options options{
      members, transport != "in-process", {}, absl::GetFlag(FLAGS_threads), scheduler == "tuned"};
  if (transport == "middleman") options.network.kind = network_kind::middleman;
  TROUPE_TRY_LET(options.compaction, chosen_compaction(store == "disk"));
  const auto timeout = absl::ToChronoNanoseconds(absl::GetFlag(FLAGS_election_timeout));
  if (timeout < std::chrono::milliseconds(3) || timeout > std::chrono::seconds(10))
    return absl::InvalidArgumentError("--election_timeout must be from 3ms to 10s");
  options.timing = core::timing::with_election_timeout(timeout);
  options.group_count = absl::GetFlag(FLAGS_groups);
  if (options.group_count > 100'000)
    return absl::InvalidArgumentError("--groups must be at most 100000");
  if (handle != "typed")
    if (auto s = measure_handle(options, store == "disk"); !s.ok()) return s;
  options.typed = true;
  return handle == "raw" ? absl::OkStatus() : measure_handle(options, store == "disk");
}

}  // namespace troupe::bench
