#include "actors/entities/client/call_route.h"

#include <mutex>
#include <utility>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/str_cat.h"
#include "actors/entities/client/open_call.h"
#include "actors/member_options.h"
#include "actors/programs/handler.h"
#include "actors/programs/sessions/idempotent_message.h"
#include "actors/programs/waiting/waiters.h"
#include "actors/protocol/messages/patience.h"
#include "actors/runtime/compat/errors.h"
#include "actors/runtime/compat/proxy.h"
#include "proto/check.h"

namespace troupe::entity_detail {

// CAF itself answers for a front that has exited, which may have sent the request before.
call_error plain_error_of(const caf::error& why) {
  if (why == caf::sec::request_receiver_down)
    return {raft_errc::outcome_unknown, 0, "the client or its host has stopped"};
  const auto code = code_of(why, raft_errc::none);
  return {
      code, http_status_in(why),
      is_raft_error(why) ? compat::to_plain(why).text : codec::bare_text_of_error(to_text(why))};
}

namespace {

call_answer answer_in(const std::string& result) {
  if (result.starts_with(value_follows)) return result.substr(1);
  return std::unexpected(plain_error_of(error_in(result)));
}

// The sender of all calls of a route. A front keeps the order of each sender.
class call_sender final : public compat::proxy {
 public:
  using proxy::proxy;

  void send(const caf::actor& to, caf::message request, std::shared_ptr<open_call> call) {
    std::unique_lock lock(mutex_);
    const auto id = caf::make_message_id(++last_id_);
    open_[id.response_id().integer_value()] = {std::move(call), to};
    lock.unlock();
    compat::enqueue(caf::actor_cast<caf::strong_actor_ptr>(to), ctrl(), id, std::move(request),
                    nullptr);
  }

 private:
  struct sent_call {
    std::shared_ptr<open_call> call;
    caf::actor router;  // which would exit with its last handle
  };

  void forward(caf::strong_actor_ptr /*sender*/, caf::message_id id, caf::message m,
               compat::context* /*where*/) override {
    std::unique_lock lock(mutex_);
    const auto answered = open_.extract(id.integer_value());
    lock.unlock();
    if (!answered) return;
    if (m.match_elements<std::string>())
      return answered.mapped().call->finish(m.get_as<std::string>(0));
    if (m.match_elements<run_page>())
      return answered.mapped().call->finish(codec::encode(m.get_as<run_page>(0)));
    TROUPE_CHECK(m.match_elements<caf::error>(), "a response is a result or an error");
    answered.mapped().call->finish(std::unexpected(plain_error_of(m.get_as<caf::error>(0))));
  }

  std::mutex mutex_;
  uint64_t last_id_ = 0;
  absl::flat_hash_map<uint64_t, sent_call> open_;  // the front bounds their number
};

}  // namespace

call_route::call_route(local_target run) : local_(std::move(run)) {}

call_route::call_route(const absl::StatusOr<caf::actor>& router, duration request_timeout)
    : router_(router), timeout_(bounded(request_timeout)) {
  if (router.ok()) sender_ = compat::make_proxy<call_sender>(router->home_system());
}

std::shared_ptr<open_call> call_route::new_call() const {
  constexpr std::chrono::seconds margin(10);
  return std::make_shared<open_call>(std::chrono::steady_clock::now() + timeout_ + wait_ + margin);
}

std::optional<call_error> call_route::refusal_of_any_call() const {
  if (router_.ok()) return refusal_in_handler();
  return call_error{raft_errc::invalid, 0, std::string(router_.status().message())};
}

void call_route::send_to(const caf::actor& router, caf::message request,
                         std::shared_ptr<open_call> call) const {
  dynamic_cast<call_sender&>(*sender_->get()).send(router, std::move(request), std::move(call));
}

std::shared_ptr<open_call> call_route::send(const list_runs& what, const std::string& query) const {
  auto call = new_call();
  if (auto refusal = refusal_of_any_call())
    call->finish(std::unexpected(*std::move(refusal)));
  else if (local_)
    call->finish(answer_in(local_(query, std::nullopt)));
  else
    send_to(*router_, caf::make_message(what), call);
  return call;
}

std::shared_ptr<open_call> call_route::send(std::string key, std::string entry,
                                            const std::type_info& result) const {
  auto call = new_call();
  auto refusal = refusal_of_any_call();
  if (entry.empty()) refusal = {raft_errc::invalid, 0, "the message could not be decoded again"};
  if (*awaited_ != typeid(void) && *awaited_ != result)
    refusal = {raft_errc::invalid, 0,
               absl::StrCat("the condition takes `", name_of_type(*awaited_),
                            "`, but this result has another type: `", name_of_type(result), "`")};
  if (refusal || local_) {
    call->finish(refusal ? std::unexpected(*std::move(refusal))
                         : answer_in(local_(entry, idempotency_key_)));
    return call;
  }
  auto request = caf::make_message(std::move(key), std::move(entry));
  if (idempotency_key_ && !waiting_)
    request = idempotent_message(std::move(request), *idempotency_key_);
  send_to(waiting_ ? waiting_ : *router_, std::move(request), call);
  return call;
}

call_route call_route::with_idempotency_key(std::string key) const {
  auto made = *this;
  made.idempotency_key_ = std::move(key);
  return made;
}

call_route call_route::with_wait(duration timeout, condition is_met,
                                 const std::type_info& result) const {
  auto made = *this;
  made.awaited_ = &result;
  if (local_) return made;
  made.wait_ = bounded(timeout);
  made.waiting_ = untyped::with_wait(
      router_.value_or(nullptr), timeout,
      [is_met = std::move(is_met)](const caf::message& result) -> caf::expected<bool> {
        return is_met(result.get_as<std::string>(0));
      });
  return made;
}

caf::actor_system& system_of_clients() {
  static auto& only = *new caf::actor_system(*new host_config);
  return only;
}

type_hash type_of_request(const compat::content& m) {
  return m.match_elements<std::string, std::string>() ? type_of_entry(m.get_as<std::string>(1)) : 0;
}

request_kind encoded_request_kind(bool is_read, bool (*matches)(const compat::content& m)) {
  const auto encode = [](const compat::content& m, std::string& /*scratch*/, frames& out) {
    out.add(m.get_as<std::string>(1));
    return std::optional<uint64_t>(0);
  };
  const auto respond = [](const request_result& r) {
    if (r.code != raft_errc::none || !(*r.results.begin()).starts_with(value_follows))
      return response_of_error(r);
    return caf::make_message(std::string((*r.results.begin()).substr(1)));
  };
  return {matches, is_read, encode, respond};
}

}  // namespace troupe::entity_detail
