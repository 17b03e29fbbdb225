#include "testing/simulator/cluster/client.h"

#include "actors/runtime/compat/actor.h"

namespace troupe::sim {
namespace {

using client_ptr = caf::stateful_actor<client_state>*;

node_id any_node(client_state& state) {
  auto it = state.options.links.begin();
  std::advance(it, static_cast<ptrdiff_t>(state.options.chance->below(state.options.links.size())));
  return it->first;
}

void end_operation(client_ptr self, oracle::operation op, const outcome& o) {
  auto& state = compat::state_of(self);
  --state.open;
  state.options.truth->end(op, o);
  const bool hint = o.code == raft_errc::not_leader && state.options.links.contains(o.leader);
  if (hint && state.options.chance->chance(0.9))
    state.target = o.leader;
  else if (o.code != raft_errc::none)
    state.target = any_node(state);
}

template <class Message>
void send_operation(client_ptr self, oracle::operation op, Message m) {
  auto& o = compat::state_of(self).options;
  m.id = request_id(o.number << 48 | ++compat::state_of(self).requests);
  ++compat::state_of(self).open;
  const auto deadline =
      o.patience + o.chance->between(std::chrono::milliseconds(200), std::chrono::seconds(2));
  self->request(o.links.at(compat::state_of(self).target), deadline, std::move(m))
      .then([=](const outcome& answer) { end_operation(self, op, answer); },
            [=](const caf::error& e) {
              outcome answer;
              answer.code = code_of(e, raft_errc::outcome_unknown);
              // The link reports an error when the request or the reply got lost on the way.
              if (answer.code == raft_errc::not_leader) answer.code = raft_errc::outcome_unknown;
              end_operation(self, op, answer);
            });
}

void begin_one(client_ptr self) {
  auto& o = compat::state_of(self).options;
  if (o.chance->chance(0.6)) {
    const auto op = o.truth->begin_write(o.chance->chance(0.8) ? 1 : o.chance->between(2, 5));
    propose m;
    for (const auto command : o.truth->commands_of(op))
      m.commands.add(encode_command(command, o.chance->below(o.padding_max + 1)));
    send_operation(self, op, std::move(m));
    return;
  }
  read m;
  m.queries.add("list");
  m.mode = o.chance->one_of(o.reads);
  send_operation(self, o.truth->begin_read(m.mode), std::move(m));
}

void on_client_tick(client_ptr self) {
  auto& o = compat::state_of(self).options;
  if (*o.stopped) return;
  if (compat::state_of(self).open < o.most_open) begin_one(self);
  if (o.chance->chance(0.02)) compat::state_of(self).target = any_node(compat::state_of(self));
  self->delayed_send(self, o.chance->between(o.think_min, o.think_max), client_tick{});
}

}  // namespace

caf::behavior client(client_ptr self, client_options options) {
  compat::state_of(self).options = std::move(options);
  compat::state_of(self).target = any_node(compat::state_of(self));
  self->send(self, client_tick{});
  return {[=](const client_tick&) { on_client_tick(self); }};
}

}  // namespace troupe::sim
