#include "tools/node/gateway/connection/action.h"

namespace troupe::redis {
namespace {

struct wording {
  std::string_view word;
  std::string_view usual;
};

// In the order of `failure`.
constexpr wording wordings[failures] = {
    {"ERR", "the node does not understand this command; nothing happened"},
    {"BUSY",
     "too many pending requests, or the state is not loaded yet; nothing happened, try again"},
    {"NOLEADER", "no leader can be reached; nothing happened, try again"},
    {"UNKNOWN", "the leader was lost before it replied; it may or may not take effect"},
    {"READONLY", "the disk is full or failing; nothing happened"},
};

}  // namespace

std::string encoded(kv::op what, std::initializer_list<std::string_view> args) {
  std::string command;
  kv::encode(what, 0, args, command);
  return command;
}

std::string_view first_word(failure why) { return wordings[static_cast<size_t>(why)].word; }

std::string error_of(failure why, std::string_view detail) {
  const auto [word, usual] = wordings[static_cast<size_t>(why)];
  return std::string(word) + ' ' + std::string(detail.empty() ? usual : detail.substr(0, 200));
}

}  // namespace troupe::redis
