// The timeout of a request for one piece of a log or a snapshot. It doubles whenever it expires,
// because a piece takes long on a thin link or a slow disk.
#pragma once

#include <algorithm>

#include "actors/core/backoff.h"
#include "caf/error.hpp"
#include "caf/sec.hpp"

namespace troupe {

class growing_timeout {
 public:
  growing_timeout(duration shortest, duration longest)
      : steps_(shortest, std::max(shortest, longest)), value_(steps_.next()) {}

  duration value() const { return value_; }
  void on_error(const caf::error& e) {
    if (e == caf::sec::request_timeout) value_ = steps_.next();
  }
  void reset() {
    steps_.reset();
    value_ = steps_.next();
  }

 private:
  core::backoff steps_;
  duration value_;
};

}  // namespace troupe
