#include "tools/node/lua/matcher.h"

#include <absl/strings/ascii.h>

#include "tools/node/lua/values.h"

namespace troupe::lua {
namespace {

// Whether `%name` stands for the byte.
bool in_class(unsigned char name, unsigned char c) {
  const bool wanted = !absl::ascii_isupper(name);
  switch (absl::ascii_tolower(name)) {
    case 'a':
      return absl::ascii_isalpha(c) == wanted;
    case 'c':
      return absl::ascii_iscntrl(c) == wanted;
    case 'd':
      return absl::ascii_isdigit(c) == wanted;
    case 'l':
      return absl::ascii_islower(c) == wanted;
    case 'p':
      return absl::ascii_ispunct(c) == wanted;
    case 's':
      return absl::ascii_isspace(c) == wanted;
    case 'u':
      return absl::ascii_isupper(c) == wanted;
    case 'w':
      return absl::ascii_isalnum(c) == wanted;
    case 'x':
      return absl::ascii_isxdigit(c) == wanted;
    case 'z':
      return (c == 0) == wanted;
    default:
      return name == c;
  }
}

// `set` has its brackets.
bool in_set(std::string_view set, unsigned char c) {
  const bool wanted = set[1] != '^';
  const auto byte = [set](size_t i) { return static_cast<unsigned char>(set[i]); };
  for (size_t i = wanted ? 1 : 2; i + 1 < set.size();) {
    const bool is_class = set[i] == '%';
    const bool is_range = !is_class && set[i + 1] == '-' && i + 3 < set.size();
    const size_t last = is_class ? i + 1 : is_range ? i + 2 : i;
    if (is_class ? in_class(byte(last), c) : byte(i) <= c && c <= byte(last)) return wanted;
    i = last + 1;
  }
  return !wanted;
}

bool is_quantifier(char c) { return c == '?' || c == '*' || c == '+' || c == '-'; }

}  // namespace

bool matcher::take_anchor() {
  anchored_ = pattern_.starts_with('^');
  if (anchored_) pattern_.remove_prefix(1);
  return anchored_;
}

bool matcher::search(size_t from) {
  for (begin_ = from; begin_ <= text_.size(); ++begin_) {
    count_ = 0;
    if (match(begin_, pattern_)) return true;
    if (anchored_) break;
  }
  return false;
}

void matcher::push_capture(int index) const {
  if (index == 0 && count_ == 0) return push(lua_, matched());
  if (index >= count_) fail(lua_, "invalid capture index");
  const capture& c = captures_[index];
  if (c.kind == capture::open) fail(lua_, "unfinished capture");
  if (c.kind == capture::position) return lua_pushnumber(lua_, static_cast<double>(c.begin + 1));
  box_.spend(c.end - c.begin);
  push(lua_, text_.substr(c.begin, c.end - c.begin));
}

int matcher::push_captures() const {
  const int values = std::max(count_, 1);
  luaL_checkstack(lua_, values, "too many captures");
  for (int i = 0; i < values; ++i) push_capture(i);
  return values;
}

bool matcher::match(size_t at, std::string_view rest) {
  box_.check_depth();
  for (box_.spend(1); !rest.empty(); box_.spend(1)) {
    if (rest[0] == '(') return match_opening(at, rest.substr(1));
    if (rest[0] == ')') return match_closing(at, rest.substr(1));
    const char escaped = rest[0] == '%' && rest.size() > 1 ? rest[1] : ' ';
    bool passed = false;
    if (rest.size() == 1 && rest[0] == '$') {
      passed = at == text_.size();
      rest = {};
    } else if (escaped == 'b') {
      passed = pass_balanced(at, rest);
    } else if (escaped == 'f') {
      passed = pass_frontier(at, rest);
    } else if (absl::ascii_isdigit(escaped)) {
      passed = pass_reference(at, rest);
    } else {
      const auto item = take_item(rest);
      if (!rest.empty() && is_quantifier(rest[0])) return match_repeated(at, item, rest);
      passed = accepts(item, at++);
    }
    if (!passed) return false;
  }
  end_ = at;
  return true;
}

bool matcher::match_opening(size_t at, std::string_view rest) {
  if (count_ == std::ssize(captures_)) fail(lua_, "too many captures");
  const bool is_position = rest.starts_with(')');
  captures_[count_++] = {is_position ? capture::position : capture::open, at, at};
  if (match(at, rest.substr(is_position ? 1 : 0))) return true;
  --count_;
  return false;
}

bool matcher::match_closing(size_t at, std::string_view rest) {
  int innermost = count_ - 1;
  while (innermost >= 0 && captures_[innermost].kind != capture::open) --innermost;
  if (innermost < 0) fail(lua_, "invalid pattern capture");
  capture& c = captures_[innermost];
  c = {capture::closed, c.begin, at};
  if (match(at, rest)) return true;
  c.kind = capture::open;
  return false;
}

// `rest` begins with the quantifier.
bool matcher::match_repeated(size_t at, std::string_view item, std::string_view rest) {
  const char quantifier = rest[0];
  rest.remove_prefix(1);
  if (quantifier == '-') {
    while (!match(at, rest))
      if (!accepts(item, at++)) return false;
    return true;
  }
  const size_t least = quantifier == '+' ? 1 : 0;
  const size_t most = quantifier == '?' ? 1 : text_.size();
  size_t run = 0;
  while (run < most && accepts(item, at + run)) ++run;
  for (size_t longer = run + 1; longer > least; --longer)
    if (match(at + longer - 1, rest)) return true;
  return false;
}

bool matcher::pass_balanced(size_t& at, std::string_view& rest) {
  if (rest.size() < 4) fail(lua_, "unbalanced pattern");
  const char opener = rest[2];
  const char closer = rest[3];
  rest.remove_prefix(4);
  if (at == text_.size() || text_[at++] != opener) return false;
  size_t depth = 1;
  for (; depth > 0 && at < text_.size(); ++at) {
    box_.spend(1);
    if (text_[at] == closer)
      --depth;
    else if (text_[at] == opener)
      ++depth;
  }
  return depth == 0;
}

bool matcher::pass_frontier(size_t at, std::string_view& rest) {
  rest.remove_prefix(2);
  if (!rest.starts_with('[')) fail(lua_, "missing '[' after '%%f' in pattern");
  const auto set = take_item(rest);
  return !in_set(set, at == 0 ? '\0' : text_[at - 1]) &&
         in_set(set, at == text_.size() ? '\0' : text_[at]);
}

bool matcher::pass_reference(size_t& at, std::string_view& rest) {
  const int index = rest[1] - '1';
  rest.remove_prefix(2);
  if (index < 0 || index >= count_ || captures_[index].kind == capture::open)
    fail(lua_, "invalid capture index");
  const capture& c = captures_[index];
  const auto earlier = text_.substr(c.begin, c.end - c.begin);
  box_.spend(earlier.size());
  if (c.kind == capture::position || !text_.substr(at).starts_with(earlier)) return false;
  at += earlier.size();
  return true;
}

std::string_view matcher::take_item(std::string_view& rest) {
  size_t size = 1;
  if (rest[0] == '%') {
    if (++size > rest.size()) fail(lua_, "malformed pattern (ends with '%%')");
  } else if (rest[0] == '[') {
    // A bracket in the first place is a member.
    const size_t first = rest.starts_with("[^") ? 2 : 1;
    size_t i = first;
    while (i < rest.size() && (i == first || rest[i] != ']')) i += rest[i] == '%' ? 2 : 1;
    if (i >= rest.size()) fail(lua_, "malformed pattern (missing ']')");
    size = i + 1;
    box_.spend(size);
  }
  const auto item = rest.substr(0, size);
  rest.remove_prefix(size);
  return item;
}

bool matcher::accepts(std::string_view item, size_t at) {
  box_.spend(item.size());
  if (at >= text_.size()) return false;
  if (item[0] == '%') return in_class(item[1], text_[at]);
  if (item[0] == '[') return in_set(item, text_[at]);
  return item[0] == '.' || item[0] == text_[at];
}

}  // namespace troupe::lua
