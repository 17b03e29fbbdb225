// An interpreter with three commands, for tests.
#pragma once

#include <initializer_list>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "tools/node/lua/interpreter.h"
#include "tools/node/resp/writer.h"

namespace troupe::lua {

// No test that needs to finish runs into it, however slow the machine is.
inline constexpr std::chrono::hours ample_time{1};

class test_bench {
 public:
  explicit test_bench(limits l = {.time = ample_time}) : interpreter_(l) {}

  // `reply X` answers with the bytes X, `abort` ends the script, and `echo` returns its arguments.
  outcome run(const script_call& call) {
    return interpreter_.run(call, [this](auto words) -> std::optional<std::string_view> {
      ++commands_;
      if (words[0] == "abort") return std::nullopt;
      if (words[0] == "reply") return words[1];
      reply_.clear();
      resp::append_array(reply_, words.size() - 1);
      for (const std::string_view word : words.subspan(1)) resp::append_bulk(reply_, word);
      return reply_;
    });
  }

  std::string reply(std::string_view source) { return run({source}).reply; }
  int commands() const { return commands_; }

  // The values of Lua expressions, as `tostring` shows them; or the text of their error.
  std::string show(const std::string& expressions) {
    const std::string text = reply(
        "local function show(ok, ...) local t = {...} "
        "  for i = 1, select('#', ...) do t[i] = tostring(t[i]) end "
        "  return (table.concat(t, ' '):gsub('^user_script:1: ', '')) end "
        "return show(pcall(function() return " +
        expressions + " end))");
    const size_t begin = text.find('\n') + 1;
    return text[0] == '$' ? text.substr(begin, text.size() - begin - 2) : text;
  }

 private:
  interpreter interpreter_;
  std::string reply_;
  int commands_ = 0;
};

using examples = std::initializer_list<std::pair<std::string, std::string>>;

inline void expect_values(examples all) {
  test_bench bench;
  for (const auto& [expressions, values] : all)
    EXPECT_EQ(bench.show(expressions), values) << expressions;
}

inline void expect_replies(examples all) {
  test_bench bench;
  for (const auto& [source, reply] : all) EXPECT_EQ(bench.reply(source), reply) << source;
}

}  // namespace troupe::lua
