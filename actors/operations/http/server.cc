#include "actors/operations/http/server.h"

#include <arpa/inet.h>

#include <algorithm>
#include <optional>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "actors/network/sockets.h"
#include "actors/operations/http/event_loop.h"
#include "actors/operations/http/request.h"

namespace troupe::http {
namespace {

const char* reason_phrase(int status) {
  const std::map<int, const char*> phrases = {{200, "OK"},
                                              {400, "Bad Request"},
                                              {404, "Not Found"},
                                              {405, "Method Not Allowed"},
                                              {421, "Misdirected Request"},
                                              {500, "Internal Server Error"},
                                              {503, "Service Unavailable"}};
  return phrases.contains(status) ? phrases.at(status) : "";
}

std::string response_head(const http_response& a) {
  return absl::StrFormat(
      "HTTP/1.1 %d %s\r\n"
      "Cache-Control: no-store\r\n"
      "Connection: close\r\n"
      "Content-Length: %d\r\n"
      "Content-Security-Policy: %s\r\n"
      "Content-Type: %s\r\n"
      "Cross-Origin-Resource-Policy: same-origin\r\n"
      "X-Content-Type-Options: nosniff\r\n\r\n",
      a.status, reason_phrase(a.status), a.body.size(), a.policy, a.type);
}

bool is_ip_address(const std::string& host) {
  in6_addr any{};
  return ::inet_pton(AF_INET, host.c_str(), &any) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), &any) == 1;
}

class real_server final : public server {
 public:
  real_server(server_options options, std::unique_ptr<socket_holder> listener)
      : options_(std::move(options)),
        listener_(std::move(listener)),
        loop_({listener_->get(), options_.timeout,
               [this](const std::string& head) { return route(head); }}) {}

  const endpoint& at() const override { return options_.at; }

 private:
  event_loop::routed_request route(const std::string& head) const {
    if (head.empty()) return {{}, [] { return std::string(); }};  // a health check only connects
    const auto asked = parse_request(head);
    return {worker_for(asked ? asked->path : ""), [this, asked] { return respond(asked); }};
  }

  std::optional<std::string> worker_for(const std::string& path) const {
    if (options_.probes.contains(path)) return std::nullopt;
    return options_.pages.contains(path) ? path : "other paths";
  }

  std::string respond(const std::optional<request>& asked) const {
    const auto said =
        asked ? answer_to(*asked)
              : http_response{400, "A request is HTTP/1, names one host and has at most 32 KiB.\n"};
    if (asked && asked->method == "HEAD") return response_head(said);
    return response_head(said) + said.body;
  }

  bool is_own(const std::string& host) const {
    const auto same = [&](const auto& name) { return absl::EqualsIgnoreCase(name, host); };
    return is_ip_address(host) || std::ranges::any_of(options_.names, same);
  }

  http_response answer_to(const http::request& request) const try {
    const auto& host = request.host;
    // Browsers always name a host. Simple health checks do not.
    if (!host.empty() && !is_own(host) && !options_.any_name.contains(request.path))
      return {421,
              "This server has other names than the one in the request. Use its IP address.\n"};
    if (request.method != "GET" && request.method != "HEAD")
      return {405, "Only GET and HEAD: nothing can be changed here.\n"};
    const auto page = options_.pages.find(request.path);
    return page == options_.pages.end() ? http_response{404, "No such endpoint.\n"}
                                        : page->second(request.query);
  } catch (const std::exception& e) {
    return {500, absl::StrCat(e.what(), "\n")};
  }

  const server_options options_;
  const std::unique_ptr<socket_holder> listener_;
  event_loop loop_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<server>> server::start(server_options options) {
  const auto at = absl::StrCat(options.at.host, ":", options.at.port);
  options.names.insert({"localhost", options.at.host});
  absl::Status why = absl::InvalidArgumentError("it has no port");
  for (; options.ports > 0 && options.at.port != 0; --options.ports, ++options.at.port) {
    auto listener = listen_on(options.at);
    if (listener.ok())
      return std::make_unique<real_server>(std::move(options), *std::move(listener));
    why = listener.status();
  }
  return absl::UnavailableError(absl::StrCat("cannot listen on ", at, ": ", why.message()));
}

}  // namespace troupe::http
