#include "tools/bench/resp.h"

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/flags/flag.h"
#include "absl/strings/numbers.h"
#include "tools/bench/processes.h"
#include "tools/bench/sockets.h"
#include "tools/bench/table.h"

// For --clients_over=resp.
ABSL_FLAG(std::string, command, "set",
          "what the clients do: set, get, or mixed: both in turns within a --batch");
ABSL_FLAG(uint64_t, keys, 100'000, "how many keys there are; each command takes one at random");
ABSL_FLAG(uint64_t, prepare, 0, "SETs before the first row, which are not measured");
ABSL_FLAG(bool, through_follower, false, "the clients talk to a follower");
// Bazel starts this program in the folder of its data.
ABSL_FLAG(std::string, node, "tools/node/node",
          "the program of the nodes, as one of another version");
ABSL_FLAG(std::string, machine, "memory", "where the nodes have their state: memory or rocksdb");
ABSL_FLAG(std::string, server, "",
          "host:port of a server that speaks Redis' protocol, to measure it and no new cluster");
ABSL_FLAG(std::vector<std::string>, server_pids, {},
          "with --server: the processes whose CPU and memory count");

namespace troupe::bench {
namespace {

// Where the clients connect, and which processes serve them.
struct target {
  std::unique_ptr<processes> own;
  endpoint server;
  std::vector<int> pids;
};

absl::StatusOr<target> given_server() {
  const auto server = parse_endpoint(absl::GetFlag(FLAGS_server));
  if (!server) return absl::InvalidArgumentError("--server must be host:port");
  target t{nullptr, *server, {}};
  for (const auto& text : absl::GetFlag(FLAGS_server_pids)) {
    t.pids.push_back(0);
    if (!absl::SimpleAtoi(text, &t.pids.back()))
      return absl::InvalidArgumentError("--server_pids takes numbers, not '" + text + "'");
  }
  return t;
}

absl::StatusOr<target> new_cluster(size_t members, const std::string& dir) {
  auto started =
      processes::start(absl::GetFlag(FLAGS_node), absl::GetFlag(FLAGS_machine), members, dir);
  if (!started.ok()) return started.status();
  const auto& p = **started;
  const auto server = absl::GetFlag(FLAGS_through_follower) ? p.follower() : p.leader();
  const auto pids = p.pids();
  return target{*std::move(started), server, pids};
}

// Fills the keys, and the log.
absl::Status prepare(const target& t, uint64_t keys) {
  const uint64_t operations = absl::GetFlag(FLAGS_prepare);
  if (operations == 0) return absl::OkStatus();
  const work pipelines{
      .operations = operations, .clients = 32, .batch = 64, .value_bytes = value_bytes()};
  return run_over_sockets(t.server, {pipelines, /*read_every=*/0, keys}).status();
}

absl::StatusOr<measured> run_once(const target& t, const socket_work& w) {
  const auto before = usage_of(t.pids);
  auto m = run_over_sockets(t.server, w);
  if (!m.ok()) return m;
  m->used = usage_of(t.pids);
  m->used.cpu_seconds -= before.cpu_seconds;
  return m;
}

}  // namespace

absl::Status measure_resp(size_t members) {
  const auto command = absl::GetFlag(FLAGS_command);
  const std::map<std::string, size_t> read_every{{"set", 0}, {"get", 1}, {"mixed", 2}};
  if (!read_every.contains(command))
    return absl::InvalidArgumentError("--command must be set, get or mixed");
  if (const auto on = absl::GetFlag(FLAGS_machine); on != "memory" && on != "rocksdb")
    return absl::InvalidArgumentError("--machine must be memory or rocksdb");
  const auto keys = absl::GetFlag(FLAGS_keys);
  if (keys == 0) return absl::InvalidArgumentError("--keys must be at least 1");
  const bool own_nodes = absl::GetFlag(FLAGS_server).empty();
  const scratch_dir dir(own_nodes);
  const auto t = own_nodes ? new_cluster(members, dir.path()) : given_server();
  if (!t.ok()) return t.status();
  if (auto s = prepare(*t, keys); !s.ok()) return s;
  return print_table({command, [&](const work& w) {
                        return run_once(*t, {w, read_every.at(command), keys});
                      }});
}

}  // namespace troupe::bench
