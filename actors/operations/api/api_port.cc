#include "actors/operations/api/api_port.h"

#include <unistd.h>

#include <algorithm>
#include <functional>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "actors/member.h"
#include "actors/network/certificate_watcher.h"
#include "actors/network/loopback.h"
#include "actors/network/sockets.h"
#include "actors/operations/api/conditions.h"
#include "actors/operations/api/openapi.h"
#include "actors/operations/service/stop_signals.h"
#include "actors/protocol/messages/patience.h"
#include "actors/runtime/strands.h"
#include "actors/runtime/wakeups.h"
#include "proto/trace.h"
#include "storage/engine_check.h"
#include "storage/identity.h"
#include "storage/try.h"

namespace troupe {
namespace {

constexpr char document_path[] = "/openapi.json";

// At most one for each connection. A thread serves only one port.
thread_local std::vector<std::move_only_function<void()>> unsent_of_thread;

absl::Status wrong_api_option(const char* name, const auto&... why) {
  return absl::InvalidArgumentError(absl::StrCat(name, ": ", why...));
}

bool is_on_loopback(const std::unique_ptr<socket_holder>& socket) {
  return is_bound_to_loopback(socket->get());
}

template <class File>
std::shared_ptr<File> read_and_watch(caf::actor_system& system, auto paths) {
  auto file = std::make_shared<File>(std::move(paths));
  file->refresh();
  spawn_credential_watcher(system, [weak = std::weak_ptr(file)] {
    const auto watched = weak.lock();
    if (watched) watched->refresh();
    return watched != nullptr;
  });
  return file;
}

bool has_run_in(const std::string& data_dir) {
  const auto has = [&](const char* name) {
    return ::access(absl::StrCat(data_dir, "/", name).c_str(), F_OK) == 0;
  };
  return has(storage::identity_file) || has(storage::host_identity_file);
}

// The IETF's draft puts the key in quotes, and most clients do not. Two such headers have been
// joined by a comma. Go's client repeats a POST by itself if it has a header of either name.
std::optional<std::string> idempotency_key_in(const http::request& r) {
  auto header = r.headers.find("idempotency-key");
  if (header == r.headers.end()) header = r.headers.find("x-idempotency-key");
  if (header == r.headers.end()) return "";
  auto key = header->second;
  if (key.size() >= 2 && key.starts_with('"') && key.ends_with('"'))
    key = key.substr(1, key.size() - 2);
  if (key.empty() || key.size() > max_idempotency_key_bytes || absl::StrContains(key, ','))
    return std::nullopt;
  return key;
}

// As a form encodes them, with '+' for a space. Nothing if a '%' lacks its two digits.
std::optional<decltype(api_request::query)> fields_in_query(const std::string& query) {
  decltype(api_request::query) fields;
  for (const auto field : absl::StrSplit(query, '&', absl::SkipEmpty())) {
    const auto text = absl::StrReplaceAll(field, {{"+", " "}});
    const auto end = std::min(text.find('='), text.size());
    auto name = http::percent_decoded(text.substr(0, end));
    auto value = http::percent_decoded(text.substr(std::min(end + 1, text.size())));
    if (!name || !value) return std::nullopt;
    fields.emplace_back(*std::move(name), *std::move(value));
  }
  return fields;
}

bool is_get_or_head(const http::request& r) { return r.method == "GET" || r.method == "HEAD"; }

// A browser sends a page's POST with its Origin, but not the GET of a link or an image. It sends
// Sec-Fetch-Site only to names that it knows as loopback, so a GET without that header is judged by
// what no page can take out of it. PowerShell calls itself Mozilla too, but names no language.
bool may_be_of_web_page(const http::request& r) {
  if (r.headers.contains("origin")) return true;
  if (const auto site = r.header("sec-fetch-site"); !site.empty()) return site != "none";
  return is_get_or_head(r) && r.path != document_path &&
         r.header("user-agent").starts_with("Mozilla/") && r.headers.contains("accept-language");
}

// A browser sends JSON to another origin only after a preflight, which this port never grants. Any
// other POST must show that its page has the same origin. Over plain HTTP a browser sends no
// Sec-Fetch-Site, but it always sends Origin.
bool may_be_forged_post(const http::request& r) {
  if (r.method != "POST") return false;
  const auto site = r.header("sec-fetch-site"), origin = r.header("origin");
  if (site.empty() && origin.empty()) return false;
  const bool is_own = site.empty() ? absl::EndsWithIgnoreCase(origin, "://" + r.header("host"))
                                   : site == "same-origin" || site == "none";
  const auto type = r.header("content-type");
  return !is_own &&
         !absl::EqualsIgnoreCase(absl::StripAsciiWhitespace(type.substr(0, type.find(';'))),
                                 "application/json");
}

condition_target condition_target_of(const api_operation& o) {
  if (!o.is_read) return condition_target::write;
  return o.has_tags ? condition_target::tagged_read : condition_target::untagged_read;
}

http::reply with_header(http::reply made, const char* line) {
  absl::StrAppend(&made.headers, line, "\r\n");
  return made;
}

}  // namespace

// -- the start ------------------------------------------------------------------------------------

absl::StatusOr<std::shared_ptr<api_port>> api_port::open(caf::actor_system& system,
                                                         const member_options& options) {
  if (options.api.address.empty()) return nullptr;
  auto port = std::make_shared<api_port>();
  TROUPE_TRY(port->read_credentials(system, options));
  TROUPE_TRY(port->listen(options, runtime::threads_of(system.config())));
  return port;
}

// A file may have gone bad while the host ran, and the other hosts still need these replicas.
absl::Status api_port::read_credentials(caf::actor_system& system, const member_options& options) {
  const auto& o = options.api;
  if (o.tls_cert.empty() != o.tls_key.empty())
    return wrong_api_option("api-tls-cert", "goes with api-tls-key");
  if (!o.token_file.empty()) tokens_ = read_and_watch<token_file>(system, o.token_file);
  if (!o.tls_cert.empty())
    certificate_ = read_and_watch<api_certificate>(system, tls_files{o.tls_cert, o.tls_key, ""});
  if (const auto why = fault_of_credentials(); !why.empty()) {
    if (!has_run_in(options.data_dir)) return absl::InvalidArgumentError(why);
    TROUPE_EVENT(warn) << why << "; the API port lets no caller in until that is mended";
  } else if (tokens_ && tokens_->empty()) {  // that is how an operator revokes all tokens
    TROUPE_EVENT(warn) << "api-token-file: has no token, so the API port refuses every caller";
  }
  return absl::OkStatus();
}

std::string api_port::fault_of_credentials() const {
  if (const auto why = tokens_ ? tokens_->fault() : ""; !why.empty())
    return "api-token-file: " + why;
  const auto why = certificate_ ? certificate_->fault() : "";
  return why.empty() ? why : "api-tls-cert: " + why;
}

status_page_options api_port::with_readiness(const std::shared_ptr<api_port>& port,
                                             status_page_options pages) {
  if (!port) return pages;
  pages.why_unready = [weak = std::weak_ptr(port), of_program = pages.why_unready] {
    const auto open = weak.lock();
    const auto why = open ? open->fault_of_credentials() : "";
    return why.empty() && of_program ? of_program() : why;
  };
  return pages;
}

absl::Status api_port::listen(const member_options& options, size_t threads) {
  constexpr std::chrono::seconds timeout(10);
  // Above the minute of common load balancers, so that those close an idle connection first.
  constexpr std::chrono::seconds idle_timeout(75);
  const auto& o = options.api;
  TROUPE_TRY(check_addresses("api-address", {o.address}));
  const auto at = parse_endpoint(o.address).value_or(endpoint());
  if (o.max_connections == 0) return wrong_api_option("api-max-connections", "must be at least 1");
  own_name_ = at.host;
  start_deadline_ = std::chrono::steady_clock::now() + o.start_wait;
  auto sockets = listen_on(at);
  if (!sockets.ok())
    return absl::UnavailableError(absl::StrCat("api-address: cannot listen on ", o.address, ": ",
                                               sockets.status().message()));
  if (!tokens_) std::erase_if(*sockets, std::not_fn(is_on_loopback));
  if (sockets->empty())
    return wrong_api_option("api-address", "without api-token-file it must be a loopback ",
                            "address, such as 127.0.0.1");
  if (!certificate_ && !std::ranges::all_of(*sockets, is_on_loopback))
    TROUPE_EVENT(warn) << "without api-tls-cert, the API's tokens travel unencrypted";
  http::listener_options limits{.max_connections = o.max_connections,
                                .threads = threads,
                                .max_body_bytes = 1 << 20,
                                .timeout = timeout,
                                .handler_timeout = bounded(options.request_timeout) + timeout,
                                .idle_timeout = idle_timeout};
  if (certificate_) limits.accept_tls = [this] { return certificate_->accept(); };
  TROUPE_TRY_LET(listener_, http::listener::start(*sockets, limits, *this));
  TROUPE_EVENT(info) << "the API port listens on " << o.address;
  return absl::OkStatus();
}

absl::Status api_port::add(api_operation operation) {
  const auto name = operation.schema_name();
  if (std::ranges::count(operations_, name, &api_operation::schema_name) != 0)
    return wrong_api_option("api-address", "two public messages have the name ", name,
                            ", since namespaces do not count");
  // A current name wins over another operation's former one.
  positions_[{operation.type, operation.message}] = operations_.size();
  auto types = operation.former_types, messages = operation.former_messages;
  types.push_back(operation.type);
  messages.push_back(operation.message);
  for (const auto& type : types)
    for (const auto& message : messages)
      positions_.try_emplace({type, message}, operations_.size());
  operations_.push_back(std::move(operation));
  return absl::OkStatus();
}

absl::Status api_port::serve(const caf::actor& root, shutdown_hook& hook) {
  if (operations_.empty())
    return wrong_api_option("api-address",
                            "no type of this program has `troupe::http_api` or `public_messages`");
  document_ = openapi_document(operations_, tokens_ != nullptr);
  serves_ = true;
  set_held(is_held_);
  hook.run = [weak = weak_from_this()](duration timeout) {
    if (const auto port = weak.lock()) port->listener_->drain(timeout);
  };
  root->attach_functor([port = shared_from_this()]() mutable { port = nullptr; });
  return absl::OkStatus();
}

void api_port::set_held(bool is_held) {
  const std::scoped_lock lock(start_mutex_);
  is_held_ = is_held;
  has_started_.notify_all();
}

// It blocks a thread of the listener, which before the start could only refuse the other requests.
bool api_port::await_start() {
  const auto has_started = [this] { return serves_ && !is_held_; };
  if (has_started()) return true;
  std::unique_lock lock(start_mutex_);
  return has_started_.wait_until(lock, start_deadline_, has_started);
}

// -- requests -------------------------------------------------------------------------------------

std::optional<http::reply> api_port::check(const http::request& head) {
  if (auto refused = check_caller(head)) return refused;
  if (!await_start())
    return api_error(503, "the service is starting; its log says what it waits for");
  if (head.path == document_path) {
    if (is_get_or_head(head)) return refusal_of_conditions(head, condition_target::untagged_read);
    return with_header(api_error(405, "use GET"), "Allow: GET, HEAD");
  }
  // Ignoring any of these would do something else than the caller has asked for.
  if (head.method == "POST" && !head.query.empty())
    return api_error(400, "the fields belong in the body, not after a '?'");
  if (const auto coding = head.header("content-encoding");
      !coding.empty() && !absl::EqualsIgnoreCase(coding, "identity"))
    return api_error(415, "the body must have no Content-Encoding");
  return std::nullopt;
}

// Any page may have a browser send a request to loopback, or to a proxy that adds the token.
std::optional<http::reply> api_port::check_caller(const http::request& head) const {
  if (tokens_) {
    if (!tokens_->accepts(head.header("authorization"))) return refusal_of_token();
    if (may_be_forged_post(head))
      return api_error(403, "a web page must send a POST with `Content-Type: application/json`");
    return std::nullopt;
  }
  if (http::may_be_of_web_site(head.host) && !absl::EqualsIgnoreCase(head.host, own_name_))
    return api_error(421, "without api-token-file, use an IP address or `localhost`");
  if (may_be_of_web_page(head))
    return api_error(403, "without api-token-file, no web page may use this port");
  return std::nullopt;
}

http::reply api_port::refusal_of_token() const {
  if (!tokens_->fault().empty()) return api_error(503, "this host cannot read its tokens");
  return with_header(api_error(401, "send a valid token as `Authorization: Bearer TOKEN`"),
                     "WWW-Authenticate: Bearer");
}

http::handler::pending api_port::handle(http::request whole, http::responder respond) {
  auto [send, waiting] = route(whole, std::move(respond));
  if (send) unsent_of_thread.push_back(std::move(send));
  return std::move(waiting);
}

api_call api_port::route(const http::request& r, http::responder respond) {
  const auto answer = [&](http::reply made) {
    respond(std::move(made));
    return api_call();
  };
  if (r.path == document_path) return answer({{200, document_, "application/json"}});
  std::vector<std::string> parts = absl::StrSplit(r.path, '/');
  for (auto& part : parts) {
    auto decoded = http::percent_decoded(part);
    if (!decoded) return answer(api_error(400, "a '%' in the path is written as %25"));
    part = *std::move(decoded);
  }
  const auto unknown = [] {
    return api_error(404, "there is no such public message; /openapi.json lists them");
  };
  if (parts.size() < 3 || !parts[0].empty()) return answer(unknown());
  const auto found = positions_.find({parts[1], parts.back()});
  if (found == positions_.end()) {
    refuse_({.type = parts[1], .message = parts.back()}, unknown(), std::move(respond));
    return {};
  }
  const auto& o = operations_[found->second];
  const bool has_key = !o.key_name.empty();
  if (parts.size() != (has_key ? 4 : 3))
    return answer(api_error(
        404, absl::StrCat("the path is /", o.type, has_key ? "/{" + o.key_name + "}/" : "/",
                          o.message, has_key ? ", with %2F for a '/' in the " + o.key_name : "")));
  if (r.method != "POST" && !(o.is_read && is_get_or_head(r)))
    return answer(o.is_read
                      ? with_header(api_error(405, "use GET or POST"), "Allow: GET, HEAD, POST")
                      : with_header(api_error(405, "send a write with POST"), "Allow: POST"));
  if (is_get_or_head(r) && !r.body.empty())
    return answer(api_error(400, "the fields of a GET belong after a '?', not in a body"));
  if (auto refused = refusal_of_conditions(r, condition_target_of(o)))
    return answer(*std::move(refused));
  auto query = fields_in_query(r.query);
  if (!query) return answer(api_error(400, "a '%' in the query is written as %25"));
  auto idempotency_key = idempotency_key_in(r);
  if (!idempotency_key)
    return answer(
        api_error(400, absl::StrCat("send one Idempotency-Key of 1 to ", max_idempotency_key_bytes,
                                    " bytes, without a comma")));
  return o.call(
      {parts[1], parts.back(), has_key ? parts[2] : "", r.body, *std::move(idempotency_key),
       *std::move(query), o.can_wait() ? wait_headers::in(r) : wait_headers(), listener_.get()},
      std::move(respond));
}

// Requests that left one by one would make many small batches, each with its own syncs.
void api_port::before_sleep() {
  runtime::wakeups deferred;
  const runtime::wakeups::deferral deferral(deferred);
  for (auto& send : std::exchange(unsent_of_thread, {})) send();
}

// A load balancer moves only new connections, so clients must open one before the port closes.
bool api_port::is_stopping() const { return service::stop_signals::is_stopping(); }

http::reply api_port::refusal(int status, const std::string& why) const {
  return api_error(status, why);
}

}  // namespace troupe
