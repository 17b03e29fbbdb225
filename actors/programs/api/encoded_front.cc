#include "actors/programs/api/encoded_front.h"

#include "actors/programs/sessions/idempotent_message.h"
#include "actors/programs/typed_front.h"
#include "actors/runtime/compat/proxy.h"
#include "caf/event_based_actor.hpp"

namespace troupe {
namespace {

// The sender of one request. A front keeps each sender's order, so with one sender for all, reads
// and writes would wait for each other.
class result_receiver final : public compat::proxy {
 public:
  result_receiver(caf::actor_config& config, encoded_front::callback then)
      : proxy(config), then_(std::move(then)) {}

 private:
  // An error comes from a front that has exited.
  void forward(caf::strong_actor_ptr /*sender*/, caf::message_id /*id*/, caf::message m,
               compat::context* /*where*/) override {
    if (m.match_elements<caf::error>())
      return then_(code_of(m.get_as<caf::error>(0), raft_errc::outcome_unknown), "");
    // The front may run in the thread of the sockets, which must not spend long on one result.
    constexpr size_t max_quick_bytes = 8 << 10;
    const raft_errc code{m.get_as<uint8_t>(0)};
    if (m.get_as<std::string>(1).size() <= max_quick_bytes)
      return then_(code, m.get_as<std::string>(1));
    home_system().spawn([code, m, then = then_] { then(code, m.get_as<std::string>(1)); });
  }

  const encoded_front::callback then_;
};

}  // namespace

encoded_front::encoded_front(const actor_description& program, front::options o) {
  auto& system = o.partner.home_system();
  o = with_program(program, std::move(o));
  o.takes_any_result = true;
  o.kinds.clear();
  for (const auto& m : program.public_messages) {
    o.kinds.push_back({.is_read = program.types.is_read.at(m.id), .type = m.id});
    if (m.awaits != 0) o.kinds.push_back({.is_read = true, .type = m.awaits});
  }
  front_ = caf::actor_cast<caf::strong_actor_ptr>(
      front::start(system, with_encoded_requests(std::move(o))));
}

std::shared_ptr<void> encoded_front::watch(size_t group, watched_read read,
                                           watched_reads::callback then) const {
  return add_waiter(caf::actor_cast<caf::actor>(front_), group, std::move(read), std::move(then));
}

void encoded_front::ask(size_t group, std::string entry, const std::string& key,
                        callback then) const {
  auto m = caf::make_message(uint64_t{group}, std::move(entry));
  if (!key.empty()) m = idempotent_message(std::move(m), key);
  compat::enqueue(
      front_, compat::make_proxy<result_receiver>(front_->get()->home_system(), std::move(then)),
      caf::make_message_id(1), std::move(m), nullptr);
}

}  // namespace troupe
