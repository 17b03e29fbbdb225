#include "tools/node/lua/dialect.h"

#include <algorithm>
#include <vector>

#include <absl/strings/ascii.h>

namespace troupe::lua {
namespace {

// The size of the start of `text` that ends with `closer`; all of it if there is none.
size_t size_through(std::string_view text, std::string_view closer, size_t from) {
  const size_t at = text.find(closer, from);
  return at == std::string_view::npos ? text.size() : at + closer.size();
}

// Of `[[…]]` or `[==[…]==]` at the start of `text`; 0 if there is none.
size_t long_string_size(std::string_view text) {
  if (!text.starts_with('[')) return 0;
  const size_t second = text.find_first_not_of('=', 1);
  if (second == std::string_view::npos || text[second] != '[') return 0;
  return size_through(text, ']' + std::string(second - 1, '=') + ']', second + 1);
}

size_t quoted_string_size(std::string_view text) {
  size_t at = 1;
  while (at < text.size() && text[at] != text[0]) at += text[at] == '\\' ? 2 : 1;
  return std::min(at + 1, text.size());
}

bool is_in_word(char c) { return absl::ascii_isalnum(c) || c == '_' || (c & 0x80) != 0; }

// Of the token or comment at the start of `text`. A number may be split, which does no harm.
size_t token_size(std::string_view text) {
  if (text.starts_with("--")) {
    const size_t size = long_string_size(text.substr(2));
    return size > 0 ? 2 + size : std::min(text.find_first_of("\r\n"), text.size());
  }
  if (text[0] == '"' || text[0] == '\'') return quoted_string_size(text);
  if (is_in_word(text[0])) return std::ranges::find_if_not(text, is_in_word) - text.begin();
  for (const std::string_view symbol : {"...", "==", "~=", "<=", ">="})
    if (text.starts_with(symbol)) return symbol.size();
  return std::max<size_t>(long_string_size(text), 1);
}

// `rest` follows a backslash, and is not empty.
bool is_known_escape(std::string_view rest) {
  if (rest[0] == 'x')
    return rest.size() > 2 && absl::ascii_isxdigit(rest[1]) && absl::ascii_isxdigit(rest[2]);
  return rest.starts_with("u{") || absl::ascii_isdigit(rest[0]) ||
         std::string_view("abfnrtvz\\\"'\r\n").find(rest[0]) != std::string_view::npos;
}

class rewriter {
 public:
  explicit rewriter(std::string_view source) : source_(source), edits_(source.size()) {
    for (size_t at = 0; at < source.size();) {
      const auto token = source.substr(at, token_size(source.substr(at)));
      if (!absl::ascii_isspace(token[0]) && !token.starts_with("--")) on_token(token, at);
      at += token.size();
    }
    on_token(";", source.size());
  }

  std::string text() const {
    std::string out;
    for (size_t at = 0; at < source_.size(); ++at) {
      if (edits_[at] == edit::none) out += source_[at];
      if (edits_[at] == edit::open_call) out.append("(").append(list_function).append("(");
      if (edits_[at] == edit::close_call) out += "))";
    }
    return out;
  }

 private:
  enum class edit : char { none, drop, open_call, close_call };
  // Each takes a register as an argument.
  static constexpr int max_items = 50;

  struct bracket {
    size_t begin = 0;
    bool is_list = false;  // a table constructor without keys
    int commas = 0;
    size_t end = 0;
    size_t trailing_comma = 0;  // 0: there is none
  };

  void on_token(std::string_view token, size_t at) {
    // These would continue the call, while they begin another statement after a constructor.
    if (closed_.is_list && std::string_view("([{.:\"'").find(token[0]) == std::string_view::npos)
      make_call(closed_);
    closed_ = {};
    if (token[0] == '"' || token[0] == '\'') {
      drop_unknown_escapes(token, at);
    } else if (token == "{" || token == "(" || token == "[") {
      open_.push_back({.begin = at, .is_list = token == "{"});
    } else if (!open_.empty()) {
      on_token_in_bracket(token, at);
    }
    if (token == ",") last_comma_ = at;
    may_end_in_many_ = token == "..." || token == ")" || (token == "," && may_end_in_many_);
    after_comma_ = token == ",";
  }

  void on_token_in_bracket(std::string_view token, size_t at) {
    bracket& inner = open_.back();
    if (token == ",") ++inner.commas;
    if (token == "=" || token == ";" || token == "function") inner.is_list = false;
    if (token != "}" && token != ")" && token != "]") return;
    const int items = inner.commas + (after_comma_ ? 0 : 1);
    inner.is_list &= token == "}" && (items > 1 || may_end_in_many_) && items <= max_items;
    inner.end = at;
    inner.trailing_comma = after_comma_ ? last_comma_ : 0;
    closed_ = inner;
    open_.pop_back();
  }

  void make_call(const bracket& list) {
    edits_[list.begin] = edit::open_call;
    edits_[list.end] = edit::close_call;
    if (list.trailing_comma != 0) edits_[list.trailing_comma] = edit::drop;
  }

  void drop_unknown_escapes(std::string_view string, size_t begin) {
    for (size_t at = string.find('\\'); at < string.size() - 1; at = string.find('\\', at + 2))
      if (!is_known_escape(string.substr(at + 1))) edits_[begin + at] = edit::drop;
  }

  std::string_view source_;
  std::vector<edit> edits_;  // for each byte
  std::vector<bracket> open_;
  bracket closed_;  // by the last token
  size_t last_comma_ = 0;
  bool after_comma_ = false;
  bool may_end_in_many_ = false;  // the last item is `...` or may be a call
};

}  // namespace

std::string for_luajit(std::string_view source) { return rewriter(source).text(); }

}  // namespace troupe::lua
