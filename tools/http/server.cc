#include "tools/http/server.h"

#include <arpa/inet.h>
#include <httplib.h>
#include <strings.h>

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "tools/http/event_loop.h"

namespace troupe::http {
namespace {

// Pages are always sent whole. The library would parse the header `Range` with a regular
// expression, whose recursion can take more than the stack of a thread. So the library gets it
// under a name that it does not know.
void hide_ranges(std::string& head) {
  for (auto end = head.find('\n'); end != head.npos; end = head.find('\n', end + 1))
    if (::strncasecmp(head.c_str() + end + 1, "range", 5) == 0) head[end + 1] = '-';
}

// What the library sees of a connection: a request without a body.
class exchange final : public httplib::Stream {
 public:
  explicit exchange(std::string head) : head_(std::move(head)) {}

  std::string take_response() { return std::move(response_); }

  ssize_t read(char* into, size_t size) override {
    const auto n = head_.copy(into, size, read_);
    read_ += n;
    return n == 0 ? -1 : static_cast<ssize_t>(n);
  }
  ssize_t write(const char* data, size_t size) override {
    response_.append(data, size);
    return static_cast<ssize_t>(size);
  }
  bool is_readable() const override { return read_ < head_.size(); }
  bool is_writable() const override { return true; }
  void get_remote_ip_and_port(std::string&, int&) const override {}
  void get_local_ip_and_port(std::string&, int&) const override {}
  // The library asks only whether select() could take the socket. This stream does not need it.
  socket_t socket() const override { return 0; }

 private:
  std::string response_;
  const std::string head_;
  size_t read_ = 0;
};

// The host in a header `Host`, without the port.
std::string host_in(const std::string& header) {
  const bool v6 = header.starts_with('[');
  return absl::AsciiStrToLower(v6 ? header.substr(1, header.find(']') - 1)
                                  : header.substr(0, header.find(':')));
}

// "/a" in "GET /a?b HTTP/1.1".
std::string path_in(const std::string& head) {
  const std::pair<std::string, std::string> words = absl::StrSplit(head, ' ', absl::SkipEmpty());
  return words.second.substr(0, words.second.find('?'));
}

bool is_ip_address(const std::string& host) {
  in6_addr any{};
  return ::inet_pton(AF_INET, host.c_str(), &any) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), &any) == 1;
}

// Uses the library for its knowledge of HTTP. Sockets and threads are the event loop's, because the
// library bounds neither how long a request takes nor how many connections wait.
class real_server final : public server, private httplib::Server {
 public:
  explicit real_server(server_options options) : options_(std::move(options)) {
    options_.names.insert({"localhost", options_.at.host});
    // The library would let two servers share a port.
    set_socket_options([](socket_t socket) {
      const int on = 1;
      ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    });
    set_default_headers({{"Cache-Control", "no-store"},
                         {"Cross-Origin-Resource-Policy", "same-origin"},
                         {"X-Content-Type-Options", "nosniff"}});
    set_pre_routing_handler([this](const httplib::Request& request, httplib::Response& response) {
      const auto said = answer_to(request);
      response.status = said.status;
      response.set_header("Content-Security-Policy", said.policy);
      response.set_content(said.body, said.type);
      return HandlerResponse::Handled;
    });
  }

  ~real_server() override {
    loop_.reset();
    ::close(svr_sock_);
  }

  const endpoint& at() const override { return options_.at; }

  bool listen() {
    for (; options_.ports > 0 && options_.at.port != 0; --options_.ports, ++options_.at.port)
      if (bind_to_port(options_.at.host, options_.at.port)) return true;
    return false;
  }

  void begin() {
    loop_.emplace(event_loop::options{svr_sock_, options_.patience,
                                      [this](std::string head) { return respond(std::move(head)); },
                                      [this](const std::string& head) { return route(head); }});
  }

 private:
  std::optional<std::string> route(const std::string& head) const {
    const auto path = path_in(head);
    if (options_.probes.contains(path)) return std::nullopt;
    return options_.pages.contains(path) ? path : "other paths";
  }

  std::string respond(std::string head) {
    hide_ranges(head);
    exchange stream(std::move(head));
    bool closed = false;
    // Compression would take more time than it saves.
    process_request(stream, /*close_connection=*/true, closed,
                    [](httplib::Request& r) { r.headers.erase("Accept-Encoding"); });
    return stream.take_response();
  }

  bool is_own(const std::string& host) const {
    const auto same = [&](const auto& name) { return absl::EqualsIgnoreCase(name, host); };
    return is_ip_address(host) || std::ranges::any_of(options_.names, same);
  }

  answer answer_to(const httplib::Request& request) const {
    const auto host = host_in(request.get_header_value("Host"));
    // Browsers always name a host. Simple health checks do not.
    if (!host.empty() && !is_own(host) && !options_.any_name.contains(request.path))
      return {421,
              absl::StrCat("This server has other names than the one in the request. Use its IP "
                           "address.\n")};
    if (request.method != "GET" && request.method != "HEAD")
      return {405, "Only GET and HEAD: nothing can be changed here.\n"};
    const auto page = options_.pages.find(request.path);
    return page == options_.pages.end() ? answer{404, "No such endpoint.\n"} : page->second();
  }

  server_options options_;
  std::optional<event_loop> loop_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<server>> server::start(server_options options) {
  const auto at = absl::StrCat(options.at.host, ":", options.at.port);
  auto made = std::make_unique<real_server>(std::move(options));
  if (!made->listen()) return absl::UnavailableError(absl::StrCat("cannot listen on ", at));
  made->begin();
  return made;
}

}  // namespace troupe::http
