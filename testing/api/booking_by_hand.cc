// The guide's booking.h in the style of release 0.7.0, with its main: the twin of
// tools/examples/booking.
#include <troupe/actors/workflow.h>

struct reserve {
  uint32_t seats = 0;
};
struct release {
  uint32_t seats = 0;
};
struct show {
  using messages = troupe::types<reserve, release>;
  uint32_t free_seats = 100;

  void on(const release& m) { free_seats += m.seats; }
  void on(const reserve& m) {
    if (m.seats > free_seats) throw std::runtime_error("sold out");
    free_seats -= m.seats;
  }
};

struct confirm {};
struct print_tickets {
  using result = std::string;
  uint32_t seats = 0;
};
struct booking {
  using messages = troupe::types<confirm>;
  using tasks = troupe::types<print_tickets>;
  using public_messages =
      troupe::types<booking, confirm, troupe::workflow_result, troupe::cancel_workflow,
                    troupe::retry_workflow, troupe::erase_workflow, troupe::list_runs>;
  std::string title;
  uint32_t seats = 0;

  std::string run(troupe::flow<booking>& w) const {
    w.call<show>("reserve", title, reserve{seats}).get();
    w.on_undo().call<show>("release", title, release{seats});
    if (!w.receive<confirm>("confirm", std::chrono::minutes(15)).get())
      throw std::runtime_error("not confirmed");
    return w.run("print", print_tickets{seats}).get();
  }
};

auto inspect(auto& f, reserve& m) { return TROUPE_FIELDS(f, m.seats); }
auto inspect(auto& f, release& m) { return TROUPE_FIELDS(f, m.seats); }
auto inspect(auto& f, show& s) { return TROUPE_FIELDS(f, s.free_seats); }
auto inspect(auto& f, print_tickets& t) { return TROUPE_FIELDS(f, t.seats); }
auto inspect(auto& f, booking& b) { return TROUPE_FIELDS(f, b.title, b.seats); }
TROUPE_MESSAGE_TYPES(200, reserve, release, confirm, booking);

void caf_main(caf::actor_system& system, const troupe::host_config& /*config*/) {
  const auto [host, shows, bookings] =
      troupe::value_or_exit(troupe::spawn_entities<show, troupe::workflow<booking>>(system));
  const auto served = troupe::serve_tasks<print_tickets>(
      host, [](const print_tickets& t) { return std::to_string(t.seats) + " tickets"; });
  if (!served.ok()) troupe::exit_with_error(served);
  troupe::run_until_stopped(host);
}
CAF_MAIN()
