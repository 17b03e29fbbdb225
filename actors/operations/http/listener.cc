#include "actors/operations/http/listener.h"

#include <netinet/tcp.h>
#include <pthread.h>
#include <sys/resource.h>

#include <algorithm>
#include <deque>
#include <list>
#include <thread>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "actors/operations/http/connection.h"
#include "proto/trace.h"

namespace troupe::http {
namespace {

// One thread of a listener, with its connections.
class listener_thread {
 public:
  listener_thread(port_state& port, size_t threads)
      : connections{port, std::make_shared<reply_inbox>(threads)} {
    connections.inbox->set_loop(&loop);
  }

  void start(size_t number) {
    thread_ = std::jthread([this] { run(); });
    ::pthread_setname_np(thread_.native_handle(), absl::StrCat("troupe.http", number).c_str());
  }
  void stop() {
    connections.inbox->set_loop(nullptr);
    loop.stop();
    thread_ = {};
  }

  // These three run in the thread.
  void adopt(socket_holder& accepted) {
    absl::Cleanup uncount = [this] { --connections.open; };
    tcp_socket socket(loop, asio::ip::tcp::v6(), accepted.get());
    accepted.take();
    const auto made = std::make_shared<connection>(std::move(socket), connections);
    std::move(uncount).Cancel();
    made->start();
  }
  // The oldest of the longest queue. That is the new connection if no other may be closed.
  void evict_one() {
    const auto length = [](const auto& queue) { return queue.second.size(); };
    std::ranges::max_element(connections.evictable, {}, length)->second.front()->evict();
  }
  void begin_drain() {
    auto& [port, inbox, evictable, held, open, in_use, is_draining] = connections;
    for (auto* waiting : evictable[nullptr]) waiting->close_soon_if_idle();
    is_draining = true;
    for (auto* one : std::vector(held.begin(), held.end())) one->release();
  }

  connection_set connections;
  asio::io_context loop{1};

 private:
  // A connection whose step has thrown ends at its deadline.
  void run() {
    const auto keeps_running = asio::make_work_guard(loop);
    while (!loop.stopped()) try {
        handle_events();
      } catch (const std::exception& e) {
        TROUPE_EVENT(warn) << "an HTTP connection has failed: " << e.what();
      }
  }

  void handle_events() {
    constexpr std::chrono::milliseconds longest(100);
    connections.port.to.before_sleep();
    loop.run_one();
    const auto end = std::chrono::steady_clock::now() + longest;
    while (loop.poll_one() != 0 && std::chrono::steady_clock::now() < end) {
    }
  }

  std::jthread thread_;
};

// Its first thread also accepts the connections.
class asio_listener final : public listener {
 public:
  asio_listener(listener_options options, handler& to) : port_{std::move(options), to} {}
  ~asio_listener() override {
    for (auto& thread : threads_) thread.stop();
  }

  void start(const listening_sockets& sockets) {
    // A thread evicts only its own connections, so it must have a choice.
    constexpr size_t min_connections = 64;
    const auto count =
        std::clamp<size_t>(max_connections() / min_connections, 1, port_.options.threads);
    while (threads_.size() < count) threads_.emplace_back(port_, count);
    for (const auto& socket : sockets) take(*socket);
    for (size_t i = 0; i < count; ++i) threads_[i].start(i);
  }

  void drain(duration timeout) override {
    asio::post(threads_.front().loop, [this] {
      for (auto& port : acceptors_) {
        for (int left = SOMAXCONN; left > 0 && accept_one(port);) --left;
        port.close();
      }
      for (auto& thread : threads_) asio::post(thread.loop, [&thread] { thread.begin_drain(); });
    });
    const auto is_drained = [](const listener_thread& thread) {
      return thread.connections.is_draining && thread.connections.in_use == 0;
    };
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    while (!std::ranges::all_of(threads_, is_drained) &&
           std::chrono::steady_clock::now() < deadline)
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }

  bool can_hold() const override { return port_.held < max_connections() / 2; }

 private:
  using acceptor = asio::ip::tcp::acceptor;

  void take(socket_holder& socket) {
    // A connection arrives together with its request, so a burst cannot evict it in between.
    // But drain() would then miss one that a client has opened for later requests.
    const int one = 1;
    if (port_.options.idle_timeout == duration())
      ::setsockopt(socket.get(), IPPROTO_TCP, TCP_DEFER_ACCEPT, &one, sizeof one);
    ::setsockopt(socket.get(), IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    // Nothing here uses the family.
    auto& port = acceptors_.emplace_back(threads_.front().loop, asio::ip::tcp::v6(), socket.get());
    socket.take();
    port.non_blocking(true);
    port.listen();  // a client that finds the backlog full retries only after a second
    await_connection(port);
  }

  void await_connection(acceptor& port) {
    port.async_wait(asio::socket_base::wait_read, [this, &port](const error_code& closed) {
      if (closed) return;
      await_connection(port);
      // Without a descriptor the port stays readable.
      if (!accept_one(port) && errno != EAGAIN)
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    });
  }

  // Asio's own accept would leave the socket open in the program's child processes.
  bool accept_one(acceptor& port) {
    auto accepted = std::make_unique<socket_holder>(
        ::accept4(port.native_handle(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (accepted->get() < 0) return false;
    auto& thread = least_busy_thread();
    ++thread.connections.open;
    asio::dispatch(thread.loop, [this, &thread, socket = std::move(accepted)] {
      thread.adopt(*socket);
      if (open_connections() > max_connections()) thread.evict_one();
    });
    return true;
  }

  // Those with equally many connections take turns. At the limit all do, so that each evicts.
  listener_thread& least_busy_thread() {
    const auto first = turn_++;
    auto* least = &threads_[first % threads_.size()];
    if (open_connections() >= max_connections()) return *least;
    for (size_t i = 1; i < threads_.size(); ++i)
      if (auto& other = threads_[(first + i) % threads_.size()];
          other.connections.open < least->connections.open)
        least = &other;
    return *least;
  }

  size_t open_connections() const {
    size_t sum = 0;
    for (const auto& thread : threads_) sum += thread.connections.open;
    return sum;
  }

  size_t max_connections() const {
    rlimit files{RLIM_INFINITY, RLIM_INFINITY};
    ::getrlimit(RLIMIT_NOFILE, &files);
    const size_t all = files.rlim_cur;
    return std::min(port_.options.max_connections, all > 8192 ? (all - 4096) / 2 : all / 4);
  }

  port_state port_;
  std::deque<listener_thread> threads_;
  std::list<acceptor> acceptors_;
  size_t turn_ = 0;
};

}  // namespace

// Asio and the standard library throw if no descriptor or thread is left.
absl::StatusOr<std::unique_ptr<listener>> listener::start(const listening_sockets& sockets,
                                                          listener_options options,
                                                          handler& to) try {
  auto made = std::make_unique<asio_listener>(std::move(options), to);
  made->start(sockets);
  return made;
} catch (const std::runtime_error& e) {
  return absl::UnavailableError(absl::StrCat("cannot start a thread for HTTP: ", e.what()));
}

}  // namespace troupe::http
