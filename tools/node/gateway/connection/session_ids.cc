#include "tools/node/gateway/connection/session_ids.h"

#include <optional>

#include "tools/node/gateway/connection/pipeline.h"
#include "tools/node/kv/format/entry.h"
#include "tools/node/resp/reply_form.h"

namespace troupe::redis {
namespace {

// Unlike kv::parse, this accepts what the machine will refuse, so that no id escapes.
struct layers {
  explicit layers(std::string_view command) : head(command) {
    if (what() == kv::op::in_session) {
      kv::arguments prefix(head.substr(2));
      id = prefix.take();
      sequence = static_cast<uint64_t>(prefix.take_number());
      head = prefix.bytes();
    }
    if (what() != kv::op::transact && what() != kv::op::pipeline) return;
    parts = kv::arguments(head.substr(2));
    parts.take();  // the guards, or the bound on replies
    head.remove_suffix(parts.bytes().size());
  }
  kv::op what() const { return static_cast<kv::op>(head[0]); }

  std::optional<std::string_view> id;
  uint64_t sequence = 0;
  std::string_view head;  // the command without its session and its parts
  kv::arguments parts;
};

std::vector<std::string_view> replies_of_parts(kv::op whole, std::string_view reply) {
  if (whole == kv::op::transact) return resp::replies_in(reply);
  const auto replies = replies_of_pipeline(reply).value_or(frames_view());
  return {replies.begin(), replies.end()};
}

}  // namespace

void find_session_ids(std::string_view command, session_ids& found) {
  layers c(command);
  if (c.id) found.used.push_back(*c.id);
  found.opens |= c.what() == kv::op::open_session;
  while (!c.parts.done()) find_session_ids(c.parts.take(), found);
}

std::string replace_session_ids(std::string_view command,
                                absl::FunctionRef<std::string(std::string_view)> replace) {
  layers c(command);
  std::string out;
  if (c.id) kv::put_in_session(replace(*c.id), c.sequence, out);
  out += c.head;
  while (!c.parts.done()) {
    const auto part = replace_session_ids(c.parts.take(), replace);
    const std::string_view one[] = {part};
    kv::append_arguments(one, out);
  }
  return out;
}

void find_new_session_ids(std::string_view command, std::string_view reply,
                          std::vector<std::string_view>& found) {
  layers c(command);
  if (c.what() == kv::op::open_session && reply.starts_with('$')) {
    const auto text = reply.substr(reply.find('\n') + 1);
    found.push_back(text.substr(0, text.find('\r')));
  }
  if (c.parts.done()) return;
  for (const auto part_reply : replies_of_parts(c.what(), reply))
    if (!c.parts.done()) find_new_session_ids(c.parts.take(), part_reply, found);
}

}  // namespace troupe::redis
