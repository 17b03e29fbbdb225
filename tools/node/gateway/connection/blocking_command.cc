#include "tools/node/gateway/connection/blocking_command.h"

#include "tools/node/kv/format/entry.h"

namespace troupe::redis {

void blocking_command::on_invited() {
  if (on())
    command_.was_invited |= std::exchange(command_.is_asked, true);
  else if (leaves_ == leaving::when_invited)
    leaves_ = leaving::now;
}

bool blocking_command::on_reply(std::string_view reply, log_index at) {
  if (reply != resp::nil_reply && !reply.starts_with(resp::nil_array_reply)) {
    command_ = {};
    return true;
  }
  if (!std::exchange(command_.waits, true)) command_.since = at;
  command_.is_asked = std::exchange(command_.was_invited, false) && !command_.is_over;
  return false;
}

void blocking_command::offer(kv::stream_reply reply) {
  if (on() && !has_offer()) command_.offered = std::move(reply);
}

std::string blocking_command::take_offer() {
  auto reply = std::move(command_.offered.bytes);
  abandon();
  return reply;
}

bool blocking_command::end(std::string_view reply) {
  if (!on()) return false;
  command_.is_over = true;
  command_.last_reply = reply;
  if (is_asked()) return false;
  abandon();
  return true;
}

std::optional<std::string_view> blocking_command::overdue_reply() const {
  if (on() && (command_.is_over || !may_wait_)) return command_.last_reply;
  return std::nullopt;
}

void blocking_command::abandon() {
  if (std::exchange(command_, {}).is_on) leaves_ = leaving::now;
}

std::optional<action> blocking_command::take_leave(uint64_t client) {
  if (leaves_ != leaving::now) return std::nullopt;
  leaves_ = leaving::no;
  action leave{.id = leave_ticket, .frees = true};
  leave.commands.add(encoded(kv::op::leave, {kv::encode_number(static_cast<int64_t>(client))}));
  return leave;
}

}  // namespace troupe::redis
