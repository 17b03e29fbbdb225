#include "tools/http/metrics_text.h"

#include <sys/resource.h>

#include <algorithm>
#include <filesystem>

#include "actors/messages/version.h"
#include "actors/prometheus/raft_metrics.h"
#include "proto/logging/async_stderr.h"
#include "tools/flags/flags.h"
#include "tools/status/resident_memory.h"

namespace troupe::http {
namespace {

void add_node(const shown_node& node, node_id id, bool ready, exposition& to) {
  to.gauge("troupe_info", "Node id, version and build; always 1.");
  to.add(1, {{"node", std::to_string(id.value)},
             {"version", version},
             {"machine", node.machine},
             {"commit", tools::commit()}});
  to.gauge("troupe_ready", "1 while /readyz answers 200.", ready);
  to.counter("troupe_leader_changes_total", "Leader changes that the node has seen.",
             node.leaders->count());
  to.histogram("troupe_leaderless_seconds", "Periods without a known leader.");
  to.add_seconds(node.leaders->without());
}

void add_clients(const tools::traffic& t, exposition& to) {
  to.gauge("troupe_client_connections", "Connections of Redis clients.", t.connections);
  to.gauge("troupe_client_connections_max", "The limit of open connections.", t.most_connections);
  to.counter("troupe_client_connections_accepted_total", "Connections since the start.",
             t.accepted);
  to.gauge("troupe_client_answers_bytes", "Bytes of replies that clients have not read.",
           t.answer_bytes);
  to.counter("troupe_commands_total", "Commands that clients sent, by name.");
  for (const auto& [name, count] : t.commands)
    to.add(count, {{"command", name.empty() ? "unknown" : name}});
  to.counter("troupe_refusals_total",
             "Commands that the node refused or lost, by the first word of the error. Those of a "
             "pipeline that fail together count once.");
  for (size_t why = 0; why < t.failures.size(); ++why)
    to.add(t.failures[why], {{"answer", redis::first_word(static_cast<redis::failure>(why))}});
}

void add_memory(const kv::memory_gauge::reading& memory, exposition& to) {
  to.gauge("troupe_data_bytes", "Size of keys and values, as --maxmemory counts it.", memory.used);
  to.gauge("troupe_maxmemory_bytes", "The least --maxmemory of the members; 0: none.",
           memory.limits.maxmemory);
  to.gauge("troupe_eviction_enabled", "1 if keys are evicted at that size, and writes go on.",
           memory.limits.policy != kv::eviction::none);
  to.counter("troupe_evicted_keys_total", "Keys that were evicted.", memory.evicted);
}

void add_certificates(const expiry_times& certificates, exposition& to) {
  to.gauge("troupe_certificate_expiry_timestamp_seconds",
           "Unix time at which the first certificate in the file of this flag expires.");
  for (const auto& [flag, at] : certificates)
    to.add(std::max<int64_t>(0, at.time_since_epoch().count()), {{"flag", flag}});
}

duration processor_time() {
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  const auto of = [](const timeval& t) {
    return std::chrono::seconds(t.tv_sec) + std::chrono::microseconds(t.tv_usec);
  };
  return of(used.ru_utime) + of(used.ru_stime);
}

uint64_t open_files() {
  std::error_code failed;
  std::filesystem::directory_iterator file("/proc/self/fd", failed);
  uint64_t count = 0;
  for (; !failed && file != std::filesystem::directory_iterator(); file.increment(failed)) ++count;
  return count;
}

// What every Prometheus client tells of its process, under the usual names.
void add_process(exposition& to) {
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  to.counter("process_cpu_seconds_total", "Processor time of this process.");
  to.add_seconds(processor_time());
  to.gauge("process_resident_memory_bytes", "Memory of this process.", tools::resident_bytes());
  to.gauge("process_open_fds", "File descriptors that are open.", open_files());
  to.gauge("process_max_fds", "File descriptors that may be open.", files.rlim_cur);
  to.counter("troupe_stderr_dropped_lines_total",
             "Log lines that this process dropped because stderr was too slow or failed.",
             dropped_log_lines());
}

}  // namespace

std::string metrics_text(const shown_node& node, const metrics& facts, bool ready, instant now) {
  const auto clients = node.traffic->get();
  exposition to;
  add_node(node, facts.id, ready, to);
  add_raft_metrics(facts, node.node.board()->measured(), now, to);
  add_clients(clients, to);
  add_memory(clients.memory, to);
  add_certificates(node.certificates(), to);
  add_process(to);
  return to.take();
}

}  // namespace troupe::http
