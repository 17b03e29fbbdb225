// The last lines of this process' log, for the status page.
#pragma once

#include <algorithm>
#include <deque>
#include <mutex>
#include <string>

#include <glog/logging.h>
#include <nlohmann/json.hpp>

#include "actors/operations/status/json_text.h"
#include "actors/protocol/recorder/key_text.h"

namespace troupe::monitoring {

// Thread safe.
class last_lines final : public google::LogSink {
 public:
  last_lines() { google::AddLogSink(this); }
  ~last_lines() override { google::RemoveLogSink(this); }
  last_lines(const last_lines&) = delete;
  last_lines& operator=(const last_lines&) = delete;

  // Oldest first.
  nlohmann::json get() const {
    const std::lock_guard lock(mutex_);
    return lines_;
  }

  void send(google::LogSeverity severity, const char*, const char*, int,
            const google::LogMessageTime& at, const char* text, size_t size) override {
    constexpr size_t max_lines = 50, max_line_bytes = 500;
    const std::lock_guard lock(mutex_);
    if (lines_.size() == max_lines) lines_.pop_front();
    lines_.push_back(
        {{"at", at.timestamp()},
         {"warns", severity != google::GLOG_INFO},
         {"text", readable_text(line_without_keys({text, std::min(size, max_line_bytes)}))}});
  }

 private:
  mutable std::mutex mutex_;
  std::deque<nlohmann::json> lines_;
};

}  // namespace troupe::monitoring
