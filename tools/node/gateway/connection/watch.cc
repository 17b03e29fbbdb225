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
  token_bytes_ = kv::stamp_bytes;
  return {};
}

std::string watch::ask_for_values() {
  by_value_ = true;
  token_bytes_ = kv::fingerprint_bytes;
  return kv::encode({.what = kv::op::fingerprints, .args = kv::arguments(asked_), .session = {}});
}

std::string watch::on_tokens(std::string_view reply) {
  if (!reply.starts_with('$')) {
    on_failure();
    return std::string(reply);
  }
  auto tokens = reply.substr(reply.find('\n') + 1);
  for (kv::arguments rest(asked_); !rest.done();) {
    std::string token(tokens.substr(0, token_bytes_));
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

std::string watch::guard(std::string_view query) const {
  return encoded(kv::op::guarded, {guards_, query});
}

// An older leader knows no guards, and answers with an error.
std::string_view watch::open(std::string_view answer) {
  if (answer.empty() || answer.starts_with("-E")) return answer;
  broken_ |= answer.starts_with('-');
  return answer.substr(1);
}

}  // namespace troupe::redis
