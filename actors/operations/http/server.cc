#include "actors/operations/http/server.h"

#include <algorithm>
#include <optional>
#include <system_error>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "actors/network/sockets.h"
#include "actors/operations/http/listener.h"
#include "actors/operations/http/worker.h"
#include "proto/trace.h"
#include "storage/try.h"

namespace troupe::http {
namespace {

http_response content_of(const page& make, const std::string& query) try {
  return make(query);
} catch (const std::exception& e) {
  TROUPE_EVENT(warn) << "a status page has failed: " << e.what();
  return {500, "The page has failed; the log has the cause.\n"};
}

class page_server final : public server, handler {
 public:
  explicit page_server(server_options options) : options_(std::move(options)) {}

  absl::Status listen(const listening_sockets& sockets) {
    const listener_options limits{.max_body_bytes = 32 << 10, .timeout = options_.timeout};
    TROUPE_TRY_LET(listener_, listener::start(sockets, limits, *this));
    return absl::OkStatus();
  }

  const endpoint& at() const override { return options_.at; }

 private:
  std::optional<reply> check(const request& head) override {
    const auto path = percent_decoded(head.path).value_or("");
    const auto is_named = [&](const auto& own) { return absl::EqualsIgnoreCase(own, head.host); };
    if (may_be_of_web_site(head.host) && std::ranges::none_of(options_.names, is_named) &&
        !options_.any_name.contains(path))
      return refusal(
          421, "This server has other names than the one in the request. Use its IP address.");
    if (head.method != "GET" && head.method != "HEAD")
      return reply{{405, "Only GET and HEAD: nothing can be changed here.\n"},
                   "Allow: GET, HEAD\r\n"};
    if (!options_.pages.contains(path)) return refusal(404, "No such endpoint.");
    return std::nullopt;
  }

  pending handle(request whole, responder respond) override {
    const auto path = percent_decoded(whole.path).value_or("");
    const auto job =
        std::make_shared<worker::job>([&make = options_.pages.at(path), query = whole.query,
                                       respond] { respond({content_of(make, query)}); });
    auto* assigned = options_.probes.contains(path) ? nullptr : worker_for(path);
    if (assigned != nullptr)
      assigned->add(job);
    else
      (*job)();
    return {assigned, job};
  }

  reply refusal(int status, const std::string& why) const override {
    return {{status, why + "\n"}};
  }

  // Null while the process can start no thread.
  worker* worker_for(const std::string& path) try {
    return &workers_[path];
  } catch (const std::system_error&) {
    return nullptr;
  }

  const server_options options_;
  std::map<std::string, worker> workers_;
  std::unique_ptr<listener> listener_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<server>> server::start(server_options options) {
  const auto at = absl::StrCat(options.at.host, ":", options.at.port);
  options.names.insert(options.at.host);
  absl::Status why = absl::InvalidArgumentError("it has no port");
  for (; options.ports > 0 && options.at.port != 0; --options.ports, ++options.at.port) {
    const auto sockets = listen_on(options.at);
    why = sockets.status();
    if (!why.ok()) continue;
    auto made = std::make_unique<page_server>(std::move(options));
    TROUPE_TRY(made->listen(*sockets));
    return made;
  }
  return absl::UnavailableError(absl::StrCat("cannot listen on ", at, ": ", why.message()));
}

}  // namespace troupe::http
