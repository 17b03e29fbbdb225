// The connections of an HTTP server: each has one request and its response. One thread reads and
// writes all of them and waits for none, so a slow client delays no other.
//
// New connections are always accepted. Beyond the limit, the oldest connection of the largest group
// is closed; a group is those that still send their request, or those of one worker.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <thread>

#include "actors/network/dialer.h"
#include "actors/operations/http/worker.h"

namespace troupe::http {

class event_loop {
 public:
  struct routed_request {
    // Names the worker that calls `respond`, one of a few. None: the loop calls it at once.
    std::optional<std::string> worker_name;
    std::function<std::string()> respond;
  };

  struct options {
    int listener = -1;   // a bound socket, which outlives the loop
    duration timeout{};  // for a request and its response together
    // A head is a request up to the empty line after its headers.
    std::function<routed_request(const std::string& head)> route;
  };

  explicit event_loop(options o);
  ~event_loop();

 private:
  struct connection;

  void run(const std::stop_token& stop);
  void await_events();
  void accept_next();
  void evict();
  void dispatch(connection& c);
  // Null while the process can start no thread. The loop then makes the response itself.
  worker* find_or_start_worker(const std::string& name);
  // Goes as far as it can without waiting. False: the connection is finished.
  bool advance(connection& c);
  void wake() const;

  const options options_;
  const socket_holder wakeup_;
  std::map<std::string, worker> workers_;
  std::list<connection> connections_;  // oldest first
  std::jthread thread_;
};

}  // namespace troupe::http
