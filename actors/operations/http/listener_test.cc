// How a listener spreads its connections over its threads, and ends without failing a request.
#include "actors/operations/http/listener.h"

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <format>
#include <future>
#include <map>
#include <mutex>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "actors/network/sockets.h"

namespace troupe::http {
namespace {

class http_listener_test : public testing::Test, handler {
 protected:
  static constexpr std::chrono::seconds patience{60};
  static constexpr size_t threads = 3;

  void SetUp() override {
    const auto sockets = listen_on({"127.0.0.1", 0}).value();
    sockaddr_in own{};
    socklen_t size = sizeof own;
    ASSERT_EQ(::getsockname(sockets[0]->get(), reinterpret_cast<sockaddr*>(&own), &size), 0);
    at_ = {"127.0.0.1", ntohs(own.sin_port)};
    const listener_options options{.max_connections = threads * 64,
                                   .threads = threads,
                                   .timeout = 2 * patience,
                                   .idle_timeout = 2 * patience};
    listener_ = listener::start(sockets, options, *this).value();
  }
  // The listener's threads call this object, so they must end before the destructor begins.
  void TearDown() override { listener_ = nullptr; }

  std::unique_ptr<socket_holder> send_request() const {
    auto socket = dial(at_, patience).value();
    constexpr std::string_view text = "GET / HTTP/1.1\r\n\r\n";
    ::send(socket->get(), text.data(), text.size(), MSG_NOSIGNAL);
    return socket;
  }

  // Empty when the listener has closed the connection.
  static std::string receive(const socket_holder& from) {
    pollfd ready{from.get(), POLLIN, 0};
    ::poll(&ready, 1, static_cast<int>(patience / std::chrono::milliseconds(1)));
    std::array<char, 4096> piece{};
    const auto size = ::recv(from.get(), piece.data(), piece.size(), MSG_DONTWAIT);
    return size < 0 ? "no answer" : std::string(piece.data(), size);
  }

  std::mutex busy_;  // holds up the listener's threads
  endpoint at_;
  std::unique_ptr<listener> listener_;

 private:
  std::optional<reply> check(const request& /*head*/) override { return std::nullopt; }
  pending handle(request /*whole*/, responder respond) override {
    respond({{200, std::format("thread {}", std::this_thread::get_id())}});
    return {};
  }
  reply refusal(int status, const std::string& why) const override { return {{status, why}}; }
  void before_sleep() override { const std::lock_guard lock(busy_); }
};

// Otherwise its next request could arrive while the node shuts down, and be cut off.
TEST_F(http_listener_test, a_drain_closes_a_connection_that_stays_idle) {
  const std::array sockets{send_request(), send_request(), send_request()};
  for (const auto& socket : sockets)
    ASSERT_THAT(receive(*socket), testing::HasSubstr("Connection: keep-alive"));
  listener_->drain(patience);
  for (const auto& socket : sockets) EXPECT_EQ(receive(*socket), "");
}

TEST_F(http_listener_test, all_threads_get_equal_shares_and_the_limit_holds_for_their_sum) {
  std::vector<std::unique_ptr<socket_holder>> sockets;
  std::map<std::string, size_t> of_thread;
  while (sockets.size() < threads * 64) {
    const auto response = receive(*sockets.emplace_back(send_request()));
    ++of_thread[response.substr(response.find("thread"))];
  }
  for (const auto& [thread, count] : of_thread) EXPECT_EQ(count, 64U);
  const auto further = send_request();
  EXPECT_THAT(receive(*further), testing::StartsWith("HTTP/1.1 200"));
  std::vector<pollfd> all;
  all.reserve(sockets.size());
  for (const auto& socket : sockets) all.push_back({socket->get(), POLLIN, 0});
  EXPECT_EQ(::poll(all.data(), all.size(), 0), 1) << "an older one has made room";
}

TEST_F(http_listener_test, a_drain_waits_for_a_request_that_a_busy_listener_has_not_accepted) {
  listener_ = nullptr;
  std::unique_lock lock(busy_);
  SetUp();
  const auto socket = send_request();
  const auto drained = std::async(std::launch::async, [this] { listener_->drain(patience); });
  EXPECT_EQ(drained.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);
  lock.unlock();
  EXPECT_THAT(receive(*socket), testing::StartsWith("HTTP/1.1 200"));
}

}  // namespace
}  // namespace troupe::http
