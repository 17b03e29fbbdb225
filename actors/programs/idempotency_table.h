// The results of the writes that came with an idempotency key. Replicated state. There may be many
// millions, so they are packed into blocks, which snapshots share and which expire as a whole.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "description/own_entries.h"
#include "description/program_types.h"
#include "sessions/snapshot_section.h"

namespace troupe {

class idempotency_table {
 public:
  // The first bound decides what is applied, so it never changes. Beyond the other two a key is
  // kept without its result, whose size may differ between the replicas.
  static constexpr size_t max_keys = 1 << 25, max_result_bytes = 1 << 20,
                          max_bytes = size_t{2} << 30;

  using key_hash = std::pair<uint64_t, uint64_t>;

  // All about a write but its result. A log of outcomes has these fields.
  struct record {
    key_hash key;
    uint64_t fingerprint = 0, window_ms = 0;
    type_hash type = 0;
    std::string new_schema = {};  // of the result; empty if the type's last record has the same
    friend auto inspect(auto& f, record& r) {
      return f(r.key, r.fingerprint, r.window_ms, r.type, r.new_schema);
    }
  };

  idempotency_table();
  idempotency_table(idempotency_table&& other) noexcept;
  idempotency_table& operator=(idempotency_table&& other) noexcept;
  ~idempotency_table();

  // For a write that the program `own` handles. Keys of different scopes are independent.
  record record_of(const idempotent_request& write, std::string scope, uint64_t window_ms,
                   const program_types& own) const;
  // The answer to a write that must not be handled: its earlier result, or a refusal.
  std::optional<std::string> answer_to(const record& write, const program_types& own) const;
  void add(const record& write, std::string_view result, log_time now);

  // Keeps all keys for so much longer.
  void postpone(uint64_t ms);
  // Drops a few expired blocks, so that no batch of the log waits long.
  void expire(log_time now);
  // When expire() must be called even without a write; 0 if it is empty.
  log_time due() const;

  // Whether it ever had a key. Later records may rely on the schemas of those that have expired.
  bool is_used() const;
  size_t size() const;
  size_t bytes() const;

  section_content save() const;
  // Precondition: the table is new.
  bool load(std::string_view saved);

 private:
  struct content;  // hidden, since programs include this header
  std::unique_ptr<content> content_;
};

}  // namespace troupe
