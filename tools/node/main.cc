// `bazel run //tools:node`: starts a node, or several with --local_cluster, and serves until
// SIGTERM.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <thread>

#include <glog/logging.h>

#include "absl/strings/str_cat.h"
#include "actors/network/loopback.h"
#include "actors/operations/service/periodic.h"
#include "actors/operations/service/run.h"
#include "proto/logging/async_stderr.h"
#include "proto/trace.h"
#include "storage/env/errors.h"
#include "storage/offline/trial.h"
#include "tools/flags/flags.h"
#include "tools/node/expiry_warnings.h"
#include "tools/node/host.h"
#include "tools/node/options.h"
#include "tools/node/ports.h"
#include "tools/node/signals.h"

namespace troupe::tools {
namespace {

using all_hosts = std::vector<std::unique_ptr<host>>;

constexpr int ended = 0, failed = 1, refused = 2;

int not_started(const absl::Status& why) {
  print_mistake("node", as_given(std::string(why.message())));
  return storage::is_final(why) ? refused : failed;
}

void warn(const node_flags& n, const std::string& text) {
  std::fprintf(stderr, "node %lu: %s\n", n.id.value, text.c_str());
}

void warn_of_expiry(const access& tls, expiry_warnings& warnings) {
  const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
  for (const auto& expiry : certificate_expiries(tls))
    if (const auto line = warnings.due(expiry, now)) TROUPE_EVENT(warn) << *line;
}

// An address that other hosts can reach gets a warning if it takes plain connections.
void warn_of_strangers(const node_flags& n) {
  const auto open_to_all = absl::StrCat("whoever reaches ", n.listen_address.host, ":",
                                        n.listen_address.port, " may read and change everything");
  if (n.access.nodes.insecure) warn(n, "--insecure_raft_port: " + open_to_all);
  if (!n.access.clients.tls && listens_beyond_loopback(n.client_address))
    warn(n, absl::StrCat("NO TLS for Redis clients: others can read what they send to ",
                         n.client_address.host, ":", n.client_address.port,
                         "; see --client_tls_cert, and --users for who may do what"));
  if (n.access.protected_mode && needs_no_password(n.access.users.get()) &&
      listens_beyond_loopback(n.client_address))
    warn(n, "PROTECTED MODE: only Redis clients on loopback are served, until you set --users");
  for (const auto& text : access_warnings(n.access)) warn(n, text);
}

void say_hello(const std::vector<node_flags>& nodes) {
  for (const auto& n : nodes) {
    std::fprintf(
        stderr, "node %lu: data in %s, listens for nodes at %s:%u and for Redis clients at %s:%u\n",
        n.id.value, n.data_dir.c_str(), n.raft_address.host.c_str(), n.raft_address.port,
        n.client_address.host.c_str(), n.client_address.port);
    warn_of_strangers(n);
    // Only --check refuses it, since the clock may be what is wrong.
    if (const auto s = check_certificates(n.access, n.raft_text); !s.ok())
      warn(n, std::string(s.message()));
    if (!n.sync) warn(n, "--sync=never: A POWER FAILURE LOSES ACKNOWLEDGED WRITES");
  }
  const auto& first = nodes.front();
  std::fprintf(stderr, "try: redis-cli%s%s -h %s -p %u set greeting hello\n",
               first.access.clients.tls ? " --tls --cacert CA.crt" : "",
               first.access.users ? " --user NAME --askpass" : "",
               first.client_address.host.c_str(), first.client_address.port);
  if (first.cluster.nodes().size() == 1)
    std::fprintf(
        stderr,
        "a second node: restart this one with --join set to that node's address, and start "
        "that with another --id, --join=%s and addresses of its own; or begin with several: "
        "--local_cluster=3 in one process, or the same "
        "--cluster=1=host:port,2=host:port,3=host:port on each machine\n",
        first.raft_text.c_str());
}

// When the whole cluster runs in this process, `ready` means that it serves. Otherwise that depends
// on other processes, and this returns at once.
void await_leader(const std::vector<node_flags>& nodes, const all_hosts& hosts) {
  if (nodes.size() != nodes.front().cluster.nodes().size()) return;
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(3);
  const auto served = [](const auto& h) { return h->leader_known(); };
  while (!std::ranges::all_of(hosts, served) && !has_failed() &&
         std::chrono::steady_clock::now() < until)
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
}

void say_ready() {
  std::fprintf(stderr, "ready\n");
  service::tell_service_manager("READY=1");
}

int check_start(const std::vector<node_flags>& nodes) {
  trace::verbosity = 0;  // what the storage finds and repairs is told when the node starts
  for (const auto& n : nodes) {
    if (auto s = host::check(n); !s.ok()) return not_started(s);
    if (auto s = check_certificates(n.access, n.raft_text); !s.ok()) return not_started(s);
    warn_of_strangers(n);
  }
  trace::verbosity = static_cast<int>(trace::level::warn);
  expiry_warnings warnings;
  warn_of_expiry(nodes.front().access, warnings);
  std::printf("the node would start%s\n", storage::is_in_use(nodes.front().data_dir)
                                              ? " once the running one has stopped"
                                              : "");
  return ended;
}

int run_node(int argc, char** argv) {
  parse_command_line(argc, argv);
  auto nodes = read_flags();
  if (!nodes.ok()) return not_started(nodes.status());
  trace::verbosity = static_cast<int>(nodes->front().log_level);
  prepare_signals();
  service::raise_descriptor_limit();
  if (auto s = check_ports(*nodes); !s.ok()) return not_started(s);
  if (only_check()) return check_start(*nodes);
  service::stop_signals signals;
  const auto on_failure = [stop = signals.trigger()] { report_failure(), stop(); };
  all_hosts hosts;
  for (const auto& n : *nodes) {
    auto h = host::start(n, {on_failure, say_ready});
    if (!h.ok()) return not_started(h.status());
    hosts.push_back(std::move(*h));
  }
  say_hello(*nodes);
  expiry_warnings warnings;
  const service::periodic expiry_checks(std::chrono::seconds(1),
                                        [&] { warn_of_expiry(nodes->front().access, warnings); });
  const auto answer = [&hosts](duration patience) {
    return std::ranges::all_of(hosts, [&](const auto& h) { return h->answers(patience); });
  };
  if (!hosts.front()->joining()) {
    await_leader(*nodes, hosts);
    if (!has_failed()) say_ready();
  }
  service::await_stop(signals, answer, [users = nodes->front().access.users.get()] {
    if (users != nullptr) users->reload([](const auto&) {});
  });
  if (has_failed()) {
    std::fprintf(stderr, "node: stopped, the log above says why\n");
    return failed;
  }
  for (auto& h : hosts) h->retire();
  return ended;
}

}  // namespace
}  // namespace troupe::tools

int main(int argc, char** argv) {
  troupe::make_stderr_async();
  google::InitGoogleLogging(argv[0]);
  FLAGS_logtostderr = true;
  const int code = troupe::tools::run_node(argc, argv);
  // A detached thread may still read users or certificates, so static objects and OpenSSL must
  // stay.
  std::fflush(stdout);
  std::quick_exit(code);
}
