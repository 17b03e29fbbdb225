// The bearer tokens of the API port: one on each line of a file. Thread safe.
#pragma once

#include <atomic>
#include <mutex>
#include <set>
#include <string>

#include "absl/status/status.h"

namespace troupe {

class token_file {
 public:
  explicit token_file(std::string path) : path_(std::move(path)) {}

  // Reads the file. From then on only the tokens of its valid lines are accepted, and none if it
  // cannot be read. No error has a part of the file. For one thread at a time.
  void refresh();
  // Why no caller is accepted: the file cannot be read, or has never been free of errors.
  std::string fault() const;
  bool empty() const;
  // `authorization` is the value of that header.
  bool accepts(const std::string& authorization) const;

 private:
  const std::string path_;
  bool has_been_valid_ = false;
  absl::Status last_error_;
  mutable std::mutex mutex_;
  std::string fault_ = "it has not been read";
  std::set<std::string> hashes_;       // the time of a search among these tells nothing of a token
  std::atomic<uint64_t> version_ = 0;  // of `hashes_`; unique in the process
};

}  // namespace troupe
