#include "tools/gateway/connection/action.h"

namespace troupe::redis {
namespace {

struct wording {
  std::string_view word;
  std::string_view usual;
};

wording wording_of(failure why) {
  switch (why) {
    case failure::malformed:
      return {"ERR", "the node does not understand this command; nothing happened"};
    case failure::busy:
      return {
          "BUSY",
          "too many pending requests, or the state is not loaded yet; nothing happened, try again"};
    case failure::no_leader:
      return {"NOLEADER", "no leader can be reached; nothing happened, try again"};
    case failure::unknown:
      return {"UNKNOWN", "the leader was lost before it replied; it may or may not take effect"};
    case failure::read_only:
      return {"READONLY", "the disk is full or failing; nothing happened"};
  }
  return {"ERR", "unknown failure"};
}

}  // namespace

std::string_view first_word(failure why) { return wording_of(why).word; }

std::string error_of(failure why, std::string_view detail) {
  const auto [word, usual] = wording_of(why);
  return std::string(word) + ' ' + std::string(detail.empty() ? usual : detail.substr(0, 200));
}

}  // namespace troupe::redis
