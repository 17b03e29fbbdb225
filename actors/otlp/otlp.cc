#include "actors/otlp/otlp.h"

#include <httplib.h>
#include <pthread.h>

#include <atomic>
#include <condition_variable>
#include <csignal>
#include <map>
#include <mutex>
#include <regex>
#include <span>
#include <thread>

#include <nlohmann/json.hpp>

#include "absl/strings/str_cat.h"
#include "proto/trace.h"

namespace troupe {
namespace {

using nlohmann::json;

constexpr size_t max_queued_spans = (4 << 20) / (sizeof(finished_span) + 64);
constexpr size_t spans_in_request = 2048;  // about 1 MB; collectors take 4 or more
constexpr std::chrono::seconds send_interval(1), request_timeout(2);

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

class exporter final : public span_sink {
 public:
  exporter(const std::string& server, std::string path, std::string service)
      : client_(server), path_(std::move(path)), service_(std::move(service)) {
    client_.set_connection_timeout(request_timeout);
    client_.set_read_timeout(request_timeout);
    client_.set_write_timeout(request_timeout);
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
    if (!finished) client_.stop();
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
    for (bool last = false; !last;) {
      changed_.wait_for(lock, send_interval, [this] {
        return stopping_ || (queue_.size() >= spans_in_request && !failing_);
      });
      last = stopping_;
      const auto spans = std::exchange(queue_, {});
      const bool overflowed = std::exchange(overflowed_, false);
      lock.unlock();
      const auto why = send(spans);
      report(why.empty() && overflowed ? "the collector is too slow" : why);
      lock.lock();
      failing_ = !why.empty();
    }
    finished_ = true;
    changed_.notify_all();
  }

  // Returns why spans were dropped; empty: none were.
  std::string send(std::span<const finished_span> spans) {
    while (!spans.empty() && !abandoned_) {
      const auto some = spans.first(std::min(spans.size(), spans_in_request));
      spans = spans.subspan(some.size());
      httplib::Request request;
      request.method = "POST";
      request.path = path_;
      request.set_header("Content-Type", "application/json");
      request.body = request_body(some, service_);
      // The body of the response is of no use, and may have any size.
      request.content_receiver = [this](const char*, size_t, uint64_t, uint64_t) {
        return !abandoned_;
      };
      const auto response = client_.send(request);
      if (!response) return "HTTP error: " + httplib::to_string(response.error());
      if (response->status / 100 != 2) return absl::StrCat("HTTP status ", response->status);
    }
    return "";
  }

  void report(const std::string& why) {
    const auto now = std::chrono::steady_clock::now();
    if (why.empty() || now < next_warning_) return;
    next_warning_ = now + std::chrono::minutes(1);
    TROUPE_EVENT(warn) << "spans were dropped: " << why;
  }

  httplib::Client client_;
  std::string path_, service_;
  std::chrono::steady_clock::time_point next_warning_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<finished_span> queue_;
  bool overflowed_ = false, failing_ = false, stopping_ = false, finished_ = false;
  std::atomic<bool> abandoned_ = false;
  std::thread thread_;
};

}  // namespace

absl::StatusOr<std::shared_ptr<span_sink>> otlp_sink(const std::string& endpoint,
                                                     std::string service_name) {
  const std::regex url(R"((https?://(?:[\w.-]+|\[[\da-fA-F:]+\])(?::(\d{1,5}))?)(/[!-~]*)?)");
  std::smatch parts;
  const bool matches = endpoint.size() <= 1024 && std::regex_match(endpoint, parts, url);
  const int port = matches && parts[2].matched ? std::stoi(parts[2]) : 80;
  if (!matches || port == 0 || port > UINT16_MAX)
    return absl::InvalidArgumentError("must be http://HOST[:PORT][/PATH], or https://");
  return std::make_shared<exporter>(parts[1], parts[3].length() > 1 ? parts[3].str() : "/v1/traces",
                                    std::move(service_name));
}

}  // namespace troupe
