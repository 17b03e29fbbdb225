#include "actors/programs/waiting/waiters.h"

#include <utility>

#include "actors/programs/handler.h"
#include "actors/programs/sessions/front.h"
#include "actors/programs/waiting/read_watcher.h"
#include "actors/protocol/messages/patience.h"
#include "actors/runtime/compat/monitor_owner.h"
#include "actors/runtime/compat/proxy.h"
#include "caf/send.hpp"

namespace troupe::untyped {
namespace {

// Null unless this process has made the handle.
front* front_behind(const caf::actor& handle) {
  const auto* proxy = local_actor<front_proxy>(handle);
  return proxy != nullptr ? front_behind(proxy->own_front()) : local_actor<front>(handle);
}

const caf::error* error_in_response(const caf::message& m) {
  return m.match_elements<caf::error>() ? &m.get_as<caf::error>(0) : nullptr;
}

// Waits for the answers of one read, until it quits or its caller exits.
class read_waiter : public compat::event_actor {
 public:
  read_waiter(caf::actor_config& config, caf::actor handle, caf::message request,
              caf::strong_actor_ptr caller)
      : compat::event_actor(config),
        request_(std::move(request)),
        caller_(std::move(caller)),
        handle_(std::move(handle)) {}

  const char* name() const override { return "read_waiter"; }
  caf::behavior make_behavior() override {
    compat::monitor_owner(this, caf::actor_cast<caf::actor>(caller_));
    set_down_handler([this](const caf::down_msg&) { quit(); });
    send(this, wake{});
    return {[this](const wake&) {
              if (auto why = begin()) on_response(caf::make_message(std::move(why)), true);
            },
            [this](uint8_t code, const std::string& result) { on_answer(raft_errc{code}, result); },
            [this](const tick& t) { on_tick(t); }};
  }
  void on_exit() override {
    waiter_ = nullptr;
    handle_ = nullptr;
    caller_ = nullptr;
  }

 protected:
  virtual void on_response(caf::message response, bool is_last) = 0;
  virtual void on_tick(const tick& /*t*/) {}

  const caf::message request_;
  caf::strong_actor_ptr caller_;

 private:
  caf::error begin() try {
    auto* of = front_behind(handle_);
    if (of == nullptr)
      return make_error(raft_errc::invalid, "only a plain handle of this process can wait");
    const auto& o = of->settings();
    const auto& m = compat::content_of(request_);
    const auto* kind = of->kind_of(m);
    if (kind == nullptr || !kind->is_read || kind->type == 0)
      return make_error(raft_errc::invalid, "only a message whose handler is `const` can wait");
    respond_ = kind->respond;
    std::string scratch;
    frames entries;
    if (!kind->encode(m, scratch, entries)) return make_error(raft_errc::invalid);
    const bool has_key = o.group_of != nullptr;
    waiter_ = add_waiter(
        caf::actor_cast<caf::actor>(of->ctrl()), has_key ? o.group_of(m, o.groups.size()) : 0,
        {has_key ? topic_of_key(m.get_as<std::string>(0)) : 0, std::string(*entries.begin())},
        [to = caf::actor_cast<caf::actor>(ctrl())](const watched_answer& a) {
          caf::anon_send(to, static_cast<uint8_t>(a.code), a.result);
        });
    return {};
  } catch (...) {  // of a program's `inspect`
    return error_of_exception();
  }

  void on_answer(raft_errc code, const std::string& result) {
    frames results;
    if (code == raft_errc::none) results.add(result);
    on_response(respond_({code, 0, {}, results}), code == raft_errc::shutting_down);
  }

  caf::actor handle_;
  decltype(request_kind::respond) respond_ = nullptr;
  std::shared_ptr<void> waiter_;
};

struct wait_terms {
  duration timeout;
  wait_condition is_met;
};

// Responds once: when the condition is met, or after the timeout with the last answer.
class condition_waiter final : public read_waiter {
 public:
  condition_waiter(caf::actor_config& config, caf::actor handle, caf::message request,
                   caf::strong_actor_ptr caller, caf::message_id id, wait_terms terms)
      : read_waiter(config, std::move(handle), std::move(request), std::move(caller)),
        id_(id),
        terms_(std::move(terms)) {}

 private:
  void on_response(caf::message response, bool is_last) override {
    last_ = std::move(response);
    const auto is_over = is_last ? true : ends_wait();
    if (!is_over) last_ = caf::make_message(is_over.error());
    if (!is_over || *is_over || clock().now() >= until_) return respond();
    timeout_.set(this, until_);
  }
  void on_tick(const tick& t) override {
    if (timeout_.on_tick(this, t)) respond();
  }

  caf::expected<bool> ends_wait() const try {
    if (const auto* why = error_in_response(last_))
      return !(*why == raft_errc::not_ready) && http_status_in(*why) != 404;
    return terms_.is_met(last_);
  } catch (...) {
    return error_of_exception();
  }

  void respond() {
    compat::enqueue(caller_, nullptr, id_.response_id(), std::move(last_), context());
    quit();
  }

  const caf::message_id id_;
  const wait_terms terms_;
  const instant until_ = clock().now() + bounded(terms_.timeout);
  caf::message last_;
  alarm timeout_;
};

// The receiver has one answer at a time, so a slow one skips answers and needs no queue.
class answer_sender final : public read_waiter {
 public:
  using read_waiter::read_waiter;

 private:
  void on_response(caf::message response, bool is_last) override {
    next_ = caf::message::concat(request_, response);
    has_ended_ = is_last;
    if (!is_sending_) send_next();
  }

  void send_next() {
    is_sending_ = !next_.empty();
    if (!is_sending_) return has_ended_ ? quit() : void();
    request(caf::actor_cast<caf::actor>(caller_), caf::infinite, std::exchange(next_, {}))
        .then([this] { send_next(); }, [this](const caf::error&) { send_next(); });
  }

  caf::message next_;
  bool is_sending_ = false, has_ended_ = false;
};

class waiting_handle final : public compat::proxy {
 public:
  waiting_handle(caf::actor_config& config, caf::actor handle, wait_terms terms)
      : proxy(config), handle_(std::move(handle)), terms_(std::move(terms)) {}

 private:
  void forward(caf::strong_actor_ptr sender, caf::message_id id, caf::message m,
               compat::context* /*where*/) override {
    if (sender && !m.empty() && !m.match_elements<caf::exit_msg>())
      home_system().spawn<condition_waiter>(handle_, std::move(m), std::move(sender), id, terms_);
  }

  const caf::actor handle_;
  const wait_terms terms_;
};

}  // namespace

caf::actor with_wait(const caf::actor& handle, duration timeout, wait_condition is_met) {
  if (!handle) return handle;
  return caf::actor_cast<caf::actor>(compat::make_proxy<waiting_handle>(
      handle.home_system(), handle, wait_terms{timeout, std::move(is_met)}));
}

caf::actor watch_read(const caf::actor& handle, const caf::actor& receiver, caf::message request) {
  if (!handle || !receiver) return nullptr;
  return handle.home_system().spawn<answer_sender>(
      handle, std::move(request), caf::actor_cast<caf::strong_actor_ptr>(receiver));
}

}  // namespace troupe::untyped
