#include "proto/trace_context.h"

#include <gtest/gtest.h>

namespace troupe {
namespace {

constexpr std::string_view trace = "0123456789abcdef00000000000000ff", span = "00000000000000a1";

trace_context parsed(std::string_view version, std::string_view id, std::string_view parent,
                     std::string_view rest) {
  std::string text(version);
  for (const auto part : {id, parent, rest}) text.append("-").append(part);
  return trace_context::parse(text);
}

TEST(trace_context_test, a_traceparent_gives_trace_parent_and_sampling) {
  const auto context = parsed("00", trace, span, "01");
  EXPECT_EQ(context, (trace_context{0x0123456789abcdef, 0xff, 0xa1, true}));
  EXPECT_EQ(context.trace_id(), trace);
  EXPECT_EQ(span_id_text(context.span), span);
  EXPECT_EQ(parsed("00", trace, span, "02"),
            (trace_context{0x0123456789abcdef, 0xff, 0xa1, false}));
  EXPECT_EQ(parsed("cc", trace, span, "03-of-a-later-version"), context);
}

TEST(trace_context_test, an_invalid_traceparent_is_none) {
  for (const auto& none :
       {trace_context::parse(""), parsed("ff", trace, span, "01"), parsed("00", trace, span, "1"),
        parsed("00", trace, span, "01-more"), parsed("01", trace, span, "011"),
        parsed("00", std::string(32, '0'), span, "01"),
        parsed("00", trace, std::string(16, '0'), "01"),
        parsed("00", std::string(32, 'A'), span, "01"), parsed("00", span, trace, "01")})
    EXPECT_EQ(none, trace_context());
}

}  // namespace
}  // namespace troupe
