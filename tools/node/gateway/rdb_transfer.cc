#include "tools/node/gateway/rdb_transfer.h"

#include <string>
#include <utility>

#include "tools/node/resp/writer.h"

namespace troupe::tools {

void rdb_transfer::begin(std::shared_ptr<client> who, redis::ticket id) {
  if (!export_) return who->reply(id, "-ERR this node cannot export its state\r\n");
  if (who_) return who->reply(id, "-BUSY another export is in progress\r\n");
  who_ = std::move(who);
  id_ = id;
  written_ = export_();
  if (!written_.valid()) end("-ERR the node exits\r\n");
}

void rdb_transfer::on_tick() {
  constexpr int most_idle_ticks = 30;
  if (file_.is_open() && ++idle_ticks_ > most_idle_ticks) who_->connection().cut();
  if (!who_ || !written_.valid()) return go_on();
  // Empty lines keep the client from giving up.
  if (written_.wait_for(duration()) != std::future_status::ready)
    return who_->connection().push("\n");
  auto file = written_.get();
  if (!file.ok()) return end(resp::error_reply("ERR " + std::string(file.status().message())));
  file_ = *std::move(file);
  const std::streamoff size = file_.seekg(0, std::ios::end).tellg();
  file_.seekg(0);
  who_->connection().push("$" + std::to_string(size) + "\r\n");
}

void rdb_transfer::go_on() {
  if (!file_.is_open()) return;
  if (who_->connected() && !who_->idle()) return;
  idle_ticks_ = 0;
  std::string piece(256 << 10, '\0');
  piece.resize(file_.read(piece.data(), std::ssize(piece)).gcount());
  if (piece.empty() || !who_->connected()) return end("\n");
  who_->connection().push(piece);
}

void rdb_transfer::end(std::string_view reply) {
  who_->reply(id_, reply);
  std::exchange(who_, nullptr)->on_drain();
  file_.close();
}

}  // namespace troupe::tools
