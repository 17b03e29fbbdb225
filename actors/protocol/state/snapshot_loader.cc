#include "actors/protocol/state/snapshot_loader.h"

#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "actors/command_format.h"
#include "actors/protocol/context/progress_log.h"
#include "actors/protocol/state/seed_replay.h"
#include "caf/typed_event_based_actor.hpp"
#include "proto/trace.h"

namespace troupe {
namespace {

// Lowers the priority of this thread, which ends with the actor, where another node serves the
// clients. The thread could not raise it again. When the system does not allow it, the loader keeps
// the normal priority.
void give_way(const snapshot_loader::options& o) {
  constexpr int a_tenth_of_a_busy_core = 10;
  if (o.own_thread && *o.follows)
    ::setpriority(PRIO_PROCESS, static_cast<id_t>(::syscall(SYS_gettid)), a_tenth_of_a_busy_core);
}

class load_progress {
 public:
  explicit load_progress(const snapshot_loader::options& o)
      : options_(o), from_(*o.from), log_("loading a snapshot", now()) {}

  // Reports the progress, once for each block.
  absl::Status go_on() {
    if (*options_.stop) return absl::CancelledError("the node exits");
    if (std::exchange(reported_, from_.position()) == from_.position()) return absl::OkStatus();
    give_way(options_);
    const snapshot_progress so_far{from_.position(), from_.size()};
    options_.node->board->post([&](metrics& m) { m.restoring = so_far; });
    log_.note(so_far, now());
    return absl::OkStatus();
  }

 private:
  // The loader blocks its thread, so it needs the real time and not the actors'.
  static instant now() { return std::chrono::steady_clock::now(); }

  const snapshot_loader::options& options_;
  storage::snapshot_reader& from_;
  progress_log log_;
  uint64_t reported_ = 0;
};

}  // namespace

snapshot_loader::snapshot_loader(handle::pointer self, options o)
    : self_(self), options_(std::move(o)) {}

// A corrupt snapshot is found before anything of it reaches the machine.
loaded_machine snapshot_loader::load() {
  const auto wanted = [this] {
    give_way(options_);
    return !*options_.stop;
  };
  if (auto whole = options_.from->verify(wanted); !whole.ok()) return {whole, false};
  load_progress progress(options_);
  const auto go_on = [&] { return progress.go_on(); };
  try {
    machine_rules rules(*options_.into, options_.node->config);
    auto how = load_state(*options_.from, *options_.into, rules, go_on);
    if (how.ok() && options_.from->meta().seed_state) {
      how = replay_seed(*options_.from, *options_.into, rules, go_on);
      return {std::move(how), true, rules.version()};
    }
    const bool untouched = how.ok() || absl::IsDataLoss(how);
    return {std::move(how), !untouched};
  } catch (const machine_storage_failure& e) {
    return {.how = absl::InternalError(e.what()), .touched = true, .has_storage_failed = true};
  } catch (const std::exception& e) {
    return {absl::InternalError(e.what()), true};
  } catch (...) {
    return {absl::InternalError("an exception that is no std::exception"), true};
  }
}

snapshot_loader_actor::behavior_type snapshot_loader::behavior() {
  return {
      [this](const load_machine&) {
        const auto* t = options_.node->board->tracing();
        auto span = t != nullptr
                        ? t->begin("raft.snapshot.load", "raft.bytes", options_.from->size())
                        : nullptr;
        auto done = load();
        if (done.how.ok()) finish(span);
        options_.node->board->post([](metrics& b) { b.restoring = {}; });
        self_->quit();
        return done;
      },
  };
}

}  // namespace troupe
