// One public message, as the API port sees it.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/operations/api/wait_headers.h"
#include "actors/operations/http/listener.h"

namespace troupe {

// Also for the keys of C++ callers.
inline constexpr size_t max_idempotency_key_bytes = 255;

struct api_request {
  std::string_view type = {}, message = {};  // as in its path
  std::string key = {};
  std::string_view body = {};
  std::string idempotency_key = {};                             // empty: none
  std::vector<std::pair<std::string, std::string>> query = {};  // decoded; only without a body
  wait_headers waiting = {};
  const http::listener* port = nullptr;  // says whether it can hold the request
};

struct api_call {
  // It runs when its thread has taken all requests that are ready.
  std::move_only_function<void()> send = nullptr;
  http::handler::pending pending = {};
};

struct api_operation {
  // What its request and result are called among the `schemas`.
  std::string schema_name() const;
  std::string result_schema_name() const { return schema_name() + ".result"; }
  // Whether it takes the header `Prefer`.
  bool can_wait() const { return has_tags || awaits_run || is_feed; }

  // Its path is /TYPE/KEY/MESSAGE, or /TYPE/MESSAGE if `key_name` is empty.
  std::string type, key_name, message;
  bool is_read = false;
  // Further names for the path, which the document does not have.
  std::vector<std::string> former_types = {}, former_messages = {};
  std::string schemas = "{}";              // JSON, for the components of OpenAPI
  std::string query_parameters = {};       // JSON, for a GET in OpenAPI; empty: it describes none
  std::string doc = {}, doc_of_type = {};  // for OpenAPI
  bool has_tags = false;    // its answers have an ETag, and a caller can wait for the next one
  bool awaits_run = false;  // it answers 202 while a workflow is open
  bool is_feed = false;     // a caller can wait for its next page
  // It runs in any thread of the port, as does what it returns, and must not block.
  std::function<api_call(const api_request& request, http::responder respond)> call;
};

// Responds to a request that this program does not know: with `refusal`, or with 503 if a rollout
// is bringing a program that does. It must not block.
using api_refuser =
    std::function<void(const api_request& request, http::reply refusal, http::responder respond)>;

enum class api_effect : uint8_t { none, possible };

// Every error of the port has this form. `why` may have any bytes.
http::reply api_error(int status, const std::string& why, api_effect effect = api_effect::none);
// For a request that would wait, if the port cannot hold it.
http::reply too_many_waiters();

}  // namespace troupe
