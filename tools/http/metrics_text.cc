#include "tools/http/metrics_text.h"

#include <algorithm>

#include "actors/messages/version.h"
#include "actors/prometheus/raft_metrics.h"
#include "tools/flags/flags.h"
#include "tools/http/process_metrics.h"

namespace troupe::http {
namespace {

void add_node(const measured_node& node, exposition& to) {
  const metrics& m = node.facts;
  to.gauge("troupe_info", "Node id, version and build; always 1.");
  to.add(1, {{"node", std::to_string(m.id.value)},
             {"version", version},
             {"machine", node.machine},
             {"commit", tools::commit()}});
  to.gauge("troupe_ready", "1 while /readyz answers 200.", node.ready);
}

void add_leader_changes(const measured_node& node, exposition& to) {
  to.counter("troupe_leader_changes_total", "Leader changes that the node has seen.",
             node.leaders.count());
  to.histogram("troupe_leaderless_seconds", "Periods without a known leader.");
  to.add_seconds(node.leaders.without());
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

}  // namespace

std::string metrics_text(const measured_node& node, instant now) {
  exposition to;
  add_node(node, to);
  add_leader_changes(node, to);
  add_raft_metrics(node.facts, node.counted, now, to);
  add_clients(node.clients, to);
  add_memory(node.clients.memory, to);
  add_certificates(node.certificates, to);
  add_process(to);
  return to.take();
}

}  // namespace troupe::http
