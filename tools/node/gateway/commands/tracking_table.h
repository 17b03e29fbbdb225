// Which clients of a gateway are to be told when a key changes (CLIENT TRACKING). As in Redis, a
// key is known by its name in all databases.
//
// One thread at a time.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"

namespace troupe::redis {

class tracking_table {
 public:
  using prefixes = std::set<std::string>;

  // Each key and prefix counts `overhead` beside its bytes, and so does each reader of a key.
  static constexpr size_t max_prefix_bytes = 16 << 20, overhead = 128;
  size_t max_key_bytes = 64 << 20;

  // The clients that track, by their ids. Only those with BCAST have prefixes.
  const std::map<uint64_t, prefixes>& clients() const { return clients_; }
  // Adds a client, or more prefixes. False: they are too many, and nothing has changed.
  bool add_client(uint64_t id, const prefixes& more);
  // Its keys stay until they change or are evicted.
  void remove_client(uint64_t id);

  void add_reader(std::string_view key, uint64_t id);
  // Calls `tell` for the readers of the key, and for the clients with a prefix of it. A reader is
  // forgotten unless that returns true.
  void invalidate(std::string_view key, absl::FunctionRef<bool(uint64_t id)> tell);
  void forget_keys();
  // While the keys take too many bytes: one that has to be invalidated. All take turns.
  std::optional<std::string> key_to_evict();

 private:
  using ids_by_name = std::map<std::string, std::set<uint64_t>, std::less<>>;

  std::map<uint64_t, prefixes> clients_;
  ids_by_name readers_, listeners_;          // by key, and by prefix
  std::map<size_t, size_t> prefix_lengths_;  // how often each occurs
  size_t key_bytes_ = 0, prefix_bytes_ = 0;
  std::string last_evicted_;
};

}  // namespace troupe::redis
