#include "tools/resp/watch.h"

#include "tools/kv/command.h"
#include "tools/kv/reply.h"

namespace troupe::resp {

std::string watch::on_fingerprints(std::string_view reply) {
  const std::string keys = std::move(asked_);
  asked_.clear();
  if (!reply.starts_with('$')) return on_failure(), std::string(reply);
  auto fingerprints = reply.substr(reply.find('\n') + 1);
  std::string added;
  for (kv::arguments rest(std::string_view(keys).substr(2)); !rest.done();) {
    const std::string_view pair[] = {rest.take(), fingerprints.substr(0, kv::fingerprint_bytes)};
    kv::append_arguments(pair, added);
    fingerprints.remove_prefix(std::min(fingerprints.size(), kv::fingerprint_bytes));
  }
  if (guards_.size() + added.size() > max_bytes) {
    on_failure();
    std::string refusal;
    kv::append_error(refusal, "ERR the keys that are watched have more than 65536 bytes together");
    return refusal;
  }
  guards_ += added;
  return std::string(kv::ok_reply);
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
  const std::string_view args[] = {guards_, query};
  std::string out;
  kv::encode(kv::op::guarded, 0, args, out);
  return out;
}

// An older leader knows no guards, and answers with an error.
std::string_view watch::open(std::string_view answer) {
  if (answer.empty() || answer.starts_with("-E")) return answer;
  broken_ |= answer.starts_with('-');
  return answer.substr(1);
}

}  // namespace troupe::resp
