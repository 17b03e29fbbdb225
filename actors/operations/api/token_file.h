// The bearer tokens of the API port: one on each line of a file. Thread safe.
#pragma once

#include <mutex>
#include <set>
#include <string>

#include "absl/status/status.h"

namespace troupe {

class token_file {
 public:
  explicit token_file(std::string path) : path_(std::move(path)) {}

  // After an error the earlier tokens stay valid. No error has a part of the file.
  absl::Status read();
  // Logs an error unless the last call had the same. For one thread at a time.
  void refresh_or_warn();
  bool empty() const;
  // `authorization` is the value of that header.
  bool accepts(const std::string& authorization) const;

 private:
  const std::string path_;
  absl::Status last_refresh_;
  mutable std::mutex mutex_;
  std::set<std::string> hashes_;  // the time of a search among these tells nothing of a token
};

}  // namespace troupe
