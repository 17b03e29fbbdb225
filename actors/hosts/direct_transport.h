// For tests: a transport that delivers at once, to the others that share its medium.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "actors/transport.h"

namespace troupe {

class direct_transport final : public transport {
 public:
  struct medium {
    std::mutex mutex;
    std::map<std::string, std::function<void(std::string)>> receivers;
  };

  explicit direct_transport(std::shared_ptr<medium> shared) : medium_(std::move(shared)) {}
  absl::Status listen(const std::string& address, std::function<void(std::string)> to) override {
    const std::lock_guard lock(medium_->mutex);
    medium_->receivers[address] = std::move(to);
    return absl::OkStatus();
  }
  void send(const std::string& address, lane /*over*/, std::string message) override {
    std::unique_lock lock(medium_->mutex);
    const auto receiver = medium_->receivers[address];
    lock.unlock();
    if (receiver) receiver(std::move(message));
  }

 private:
  std::shared_ptr<medium> medium_;
};

}  // namespace troupe
