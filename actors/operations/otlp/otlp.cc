#include "actors/otlp/otlp.h"

// As Debian compiled the library: they change its classes. They are not in the build's flags, which
// would reach programs that have their own copy of it.
#define CPPHTTPLIB_BROTLI_SUPPORT
#define CPPHTTPLIB_OPENSSL_SUPPORT
#define CPPHTTPLIB_ZLIB_SUPPORT
#include <httplib.h>
#include <pthread.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <csignal>
#include <map>
#include <mutex>
#include <random>
#include <span>
#include <thread>

#include <nlohmann/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/time/clock.h"
#include "actors/operations/otlp/protocol.h"
#include "proto/trace.h"

namespace troupe {
namespace {

using nlohmann::json;

constexpr size_t max_queued_spans = (4 << 20) / (sizeof(finished_span) + 64);
constexpr size_t spans_in_request = 2048;  // about 1 MB; collectors take 4 or more
constexpr std::chrono::seconds send_interval(1), request_timeout(2);
constexpr int max_attempts = 4;
constexpr std::chrono::milliseconds first_backoff(1000);
constexpr size_t max_response_bytes = 64 << 10;

// OTLP writes 64-bit numbers as text.
json attribute(std::string_view key, const char* type, const std::string& value) {
  return {{"key", key}, {"value", {{type, value}}}};
}

std::string nanoseconds_of(std::chrono::system_clock::time_point t) {
  return std::to_string(t.time_since_epoch() / std::chrono::nanoseconds(1));
}

json json_of(const finished_span& s) {
  constexpr int kind_internal = 1, status_error = 2;
  json out = {{"traceId", s.context.trace_id()},
              {"spanId", span_id_text(s.context.span)},
              {"name", s.name},
              {"kind", kind_internal},
              {"startTimeUnixNano", nanoseconds_of(s.start)},
              {"endTimeUnixNano", nanoseconds_of(s.end)}};
  if (s.parent != 0) out["parentSpanId"] = span_id_text(s.parent);
  if (!s.ok) out["status"] = {{"code", status_error}};
  for (const auto& [key, value] : s.attributes)
    out["attributes"].push_back(attribute(key, "intValue", std::to_string(value)));
  return out;
}

std::string request_body(std::span<const finished_span> spans, const std::string& service) {
  std::map<node_id, json> by_node;
  for (const auto& span : spans) by_node[span.node].push_back(json_of(span));
  json body;
  for (auto& [node, own] : by_node) {
    json resource, scope;
    resource["resource"]["attributes"] = {
        attribute("service.name", "stringValue", service),
        attribute("service.instance.id", "stringValue", std::to_string(node.value))};
    scope["scope"]["name"] = "troupe";
    scope["spans"] = std::move(own);
    resource["scopeSpans"].push_back(std::move(scope));
    body["resourceSpans"].push_back(std::move(resource));
  }
  return body.dump(-1, ' ', false, json::error_handler_t::replace);
}

// httplib's own parser of URLs takes only some IPv6 addresses, so it gets the host and the port.
std::unique_ptr<httplib::ClientImpl> client_for(const otlp::endpoint& collector) {
  auto client = collector.tls
                    ? std::make_unique<httplib::SSLClient>(collector.host, collector.port)
                    : std::make_unique<httplib::ClientImpl>(collector.host, collector.port);
  client->set_connection_timeout(request_timeout);
  client->set_read_timeout(request_timeout);
  client->set_write_timeout(request_timeout);
  return client;
}

class exporter final : public span_sink {
 public:
  exporter(otlp::endpoint collector, std::string service, std::string authorization)
      : collector_(std::move(collector)),
        client_(client_for(collector_)),
        service_(std::move(service)),
        authorization_(std::move(authorization)) {
    thread_ = std::thread([this] { run(); });
  }
  ~exporter() override {
    std::unique_lock lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
    // A collector that answers byte by byte is within every single timeout.
    const bool finished = changed_.wait_for(lock, request_timeout, [this] { return finished_; });
    lock.unlock();
    abandoned_ = true;
    if (!finished) client_->stop();
    thread_.join();
  }
  exporter(const exporter&) = delete;
  exporter& operator=(const exporter&) = delete;

  void record(finished_span span) override {
    const std::lock_guard lock(mutex_);
    if (queue_.size() == max_queued_spans) return void(overflowed_ = true);
    queue_.push_back(std::move(span));
    if (queue_.size() == spans_in_request) changed_.notify_all();
  }

 private:
  void run() {
    // A collector that closes its connection must not end the process.
    sigset_t signals;
    sigfillset(&signals);
    pthread_sigmask(SIG_BLOCK, &signals, nullptr);
    std::unique_lock lock(mutex_);
    for (bool last = false, failing = false; !last;) {
      changed_.wait_for(lock, send_interval, [&] {
        return stopping_ || (queue_.size() >= spans_in_request && !failing);
      });
      last = stopping_;
      const auto spans = std::exchange(queue_, {});
      const bool overflowed = std::exchange(overflowed_, false);
      lock.unlock();
      failing = !send(spans);
      if (overflowed) report("the collector is too slow");
      lock.lock();
    }
    finished_ = true;
    changed_.notify_all();
  }

  // Returns false if the collector is unavailable. Then the remaining spans are dropped too.
  bool send(std::span<const finished_span> spans) {
    while (!spans.empty() && !abandoned_) {
      const auto some = spans.first(std::min(spans.size(), spans_in_request));
      spans = spans.subspan(some.size());
      const auto result = post_with_retries(request_body(some, service_));
      report(result.problem);
      if (result.retryable) return false;
    }
    return true;
  }

  // The backoff is random, so that the nodes of a cluster do not all retry at once. After the last
  // attempt, Retry-After still delays the next spans.
  otlp::outcome post_with_retries(const std::string& body) {
    otlp::outcome result{.problem = "the collector asked to wait", .retryable = true};
    for (int attempt = 0; attempt < max_attempts; ++attempt) {
      if (!wait_until(next_request_)) break;
      result = post(body);
      if (!result.retryable) break;
      const auto backoff =
          first_backoff * (1 << attempt) * std::uniform_int_distribution(50, 100)(rng_) / 100;
      next_request_ = std::chrono::steady_clock::now() +
                      std::max<std::chrono::milliseconds>(backoff, result.retry_after);
    }
    return result;
  }

  // Returns false if the exporter stops before that time.
  bool wait_until(std::chrono::steady_clock::time_point time) {
    std::unique_lock lock(mutex_);
    changed_.wait_until(lock, time, [this] { return stopping_; });
    return !abandoned_ && std::chrono::steady_clock::now() >= time;
  }

  otlp::outcome post(const std::string& body) {
    httplib::Request request;
    request.method = "POST";
    request.path = collector_.path;
    request.set_header("Host", collector_.host_header);
    request.set_header("Content-Type", "application/json");
    if (!authorization_.empty()) request.set_header("Authorization", authorization_);
    request.body = body;
    std::string received;
    request.content_receiver = [&](const char* data, size_t size, uint64_t, uint64_t) {
      received.append(data, std::min(size, max_response_bytes - received.size()));
      return !abandoned_;
    };
    const auto response = client_->send(request);
    if (!response)
      return {.problem = "HTTP error: " + httplib::to_string(response.error()), .retryable = true};
    return otlp::outcome_of(response->status, response->get_header_value("Retry-After"), received,
                            absl::Now());
  }

  void report(const std::string& why) {
    const auto now = std::chrono::steady_clock::now();
    if (why.empty() || now < next_warning_) return;
    next_warning_ = now + std::chrono::minutes(1);
    TROUPE_EVENT(warn) << "spans were dropped: " << why;
  }

  const otlp::endpoint collector_;
  const std::unique_ptr<httplib::ClientImpl> client_;
  const std::string service_, authorization_;
  std::minstd_rand rng_{std::random_device()()};
  std::chrono::steady_clock::time_point next_warning_, next_request_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<finished_span> queue_;
  bool overflowed_ = false, stopping_ = false, finished_ = false;
  std::atomic<bool> abandoned_ = false;
  std::thread thread_;
};

}  // namespace

absl::StatusOr<std::shared_ptr<span_sink>> otlp_sink(const std::string& endpoint,
                                                     std::string service_name,
                                                     std::string authorization) {
  auto collector = otlp::parse_endpoint(endpoint);
  if (!collector)
    return absl::InvalidArgumentError("must be http://HOST[:PORT][/PATH], or https://");
  if (!std::ranges::all_of(authorization, absl::ascii_isprint))
    return absl::InvalidArgumentError("its authorization must be one line of printable ASCII");
  return std::make_shared<exporter>(*std::move(collector), std::move(service_name),
                                    std::move(authorization));
}

}  // namespace troupe
