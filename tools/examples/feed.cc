// A change feed over ZeroMQ. Each line of the input is posted, with a `traceparent` before it if it
// has one. Every node prints each post once, in one order, and its spans to stderr.
//   feed ID DATA_DIR FROM_INDEX ipc:///tmp/feed-1 ipc:///tmp/feed-2 ipc:///tmp/feed-3
#include <iostream>
#include <syncstream>

#include <absl/strings/numbers.h>
#include <troupe/actors/replicated.h>
#include <troupe/actors/transport_network.h>
#include <troupe/storage/on_disk.h>

#include "tools/examples/zeromq_transport.h"

using namespace troupe;

struct post {
  std::string text;
  std::string traceparent;  // transient, so not in the log
};
struct board {
  using messages = types<post>;
  uint64_t posts = 0;

  void on(const post& /*p*/) { ++posts; }
};
auto inspect(auto& f, post& p) {
  TROUPE_TRANSIENT(f, p.traceparent);
  return troupe::fields(f, p.text);
}
auto inspect(auto& f, board& b) { return troupe::fields(f, b.posts); }
TROUPE_MESSAGE_TYPES(200, post);

struct span_printer final : span_sink {
  void record(finished_span span) override {
    std::osyncstream(std::cerr) << span.context.trace_id() << ' ' << span.name << '\n';
  }
};

void print_posts(const raft& node, log_index from) {
  for (auto feed = node.subscribe(from); !node.board()->ended();) {
    const entry_slice slice = feed.next().get();
    if (slice.code == raft_errc::purged) {
      std::cout << "missed all before " << slice.next << std::endl;
      feed = node.subscribe(slice.next);
    }
    if (slice.code == raft_errc::busy) std::this_thread::sleep_for(std::chrono::seconds(1));
    for (const auto& entry : slice.commands)
      if (const auto p = message_in<post>(entry.command))
        std::cout << entry.id.index << ' ' << p->text << std::endl;
  }
}

void read_lines(const replicated<board>& posts) {
  const caf::scoped_actor self(posts.home_system());
  for (std::string line; std::getline(std::cin, line);) {
    const auto header = line.substr(0, trace_context::parse(line.substr(0, 55)).exists() ? 56 : 0);
    self->request(posts, caf::infinite, post{line.substr(header.size()), header.substr(0, 55)})
        .receive([] {}, [&](const caf::error& e) { std::cerr << to_text(e) << '\n'; });
  }
}

// NOLINTNEXTLINE(bugprone-exception-escape): the runtime prints it and ends the program
int main(int argc, char** argv) {
  const std::vector<std::string> args(argv, argv + argc);
  uint64_t id = 0, from = 0;
  if (args.size() < 5 || !absl::SimpleAtoi(args[1], &id) || id == 0 || id > args.size() - 4 ||
      !absl::SimpleAtoi(args[3], &from)) {
    std::cerr << "usage: feed ID DATA_DIR FROM_INDEX tcp://HOST:PORT|ipc://PATH...\n";
    return 2;
  }
  caf::actor_system_config config;
  prepare(config);
  caf::actor_system system(config);
  std::map<node_id, std::string> members;
  for (size_t i = 4; i < args.size(); ++i) members[node_id(i - 3)] = args[i];
  node_options o;
  o.id = node_id(id);
  o.genesis = core::membership::of_majority(members);
  o.storage = value_or_exit(storage::open_on_disk(args[2], o.id));
  o.snapshots = value_or_exit(storage::open_snapshots(args[2]));
  o.tracing.sink = std::make_shared<span_printer>();
  auto medium = std::make_unique<zeromq_transport>();
  const auto network =
      value_or_exit(transport_network::open(system, std::move(medium), members[o.id]));
  o.resolve = network.resolve(o.timing);
  const auto posts = value_or_exit(spawn_replicated_on<board>(system, o));
  auto node = node_of(posts).value();  // NOLINT(bugprone-unchecked-optional-access): it is local
  network.publish(node);

  std::thread printer(print_posts, node, log_index(from));
  run_until_stopped(node, {.console = [&] { read_lines(posts); }});
  printer.join();
}
