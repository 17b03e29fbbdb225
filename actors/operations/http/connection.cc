#include "actors/operations/http/connection.h"

#include <sys/socket.h>

#include <algorithm>
#include <ctime>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/time/civil_time.h"

namespace troupe::http {
namespace {

// Streams leave the other half to requests.
constexpr size_t max_stream_bytes = listener_options::max_buffered_bytes / 2;

// Not by strftime, whose names follow the program's locale.
const std::string& current_http_date() {
  static constexpr std::array days{"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"};
  static constexpr std::array months{"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                     "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  thread_local std::string text;
  thread_local std::time_t made_at = -1;
  const auto now = std::time(nullptr);
  if (std::exchange(made_at, now) == now) return text;
  const auto t = absl::CivilSecond(1970) + now;
  text = absl::StrFormat("%s, %02d %s %d %02d:%02d:%02d GMT",
                         days.at(static_cast<size_t>(absl::GetWeekday(t))), t.day(),
                         months.at(t.month() - 1), t.year(), t.hour(), t.minute(), t.second());
  return text;
}

// Some clients end a body with a line break that its length does not count.
bool is_text(char c) { return c != '\r' && c != '\n'; }

}  // namespace

void reply_inbox::set_loop(asio::io_context* loop) {
  const std::lock_guard lock(mutex_);
  loop_ = loop;
}

// One change may bring a large event to many streams. Beyond their share, they end.
void responder::operator()(reply made) const {
  if (made.what == reply::part::event && !inbox_->admits_event(made.content.body.size()))
    made = {{503}};
  responder(*this).later([made = std::move(made)]() mutable { return std::move(made); });
}

void responder::later(std::move_only_function<reply()> make) && {
  inbox_->add({std::move(to_), request_, std::move(make)});
}

void reply_inbox::add(addressed_reply r) {
  std::unique_lock lock(mutex_);
  if (loop_ == nullptr) return;
  replies_.push_back(std::move(r));
  if (is_posted_) return;
  lock.unlock();
  request_wakeup();
}

bool reply_inbox::admits_event(size_t bytes) {
  const std::lock_guard lock(mutex_);
  if (event_bytes_ > max_stream_bytes / threads_) return false;
  event_bytes_ += bytes;
  return true;
}

void reply_inbox::wake() {
  const std::lock_guard lock(mutex_);
  if (loop_ == nullptr || replies_.empty() || std::exchange(is_posted_, true)) return;
  asio::post(*loop_, [this, kept = shared_from_this()] { deliver_all(); });
}

void reply_inbox::deliver_all() {
  std::unique_lock lock(mutex_);
  is_posted_ = false;
  event_bytes_ = 0;
  auto taken = std::exchange(replies_, {});
  lock.unlock();
  for (auto& [to, request, make] : taken)
    if (const auto open = to.lock()) open->on_reply(request, make());
}

connection::connection(tcp_socket socket, connection_set& all)
    : all_(all),
      socket_(std::move(socket)),
      tls_(all.port.options.accept_tls ? all.port.options.accept_tls() : nullptr),
      timer_(socket_.get_executor()) {}

void connection::start() {
  enter(phase::idle, port_.options.timeout);
  watch_deadline();
  read();
}

void connection::evict() { close_with(503, "there are too many connections"); }

void connection::close_soon_if_idle() {
  if (phase_ != phase::idle) return;
  deadline_ = std::chrono::steady_clock::now() + std::chrono::milliseconds(500);
  timer_.cancel();  // watch_deadline() sets it again
}

// -- phases and limits ----------------------------------------------------------------------------

void connection::enter(phase next, duration timeout, const void* wait_queue) {
  all_.in_use += (next < phase::closing ? 1 : 0) - (phase_ < phase::closing ? 1 : 0);
  phase_ = next;
  deadline_ = std::chrono::steady_clock::now() + timeout;
  if (next == phase::responding) return;  // it keeps its place, if it has one
  if (queue_ != nullptr) queue_->erase(place_);
  if (queue_ == &all_.held) --port_.held;
  const bool is_evictable = next == phase::handling ? wait_queue != nullptr : next != phase::closed;
  if (next == phase::holding || next == phase::streaming)
    queue_ = &all_.held;
  else
    queue_ = is_evictable ? &all_.evictable[wait_queue] : nullptr;
  if (queue_ != nullptr) place_ = queue_->insert(queue_->end(), this);
  if (queue_ == &all_.held) ++port_.held;
}

// No new deadline is nearer than options.timeout, so a request need not set the timer again.
void connection::watch_deadline() {
  const auto now = std::chrono::steady_clock::now();
  if (phase_ != phase::closed && now >= deadline_) on_deadline();
  if (phase_ == phase::closed) return;
  timer_.expires_at(std::min(deadline_, now + port_.options.timeout));
  timer_.async_wait([self = shared_from_this()](const error_code&) { self->watch_deadline(); });
}

// A comment keeps proxies from closing a quiet stream.
void connection::on_deadline() {
  if (phase_ == phase::receiving) return close_with(408, "the request did not arrive in time");
  if (phase_ == phase::holding) return release();
  if (phase_ == phase::streaming && output_.empty()) return send_event({{200, ":\n\n"}});
  close();
}

// The number of connections bounds the small amounts.
void connection::count_bytes() {
  size_t bytes = output_.size() + (parser_ ? parser_->get().body().size() : 0) +
                 (unsent_ ? unsent_->content.body.size() : 0);
  if (phase_ == phase::closed || bytes <= piece_.size()) bytes = 0;
  if (bytes != counted_bytes_) port_.buffered_bytes += bytes - std::exchange(counted_bytes_, bytes);
}

void connection::close() {
  if (phase_ == phase::closed) return;
  enter(phase::closed, {});
  count_bytes();
  job_ = nullptr;
  timer_.cancel();
  const tcp_socket closed = std::move(socket_);
  --all_.open;
}

void connection::close_with(int status, const std::string& why) {
  if (phase_ < phase::responding && output_.empty()) {
    stays_open_ = false;
    add_response(port_.to.refusal(status, why));
    ::send(socket_.native_handle(), output_.data(), output_.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  }
  close();
}

// -- the request ----------------------------------------------------------------------------------

void connection::read() {
  if (!held_back_.empty()) return on_read(std::exchange(held_back_, {}));
  socket_.async_read_some(asio::buffer(piece_),
                          [this, self = shared_from_this()](const error_code& error, size_t size) {
                            if (error || phase_ == phase::closed) return close();
                            on_read({piece_.data(), size});
                          });
}

void connection::on_read(std::string_view bytes) {
  if (phase_ == phase::closing) return read();
  // A session that has the client's close_notify sends no more. Nothing follows that alert, so
  // without the last byte it stays incomplete until the requests before it are answered.
  if (tls_ && bytes.size() > 1) {
    held_back_ = bytes.substr(bytes.size() - 1);
    bytes.remove_suffix(1);
  }
  if (!tls_) {
    input_.insert(input_.end(), bytes.begin(), bytes.end());
  } else if (!tls_->receive(bytes, input_, output_).ok()) {
    enter(phase::responding, port_.options.timeout);  // with the alert
    return flush();
  }
  parse();
}

void connection::parse() {
  if (!parser_) {
    input_.erase(input_.begin(), std::ranges::find_if(input_, is_text));
    if (input_.empty()) return flush();
    parser_.emplace().header_limit(listener_options::max_head_bytes);
    parser_->body_limit(port_.options.max_body_bytes);
    head_bytes_ = 0;
    enter(phase::receiving, port_.options.timeout);
  }
  for (error_code error; !error && !input_.empty();) {
    const bool is_in_head = !parser_->is_header_done();
    const auto taken = parser_->put(asio::const_buffer(asio::buffer(input_)), error);
    input_.erase(input_.begin(), input_.begin() + static_cast<ptrdiff_t>(taken));
    if (is_in_head) head_bytes_ += taken;
    // Beast's own limit counts neither the lines that it has taken, nor those between chunks.
    if (head_bytes_ + (error ? input_.size() : 0) > listener_options::max_head_bytes &&
        error != beast::error::body_limit)
      error = beast::error::header_limit;
    if (error && error != beast::error::need_more) return respond(refusal_for(error));
    if (is_in_head && parser_->is_header_done())
      if (const auto refusal = on_head()) return respond(*refusal);
    count_bytes();
    if (port_.is_full())
      return respond(port_.to.refusal(503, "too many bytes of other requests are under way"));
    if (parser_->is_done()) return dispatch();
  }
  flush();
}

std::optional<reply> connection::on_head() {
  const auto& head = parser_->get();
  request_ = {std::string(head.method_string())};
  for (const auto& field : head) {
    auto& value = request_.headers[absl::AsciiStrToLower(std::string(field.name_string()))];
    value.append(value.empty() ? "" : ",").append(field.value().data(), field.value().size());
  }
  wants_only_head_ = request_.method == "HEAD";
  if (!set_target(std::string(head.target()), request_))
    return port_.to.refusal(400, "the request names several hosts");
  // A proxy could find the end of such a body elsewhere.
  if (request_.headers.contains("transfer-encoding") &&
      !absl::EqualsIgnoreCase(request_.header("transfer-encoding"), "chunked"))
    return port_.to.refusal(400, "the only Transfer-Encoding is chunked");
  if (auto refusal = port_.to.check(request_)) return refusal;
  const bool is_http_1_0 = head.version() == 10;
  if (is_http_1_0 && request_.method == "POST" && !request_.headers.contains("content-length"))
    return port_.to.refusal(411, "in HTTP/1.0, a POST needs a Content-Length");
  if (!is_http_1_0 && absl::EqualsIgnoreCase(request_.header("expect"), "100-continue"))
    add_output("HTTP/1.1 100 Continue\r\n\r\n");
  return std::nullopt;
}

reply connection::refusal_for(const error_code& error) const {
  if (error == beast::error::body_limit)
    return port_.to.refusal(
        413, absl::StrCat("a body has at most ", port_.options.max_body_bytes, " bytes"));
  if (error == beast::error::header_limit)
    return port_.to.refusal(
        431, absl::StrCat("the headers have at most ", listener_options::max_head_bytes, " bytes"));
  return port_.to.refusal(400, "the request is no valid HTTP/1: " + error.message());
}

void connection::dispatch() {
  stays_open_ = parser_->keep_alive() && port_.options.idle_timeout > duration();
  request_.body = std::move(parser_->get().body());
  parser_.reset();  // the body counts until the response
  auto pending = port_.to.handle(std::exchange(request_, {}),
                                 {all_.inbox, weak_from_this(), ++request_number_});
  job_ = std::move(pending.job);
  enter(phase::handling, port_.options.handler_timeout, pending.wait_queue);
  const bool has_next_request = std::ranges::any_of(input_, is_text);
  if (pending.hold > duration() && !all_.is_draining && !has_next_request) hold(pending.hold);
}

// A socket becomes readable when its client closes it, or sends a request that would have to wait.
void connection::hold(duration timeout) {
  enter(phase::holding, timeout);
  if (timeout < port_.options.timeout) timer_.cancel();  // watch_deadline() sets it again
  socket_.async_wait(tcp_socket::wait_read,
                     [self = shared_from_this(), number = request_number_](const error_code&) {
                       if (self->request_number_ == number) self->release();
                     });
}

void connection::release() {
  if (phase_ == phase::holding) {
    if (unsent_) return respond(std::exchange(unsent_, {}).value());
    enter(phase::handling, port_.options.handler_timeout);
  } else if (phase_ == phase::streaming) {
    if (!output_.empty()) return close();
    job_ = nullptr;
    enter(phase::responding, port_.options.timeout);
    if (tls_) tls_->close(output_);
    flush();
  }
}

// -- the response ---------------------------------------------------------------------------------

void connection::on_reply(uint64_t request, reply r) {
  if (request != request_number_ || phase_ < phase::handling || phase_ > phase::streaming) return;
  if (phase_ == phase::handling) return respond(r);
  if (r.what == reply::part::whole) return phase_ == phase::holding ? respond(r) : release();
  const bool is_event = r.what == reply::part::event;
  if (is_event && r.content.body.size() > piece_.size() && port_.buffered_bytes > max_stream_bytes)
    return close();
  if (is_event && (phase_ == phase::holding || output_.empty())) return send_event(r);
  unsent_ = std::move(r);
  count_bytes();
}

void connection::send_event(const reply& r) {
  constexpr std::chrono::seconds keepalive_interval(15);
  const bool is_first = phase_ == phase::holding;
  stays_open_ = false;
  enter(phase::streaming, std::max<duration>(keepalive_interval, port_.options.timeout));
  if (is_first)
    add_response(r);
  else
    add_output(r.content.body);
  flush();
}

// A session that has failed adds nothing, and ends the connection at the next read.
void connection::add_output(std::string_view plain) {
  if (tls_) return tls_->send(plain, output_).IgnoreError();
  output_.insert(output_.end(), plain.begin(), plain.end());
}

void connection::add_response(const reply& r) {
  const auto& [status, body, type, policy] = r.content;
  const bool has_length = status != 304 && phase_ != phase::streaming;
  add_output(absl::StrCat(
      "HTTP/1.1 ", status, " ", std::string(beast::obsolete_reason(beast::int_to_status(status))),
      "\r\nCache-Control: no-store\r\nConnection: ", stays_open_ ? "keep-alive" : "close",
      has_length ? absl::StrCat("\r\nContent-Length: ", body.size()) : "",
      "\r\nContent-Security-Policy: ", policy, "\r\nContent-Type: ", type,
      "\r\nDate: ", current_http_date(),
      "\r\nCross-Origin-Resource-Policy: same-origin\r\nX-Content-Type-Options: nosniff\r\n",
      r.headers, "\r\n", std::exchange(wants_only_head_, false) ? absl::string_view() : body));
  if (tls_ && !stays_open_ && phase_ != phase::streaming) tls_->close(output_);
}

// The request may have had its effect, so a response that has no room cannot become a refusal.
void connection::respond(const reply& r) {
  if (r.content.body.size() > piece_.size() && port_.is_full()) return close();
  if (all_.is_draining || port_.to.is_stopping()) stays_open_ = false;
  parser_.reset();
  job_ = nullptr;
  unsent_.reset();
  enter(phase::responding, port_.options.timeout);
  add_response(r);
  flush();
}

void connection::flush() {
  if (output_.empty()) return on_flushed();
  count_bytes();
  asio::async_write(socket_, asio::buffer(output_),
                    [this, self = shared_from_this()](const error_code& error, size_t /*size*/) {
                      if (error || phase_ == phase::closed) return close();
                      output_ = std::vector<char>();
                      count_bytes();
                      on_flushed();
                    });
}

void connection::on_flushed() {
  if (phase_ == phase::streaming) {
    if (unsent_) send_event(std::exchange(unsent_, {}).value());
    return;
  }
  if (phase_ != phase::responding) return read();
  if (std::exchange(stays_open_, false)) {
    enter(phase::idle, port_.options.idle_timeout);
    if (all_.is_draining) close_soon_if_idle();
    return parse();
  }
  ::shutdown(socket_.native_handle(), SHUT_WR);
  enter(phase::closing, port_.options.timeout);
  read();
}

}  // namespace troupe::http
