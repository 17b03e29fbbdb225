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

  // Reads the file. Once it has been usable, an error is only logged, and the earlier tokens stay
  // valid. No error has a part of the file. For one thread at a time.
  void refresh();
  // Why the file has never been usable; empty: it has.
  std::string fault() const;
  bool empty() const;
  // `authorization` is the value of that header.
  bool accepts(const std::string& authorization) const;

 private:
  absl::Status read();

  const std::string path_;
  absl::Status last_refresh_;
  mutable std::mutex mutex_;
  std::string fault_ = "it has not been read";
  std::set<std::string> hashes_;  // the time of a search among these tells nothing of a token
};

}  // namespace troupe
