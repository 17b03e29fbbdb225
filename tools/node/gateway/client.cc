#include "tools/node/gateway/client.h"

#include <utility>

#include "tools/node/gateway/requests.h"

namespace troupe::tools {

client::client(client_socket socket, redis::client who, options o)
    : options_(std::move(o)),
      socket_(std::move(socket)),
      connection_(
          std::move(who), {}, *options_.answers, [this] { touch(); }, options_.users) {}

void client::touch() {
  if (!gone_ && !std::exchange(touched_, true)) options_.touch(*this);
}

absl::Status client::on_data(caf::io::new_data_msg& m) {
  auto received =
      socket_.receive(m, [this](std::string_view bytes) { connection_.on_bytes(bytes); });
  touch();
  return finished_ ? absl::OkStatus() : received;
}

void client::disconnect() {
  socket_.drop();
  on_lost();
}

void client::on_written(const caf::io::data_transferred_msg& m) {
  socket_.on_written(m);
  touch();
}

void client::on_later() {
  socket_.on_later();
  touch();
}

std::optional<caf::io::connection_handle> client::on_input_end() {
  connection_.close();
  const bool all_said = connection_.finished() && !connection_.has_output() && socket_.idle();
  touch();
  return all_said || gone_ ? std::nullopt : socket_.keep_open();
}

void client::on_lost() {
  lost_ = true;
  socket_.on_lost();
  connection_.close();
  touch();
}

void client::on_drain() {
  connection_.close();
  touch();
}

void client::on_results(redis::ticket id, frames_view replies) {
  connection_.on_results(id, replies);
  touch();
}

void client::reply(redis::ticket id, std::string_view bytes) {
  frames one;
  one.add(bytes);
  on_results(id, one);
}

void client::on_failure(redis::ticket id, redis::failure why, std::string_view detail) {
  ++options_.seen->failures[static_cast<size_t>(why)];
  connection_.on_failure(id, why, detail);
  touch();
}

void client::on_passed_over(redis::ticket id) {
  connection_.on_passed_over(id);
  touch();
}

void client::on_invited() {
  connection_.try_again();
  touch();
}

void client::on_timeout(std::string_view reply) {
  connection_.end_wait(reply);
  touch();
}

void client::on_tick() {
  if (connection_.on_tick()) touch();
}

void client::note_wait() {
  const auto* const what = connection_.awaited();
  if (what != nullptr && wait_ == 0)
    wait_ = options_.those_who_wait->enter(*this, what->longest());
  else if (what == nullptr && wait_ != 0)
    options_.those_who_wait->leave(std::exchange(wait_, 0));
}

void client::ask(requests& of_round) {
  touched_ = false;
  if (gone_) return;
  note_wait();
  if (socket_.idle() || lost_) replies_ = connection_.take_output();
  for (auto& a : connection_.take_actions()) of_round.add(shared_from_this(), std::move(a));
  note_wait();  // revoked rights may just have ended it
}

void client::answer() {
  if (gone_) return;
  if (lost_) {
    replies_.clear();
    connection_.on_sent();
    if (connection_.has_unread()) touch();
    return;
  }
  if (!replies_.empty()) socket_.send(std::exchange(replies_, {}));
  if (socket_.idle()) {
    connection_.on_sent();
    if (connection_.has_unread() || connection_.has_output()) touch();
  }
  if (!finished_ && connection_.finished() && !connection_.has_output() && socket_.idle()) {
    finished_ = true;
    socket_.finish();
  }
  // After the end it is read on, to see that the client hangs up.
  socket_.read(finished_ || connection_.wants_input() ||
               (!socket_.idle() && connection_.reads_ahead()));
}

bool client::overstays(instant now, duration patience) {
  if (connection_.is_cut()) return true;
  if (finished_ && socket_.only_sends()) return true;  // nobody tells when the client hangs up
  if (std::exchange(progress_, socket_.progress()) != socket_.progress()) still_since_ = now;
  if (!socket_.idle() && now - still_since_ >= patience) {
    connection_.end_deadlock();
    touch();
  }
  const bool holds_up = !socket_.idle() && options_.answers->crowded();
  return now - still_since_ >= patience && (holds_up || finished_ || socket_.shakes_hands());
}

void client::drop() {
  if (wait_ != 0) options_.those_who_wait->leave(std::exchange(wait_, 0));
  gone_ = true;
  socket_.drop();
}

}  // namespace troupe::tools
