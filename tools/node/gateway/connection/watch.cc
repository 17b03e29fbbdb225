#include "tools/node/gateway/connection/watch.h"

#include "tools/node/gateway/connection/action.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/writer.h"

namespace troupe::redis {

std::string_view watch::add(std::string_view entry) {
  kv::entry parsed;
  auto refusal = kv::parse(entry, parsed);
  if (keys_ + parsed.count > max_keys || guards_.size() + entry.size() > max_bytes)
    refusal = "ERR a client watches at most 32768 keys, of 4 MiB together";
  if (!refusal.empty()) {
    on_failure();
    return refusal;
  }
  keys_ += parsed.count;
  asked_ = parsed.args.bytes();
  db_ = parsed.db;
  return {};
}

std::string watch::on_tokens(std::string_view reply) {
  if (!reply.starts_with('$')) {
    on_failure();
    return std::string(reply);
  }
  auto tokens = reply.substr(reply.find('\n') + 1);
  for (kv::arguments rest(asked_); !rest.done();) {
    std::string token(tokens.substr(0, kv::stamp_bytes));
    tokens.remove_prefix(token.size());
    if (db_ != 0) token += static_cast<char>(db_);
    const std::string_view pair[] = {rest.take(), token};
    kv::append_arguments(pair, guards_);
  }
  asked_.clear();
  return std::string(resp::ok_reply);
}

std::string watch::guards() const {
  if (!broken_) return guards_;
  const std::string_view without_fingerprint[] = {"", ""};
  std::string never;
  kv::append_arguments(without_fingerprint, never);
  return never;
}

required_rights watch::needs() const {
  required_rights all;
  for (kv::arguments rest(guards_); !rest.done(); rest.take())
    all.add_key(rest.take(), key_use::presence);
  return all;
}

}  // namespace troupe::redis
