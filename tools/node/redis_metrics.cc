#include "tools/node/redis_metrics.h"

#include "proto/logging/async_stderr.h"

namespace troupe::tools {
namespace {

void add_clients(const traffic& t, exposition& to) {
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

}  // namespace

void add_redis_metrics(const traffic& clients, exposition& to) {
  add_clients(clients, to);
  add_memory(clients.memory, to);
  to.counter("troupe_stderr_dropped_lines_total",
             "Log lines that this process dropped because stderr was too slow or failed.",
             dropped_log_lines());
}

}  // namespace troupe::tools
