// Whether an actor has exited, and whether that was a failure.
#pragma once

#include <future>
#include <memory>
#include <optional>
#include <string>

#include "actors/protocol/messages/errors.h"
#include "caf/actor.hpp"

namespace troupe {

// Thread safe.
class exit_failure {
 public:
  explicit exit_failure(const caf::actor& of) {
    const auto exited = std::make_shared<std::promise<std::string>>();
    text_ = exited->get_future();
    of->attach_functor([exited](const caf::error& why) {
      exited->set_value(!why || why == caf::exit_reason::user_shutdown ? "" : to_text(why));
    });
  }

  // Nothing while the actor runs. An empty text: it was stopped on purpose.
  std::optional<std::string> get() const {
    if (text_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return std::nullopt;
    return text_.get();
  }

 private:
  std::shared_future<std::string> text_;
};

}  // namespace troupe
