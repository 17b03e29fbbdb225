// Matches the patterns of Lua 5.1 within the sandbox's limits. LuaJIT's matcher cannot be
// interrupted, and a short pattern can backtrack for years.
#pragma once

#include <array>
#include <cstddef>
#include <string_view>

#include "tools/node/lua/sandbox.h"

namespace troupe::lua {

// A malformed pattern raises a Lua error when the match reaches its flaw.
class matcher {
 public:
  matcher(lua_State* lua, std::string_view text, std::string_view pattern)
      : lua_(lua), box_(sandbox::of(lua)), text_(text), pattern_(pattern) {}

  // Takes a leading `^` as an anchor: then `search` tries only one position. Says if there is one.
  bool take_anchor();
  // Finds the first match that begins at `from` or later.
  bool search(size_t from);

  // The rest is about the last match.
  size_t begin() const { return begin_; }
  size_t end() const { return end_; }
  std::string_view matched() const { return text_.substr(begin_, end_ - begin_); }
  bool has_captures() const { return count_ > 0; }
  // Without captures, the whole match stands in for the first.
  void push_capture(int index) const;
  int push_captures() const;

 private:
  struct capture {
    enum { open, closed, position } kind = open;
    size_t begin = 0;
    size_t end = 0;
  };

  // These match `rest`, a tail of the pattern, at a position of the text. They set `end_`.
  bool match(size_t at, std::string_view rest);
  bool match_opening(size_t at, std::string_view rest);
  bool match_closing(size_t at, std::string_view rest);
  bool match_repeated(size_t at, std::string_view item, std::string_view rest);

  // These take one item off `rest`, and advance `at` if it matches.
  bool pass_balanced(size_t& at, std::string_view& rest);
  bool pass_frontier(size_t at, std::string_view& rest);
  bool pass_reference(size_t& at, std::string_view& rest);

  // An item stands for one byte: `a`, `.`, `%d` or `[...]`.
  std::string_view take_item(std::string_view& rest);
  bool accepts(std::string_view item, size_t at);

  lua_State* lua_;
  sandbox& box_;
  std::string_view text_;
  std::string_view pattern_;
  bool anchored_ = false;
  size_t begin_ = 0;
  size_t end_ = 0;
  int count_ = 0;
  std::array<capture, 32> captures_;
};

}  // namespace troupe::lua
