// What release 0.3.0 added for a plain machine: versions, digests, evaluation, start_member,
// sessions, subscriptions, spans, metrics, transports and the test kit.
//
//   member DIR PORT
#include "actors/member.h"

#include <atomic>
#include <iostream>
#include <mutex>

#include "actors/exactly_once.h"
#include "actors/otlp/otlp.h"
#include "actors/prometheus/raft_metrics.h"
#include "actors/session_storage.h"
#include "actors/spans.h"
#include "actors/transport.h"
#include "actors/transport_network.h"
#include "caf/scoped_actor.hpp"
#include "storage/memory_storage.h"
#include "storage/on_disk.h"
#include "testing/kit/kit.h"

using namespace troupe;
using namespace std::chrono_literals;

void require(bool holds, const char* what) {
  if (!holds) std::cerr << "not so: " << what << std::endl, std::_Exit(1);
}

template <class T>
T or_exit(absl::StatusOr<T> made) {
  require(made.ok(), made.status().ToString().c_str());
  return *std::move(made);
}

bool reaches(const raft& node, condition wanted) {
  return node.wait(std::move(wanted), 60s).get() == waited::ok;
}

class text_source final : public snapshot_source {
 public:
  explicit text_source(std::string text) : text_(std::move(text)) {}
  absl::StatusOr<std::string> next() override { return std::exchange(text_, ""); }
  std::optional<file_place> place_of_piece() const override { return std::nullopt; }

 private:
  std::string text_;
};

// Adds numbers. Version 1 counts in tenths, and the leader replaces "dice" by 4.
class sum : public machine {
 public:
  void apply(log_index, frames_view commands, frames& results) override {
    for (auto number : commands) {
      total_ += std::atoll(std::string(number).c_str()) * (version_ ? 10 : 1);
      results.add(std::to_string(total_));
    }
    writes_ += commands.size();
  }
  void query(std::string_view, frames& results) override { results.add(std::to_string(total_)); }
  std::unique_ptr<snapshot_source> begin_snapshot() override {
    return std::make_unique<text_source>(std::to_string(total_));
  }
  absl::Status restore(snapshot_source& from) override {
    std::string text;
    for (;;) {
      const auto piece = from.next();
      if (!piece.ok()) return piece.status();
      if (piece->empty()) break;
      text += *piece;
    }
    total_ = std::atoll(text.c_str());
    return absl::OkStatus();
  }
  std::unique_ptr<digest_source> begin_digest() override { return digest_of(begin_snapshot(), 7); }
  version_range supported_versions() const override { return {0, 1}; }
  void set_version(machine_version now) override { version_ = now; }
  void migrate(machine_version) override { total_ *= 10; }
  void evaluate(moment, frames_view commands, frames& replacements) override {
    for (auto command : commands) replacements.add(command == "dice" ? "4" : command);
  }
  std::optional<operations> operation_counts() const override {
    return operations{.writes = writes_, .reads = 0, .keys = 1};
  }
  void begin_new_cluster(log_index last) override { skip(last); }
  log_time time_of_state() const override { return {}; }
  bool took_effect(log_index, std::string_view) const override { return true; }
  log_index effects_known_from() const override { return {}; }
  log_index applied_inside() const override { return applied(); }

 private:
  int64_t total_ = 0;
  uint64_t writes_ = 0;
  machine_version version_;
};

class older_sum final : public sum {
 public:
  version_range supported_versions() const override { return {0, 0}; }
};

class sum_with_sessions final : public sum, public session_storage {
 public:
  records load_records() override { return stored; }
  void store_record(const std::string& key, std::string value) override {
    if (value.empty())
      stored.erase(key);
    else
      stored[key] = std::move(value);
  }
  absl::Status restore_with(snapshot_source& from, const records& all) override {
    stored = all;
    return restore(from);
  }

  records stored;
};

constexpr std::string_view trace_id = "4bf92f3577b34da6a3ce929d0e0e4736";

struct span_counter final : span_sink {
  void record(finished_span span) override {
    if (span.context.trace_id() == trace_id && span.ok && span.start <= span.end) ++count;
  }
  std::atomic<int> count = 0;
};

// A new cluster begins at the newest version, so the older program has to found this one.
void run_older_program(caf::actor_system& system, const std::string& dir, const std::string& at) {
  node_options o;
  o.storage = or_exit(storage::open_on_disk(dir, o.id));
  o.machine = exactly_once(std::make_shared<older_sum>());
  o.resolve = remote_resolver(system, o.timing);
  o.genesis = core::membership::of_majority({{o.id, at}});
  raft node = or_exit(start_node(system, std::move(o)));
  require(reaches(node, until::role(node_role::leader)), "it leads");
  require(node.write("2").get().ok() && node.shutdown(), "the older program");
}

void change_the_rules(raft& node) {
  require(node.write("1").get().result == "3", "version 0");
  require(node.order(switch_version{machine_version(1)}).get().code == raft_errc::none, "switch");
  require(reaches(node, until::version_at_least(machine_version(1))), "version_at_least");
  const auto parent = "00-" + std::string(trace_id) + "-00f067aa0ba902b7-01";
  write_options how{.traceparent = parent, .frees_space = false, .evaluate = true};
  require(node.write("dice", std::move(how)).get().result == "70", "migrate and evaluate");
  require(node.read("", read_mode::linearizable, 60s, parent).get().result == "70", "read");
  const admin_reply asked = node.order(check_states{}).get();
  require(asked.code == raft_errc::none, "check_states");
  require(reaches(node, [&](const metrics& m) { return m.machine.check.at == asked.at.index; }),
          "a digest");
  require(digest_of("70", 7)->next()->scheme == 7, "digest_of");
}

void write_once(caf::actor_system& system, const raft& node) {
  const caf::scoped_actor self(system);
  propose m{request_id(1), {}};
  m.commands.add("1");
  self->request(spawn_session(system, node, default_request_timeout), 60s, m)
      .receive([](const outcome& o) { require(*o.results.begin() == "80", "a session's write"); },
               [](const caf::error&) { require(false, "a session answers"); });
}

void follow_the_log(const raft& node) {
  std::string seen;
  for (subscription feed = node.subscribe(log_index(1)); seen.size() < 4;) {
    const entry_slice slice = feed.next(60s, MiB(1)).get();
    require(slice.code == raft_errc::none && !slice.commands.empty(), "subscribe");
    for (const logged_command& entry : slice.commands) seen += entry.command;
  }
  require(seen == "2141", "the commands in the log");
}

void be_a_member(caf::actor_system& system, const std::string& dir, const std::string& port) {
  run_older_program(system, dir, "127.0.0.1:" + port);
  const auto spans = std::make_shared<span_counter>();
  member_options o{.id = 1, .cluster = "1=127.0.0.1:" + port, .data_dir = dir};
  o.node.auto_upgrade = false;
  o.node.check_interval = 0s;
  o.node.tracing = tracing_options{.sink = spans, .sample_ratio = 0};
  o.node.log_each_entry = false;
  o.node.skip_entries = {log_index(1'000'000)};
  o.node.client_address = "127.0.0.1:1";
  const auto inner = std::make_shared<sum_with_sessions>();
  raft node = or_exit(start_member(system, o, exactly_once(inner, machine_version(0))));
  std::atomic<uint64_t> token = 0;
  std::promise<void> started;
  const auto start = [&](const leader_lease& lease) {
    if (token.exchange(lease.fencing_token) == 0) started.set_value();
  };
  require(node.while_leading(start, [](const leader_lease&) {}) == raft_errc::none, "listens");
  require(started.get_future().wait_for(60s) == std::future_status::ready, "while_leading");
  change_the_rules(node);
  write_once(system, node);
  follow_the_log(node);
  node.report_usage(5, MiB(1));
  require(node.metrics().usage.clients == 5, "report_usage");
  require(prometheus_text(node).find("\ntroupe_term") != std::string::npos, "prometheus_text");
  require(absl::IsInvalidArgument(otlp_sink("no URL", "sum").status()), "otlp_sink");
  node.hand_over(1s);
  require(node.shutdown(), "shutdown");
  require(spans->count > 0, "spans");
  require(!inner->stored.empty(), "session_storage");
}

// Delivers within this process.
class local_transport final : public transport {
 public:
  ~local_transport() override {
    const std::lock_guard lock(mutex_);
    receivers_.erase(address_);
  }
  absl::Status listen(const std::string& address,
                      std::function<void(std::string)> receiver) override {
    const std::lock_guard lock(mutex_);
    receivers_[address_ = address] = std::move(receiver);
    return absl::OkStatus();
  }
  void send(const std::string& address, lane, std::string message) override {
    const std::lock_guard lock(mutex_);
    const auto to = receivers_.find(address);
    if (to != receivers_.end() && message.size() <= max_message_bytes)
      to->second(std::move(message));
  }

 private:
  static inline std::recursive_mutex mutex_;
  static inline std::map<std::string, std::function<void(std::string)>> receivers_;
  std::string address_;
};

void talk_over_a_transport(caf::actor_system& system) {
  const std::map<node_id, std::string> members{{node_id(1), "one"}, {node_id(2), "two"}};
  std::vector<raft> nodes;
  for (const auto& [id, address] : members) {
    const auto network =
        or_exit(transport_network::open(system, std::make_unique<local_transport>(), address));
    node_options o;
    o.id = id;
    o.machine = std::make_shared<sum>();
    o.storage = std::make_shared<storage::memory_storage>();
    require(o.storage->refusal().ok(), "refusal");
    o.resolve = network.resolve(o.timing);
    o.genesis = core::membership::of_majority(members);
    o.genesis_is_complete = true;
    nodes.push_back(or_exit(start_node(system, std::move(o))));
    network.publish(nodes.back());
  }
  for (const raft& node : nodes)
    require(reaches(node, until::version_at_least(machine_version(1))), "both commit the switch");
  for (raft& node : nodes) require(node.shutdown(), "shutdown");
}

int main(int argc, char** argv) {
  require(argc == 3, "member DIR PORT");
  const machine_trial trial{
      .machine = [] { return std::make_shared<sum>(); },
      .command = [](std::mt19937_64& rng) { return std::to_string(rng() % 100); },
      .queries = {""},
      .older = {},
      .seeds = 1,
  };
  const absl::Status simulated = simulate_machine(trial);
  require(simulated.ok(), simulated.ToString().c_str());

  caf::actor_system_config config;
  prepare_remote(config);
  tune(config);
  caf::actor_system system(config);
  be_a_member(system, argv[1], argv[2]);
  talk_over_a_transport(system);
}
