// Redis' numbered databases, as key spaces of one store.
//
// At first database N is space N. FLUSHDB gives a database a new space, and SWAPDB exchanges two,
// so both take constant time. The keys of spaces that no database has are removed little by little.
// This directory is a hidden key of the store: it is buffered, saved and cleared with the others.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

#include "tools/node/kv/format/entry.h"
#include "tools/node/kv/store/store.h"

namespace troupe::kv {

class databases {
 public:
  // Reads the directory. Use it only while nobody else changes that.
  explicit databases(database& data);

  key_space space(uint8_t db) const { return directory_.spaces[db]; }
  // Nothing for a hidden key, and for a key that was flushed.
  std::optional<uint8_t> owner_of(std::string_view stored) const;

  // False: the spaces are used up until FLUSHALL.
  bool flush(uint8_t db);
  void swap(uint8_t one, uint8_t other);

  uint64_t flushed_keys() const;
  // Looks at up to `most` keys. No space may be selected.
  void remove_flushed(size_t most);

 private:
  struct directory {
    std::array<key_space, database_count> spaces{};
    uint64_t next_space = database_count;
    uint64_t cursor = 0;  // of the removal
  };

  void save();

  database& data_;
  directory directory_;
};

// Selects a database for as long as it exists.
class selected_database {
 public:
  selected_database(database& data, uint8_t db)
      : data_(data),
        before_(data.select(database::selection{
            data.prefixed().keys == 0 ? key_space(db) : databases(data).space(db), db})) {}
  ~selected_database() { data_.select(before_); }
  selected_database(const selected_database&) = delete;
  selected_database& operator=(const selected_database&) = delete;

 private:
  database& data_;
  const std::optional<database::selection> before_;
};

}  // namespace troupe::kv
