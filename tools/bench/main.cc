// `bazel run //tools:bench`: how fast a cluster serves its clients.
#include <cstdio>
#include <string>

#include <glog/logging.h>

#include "absl/flags/flag.h"
#include "proto/trace.h"
#include "tools/bench/calls.h"
#include "tools/bench/resp.h"
#include "tools/bench/table.h"
#include "tools/flags/flags.h"

ABSL_FLAG(std::string, clients_over, "calls",
          "calls: clients and nodes are in this process; resp: Redis clients over sockets, and "
          "nodes that are processes with logs on the disk");
ABSL_FLAG(uint64_t, members, 3, "nodes of the cluster");

namespace troupe::bench {
namespace {

constexpr char help[] =
    "Measures how fast a cluster serves its clients. Without flags it does the work of openraft's\n"
    "minimal benchmark. This program's allocator is jemalloc; the Redis node's is glibc's.\n\n"
    "A row has the rate, the time and the CPU for a command, the latency of a client's batch, and\n"
    "the resident memory. CPU and memory are those of all nodes, and of clients in their process.";

absl::Status measure() {
  const auto clients_over = absl::GetFlag(FLAGS_clients_over);
  const auto members = absl::GetFlag(FLAGS_members);
  if (members == 0 || members > 9)
    return absl::InvalidArgumentError("--members must be from 1 to 9");
  if (auto s = check_table_flags(); !s.ok()) return s;
  if (clients_over == "calls") return measure_calls(members);
  if (clients_over == "resp" && has_groups())
    return absl::InvalidArgumentError(
        "--groups needs --clients_over=calls: the Redis node is one group");
  if (clients_over == "resp") return measure_resp(members);
  return absl::InvalidArgumentError("--clients_over must be calls or resp");
}

}  // namespace
}  // namespace troupe::bench

int main(int argc, char** argv) {
  google::InitGoogleLogging(argv[0]);
  FLAGS_logtostderr = true;
  troupe::trace::verbosity = static_cast<int>(troupe::trace::level::warn);
  const auto rest =
      troupe::tools::parse_flags({"bench", troupe::bench::help, "tools/bench/"}, argc, argv);
  if (!rest.empty()) {
    std::fprintf(stderr, "bench: '%s' is not a flag; --help lists them\n", rest[0].c_str());
    return 2;
  }
  const auto done = troupe::bench::measure();
  if (done.ok()) return 0;
  std::fprintf(stderr, "bench: %s\n", std::string(done.message()).c_str());
  return 2;
}
