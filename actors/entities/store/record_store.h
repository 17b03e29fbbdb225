// The ordered maps of bytes in which one shard keeps its states and rows.
//
// A store on disk is only a cache of the shard's snapshot and log, so each begins empty. Once its
// disk has failed, every function throws machine_storage_failure.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"

namespace troupe::entity_detail {

struct key_range {
  std::string from = {};
  std::string before = {};  // empty: up to the end
  bool is_backward = false;

  bool is_empty() const { return !before.empty() && from >= before; }
};

// Valid until its record changes.
struct record_value {
  std::string_view bytes;
  std::shared_ptr<const std::string> owner = nullptr;  // of the bytes, unless the map is
};

// No value is empty.
class record_map {
 public:
  // Returns whether it wants the next record. It must not change the map.
  using visitor = absl::FunctionRef<bool(std::string_view key, std::string_view value)>;
  // Passes on the next few records, and returns false when none is left.
  using reader = std::function<bool(
      absl::FunctionRef<void(std::string_view key, std::string_view value)> sink)>;

  virtual ~record_map() = default;

  virtual std::optional<record_value> find(const std::string& key) const = 0;
  // A hint that these keys are needed next.
  virtual void prefetch(std::span<const std::string> keys) const = 0;
  // A backward range must have an end.
  virtual void scan(const key_range& range, visitor visit) const = 0;
  // Reads the records as they are now, while the map goes on changing.
  virtual reader begin_reading() const = 0;

  // Returns the old value, which is empty for a new key.
  virtual std::string exchange(const std::string& key, std::string value) = 0;
  // These two read nothing: the caller knows that the key is new, or that it exists.
  virtual void add(const std::string& key, std::string value) = 0;
  virtual void remove(const std::string& key) = 0;
};

class record_store {
 public:
  virtual ~record_store() = default;

  // The map may outlive this object.
  virtual std::unique_ptr<record_map> make_map() = 0;
  virtual bool is_on_disk() const = 0;
  // Throws if the disk has failed. Call it after code that may have caught that exception.
  virtual void check() const = 0;
  // As machine::remove_erased.
  virtual absl::StatusOr<bool> remove_erased() { return true; }
};

std::unique_ptr<record_store> make_memory_store();

}  // namespace troupe::entity_detail
