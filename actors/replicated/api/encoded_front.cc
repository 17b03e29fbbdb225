#include "actors/replicated/api/encoded_front.h"

#include "actors/replicated/sessions/idempotent_message.h"
#include "actors/replicated/typed_front.h"
#include "actors/runtime/compat/proxy.h"
#include "caf/event_based_actor.hpp"

namespace troupe {
namespace {

request_kind encoded_kind(type_hash type, bool is_read) {
  const auto encode = [](const compat::content& m, std::string& /*scratch*/, frames& out) {
    out.add(m.get_as<std::string>(1));
    return std::optional<uint64_t>(0);
  };
  const auto respond = [](const request_result& r) {
    const bool is_untaken = r.code == raft_errc::outcome_unknown && r.has_no_effect;
    return caf::make_message(static_cast<uint8_t>(is_untaken ? raft_errc::not_leader : r.code),
                             std::string(r.results.empty() ? "" : *r.results.begin()));
  };
  return {.is_read = is_read, .encode = encode, .respond = respond, .type = type};
}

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
  o.has_notices = false;  // no sender is left to get one
  o.is_quick = true;
  o.takes_any_result = true;
  o.kinds.clear();
  o.is_of_kind = [](const compat::content& m, const request_kind& kind) {
    return m.match_elements<uint64_t, std::string>() &&
           type_of_entry(m.get_as<std::string>(1)) == kind.type;
  };
  o.group_of = [](const compat::content& m, size_t /*groups*/) -> size_t {
    return m.get_as<uint64_t>(0);
  };
  for (const auto& m : program.public_messages)
    o.kinds.push_back(encoded_kind(m.id, program.types.is_read.at(m.id)));
  front_ = caf::actor_cast<caf::strong_actor_ptr>(front::start(system, std::move(o)));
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
