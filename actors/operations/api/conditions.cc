#include "actors/operations/api/conditions.h"

#include "absl/strings/str_cat.h"

namespace troupe {
namespace {

// Not with 412, after which a client would read and try again without end.
http::reply refusal_of_header(const char* header, const char* why) {
  return api_error(400, absl::StrCat(header, " is not supported: ", why));
}

}  // namespace

std::optional<http::reply> refusal_of_conditions(const http::request& r, condition_target target) {
  const auto first = r.headers.lower_bound("if-");
  if (first == r.headers.end() || !first->first.starts_with("if-")) return std::nullopt;
  if (target == condition_target::write) {
    for (const auto* header :
         {"if-match", "if-none-match", "if-unmodified-since", "if-modified-since", "if-range"})
      if (r.headers.contains(header))
        return refusal_of_header(header,
                                 "an ETag stands for the answer of one read, and a write cannot "
                                 "compare it. Put the expected value or version into the message, "
                                 "and let its handler compare that");
    return std::nullopt;
  }
  // If-Modified-Since and If-Range only spare a transfer, so the whole answer satisfies them.
  if (r.headers.contains("if-unmodified-since"))
    return refusal_of_header("if-unmodified-since", "an answer has no time of modification");
  if (target == condition_target::untagged_read) {
    if (r.headers.contains("if-match"))
      return refusal_of_header("if-match", "this answer has no ETag");
    if (r.header("if-none-match") == "*")
      return refusal_of_header("if-none-match", "this answer has no ETag");
  } else if (r.headers.contains("if-match") && wait_headers::in(r).wants_stream) {
    return refusal_of_header("if-match", "each event of a stream has a tag of its own");
  }
  return std::nullopt;
}

}  // namespace troupe
