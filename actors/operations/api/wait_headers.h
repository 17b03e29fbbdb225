// The headers by which a caller says which answer it has, and how it wants the next one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/operations/http/listener.h"

namespace troupe {

struct wait_headers {
  static constexpr std::chrono::seconds max_wait{300};
  static wait_headers in(const http::request& r);

  // Whether the caller has the answer with this tag.
  bool knows(const http::reply& answer, const std::string& tag) const;

  std::vector<std::string> known_tags = {};                    // without their quotes
  std::optional<std::vector<std::string>> expected_tags = {};  // of If-Match
  std::optional<duration> wait = {};
  bool wants_stream = false;
};

// The waiters of one answer share it, so that its body is hashed once.
struct tagged_reply {
  explicit tagged_reply(http::reply answer);

  http::reply reply;
  std::string tag;  // a hash of the status and the body, without quotes
};

// Returns the answer with its ETag, 412 if the caller expects another, or 304 if the caller has it.
// A failure of the service, which is a status from 500 on, stays as it is.
http::reply unless_known(tagged_reply answer, const wait_headers& caller);
// The same as a server-sent event; an empty one if the caller has it.
http::reply as_event(const tagged_reply& answer, const wait_headers& caller);

}  // namespace troupe
