// A workflow with a call, an undo step, a message and a task (tools/docs/guide/workflows.md).
// clang-format off
#pragma once

#include <troupe/actors/reflect.h>
#include <troupe/actors/workflow.h>

struct show {
  uint32_t free_seats = 100;

  void release(uint32_t seats) { free_seats += seats; }
  void reserve(uint32_t seats) {
    if (seats > free_seats) throw std::runtime_error("sold out");
    free_seats -= seats;
  }
};

struct printer {
  std::string print_tickets(uint32_t seats) const { return std::to_string(seats) + " tickets"; }
};

struct [[=troupe::http_api]] booking {
  using workers = troupe::types<printer>;
  using public_messages = troupe::types<troupe::list_runs>;
  std::string title;
  uint32_t seats = 0;

  void confirm() const {}
  std::string run(troupe::flow<booking>& w) const {
    w.call<show>(title).reserve(seats).get();
    w.on_undo().call<show>(title).release(seats);
    if (!w.receive<^^confirm>(std::chrono::minutes(15)).get()) throw std::runtime_error("not confirmed");
    return w.run<printer>("print").print_tickets(seats).get();
  }
};
