// What one machine is working on, so that an exception, a hang or a crash can be blamed on an entry
// or a request.
//
// The state machine actor makes the activity the current one of its thread. The machines inside,
// however they are wrapped, add what they know through the static functions, which do nothing
// outside a node.
#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/command_format.h"
#include "actors/core/suspect_table.h"
#include "actors/protocol/context/handler_holds.h"
#include "actors/protocol/recorder/harm_record.h"
#include "actors/protocol/recorder/recorder.h"
#include "actors/protocol/recorder/request_screen.h"

namespace troupe {

class machine_activity {
 public:
  using slot = std::atomic<machine_activity*>;

  // `format` may be null.
  machine_activity(recorder in, std::shared_ptr<const command_format> format,
                   std::function<instant()> now);
  // `refute` tells the other members that suspected work has succeeded here.
  void connect(std::shared_ptr<handler_holds> holds, std::function<void(core::suspect)> refute);

  // While it lives, this thread works for the machine.
  class scope {
   public:
    scope(machine_activity& of, machine_work work, log_index at);
    ~scope();
    scope(const scope&) = delete;
    scope& operator=(const scope&) = delete;

   private:
    machine_activity& of_;
  };

  // While it lives, this thread works for a machine whose own thread waits for it. `of` may be
  // null.
  class helper_scope {
   public:
    explicit helper_scope(machine_activity* of) { of_thread.store(of, relaxed); }
    ~helper_scope() { of_thread.store(nullptr, relaxed); }
    helper_scope(const helper_scope&) = delete;
    helper_scope& operator=(const helper_scope&) = delete;
  };

  // While it lives, the machine runs a request that is not in the log, and so can be refused.
  class request {
   public:
    explicit request(std::string_view bytes, uint32_t type = 0, request_id id = {});
    ~request();
    request(const request&) = delete;
    request& operator=(const request&) = delete;

    bool must_wait() const { return verdict_.what == action::wait; }
    bool is_refused() const { return verdict_.what == action::refuse || is_doubted(); }
    // The only evidence for the refusal is that processes have ended while it ran.
    bool is_doubted() const { return verdict_.what == action::doubt; }
    std::string refusal() const;
    // The report of a hang or crash counts as new, and so does not expire.
    void prolong_refusal() const;

    static constexpr std::string_view doubt =
        "this request was running when two processes ended, and is not run now";

   private:
    using action = core::suspect_table::verdict::action;

    machine_activity* const of_ = current();
    uint64_t fingerprint_ = 0;
    core::suspect_table::verdict verdict_;
  };

  // While it lives, the machine waits for its own disk. The running request is not blamed for that
  // time, nor for an end of the process during it.
  class disk_wait {
   public:
    disk_wait();
    ~disk_wait();
    disk_wait(const disk_wait&) = delete;
    disk_wait& operator=(const disk_wait&) = delete;

   private:
    machine_activity* const of_ = current();
    uint64_t mark_ = 0;  // of that request
  };

  // The time that a machine may spend on a series of handlers, before it commits or answers what it
  // has. Outside a node it never ends.
  class time_slice {
   public:
    static constexpr duration length = std::chrono::milliseconds(50);
    // Call it before each handler. The first call begins the slice, so one handler always runs.
    bool is_over();

   private:
    std::optional<instant> end_;
  };

  static machine_activity* current() { return of_thread.load(relaxed); }
  // By the clock of the machine's actor. Outside a node it stands still.
  static instant now() { return current() != nullptr ? current()->now_() : instant(); }
  static void on_entries(log_index first, log_index last) {
    if (auto* a = current()) a->begin(machine_work::entries, first, last);
  }
  static void on_handler(uint32_t type) {
    auto* a = current();
    if (a == nullptr) return;
    a->record_.type.store(type, relaxed);
    a->count_step();
    if (a->types_) a->types_->insert(type);
  }
  static void on_key(std::string_view key);
  // Why the running request must not reach the handler for this type; empty if it may.
  static std::string hold_back(uint32_t type) {
    auto* a = current();
    return a != nullptr && a->holds_ && !a->holds_->empty() ? a->look_up_hold(type) : "";
  }
  // For an exception that becomes an answer. Logs at most one in a second.
  static void log_exception(const std::string& what);

  // The machine will not go on, so the record stays for the next start. Safe in a signal handler.
  void on_failure() { record_.has_failed = true; }
  struct interrupted_work {
    core::entry_range entries = {};
    std::optional<core::suspect> request = {};
    std::vector<core::suspect> holds = {};  // crashes of members, without their fingerprints
  };
  // Logs what the node's last process left unfinished. Call it once, before any work.
  interrupted_work take_interrupted(node_id self);

  // A crash that has `returned` ends the hold that a restart would recall.
  void hear(const core::suspect& s);
  // Also ends the holds of this process.
  void forget_suspects();
  // Starts or ends a collection of the types that the handlers take.
  void collect_types(bool on) { types_ = on ? std::optional(std::set<uint32_t>()) : std::nullopt; }
  std::string collected_types() const;

  // -- for any thread --
  // Such as "entry 7 (deposit)", or "a read after entry 7 (account/balance, key 'ann')".
  std::string text() const;
  // Changes whenever the machine goes on to other work.
  uint64_t step() const { return step_.load(relaxed); }
  bool applies() const;
  bool has_handler(uint32_t type) const { return format_ && !format_->name_of_type(type).empty(); }
  // The fingerprint is 0 unless a request runs.
  core::suspect running_request() const;

 private:
  static constexpr auto relaxed = std::memory_order_relaxed;

  void count_step() { step_.store(step() + 1, relaxed); }
  void begin(machine_work work, log_index first, log_index last) {
    record_.first.store(first, relaxed);
    record_.last.store(last, relaxed);
    record_.work.store(work, relaxed);
    end_handler();
  }
  void end_handler() {
    record_.type.store(0, relaxed);
    record_.key_size.store(0, relaxed);
    count_step();
  }
  std::string name_of(uint32_t type) const;
  std::string look_up_hold(uint32_t type);
  void begin_request(uint64_t fingerprint, request_id id);
  void end_request(uint64_t fingerprint);
  void log_interruption(bool has_failed) const;
  core::suspect blame(core::suspect request, node_id self, bool has_failed);

  static inline constinit thread_local slot of_thread = nullptr;

  const recorder recorder_;
  activity_record& record_ = recorder_.access().activity;
  const std::shared_ptr<const command_format> format_;
  const std::function<instant()> now_;
  std::atomic<uint64_t> step_ = 0, running_ = 0;
  std::atomic<request_id> id_{};
  request_screen screen_{now_};
  harm_record harms_{recorder_};
  bool is_held_ = false;  // the running request has not reached its handler
  std::shared_ptr<handler_holds> holds_;
  std::optional<std::set<uint32_t>> types_;
  instant next_exception_ = instant::min();
};

}  // namespace troupe
