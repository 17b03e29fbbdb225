#include "actors/node.h"

#include <random>

#include "absl/strings/str_cat.h"
#include "actors/command_format.h"
#include "actors/protocol/board/disk_watch.h"
#include "actors/protocol/edge/edge.h"
#include "actors/protocol/edge/herald.h"
#include "actors/protocol/edge/node_parts.h"
#include "actors/protocol/edge/watchdog.h"
#include "actors/protocol/log/log_store.h"
#include "actors/protocol/messages/lifetime.h"
#include "actors/protocol/messages/membership_codec.h"
#include "actors/protocol/messages/message_name.h"
#include "actors/protocol/messages/placement.h"
#include "actors/protocol/server/server.h"
#include "actors/protocol/state/snapshot_sink.h"
#include "actors/protocol/state/state_machine.h"
#include "actors/protocol/state/wrapper_hooks.h"
#include "actors/runtime/compat/system.h"
#include "caf/actor_system.hpp"
#include "caf/send.hpp"
#include "caf/typed_event_based_actor.hpp"
#include "storage/try.h"

namespace troupe {
namespace {

template <class Message>
void add_message(caf::actor_system_config& config) {
  compat::add_message_type<Message>(config, message_name<Message>());
}
template <class... Exchange>
void add_messages(caf::actor_system_config& config, exchange_list<Exchange...>) {
  (add_message<typename Exchange::request>(config), ...);
  (add_message<typename Exchange::reply>(config), ...);
  add_message<committed>(config);
}

// A log that has entries may be shorter than the machine's state for a while, after corruption. The
// state_machine actor notices if the node ever leads with such a log.
absl::Status check_machine(const node_options& o, const log_beginning& found) {
  const auto applied = stored_by(*o.machine);
  const bool is_new = !o.storage->tail().last && !o.storage->saved_vote().leader && !found.newest;
  if (!applied || !is_new) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("the state machine has applied entry ", applied.value,
                   ", but the log is empty: they belong to different nodes, or the log is lost"));
}

// All that has a mark was applied before. It counts as committed, so the node replays it before it
// answers anything. A node that has diverged is meant to get other results.
recorder open_recorder(const node_options& o, log_beginning& found) {
  if (!o.snapshots) return {};
  recorder opened(*o.snapshots);
  if (!found.diverged.empty()) opened.access().marks.erase_after({});
  found.committed = std::max(found.committed, opened.match_with(*o.storage));
  return opened;
}

uint64_t hash_of_format(const command_format* format) {
  if (format == nullptr) return 0;
  return digest_of(format->description())->next().value_or(state_digest()).value | 1;
}

// Without its actors.
node_context context_of(caf::actor_system& system, const node_options& options,
                        const log_beginning& beginning) {
  const bool blocks = options.storage_blocks;
  const node_config& config = options;
  node_context shared{.id = options.id, .config = config, .storage_blocks = blocks};
  shared.address = options.address;
  shared.genesis_is_complete = options.genesis_is_complete;
  shared.clock = options.clock.value_or(wall_clock(system.clock().now()));
  shared.format = options.machine->format();
  shared.versions = {options.machine->supported_versions(), !config.auto_upgrade,
                     hash_of_format(shared.format.get())};
  shared.oldest_served_version =
      std::clamp(options.machine->oldest_served_version(), shared.versions.supported.oldest,
                 shared.versions.supported.newest);
  shared.board = std::make_shared<observed>(options.id, config.tracing, options.replica.name);
  shared.board->post(
      [&](metrics& m) { m.machine.offer = shared.versions, m.committed = beginning.committed; });
  shared.board->measured().checked = system.clock().now();
  if (const auto make = options.replica.make_policy)
    shared.policy = make(options.replica, options.id, shared.board);
  return shared;
}

// Each write wakes the log store. CAF wakes a detached actor while it holds that actor's mutex, so
// the thread often sleeps a second time. A pool of one thread does not.
placement for_log_store(caf::actor_system& system, const node_context& node) {
  return as_pool(system, node.for_disk());
}

}  // namespace

void prepare(caf::actor_system_config& config) {
  compat::prepare(config);
  add_messages(config, exchanges());
  add_error_texts(config);
}

absl::Status check(const node_options& o) {
  const auto bad = [](absl::string_view name, absl::string_view why) {
    return absl::InvalidArgumentError(absl::StrCat(name, ": ", why));
  };
  if (!o.id) return bad("id", "must be at least 1");
  if (!o.storage) return bad("storage", "is missing");
  if (!o.machine) return bad("machine", "is missing");
  if (const auto v = o.machine->supported_versions();
      v.oldest > v.newest || v.newest > max_machine_version)
    return bad("machine", "its versions must be a range within 0 to 65535");
  if (!o.resolve) return bad("resolve", "is missing");
  if (!o.genesis.empty()) {
    if (auto s = o.genesis.check(o.mode); !s.ok()) return bad("genesis", s.message());
    if (!o.genesis.contains(o.id)) return bad("genesis", "does not have this node");
  }
  return check(static_cast<const node_config&>(o));
}

absl::StatusOr<raft> start_node(caf::actor_system& system, node_options options) {
  TROUPE_TRY(check(options));
  TROUPE_TRY(options.storage->refusal());
  TROUPE_TRY_LET(auto beginning, find_beginning(*options.storage, options.snapshots.get()));
  if (beginning.newest)
    TROUPE_TRY(check_supported(cluster_version_in(beginning.newest->membership)));
  TROUPE_TRY(check_machine(options, beginning));
  if (compat::has_threads(system)) catch_crashes();
  const auto recorded = open_recorder(options, beginning);
  const node_config& config = options;
  auto shared = context_of(system, options, beginning);
  const auto policy = shared.policy;
  shared.store = spawn_at<log_store>(
      system, for_log_store(system, shared),
      {options.storage, beginning, shared.board, config.scrub, policy, shared.facts});
  if (options.snapshots)
    shared.sink = spawn_at<snapshot_sink>(system, shared.for_disk(),
                                          {options.snapshots, shared.board, config.scrub, policy});
  const auto node = share(std::move(shared));
  const machine_steps steps;
  const auto machine = spawn_at<state_machine>(system, node->for_program(options.machine->blocks()),
                                               {node, options.machine, beginning, recorded, steps});
  const auto seed = options.seed != 0 ? options.seed : std::random_device{}();
  const auto server =
      system.spawn(as_actor<troupe::server>,
                   troupe::server::options{node, machine, std::move(options.resolve), seed,
                                           std::move(options.genesis), beginning.committed});
  std::vector<caf::actor> company{caf::actor_cast<caf::actor>(server),
                                  caf::actor_cast<caf::actor>(machine),
                                  caf::actor_cast<caf::actor>(node->store)};
  if (node->sink) company.push_back(caf::actor_cast<caf::actor>(node->sink));
  auto inputs = std::make_shared<intakes>();
  const auto edge = spawn_at<troupe::edge>(
      system, node->for_program(false), {inputs, server, node->id, node->board, company, policy});
  // These two keep deadlines, whatever the program's actors do to the scheduler.
  const bool threads = compat::has_threads(system);
  const auto herald =
      spawn_at<troupe::herald>(system, node->for_program(threads), {node->board, company});
  const auto watchdog = spawn_at<troupe::watchdog>(system, {threads, policy->deadline_thread},
                                                   {inputs, node->board, company, policy});
  node->board->watch_timeout = [address = watchdog.address()](wait_timeout t) {
    caf::anon_send(caf::actor_cast<watchdog_actor>(address), std::move(t));
  };
  const std::vector<caf::actor> helpers{caf::actor_cast<caf::actor>(edge),
                                        caf::actor_cast<caf::actor>(herald),
                                        caf::actor_cast<caf::actor>(watchdog)};
  for (const auto& helper : helpers) lifetime::escalate(helper, server.address());
  if (!options.data_dir.empty()) {
    const auto watch = spawn_at<disk_watch>(system, node->for_disk(),
                                            {std::move(options.data_dir), node->board, company});
    lifetime::escalate(caf::actor_cast<caf::actor>(watch), server.address());
  }
  lifetime::stop_at_exit(caf::actor_cast<caf::actor>(server));
  company.insert(company.end(), helpers.begin(), helpers.end());
  auto handle = make_handle(std::unique_ptr<node_parts>(
      new node_parts{&system, node->id, config, server, edge, machine.address(), watchdog.address(),
                     inputs, node->board, exits(company), node->facts, node->clock}));
  if (node->format) handle.extension<format_of_node>() = {node->format};
  handle.extension<machine_steps>() = steps;
  return handle;
}

}  // namespace troupe
