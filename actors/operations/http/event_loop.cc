#include "actors/operations/http/event_loop.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>

#include <algorithm>
#include <system_error>
#include <utility>
#include <vector>

namespace troupe::http {
namespace {

using clock = std::chrono::steady_clock;

constexpr size_t max_connections = 64;    // the node's log needs file descriptors too
constexpr size_t max_head_bytes = 32768;  // a browser may send long cookies of other local servers

}  // namespace

struct event_loop::connection {
  connection(int fd, instant until) : socket(fd), deadline(until) {}

  // Whether the head is there, or as much of it as will come.
  bool read_head() {
    char piece[4096];
    while (buffer.size() < max_head_bytes) {
      const auto n = ::recv(socket.get(), piece, sizeof piece, 0);
      if (n <= 0) return n == 0 || errno != EAGAIN;
      const auto searched = std::max<size_t>(buffer.size(), 2) - 2;
      buffer.append(piece, static_cast<size_t>(n));
      if (buffer.find("\n\r\n", searched) != std::string::npos) break;
    }
    return true;
  }

  // Whether some of the response is still to be sent.
  bool send_some() {
    const auto n = ::send(socket.get(), buffer.data(), buffer.size(), MSG_NOSIGNAL);
    if (n < 0) return errno == EAGAIN;
    return !buffer.erase(0, static_cast<size_t>(n)).empty();
  }

  pollfd awaited() const {
    if (!job) return {socket.get(), POLLIN, 0};
    return {response.valid() ? -1 : socket.get(), POLLOUT, 0};
  }

  const socket_holder socket;
  const instant deadline;
  bool has_event = true;
  std::string buffer;                // the head so far, and later the rest of the response
  std::shared_ptr<worker::job> job;  // null while the head is read
  worker* assigned = nullptr;
  std::future<std::string> response;  // valid until it is in `buffer`
};

event_loop::event_loop(options o)
    : options_(std::move(o)), wakeup_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  ::fcntl(options_.listener, F_SETFL, O_NONBLOCK);
  // A connection arrives together with its request, so a burst cannot evict it in between.
  const int seconds = 1;
  ::setsockopt(options_.listener, IPPROTO_TCP, TCP_DEFER_ACCEPT, &seconds, sizeof seconds);
  // A client that finds the backlog full retries only after a second.
  ::listen(options_.listener, SOMAXCONN);
  thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
}

event_loop::~event_loop() {
  thread_.request_stop();
  wake();
}

void event_loop::wake() const { ::eventfd_write(wakeup_.get(), 1); }

void event_loop::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    await_events();
    accept_next();
    const auto now = clock::now();
    connections_.remove_if([&](connection& c) { return !advance(c) || c.deadline <= now; });
    if (connections_.size() > max_connections) evict();
  }
}

void event_loop::await_events() {
  std::vector<pollfd> fds = {{wakeup_.get(), POLLIN, 0}, {options_.listener, POLLIN, 0}};
  for (const auto& c : connections_) fds.push_back(c.awaited());
  const auto left = connections_.empty()
                        ? options_.timeout
                        : std::max(duration(), connections_.front().deadline - clock::now());
  ::poll(fds.data(), fds.size(),
         static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(left).count()));
  eventfd_t wakeups = 0;
  ::eventfd_read(wakeup_.get(), &wakeups);
  auto polled = fds.begin() + 2;
  for (auto& c : connections_) c.has_event = (polled++)->revents != 0;
}

void event_loop::accept_next() {
  const int fd = ::accept4(options_.listener, nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
  if (fd >= 0)
    connections_.emplace_back(fd, clock::now() + options_.timeout);
  else if (errno != EAGAIN)  // no descriptor is left, and the listener stays readable
    ::poll(nullptr, 0, 10);
}

void event_loop::evict() {
  std::map<worker*, size_t> sizes;
  for (const auto& c : connections_) ++sizes[c.assigned];
  connections_.erase(std::ranges::max_element(
      connections_, {}, [&](const connection& c) { return sizes[c.assigned]; }));
}

void event_loop::dispatch(connection& c) {
  auto [name, respond] = options_.route(std::exchange(c.buffer, {}));
  c.job = std::make_shared<worker::job>(std::move(respond));
  c.response = c.job->get_future();
  c.assigned = name ? find_or_start_worker(*name) : nullptr;
  if (c.assigned == nullptr) return (*c.job)();
  c.assigned->add(c.job);
}

worker* event_loop::find_or_start_worker(const std::string& name) try {
  return &workers_.try_emplace(name, [this] { wake(); }).first->second;
} catch (const std::system_error&) {
  return nullptr;
}

bool event_loop::advance(connection& c) {
  if (!c.job) {
    if (!c.has_event || !c.read_head()) return true;
    dispatch(c);
  }
  if (c.response.valid()) {
    if (c.response.wait_for(duration()) != std::future_status::ready) return true;
    c.buffer = c.response.get();
  }
  return c.send_some();
}

}  // namespace troupe::http
