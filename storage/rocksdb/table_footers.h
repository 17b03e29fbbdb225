// Changes the footers of RocksDB's tables. For tests.
#pragma once

#include <filesystem>
#include <fstream>
#include <set>
#include <string>

namespace troupe::storage {

inline std::set<std::filesystem::path> tables_in(const std::string& dir) {
  std::set<std::filesystem::path> tables;
  for (const auto& file : std::filesystem::directory_iterator(dir))
    if (file.path().extension() == ".sst") tables.insert(file.path());
  return tables;
}

// Flips one bit, so that format version 5 becomes 69.
inline void corrupt_format_version(const std::filesystem::path& table) {
  std::fstream(table).seekp(-12, std::ios::end).put(69);
}

// Gives the table a footer of format version 69, which no RocksDB has yet.
inline void give_newer_format(const std::filesystem::path& table) {
  corrupt_format_version(table);
  std::fstream(table).seekp(-52, std::ios::end).write("\x3e\x00\x7a\x00", 4);
}

}  // namespace troupe::storage
