// The workers of the shop's tasks.
#pragma once

// Debian's library has these features, which change the layout of its classes.
#define CPPHTTPLIB_BROTLI_SUPPORT
#define CPPHTTPLIB_OPENSSL_SUPPORT
#define CPPHTTPLIB_ZLIB_SUPPORT
#include <httplib.h>

#include <stdexcept>
#include <string>

#include <troupe/actors/tasks.h>

#include "tools/examples/shop/entities.h"

// The service answers 200, or 402 for a declined card. It charges an id once, and never after the
// id was cancelled. Returns whether it has agreed, and throws if it has not answered so.
inline bool post(const std::string& url, const char* path, const std::string& id,
                 const httplib::Params& form) {
  httplib::Client client(url);
  client.set_connection_timeout(2);
  client.set_read_timeout(2);
  const auto response = client.Post(path, {{"Idempotency-Key", id}}, form);
  if (!response) throw std::runtime_error("no answer");
  if (response->status != 200 && response->status != 402)
    throw std::runtime_error("HTTP status " + std::to_string(response->status));
  return response->status == 200;
}

// For trying the shop without a payment service.
inline bool pretend_to_charge(const charge& t) {
  if (t.card == "unreachable") throw std::runtime_error("no answer");
  return t.card != "declined";
}

inline absl::Status serve_payments(const troupe::group_host& host, const std::string& url) {
  if (url.find('/', std::string_view("https://").size()) != url.npos)
    return absl::InvalidArgumentError("payment-url: must be http://HOST:PORT, without a path");
  const auto pay = [url](const charge& t, const troupe::task_context& task) {
    if (url.empty()) return pretend_to_charge(t);
    return post(url, "/charge", task.id(),
                {{"order", t.order}, {"card", t.card}, {"cents", std::to_string(t.cents)}});
  };
  const auto cancel = [url](const cancel_charge& t, const troupe::task_context& task) {
    if (!url.empty() && !post(url, "/cancel", task.id(), {{"charge", t.charge_id}}))
      throw std::runtime_error("the charge is not cancelled");
  };
  auto served = troupe::serve_tasks<charge>(host, pay, {.max_attempts = 3});
  served.Update(troupe::serve_tasks<cancel_charge>(host, cancel));
  return served;
}
