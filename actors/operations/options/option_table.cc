#include "actors/operations/options/option_table.h"

namespace troupe::options {
namespace {

std::vector<option> of_place(member_options& m) {
  return {
      {"id", &m.id, "this node's id, from 1", everyone,
       "with --cluster, that of this host's entry by default"},
      {"data_dir", path_variable{&m.data_dir}, "the data directory", everyone,
       "by default $HOME/.local/share/troupe/node-ID, or cluster-of-N there with --local_cluster"},
      {"raft_address", &m.address,
       "host:port at which other nodes, clients and ctl reach this node; by default its entry in "
       "cluster",
       everyone, "without one, 127.0.0.1:7101", "address"},
      {"listen_address", &m.listen,
       "host:port to listen on, if it differs from the node's address, as in a container", everyone,
       "", "listen"},
      {"cluster", &m.cluster,
       "the first members, the same on each: 1=host:port,2=host:port,…; a host name has at most "
       "255 bytes"},
      {"quorum", &m.quorum,
       "the quorums of the first members, for elections and for commits, such as 'read 3 write 2 "
       "of (1,2,3,4)'; by default a majority",
       single_nodes},
      {"join", &m.join,
       "raft addresses of members, separated by commas: an empty node joins their cluster; they "
       "are tried in turn, and the node's own is skipped. A host of groups gets its id from them, "
       "and asks at every address of a name",
       everyone},
      {"expect_hosts", &m.management.expect_hosts,
       "with join: the number of empty hosts that must meet before they create a new cluster; 0: "
       "only `ctl init` creates one",
       hosts},
      {"cluster_name", &m.network.cluster_name,
       "a name of at most 128 bytes; this node connects to no node that has another name"},
      {"voter", &m.voter, "with join: become a voter when caught up; false: stay a learner",
       single_nodes},
  };
}

std::vector<option> of_network(option_values& v) {
  auto& m = v.member;
  return {
      {"network", &v.network,
       "between nodes, and to clients and ctl: troupe, or CAF's remote actors: middleman, "
       "middleman-tls"},
      {"shared_port", &m.network.shares_port,
       "on CAF's middleman: the address is a port that the program has published", programs},
      {"max_clients", &m.network.max_clients,
       "limit of the connections of client processes on Troupe's own network; they also get at "
       "most half of the file descriptors",
       programs},
      {"request_timeout", &m.request_timeout, "for how long a handle retries a request", programs},
  };
}

std::vector<option> of_tls(member_options& m) {
  return {
      {"secret_file", path_variable{&m.tls.secret_file},
       "file with a secret on each line, from `openssl rand -hex 32`: nodes, clients and ctl then "
       "need one of them, and use TLS"},
      {"tls_cert", path_variable{&m.tls.certificate},
       "PEM file with this node's certificate: nodes, clients and ctl then use mutual TLS"},
      {"tls_key", path_variable{&m.tls.key}, "PEM file with the key of that certificate"},
      {"tls_ca", path_variable{&m.tls.authorities},
       "PEM file with the CAs that sign the certificates of all nodes, clients and operators"},
      {"tls_name", &m.tls_name,
       "the name in all nodes' certificates, if it is not the host of each one's address"},
      {"tls_allowed_names", &m.tls_allowed_names,
       "names, separated by commas: a certificate needs one of them to use the raft port; by "
       "default any of tls_ca may"},
      {"tls_members", &m.tls_members,
       "names, separated by commas, of the certificates of nodes. With this list, a certificate "
       "needs a role"},
      {"tls_operators", &m.tls_operators, "names of the certificates that may use all of ctl"},
      {"tls_clients", &m.tls_clients,
       "names of the certificates that may only write, read and ask for the status"},
      {"insecure_raft_port", &m.insecure_raft_port,
       "let anyone use the raft port in plaintext, even beyond loopback or beside a secret or "
       "certificates, as while a running cluster gets those"},
  };
}

std::vector<option> of_api(api_port_options& a) {
  return {
      {"api_address", &a.address, "host:port at which the public messages are served as JSON",
       programs},
      {"api_token_file", path_variable{&a.token_file},
       "file with a bearer token on each line; without it, api-address must be a loopback address",
       programs},
      {"api_tls_cert", path_variable{&a.tls_cert},
       "PEM file with the API port's certificate for HTTPS", programs},
      {"api_tls_key", path_variable{&a.tls_key}, "PEM file with the key of that certificate",
       programs},
      {"api_max_connections", &a.max_connections,
       "limit of the API port's connections; they get a quarter to a half of the file descriptors",
       programs},
  };
}

std::vector<option> of_timing(option_values& v) {
  auto& c = v.member.node;
  return {
      {"election_timeout", &v.election_timeout,
       "3ms to 5min; sets election-timeout-min to this time, election-timeout-max to twice this "
       "time, and heartbeat-interval to a third; cannot be combined with those three",
       programs},
      {"election_timeout_min", &c.timing.election_timeout_min,
       "lower bound of the randomized election timeout; if you set only election_timeout_max, to "
       "150ms or less, this becomes half of it"},
      {"election_timeout_max", &c.timing.election_timeout_max,
       "upper bound of the randomized election timeout, and the length of the leader lease; if you "
       "set only election_timeout_min, to 300ms or more, this becomes twice that"},
      {"heartbeat_interval", &c.timing.heartbeat_interval,
       "time between the heartbeats of an idle leader, below election_timeout_min; if "
       "election_timeout_min is 50ms or less, the default is a third of it"},
      {"clock_drift", &c.limits.clock_drift,
       "lease reads are linearizable while no clock of the cluster runs more than this many times "
       "as fast as another"},
      {"elections", &c.elections, "false, for tests: start an election only on request"},
      {"heartbeats", &c.heartbeats, "false, for tests: send no heartbeats as the leader"},
      {"leader_restore", &c.leader_restore,
       "a sole member resumes leading after a restart, without an election"},
  };
}

std::vector<option> of_limits(leader_limits& l) {
  return {
      {"batch", &l.batch, "the leader closes a batch of commands at this size"},
      {"max_pending_bytes", &l.under_way,
       "limit of the commands that the leader has accepted and not applied; beyond it clients are "
       "told that it is busy"},
      {"window", &l.replication.window, "limit of the bytes in flight to one follower"},
      {"max_promotion_lag", &l.caught_up_within,
       "a node that lags by at most this many log entries may become a voter or the leader"},
  };
}

std::vector<option> of_snapshots(node_config& config) {
  auto& c = config.compaction;
  return {
      {"snapshot_after_entries", &c.snapshot_after_entries,
       "take a snapshot when the log has grown by this many entries, and by at least the size of "
       "the last snapshot; 0: never for this reason"},
      {"snapshot_after_bytes", &c.snapshot_after_bytes,
       "take a snapshot when the log has grown by this size, or by the size of the last snapshot "
       "if that is more; 0: never for this reason"},
      {"snapshot_after_replay", &c.snapshot_after_replay,
       "take a snapshot when a replay of the log would take this long, and longer than the "
       "snapshot; 0: never for this reason"},
      {"keep_entries", &c.keep_entries,
       "the log keeps this many entries before a snapshot, in whole batches; a restart brings back "
       "the whole segment of up to 64MiB in which they begin"},
      {"keep_bytes", &c.keep_bytes, "approximate size limit of the entries that stay in the log"},
      {"erase_within", &c.erase_within,
       "erased and overwritten data leaves all files within this time; 0: only with ctl snapshot"},
      {"snapshot_rate", &c.snapshot_rate,
       "bytes per second at which a snapshot is written; files that it links are read 16 times as "
       "fast; 0: no limit"},
      {"send_rate", &c.send_rate,
       "bytes per second at which a snapshot is sent to each follower; 0: no limit"},
      {"compression", &c.compression, "zstd level for snapshots that are sent, 1 to 19; 0: none"},
      {"scrub", &config.scrub,
       "bytes per second at which the log, and the snapshot, are checked for corruption in the "
       "background; 0: off"},
  };
}

std::vector<option> of_hosts(option_values& v) {
  auto& m = v.member;
  return {
      {"memory_budget", &m.budgets.memory,
       "memory for requests and entries in flight, divided among the groups that are awake", hosts},
      {"log_budget", &m.budgets.log_space, "disk space for logs, divided among all groups", hosts},
      {"balance_leaders", &m.balance_leaders,
       "transfer leaderships to hosts that have fewer; false: you place them", hosts},
      {"manage_hosts", &m.management.is_on,
       "the hosts place, balance and replace replicas themselves; join and spawn_entities imply it",
       hosts},
      {"zone", &m.management.zone,
       "with manage-hosts: hosts of one zone may fail together, so replicas spread over zones",
       hosts},
      {"replace_after", &m.management.replace_after,
       "with manage-hosts: replace a host or replica that is down for so long; at least 1s", hosts},
      {"undrain_on_start", &m.management.undrain_on_start,
       "with join: a host that is drained when it starts ends its drain", hosts},
      {"entity_memory", &m.node.entity_memory,
       "refuse writes that add to the entities when those of this host take so much memory; 0: a "
       "third of what the machine, cgroup and rlimit allow",
       hosts},
      {"entity_store", &v.entity_store,
       "memory, or disk: keep states and rows in RocksDB, with caches within entity-memory", hosts},
      {"threads", &v.threads,
       "cores over which the host spreads its groups and its API port, up to 256; 0: all that the "
       "process may use",
       hosts},
      {"disk_threads", &m.disk_threads, "threads for the files of all groups, from 1 to 256",
       hosts},
      {"group_metrics", &m.pages.group_metrics,
       "false: /metrics leaves out the six series of each group", hosts},
  };
}

std::vector<option> of_upgrades(option_values& v) {
  return {
      {"auto_upgrade", &v.member.node.auto_upgrade,
       "switch to a new machine or cluster version when all members support it; false: only on "
       "`ctl upgrade`, so that nodes can be rolled back until then"},
      {"manual_upgrade", &v.manual_upgrade, "true is the same as auto-upgrade=false", programs},
      {"check_against", &v.member.check_against,
       "start nothing, and check that this program can run on the data of a cluster (host:port,…) "
       "or of a backup",
       programs},
  };
}

std::vector<option> of_diagnosis(option_values& v) {
  auto& c = v.member.node;
  return {
      {"http_address", &v.member.http_address,
       "host:port of the status page, the probes and the metrics; off: none", everyone,
       "by default 127.0.0.1:8371, or one of the next nine ports if that is in use"},
      {"log_level", &v.log_level, "error, warn, info, debug or trace; for the whole process"},
      {"check_interval", &c.check_interval,
       "how often the members compare the digests of their states, by the leader's setting; 0: "
       "only on `ctl check`"},
      {"otlp_endpoint", &v.otlp_endpoint,
       "URL of an OpenTelemetry collector that takes spans as OTLP over HTTP, such as "
       "http://127.0.0.1:4318; empty: no tracing"},
      {"otlp_authorization_file", path_variable{&v.otlp_authorization_file},
       "file with the value of the Authorization header for that collector, such as `Bearer "
       "TOKEN`"},
      {"sample_ratio", &c.tracing.sample_ratio,
       "with otlp_endpoint: the share of this node's writes and reads that are traced"},
      {"log_each_entry", &c.log_each_entry,
       "log the index of each command before it is applied, to find one that kills the node"},
      {"skip_entries", &v.skip_entries,
       "log indices, separated by commas, whose commands are not applied; the same on all members; "
       "at a host of groups, each is GROUP:INDEX"},
      {"accept_replay", &c.accept_replay.value,
       "start although the replay of entries up to this index gives other results than before",
       programs},
      {"longest_command", &c.longest_command,
       "extra time for slow handlers: a handler counts as hung after 10s plus twice this time",
       programs},
  };
}

std::vector<option> of_stop(node_config& c) {
  return {
      {"stop_delay", &c.stop_delay,
       "after SIGTERM, keep serving for so long while /readyz fails, so that load balancers can "
       "follow",
       programs},
      {"stop_quorum_timeout", &c.stop_quorum_timeout,
       "after stop-delay, wait at most so long until all groups keep their quorum without this "
       "host",
       hosts},
      {"stop_snapshot_timeout", &c.stop_snapshot_timeout,
       "for how long a clean stop waits for a last snapshot; 0: it takes none", programs},
  };
}

}  // namespace

std::vector<section> option_table(option_values& values) {
  auto& m = values.member;
  return {{"Identity and cluster", "../layers/formation.md", of_place(m)},
          {"Network", "networks.md", of_network(values)},
          {"TLS", "security.md#tls", of_tls(m)},
          {"HTTP and JSON", "http.md", of_api(m.api)},
          {"Timing", "guarantees.md#failover", of_timing(values)},
          {"Limits", "sizing.md", of_limits(m.node.limits)},
          {"Snapshots and the log", "sizing.md#disk", of_snapshots(m.node)},
          {"Hosts of groups", "../layers/groups.md#what-the-groups-share", of_hosts(values)},
          {"Stopping", "operating.md#run-until-sigterm", of_stop(m.node)},
          {"Upgrades", "upgrade.md#machine-versions", of_upgrades(values)},
          {"Monitoring and diagnosis", "monitoring.md", of_diagnosis(values)}};
}

}  // namespace troupe::options
