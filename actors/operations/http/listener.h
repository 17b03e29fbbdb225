// An HTTP/1 port. Each of its threads reads and writes its share of the connections and waits for
// none, so a slow client delays no other.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "actors/network/sockets.h"
#include "actors/network/tls/tls.h"
#include "actors/operations/http/request.h"
#include "actors/operations/http/response.h"

namespace troupe::http {

struct reply {
  // The last two are for a request that is held. To any other, each is the response.
  enum class part : uint8_t {
    whole,        // the response; or the end of a stream
    provisional,  // the response if the request is released before a later reply
    event,        // the first begins a stream. A slow client gets only the newest body
  };

  http_response content;
  std::string headers = {};  // further ones; each line ends with CRLF
  part what = part::whole;
};

class connection;
class reply_inbox;

// Call it from any thread. It may outlive its request and the listener, and then does nothing.
class responder {
 public:
  responder(std::shared_ptr<reply_inbox> inbox, std::weak_ptr<connection> to, uint64_t request)
      : inbox_(std::move(inbox)), to_(std::move(to)), request_(request) {}

  void operator()(reply made) const;
  // Has the connection's thread make the reply, which spares that of the caller.
  void later(std::move_only_function<reply()> make) &&;

 private:
  std::shared_ptr<reply_inbox> inbox_;
  std::weak_ptr<connection> to_;
  uint64_t request_;  // its number there
};

// Its functions run in all threads of the listener at once, and must not block.
class handler {
 public:
  struct pending {
    // Identifies what the request waits for, if it may be dropped to make room for a connection.
    const void* wait_queue = nullptr;
    std::shared_ptr<void> job = nullptr;  // kept while the client waits
    // The request is held until this has passed, its client sends more or closes, or the port does.
    // If it has no provisional reply by then, it gets the next one.
    duration hold = {};
  };

  virtual ~handler() = default;
  // May refuse a request before its body is read.
  virtual std::optional<reply> check(const request& head) = 0;
  virtual pending handle(request whole, responder respond) = 0;
  // For a request that the listener refuses itself.
  virtual reply refusal(int status, const std::string& why) const = 0;
  // This thread has taken all requests that were ready, or has been busy for 100 ms.
  virtual void before_sleep() {}
  // While it is true, each response ends its connection.
  virtual bool is_stopping() const { return false; }
};

struct listener_options {
  static constexpr size_t max_head_bytes = 32 << 10;  // browsers send other local servers' cookies
  static constexpr size_t max_buffered_bytes = 256 << 20;  // of all bodies and responses

  std::function<std::unique_ptr<tls_session>()> accept_tls = {};  // empty: connections are plain
  // The log needs file descriptors too. So they get at most a quarter of the first 8,192, and half
  // of the others.
  size_t max_connections = 64;
  size_t threads = 1;  // it takes fewer unless each can have 64 connections
  size_t max_body_bytes = 0;
  duration timeout{};                  // for receiving a request, and for sending a response
  duration handler_timeout = timeout;  // not below `timeout`
  duration idle_timeout{};             // between requests; 0: a connection has only one
};

class listener {
 public:
  // Takes the descriptors of `sockets`. `to` outlives the listener.
  static absl::StatusOr<std::unique_ptr<listener>> start(const listening_sockets& sockets,
                                                         listener_options options, handler& to);
  // Ends at once, also in the middle of a response.
  virtual ~listener() = default;
  // Closes the port, and each connection after its next response or a moment without a request.
  // Blocks until that is done.
  virtual void drain(duration timeout) = 0;
  // Held requests get at most half of the connections. Only for the handler.
  virtual bool can_hold() const = 0;
};

}  // namespace troupe::http
