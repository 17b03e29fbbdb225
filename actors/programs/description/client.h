// The sender of a request, as the handlers of a program know it.
#pragma once

#include <compare>
#include <cstdint>
#include <string_view>

#include "../../runtime/compat/inspect.h"

namespace troupe {

// An actor that sends through one handle. A struct may keep a `client` in its state.
struct client {
  uint64_t session = 0;  // of the handle
  uint64_t number = 0;   // 0: nobody, as for a timer or an anonymous message
  // The handle's client_timeout. It comes from the log, since the members' programs may differ.
  uint32_t timeout_ms = 0;

  explicit operator bool() const { return number != 0; }
  auto operator<=>(const client&) const = default;
  friend auto inspect(auto& f, client& c) {
    return troupe::fields(f, c.session, c.number, c.timeout_ms);
  }
};

// Tells the struct's handler that a monitored client has exited, or that the client's handle has
// been silent for the `client_timeout`.
struct client_down {
  static constexpr std::string_view log_name = "troupe::client_down";
  client who;

  friend auto inspect(auto& f, client_down& m) { return troupe::fields(f, m.who); }
};

}  // namespace troupe
