#include "tools/node/kv/commands/pop_words.h"

namespace troupe::kv {

std::optional<pop_words> read_pop(call& c, size_t first, size_t timeout, std::string_view front,
                                  std::string_view back) {
  int64_t keys = 0;
  if (!c.read(first, keys, "ERR numkeys should be greater than 0", 1)) return std::nullopt;
  if (static_cast<uint64_t>(keys) >= c.size() - first - 1) {
    c.reply.error(syntax_error);
    return std::nullopt;
  }
  const size_t where = first + 1 + keys, option = where + 1;
  pop_words found{c.all().subspan(first + 1, keys), c.is(where, front)};
  if (!found.from_front && !c.is(where, back)) {
    c.reply.error(syntax_error);
    return std::nullopt;
  }
  if (c.size() > option) {
    if (c.size() == option + 1 || !c.is(option, "count")) {
      c.reply.error(syntax_error);
      return std::nullopt;
    }
    if (!c.read(option + 1, found.most, "ERR count should be greater than 0", 1))
      return std::nullopt;
    if (c.size() > option + 2) {
      c.reply.error(syntax_error);
      return std::nullopt;
    }
  }
  if (timeout != 0 && !c.is_timeout(timeout)) return std::nullopt;
  return found;
}

}  // namespace troupe::kv
