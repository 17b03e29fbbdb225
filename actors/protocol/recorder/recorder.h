// What a node's machine is doing, and what its results were, in a file that is mapped into memory.
// So it is written without a system call, and outlives a crash of the process. It is never synced:
// after a power cut any part of it may be older.
#pragma once

#include <array>
#include <atomic>
#include <memory>
#include <utility>

#include "actors/core/result_history.h"
#include "storage/log_storage.h"
#include "storage/snapshots/snapshot_store.h"

namespace troupe {

enum class machine_work : uint8_t {
  none = 0,
  before_entry = 1,  // timers, a migration or new members
  entries = 2,
  read = 3,
  visit = 4,  // also an evaluation
};

// The monitor reads it while the machine's thread writes it.
struct activity_record {
  std::atomic<log_index> first, last;
  // Of the running request, without its lowest bit if equal work has succeeded; 0 for anything
  // else.
  std::atomic<uint64_t> fingerprint;
  std::atomic<uint64_t> interrupted;  // that of an earlier process, until it has returned once
  std::atomic<uint32_t> type;         // for command_format::name_of_type; 0: unknown
  std::atomic<machine_work> work;
  std::atomic<bool> has_failed;
  std::atomic<uint16_t> key_size;
  std::array<std::atomic<char>, 200> key;
};

// The newest requests that have harmed any member, so that a restart does not forget them.
struct harmful_requests {
  std::chrono::sys_seconds until;
  std::array<std::pair<uint64_t, node_id>, 9> newest;  // fingerprints, and where
};

// Copies share the content.
class recorder {
 public:
  static constexpr size_t file_size = 8192;
  struct content {
    uint64_t magic = 0;
    activity_record activity;
    core::mark_table marks;
    log_index refused_from;  // where the last replay began to differ
    harmful_requests harmful;
  };

  // Only in memory.
  recorder() = default;
  // Falls back to memory if the file cannot be used.
  explicit recorder(storage::snapshot_store& beside);

  // A thread calls this before each series of accesses, for recover_from_bus_error.
  content& access() const {
    last_access = {content_.get(), unmapped_files.load(std::memory_order_relaxed)};
    return *content_;
  }
  // Erases the marks that the log has lost. Returns the end of the others, which is committed.
  log_index match_with(storage::log_storage& log) const;

  // A disk that fails under a mapped file raises SIGBUS. If the address is in this thread's
  // recorder, it goes on in memory, and this returns true. For a signal handler.
  static bool recover_from_bus_error(const void* address);

 private:
  // Once any recorder is unmapped, the address of an earlier access may be the program's.
  static inline std::atomic<uint64_t> unmapped_files = 0;
  static inline constinit thread_local std::pair<content*, uint64_t> last_access;

  std::shared_ptr<content> content_ = std::make_shared<content>();
};

}  // namespace troupe
