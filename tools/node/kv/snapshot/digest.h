// The digest of a key-value machine: a sum of one hash for each record of its state. The order of
// the records does not count, so every store can read them in its own.
#pragma once

#include <memory>
#include <string_view>

#include "actors/machine.h"
#include "tools/node/kv/engine/sessions_view.h"
#include "tools/node/kv/engine/state.h"
#include "tools/node/kv/store/memory/memory_pages.h"
#include "tools/node/kv/store/memory/table.h"

namespace troupe::kv {

// Adds what all stores keep in memory. A subclass adds keys and pages.
class digest : public digest_source {
 public:
  // A value counts in pieces of this size.
  static constexpr size_t chunk_bytes = 16 << 10;

  digest(log_time time, engine_state& rest);
  std::optional<state_digest> next() final;

 protected:
  void add_key(std::string_view key, value_type type, log_time expires, size_t size);
  void add_chunk(std::string_view key, uint64_t number, std::string_view bytes);
  void add_page(uint64_t id, std::string_view bytes);
  // Whether this step may do one more thing.
  bool go_on();

 private:
  // Adds records while go_on(), and returns false when there are no more.
  virtual bool add_data() = 0;
  void add(char kind, std::initializer_list<uint64_t> numbers, std::string_view name,
           std::string_view bytes);

  sessions_view sessions_;
  lines::places waiting_;
  std::vector<watches::record> watched_;
  channels::records subscribed_;
  bool has_data_ = true;
  size_t work_ = 0;  // of this step, in bytes
  uint64_t sum_ = 0;
};

// Must end before its arguments.
std::unique_ptr<digest_source> digest_in_memory(table& data, memory_pages& collections,
                                                engine_state& rest);

}  // namespace troupe::kv
