// The workers of the shop's tasks.
#pragma once

// Debian's library has these features, which change the layout of its classes.
#define CPPHTTPLIB_BROTLI_SUPPORT
#define CPPHTTPLIB_OPENSSL_SUPPORT
#define CPPHTTPLIB_ZLIB_SUPPORT
#include <httplib.h>

#include <string>

#include <troupe/actors/tasks.h>

#include "tools/examples/shop/entities.h"

// For trying the shop without a payment service.
inline caf::behavior pretended_payments() {
  return {[](const std::string& /*id*/, const charge& t) -> caf::result<bool> {
            if (t.card == "unreachable") return caf::make_error(caf::sec::cannot_connect_to_node);
            return t.card != "declined";
          },
          [](const std::string& /*id*/, const cancel_charge& /*t*/) {}};
}

// The service answers 200, or 402 for a declined card. It charges an id once, and never after the
// id was cancelled.
inline caf::behavior payment_request(const std::string& url) {
  const auto post = [url](const char* path, const std::string& id, const httplib::Params& form) {
    httplib::Client client(url);
    client.set_connection_timeout(2);
    client.set_read_timeout(2);
    const auto response = client.Post(path, {{"Idempotency-Key", id}}, form);
    return response ? response->status : 0;
  };
  const auto failure = [](int status) {
    return caf::make_error(caf::sec::runtime_error,
                           status == 0 ? "no answer" : "HTTP status " + std::to_string(status));
  };
  return {[=](const std::string& id, const charge& t) -> caf::result<bool> {
            const int status =
                post("/charge", id,
                     {{"order", t.order}, {"card", t.card}, {"cents", std::to_string(t.cents)}});
            if (status != 200 && status != 402) return failure(status);
            return status == 200;
          },
          [=](const std::string& id, const cancel_charge& t) -> caf::result<void> {
            const int status = post("/cancel", id, {{"charge", t.charge_id}});
            if (status != 200) return failure(status);
            return caf::unit;
          }};
}

// The HTTP client blocks, so each request gets a thread. `max_running` bounds their number.
inline caf::behavior payments(caf::event_based_actor* self, const std::string& url) {
  const auto pass_on = [self, url](std::string id, auto task) {
    return self->delegate(self->spawn<caf::detached>(payment_request, url), std::move(id),
                          std::move(task));
  };
  return {[=](const std::string& id, const charge& t) { return pass_on(id, t); },
          [=](const std::string& id, const cancel_charge& t) { return pass_on(id, t); }};
}

inline absl::Status serve_payments(const troupe::group_host& host, const std::string& url) {
  if (url.find('/', std::string_view("https://").size()) != url.npos)
    return absl::InvalidArgumentError("payment-url: must be http://HOST:PORT, without a path");
  auto& system = host.system();
  const auto worker = url.empty() ? system.spawn(pretended_payments) : system.spawn(payments, url);
  auto served = troupe::serve_tasks<charge>(host, worker, {.max_attempts = 3, .max_running = 4});
  served.Update(troupe::serve_tasks<cancel_charge>(host, worker, {.max_running = 4}));
  return served;
}
