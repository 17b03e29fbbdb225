#include "tools/node/gateway/connection/transaction.h"

#include <algorithm>
#include <utility>

#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/reply_form.h"
#include "tools/node/resp/writer.h"

namespace troupe::redis {
namespace {

// What a command costs beyond its bytes.
constexpr size_t overhead = sizeof(std::optional<std::string>) + sizeof(uint32_t);

}  // namespace

std::string transaction::begin() {
  if (open_) return resp::error_reply("ERR MULTI calls can not be nested");
  *this = {};
  open_ = true;
  return std::string(resp::ok_reply);
}

std::string transaction::discard() {
  if (!open_) return resp::error_reply("ERR DISCARD without MULTI");
  *this = {};
  return std::string(resp::ok_reply);
}

std::string transaction::spoil(std::string_view error) {
  spoilt_ = true;
  commands_ = {};
  answers_ = {};
  return std::string(error);
}

std::string transaction::add(const request& r) {
  const bool local = r.kind == request_kind::local;
  if (r.refused) return spoil(r.bytes);
  if (r.kind == request_kind::admin) return spoil(resp::error_reply(not_in_transaction));
  bytes_ += r.bytes.size() + overhead;
  if (bytes_ > max_bytes)
    return spoil(resp::error_reply("ERR transaction is longer than " + std::to_string(max_bytes) +
                                   " bytes"));
  if (!spoilt_) {
    answers_.push_back(local ? std::optional(r.bytes) : std::nullopt);
    if (!local) commands_.add(r.bytes);
    needs_.add(r.needs);
    has_scripts_ |= r.is_script;
    returns_values_ |= r.answer != 0;
    if (r.kind == request_kind::write) frees_ = r.frees && frees_.value_or(true);
  }
  return "+QUEUED\r\n";
}

std::optional<transaction::proposal> transaction::take(std::string_view guards,
                                                       std::string_view session,
                                                       std::string& refusal) {
  auto taken = std::exchange(*this, {});
  if (!taken.open_ || taken.spoilt_) {
    refusal = resp::error_reply(taken.open_
                                    ? "EXECABORT Transaction discarded because of previous errors."
                                    : "ERR EXEC without MULTI");
    return std::nullopt;
  }
  proposal p{.answers = std::move(taken.answers_),
             .frees = taken.frees_.value_or(false),
             .has_scripts = taken.has_scripts_};
  // In a session, the answer may be that to an earlier command.
  if (!session.empty()) p.answer = old_value;
  if (taken.returns_values_) p.answer = kv::max_answers_in_log;
  if (taken.commands_.empty() && guards.empty() && session.empty()) return p;
  std::vector<std::string_view> args{guards};
  args.insert(args.end(), taken.commands_.begin(), taken.commands_.end());
  kv::encode(kv::op::transact, 0, args, p.command);
  p.command.insert(0, session);
  return p;
}

// A refusal stays as it is, and so does what a session has kept of another command.
std::string transaction::proposal::reply(std::string_view result) const {
  const auto asked = static_cast<size_t>(std::count(answers.begin(), answers.end(), std::nullopt));
  if (asked == answers.size()) return std::string(result);
  const auto results = resp::replies_in(result);
  const bool fits = asked == 0 ? result == resp::empty_array_reply : results.size() == asked;
  if (!fits) return std::string(result);
  frames all;
  auto next = results.begin();
  for (const auto& known : answers) all.add(known ? std::string_view(*known) : *next++);
  std::string reply;
  resp::append_replies(reply, all);
  return reply;
}

}  // namespace troupe::redis
