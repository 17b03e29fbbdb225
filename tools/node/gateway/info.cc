#include "tools/node/gateway/info.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "actors/operations/status/resident_memory.h"
#include "tools/node/gateway/commands/translate.h"

namespace troupe::tools {
namespace {

template <class... Value>
void add_line(std::string& to, const char* name, const Value&... value) {
  absl::StrAppend(&to, name, ":", value..., "\r\n");
}

void add_bytes(std::string& to, const char* name, uint64_t bytes) {
  add_line(to, name, bytes);
  absl::StrAppendFormat(&to, "%s_human:%.2fM\r\n", name, static_cast<double>(bytes) / (1 << 20));
}

void add_server(const node_facts& f, std::string& to) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(f.uptime).count();
  add_line(to, "redis_version", std::string(redis::redis_version));
  add_line(to, "redis_mode", f.asked_at == port_kind::sentinel ? "sentinel" : "standalone");
  add_line(to, "server_name", "troupe");
  add_line(to, "troupe_version", f.raft.version);
  add_line(to, "process_id", ::getpid());
  add_line(to, "run_id", run_id(f.raft));
  add_line(to, "tcp_port", f.port);
  add_line(to, "uptime_in_seconds", seconds);
  add_line(to, "uptime_in_days", seconds / 86400);
}

void add_clients(const node_facts& f, std::string& to) {
  add_line(to, "connected_clients", f.seen.connections);
  add_line(to, "maxclients", f.seen.most_connections);
  add_line(to, "blocked_clients", f.seen.waiting);
  add_line(to, "tracking_clients", f.seen.tracking);
}

// Monitors divide `used_memory` by `maxmemory`, so it is what that limits.
void add_memory(const node_facts& f, std::string& to) {
  const auto bytes = resident_bytes();
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  add_bytes(to, "used_memory", f.seen.memory.used);
  add_bytes(to, "used_memory_rss", bytes);
  add_bytes(to, "used_memory_peak", std::max(bytes, static_cast<uint64_t>(used.ru_maxrss) << 10));
  add_line(to, "used_memory_dataset", f.seen.memory.used);
  add_bytes(to, "maxmemory", f.seen.memory.limits.maxmemory);
  add_line(to, "maxmemory_policy",
           std::string(kv::eviction_names[static_cast<size_t>(f.seen.memory.limits.policy)]));
}

void add_persistence(const node_facts& f, std::string& to) {
  add_line(to, "loading", f.keyspace.empty() ? 1 : 0);
  add_line(to, "aof_enabled", 1);
  add_line(to, "rdb_bgsave_in_progress", f.raft.making.size != 0 ? 1 : 0);
}

void add_stats(const node_facts& f, std::string& to) {
  for (const auto& [name, count] : f.stats) add_line(to, name, count);
}

void add_replication(const node_facts& f, std::string& to) {
  if (f.roles) {
    to += f.roles->replication_info();
  } else {
    add_line(to, "role", "master");
    add_line(to, "connected_slaves", std::ranges::count_if(f.raft.replication, is_connected));
  }
  add_line(to, "master_repl_offset", f.raft.last.value);
}

void add_keyspace(const node_facts& f, std::string& to) {
  for (size_t i = 0; i + 1 < f.keyspace.size(); i += 2)
    if (f.keyspace[i] != 0)
      add_line(to, absl::StrCat("db", i / 2).c_str(), "keys=", f.keyspace[i],
               ",expires=", f.keyspace[i + 1], ",avg_ttl=0");
}

void add_cluster(const node_facts&, std::string& to) { add_line(to, "cluster_enabled", 0); }

void add_sentinel(const node_facts& f, std::string& to) {
  to += f.roles->sentinel_info(f.master_names);
}

struct section {
  const char* title = nullptr;
  void (*add)(const node_facts& f, std::string& to) = nullptr;
  std::optional<port_kind> only_at = port_kind::clients;
};

// In the order of redis::info_sections.
constexpr section sections[] = {
    {"Server", add_server, {}},
    {"Clients", add_clients, {}},
    {"Memory", add_memory},
    {"Persistence", add_persistence},
    {"Stats", add_stats},
    {"Replication", add_replication},
    {"Keyspace", add_keyspace},
    {"Cluster", add_cluster},
    {"Sentinel", add_sentinel, port_kind::sentinel},
};
static_assert(std::size(sections) == std::size(redis::info_sections));

}  // namespace

statistics statistics_of(const traffic& seen) {
  uint64_t commands = 0;
  for (const auto& [name, count] : seen.commands) commands += count;
  return {{"total_connections_received", seen.accepted}, {"total_commands_processed", commands},
          {"expired_keys", seen.memory.expired},         {"evicted_keys", seen.memory.evicted},
          {"keyspace_hits", seen.memory.hits},           {"keyspace_misses", seen.memory.misses}};
}

std::string info_text(const node_facts& f, uint64_t wanted) {
  std::string text;
  for (size_t i = 0; i < std::size(sections); ++i) {
    if ((wanted >> i & 1) == 0 || sections[i].only_at.value_or(f.asked_at) != f.asked_at) continue;
    absl::StrAppend(&text, text.empty() ? "# " : "\r\n# ", sections[i].title, "\r\n");
    sections[i].add(f, text);
  }
  return text;
}

// Client libraries expect all of these fields. Those that a node does not count are 0.
std::string client_text(const redis::connection& s, instant now) {
  const auto& who = s.who();
  const auto* const user = who.rights.who();
  const auto queued = s.queued();
  const char* const flags = queued                   ? "x"
                            : s.awaited() != nullptr ? "b"
                            : who.monitors           ? "O"
                            : who.topics.empty()     ? "N"
                                                     : "P";
  const auto topics = [&](kv::topic_kind kind) {
    return std::ranges::count_if(who.topics,
                                 [&](const auto& t) { return kv::topic_kind(t[0]) == kind; });
  };
  return absl::StrCat(
      "id=", who.id, " addr=", who.address, " name=", who.name,
      " age=", (now - who.connected_at) / std::chrono::seconds(1), " idle=0 flags=", flags,
      " db=", int{who.db}, " sub=", topics(kv::topic_kind::channel),
      " psub=", topics(kv::topic_kind::pattern), " ssub=", topics(kv::topic_kind::shard),
      " multi=", queued ? absl::StrCat(*queued) : "-1",
      " qbuf=0 qbuf-free=0 argv-mem=0 obl=0 oll=0 omem=0 tot-mem=", s.bytes_held(),
      " user=", user != nullptr ? std::string(user->name()) : "", " resp=", who.protocol, "\n");
}

}  // namespace troupe::tools
