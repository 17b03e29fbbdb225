// What browsers, monitors and worse clients get of the server. They are plain sockets here.
#include "actors/operations/http/server.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <future>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"

namespace troupe::http {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

constexpr auto long_time = std::chrono::minutes(10);

server_options options() {
  server_options o;
  o.at = {"127.0.0.1", static_cast<uint16_t>(10000 + ::getpid() % 20000)};
  o.ports = 1000;
  o.timeout = long_time;
  o.pages["/page"] = [](auto) { return http_response{200, "the page"}; };
  return o;
}

std::unique_ptr<server> started(server_options o) {
  auto made = server::start(std::move(o));
  if (!made.ok()) throw std::runtime_error(std::string(made.status().message()));
  return *std::move(made);
}

class client {
 public:
  explicit client(const server& s) : socket_(std::move(*dial(s.at(), long_time))) {
    ::fcntl(socket_->get(), F_SETFL, 0);  // it blocks
  }

  // The server may hang up before it has all of the text.
  client& send(const std::string& text) {
    (void)::send(socket_->get(), text.data(), text.size(), MSG_NOSIGNAL);
    return *this;
  }
  // All that the server sends until it hangs up.
  std::string read_all() {
    std::string all;
    char piece[4096];
    for (ssize_t n; (n = ::recv(socket_->get(), piece, sizeof piece, 0)) > 0;) all.append(piece, n);
    return all;
  }

 private:
  std::unique_ptr<socket_holder> socket_;
};

std::string ask(const server& s, const std::string& first_line, const std::string& headers = {}) {
  return client(s).send(first_line + " HTTP/1.1\r\n" + headers + "\r\n").read_all();
}

std::string ask_as(const server& s, const std::string& host) {
  return ask(s, "GET /page", "Host: " + host + "\r\n");
}

const char* const found = "HTTP/1.1 200 OK\r\n";

TEST(http_server_test, answers_with_the_page_of_the_path) {
  const auto s = started(options());
  EXPECT_THAT(ask(*s, "GET /page"), AllOf(StartsWith(found), EndsWith("\r\n\r\nthe page")));
  EXPECT_THAT(ask(*s, "HEAD /page"), AllOf(StartsWith(found), EndsWith("\r\n\r\n")));
  EXPECT_THAT(ask(*s, "GET /page?x=1"), StartsWith(found));
  EXPECT_THAT(ask(*s, "GET /other"), StartsWith("HTTP/1.1 404"));
}

TEST(http_server_test, only_tells) {
  const auto s = started(options());
  for (const auto* method : {"POST", "PUT", "DELETE", "OPTIONS", "PATCH"})
    EXPECT_THAT(ask(*s, absl::StrCat(method, " /page")),
                AllOf(StartsWith("HTTP/1.1 405"), HasSubstr("\r\nAllow: GET, HEAD\r\n")));
}

TEST(http_server_test, takes_path_and_host_from_a_whole_url) {
  const auto s = started(options());
  EXPECT_THAT(ask(*s, "GET http://127.0.0.1:80/page?x", "Host: a.example\r\n"), StartsWith(found));
  EXPECT_THAT(ask(*s, "GET HTTP://a.example/page", "Host: localhost\r\n"),
              StartsWith("HTTP/1.1 421"));
}

// A web site whose name resolves to this host must learn nothing.
TEST(http_server_test, refuses_names_that_are_not_its_own) {
  auto o = options();
  o.names = {"Node-1.example"};
  const auto s = started(std::move(o));
  for (const auto* own : {"127.0.0.1:8371", "localhost", "LocalHost:1", "[::1]:8371", "10.1.2.3",
                          "node-1.example:8371"})
    EXPECT_THAT(ask_as(*s, own), StartsWith(found)) << own;
  for (const auto* strange : {"evil.example", "evil.example:8371", "127.0.0.1.evil.example",
                              "localhost.evil.example", "[evil.example]"})
    EXPECT_THAT(ask_as(*s, strange), AllOf(StartsWith("HTTP/1.1 421"), Not(HasSubstr("the page"))))
        << strange;
}

TEST(http_server_test, serves_the_pages_of_monitors_under_any_name) {
  auto o = options();
  o.any_name = {"/page"};
  EXPECT_THAT(ask_as(*started(std::move(o)), "troupe.default.svc:8371"), StartsWith(found));
}

// No timeout helps here: the other clients and the slow page stay until the answers have come.
TEST(http_server_test, answers_whatever_other_clients_wait_for) {
  std::promise<void> release;
  auto o = options();
  o.pages["/slow"] = [released = release.get_future().share()](auto) {
    released.wait();
    return http_response{};
  };
  o.pages["/large"] = [](auto) { return http_response{200, std::string(8 << 20, 'x')}; };
  o.pages["/probe"] = [](auto) { return http_response{}; };
  o.probes = {"/probe"};
  const auto s = started(std::move(o));
  std::vector<client> others;
  for (int i = 0; i < 100; ++i)
    for (const auto* text : {"", "GET /probe HT", "GET /slow HTTP/1.1\r\n\r\n"})
      others.emplace_back(*s).send(text);
  others.emplace_back(*s).send("GET /large HTTP/1.1\r\n\r\n");
  EXPECT_THAT(ask(*s, "GET /page"), StartsWith(found));
  EXPECT_GT(ask(*s, "GET /large").size(), 8u << 20);
  std::vector<client> probes;
  for (int i = 0; i < 200; ++i) probes.emplace_back(*s).send("GET /probe?x HTTP/1.1\r\n\r\n");
  for (auto& c : probes) EXPECT_THAT(c.read_all(), StartsWith(found));
  release.set_value();
}

TEST(http_server_test, takes_the_next_free_port_if_it_may) {
  const auto first = started(options());
  auto o = options();
  o.at = first->at();
  const auto second = started(o);
  EXPECT_GT(second->at().port, first->at().port);
  o.ports = 1;
  EXPECT_FALSE(server::start(o).ok());
}

TEST(http_server_test, bounds_the_head_of_a_request) {
  const auto s = started(options());
  const std::string mebibyte(1 << 20, 'x');
  EXPECT_THAT(ask(*s, "GET /page", "X: " + mebibyte), StartsWith("HTTP/1.1 431"));
  std::string short_lines;
  while (short_lines.size() < 40'000) short_lines += "X: y\r\n";
  EXPECT_THAT(ask(*s, "GET /page", short_lines), StartsWith("HTTP/1.1 431"));
  EXPECT_THAT(ask(*s, "GET /page", "Cookie: " + std::string(8000, 'x') + "\r\n"),
              StartsWith(found));
}

TEST(http_server_test, refuses_a_malformed_request) {
  const auto s = started(options());
  for (const std::string head : {"GET", "GET /page", "GET /page HTTP/2", "GET / page HTTP/1.1",
                                 "GET /page HTTP/1.1\r\nHost: localhost\r\nhost: evil.example"})
    EXPECT_THAT(client(*s).send(head + "\r\n\r\n").read_all(), StartsWith("HTTP/1.1 400")) << head;
}

TEST(http_server_test, accepts_the_same_host_twice) {
  EXPECT_THAT(ask_as(*started(options()), "localhost\r\nHost: localhost"), StartsWith(found));
}

TEST(http_server_test, decodes_the_path) {
  const auto s = started(options());
  EXPECT_THAT(ask(*s, "GET /%70ag%65"), StartsWith(found));
  for (const auto* line : {"GET /page%", "GET /pag%6", "GET /page%00", "GET /page%3f"})
    EXPECT_THAT(ask(*s, line), StartsWith("HTTP/1.1 404")) << line;
}

TEST(http_server_test, a_page_that_throws_fails_only_its_request) {
  auto o = options();
  o.pages["/throws"] = [](auto) -> http_response { throw std::bad_alloc(); };
  const auto s = started(std::move(o));
  EXPECT_THAT(ask(*s, "GET /throws"), StartsWith("HTTP/1.1 500"));
  EXPECT_THAT(ask(*s, "GET /page"), StartsWith(found));
}

TEST(http_server_test, sends_pages_whole_whatever_the_range) {
  const auto s = started(options());
  std::string ranges;
  while (ranges.size() < 8000) ranges += "0-,";
  EXPECT_THAT(ask(*s, "GET /page", "rAnge: bytes=" + ranges + "0-\r\n"),
              AllOf(StartsWith(found), EndsWith("\r\n\r\nthe page")));
}

TEST(http_server_test, cuts_off_silent_clients) {
  auto o = options();
  o.timeout = std::chrono::milliseconds(50);
  const auto s = started(std::move(o));
  std::vector<client> silent;
  silent.reserve(20);
  for (int i = 0; i < 20; ++i) silent.emplace_back(*s);
  for (auto& c : silent) EXPECT_EQ(c.read_all(), "");
}

TEST(http_server_test, ends_while_clients_are_silent) {
  auto s = started(options());
  std::vector<client> silent;
  for (int i = 0; i < 10; ++i) silent.emplace_back(*s).send("GET ");
  s.reset();
}

// select() cannot take a file descriptor from 1024, which a node with many clients has.
TEST(http_server_test, answers_in_a_process_with_thousands_of_files) {
  rlimit limit{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &limit), 0);
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
  if (limit.rlim_cur < 2000) GTEST_SKIP() << "this machine allows " << limit.rlim_cur << " files";
  std::vector<std::unique_ptr<socket_holder>> files;
  while (files.empty() || files.back()->get() < 1100)
    files.push_back(std::make_unique<socket_holder>(::dup(1)));
  const auto s = started(options());
  EXPECT_THAT(ask(*s, "GET /page"), StartsWith(found));
}

}  // namespace
}  // namespace troupe::http
